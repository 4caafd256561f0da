/**
 * Which better-sqlite3 this Node.js runs, and the sentence where it can't be loaded. Version 13 brings its binaries, and ends in a
 * segmentation fault on Node.js 20; version 12 serves there, and can end Node.js 24 at any moment. So each has its own name in
 * package.json. The only module that loads either.
 */
import { createRequire } from 'node:module';
import { sep } from 'node:path';
import type BetterSqlite from 'better-sqlite3';
import type { Problem } from '../../domain/common/problem.ts';
import { noDriver, unfitDriver } from '../../messages/storage.ts';

export type Database = BetterSqlite.Database;
export type Statement<Values extends unknown[]> = BetterSqlite.Statement<Values>;

const CURRENT = 'better-sqlite3';
const FOR_NODE_20 = 'better-sqlite3-node20';

/** The name under which the driver for this Node.js is installed. */
export const DRIVER = driverFor(process.versions.node);

export function driverFor(nodeVersion: string): string {
  return Number.parseInt(nodeVersion, 10) >= 22 ? CURRENT : FOR_NODE_20;
}

/** The driver itself is missing or does not fit; no database was touched. */
export class DriverError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem, cause: unknown) {
    super(problem.text, { cause });
    this.problem = problem;
  }
}

let loaded: typeof BetterSqlite | null = null;

/** A path, `:memory:`, or the content of a database, which is then changed in memory. */
export function openDatabase(path: string | Buffer, options: BetterSqlite.Options = {}): Database {
  loaded ??= loadDriver(createRequire(import.meta.url));
  return new loaded(path, options);
}

export function isSqliteError(error: unknown): error is InstanceType<BetterSqlite.SqliteError> {
  return loaded !== null && error instanceof loaded.SqliteError;
}

/** Its binary is loaded with the first database: one in memory tells a driver that does not work from a file that can't be opened. */
export function loadDriver(require: NodeJS.Require): typeof BetterSqlite {
  const path = findDriver(require);
  try {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- both versions have what these types describe
    const driver = require(path) as typeof BetterSqlite;
    new driver(':memory:').close();
    return driver;
  } catch (error) {
    throw new DriverError(unfitProblem(path, error), error);
  }
}

function findDriver(require: NodeJS.Require): string {
  try {
    return require.resolve(DRIVER);
  } catch (error) {
    throw new DriverError(absentProblem(), error);
  }
}

const NAMED = { name: DRIVER, node: process.versions.node, isBuilt: DRIVER === FOR_NODE_20 };

function absentProblem(): Problem {
  return { code: 'internal', ...noDriver(NAMED) };
}

/** npm could not build it, or built it for another Node.js. */
function unfitProblem(path: string, error: unknown): Problem {
  const home = path.slice(0, path.lastIndexOf(`${sep}node_modules${sep}`));
  return { code: 'internal', ...unfitDriver(NAMED, reasonOf(error), home) };
}

/** Node.js breaks its sentence into lines and goes on with advice that does not fit here. */
function reasonOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  const [sentence = ''] = message.replace(/\s+/g, ' ').split(/(?<=\.) (?=[A-Z])/);
  return sentence.replace(/\.?$/, '.');
}
