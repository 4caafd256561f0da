/** Writes the files of `lockstep init` on this host. */
import { execFileSync } from 'node:child_process';
import {
  accessSync,
  appendFileSync,
  chmodSync,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { formatErrorMessage } from '../../adapters/ssh/error-text.ts';
import { type Owner, readAccounts } from '../../config/files.ts';
import { SERVICE_USER } from '../../config/system-service.ts';
import type { Hint } from '../../text/hint.ts';
import { giveToOwner } from '../shared/directory.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { joinLines } from './admin-ssh.ts';

/** Returns a problem if the files cannot be created. It creates nothing. */
export function findWriteProblem(path: string): Hint | null {
  let directory = dirname(path);
  while (!existsSync(directory)) directory = dirname(directory);
  try {
    accessSync(directory, constants.W_OK | constants.X_OK);
    return null;
  } catch (error) {
    return {
      text: `Cannot create files in ${directory}: ${formatErrorMessage(error)}.`,
      next: 'Run "init" in a directory of your own, or name a file there with --config.',
    };
  }
}

/** The file appears complete or not at all, so that a later `init` never finds half of it. Fails if it exists. */
export function createFile(path: string, text: string, mode: number): Result<null, Hint> {
  return attempt(path, () => {
    const draft = `${path}.${process.pid}.new`;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(draft, text, { flag: 'wx', mode, flush: true });
      // The umask must not keep a service from reading the file.
      chmodSync(draft, mode);
      linkSync(draft, path);
    } finally {
      rmSync(draft, { force: true });
    }
  });
}

/** Replaces the file atomically, and keeps its mode and any link to it. Root also keeps its owner. */
export function replaceFile(path: string, text: string): Result<null, Hint> {
  return attempt(path, () => {
    const target = realpathSync(path);
    const stats = statSync(target);
    const draft = `${target}.${process.pid}.new`;
    try {
      writeFileSync(draft, text, { flag: 'wx', mode: 0o600, flush: true });
      giveToOwner(draft, stats);
      chmodSync(draft, stats.mode);
      renameSync(draft, target);
    } finally {
      rmSync(draft, { force: true });
    }
  });
}

/** Appends the lines that the file does not have yet. */
export function appendLines(path: string, lines: readonly string[]): Result<null, Hint> {
  if (!existsSync(path)) return createFile(path, joinLines(lines), 0o644);
  return attempt(path, () => {
    const text = readFileSync(path, 'utf8');
    const existing = new Set(text.split(/\r?\n/));
    const missing = lines.filter((line) => !existing.has(line));
    if (missing.length > 0) appendFileSync(path, `${/[^\n]$/.test(text) ? '\n' : ''}${joinLines(missing)}`);
  });
}

/** Generates the key in `scratchDirectory`, because ssh-keygen would replace an existing `.pub` file. */
export function createKey(path: string, scratchDirectory: string, serviceOwner: Owner | null): Result<null, Hint> {
  const draft = join(scratchDirectory, 'key');
  const generated = attempt(path, () => {
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'lockstep', '-f', draft], { stdio: 'pipe' });
  });
  const created = generated.ok ? createFile(path, readFileSync(draft, 'utf8'), 0o600) : generated;
  const owned = created.ok ? attempt(path, () => giveToOwner(path, serviceOwner ?? findPackageOwner(path))) : created;
  if (!owned.ok || existsSync(`${path}.pub`)) return owned;
  return createFile(`${path}.pub`, readFileSync(`${draft}.pub`, 'utf8'), 0o644);
}

/** The Debian package creates the service's directory before there is a service. Its user must be able to read a key there. */
function findPackageOwner(path: string): Owner | null {
  const account = readAccounts().find(({ name }) => name === SERVICE_USER);
  return statSync(dirname(path)).gid === account?.gid ? account : null;
}

export function formatPath(path: string): string {
  const short = relative(process.cwd(), path);
  return short.startsWith('..') ? path : short;
}

function attempt(path: string, write: () => void): Result<null, Hint> {
  try {
    write();
    return ok(null);
  } catch (error) {
    return err({
      text: `Cannot write ${path}: ${formatErrorMessage(error)}`,
      next: 'Fix the cause and run the same command again. It continues where it stopped.',
    });
  }
}
