/**
 * Selects and loads the better-sqlite3 version for the running Node.js, and explains load failures. Version 13 bundles
 * its binaries but segfaults on Node.js 20. Version 12 works there but crashes at random on Node.js 24. Both are
 * therefore listed in package.json under different names. No other module loads either of them.
 */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { sep } from 'node:path';
import type BetterSqlite from 'better-sqlite3';
import type { Problem } from '../../domain/common/problem.ts';
import { formatDriverMissing, formatDriverIncompatible } from '../../messages/storage.ts';

export type Database = BetterSqlite.Database;
export type Statement<Values extends unknown[]> = BetterSqlite.Statement<Values>;

const CURRENT = 'better-sqlite3';
const FOR_NODE_20 = 'better-sqlite3-node20';

/** Package name of the driver for the running Node.js version. */
export const DRIVER = selectDriver(process.versions.node);

export function selectDriver(nodeVersion: string): string {
  return Number.parseInt(nodeVersion, 10) >= 22 ? CURRENT : FOR_NODE_20;
}

/** The better-sqlite3 driver is missing or incompatible with this Node.js. No database was opened. */
export class DriverError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem, cause: unknown) {
    super(problem.text, { cause });
    this.problem = problem;
  }
}

let loaded: typeof BetterSqlite | null = null;

/**
 * Opens a database from a file path, `:memory:`, or a buffer with a serialized database, which is then modified only in
 * memory.
 */
export function openDatabase(path: string | Buffer, options: BetterSqlite.Options = {}): Database {
  loaded ??= loadDriver(createRequire(import.meta.url));
  return new loaded(path, options);
}

const PRAGMA_PROGRAM = `
const { parentPort, workerData: { driver, path, pragma } } = require('node:worker_threads');
const database = new (require(driver))(path, { readonly: true, fileMustExist: true });
try {
  parentPort.postMessage(database.pragma(pragma, { simple: true }));
} catch (error) {
  parentPort.postMessage(error.message);
} finally {
  database.close();
}`;

/** Returns the first value or the error message of a pragma that is too slow for the event loop, and cannot be split. */
export async function runPragmaInThread(path: string, pragma: string): Promise<unknown> {
  const { Worker } = await import('node:worker_threads');
  const workerData = { driver: findDriver(createRequire(import.meta.url)), path, pragma };
  const worker = new Worker(PRAGMA_PROGRAM, { eval: true, execArgv: [], workerData });
  const message: readonly unknown[] = await once(worker, 'message');
  return message[0];
}

export function isSqliteError(error: unknown): error is InstanceType<BetterSqlite.SqliteError> {
  return loaded !== null && error instanceof loaded.SqliteError;
}

/**
 * Loads the driver. Its native binary loads only when the first database is opened, so an in-memory database is opened
 * here to distinguish a broken driver from an inaccessible file.
 */
export function loadDriver(require: NodeJS.Require): typeof BetterSqlite {
  const path = findDriver(require);
  try {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- both driver versions implement these types
    const driver = require(path) as typeof BetterSqlite;
    new driver(':memory:').close();
    return driver;
  } catch (error) {
    throw new DriverError(buildIncompatibleDriverProblem(path, error), error);
  }
}

function findDriver(require: NodeJS.Require): string {
  try {
    return require.resolve(DRIVER);
  } catch (error) {
    throw new DriverError(buildMissingDriverProblem(), error);
  }
}

const DRIVER_INFO = { name: DRIVER, node: process.versions.node, isBuilt: DRIVER === FOR_NODE_20 };

function buildMissingDriverProblem(): Problem {
  return { code: 'internal', ...formatDriverMissing(DRIVER_INFO) };
}

/** Describes a driver that npm failed to build, or built for a different Node.js version. */
function buildIncompatibleDriverProblem(path: string, error: unknown): Problem {
  const installDir = path.slice(0, path.lastIndexOf(`${sep}node_modules${sep}`));
  return { code: 'internal', ...formatDriverIncompatible(DRIVER_INFO, formatLoadError(error), installDir) };
}

/**
 * Extracts the first sentence of a load error. Node.js wraps the message over several lines and appends advice that
 * does not apply here.
 */
function formatLoadError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  const [sentence = ''] = message.replace(/\s+/g, ' ').split(/(?<=\.) (?=[A-Z])/);
  return sentence.replace(/\.?$/, '.');
}
