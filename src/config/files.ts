/** What configuration asks of the file system, as values: reading a text, and who may read or write a file. Never throws. */
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { membersOf } from './group-members.ts';
import { readTextFile, type TextFile } from '../domain/common/text-file.ts';

type FileRead =
  | ({ readonly kind: 'text' } & TextFile)
  | { readonly kind: 'missing' }
  /** `no-regular-file`, `too-large`, or the code of the system. */
  | { readonly kind: 'unreadable'; readonly reason: string };

type FileFacts =
  | {
      readonly kind: 'file';
      readonly mode: number;
      readonly readable: boolean;
      /** It belongs to the user who runs Lockstep. */
      readonly own: boolean;
      /** On a file system that is mounted read-only, where a mode can't be changed. */
      readonly fixed: boolean;
    }
  | { readonly kind: 'missing' }
  | { readonly kind: 'other'; readonly reason: string };

export interface WriteFacts {
  readonly everybody: boolean;
  /** Name or number of the group. */
  readonly group: string;
  /** Who may write by that group: besides root, the owner and the user who runs Lockstep. Null where nobody knows. */
  readonly people: readonly string[] | null;
}

export interface ConfigFiles {
  read(path: string): FileRead;
  look(path: string): FileFacts;
  /** Of a file or a folder; null where there is none, or where nobody can write at all. */
  writers(path: string): WriteFacts | null;
}

/** Far above any real configuration; a device or a log by mistake is not read to its end. */
const LARGEST_BYTES = 1_048_576;

export const nodeFiles: ConfigFiles = {
  read(path) {
    try {
      const facts = statSync(path);
      if (!facts.isFile()) return { kind: 'unreadable', reason: 'no-regular-file' };
      if (facts.size > LARGEST_BYTES) return { kind: 'unreadable', reason: 'too-large' };
      return { kind: 'text', ...readTextFile(readFileSync(path)) };
    } catch (error) {
      return isMissing(error) ? { kind: 'missing' } : { kind: 'unreadable', reason: codeOf(error) };
    }
  },
  look(path) {
    try {
      const facts = statSync(path);
      if (!facts.isFile()) return { kind: 'other', reason: 'no-regular-file' };
      const own = facts.uid === process.getuid?.();
      return { kind: 'file', mode: facts.mode & 0o777, readable: isReadable(path), own, fixed: isReadOnly(path) };
    } catch (error) {
      return isMissing(error) ? { kind: 'missing' } : { kind: 'other', reason: codeOf(error) };
    }
  },
  writers(path) {
    try {
      return writersOf(path);
    } catch {
      return null;
    }
  },
};

/** In a folder with this bit only the owner of a file may replace it: /tmp. */
const STICKY = 0o1000;

function writersOf(path: string): WriteFacts | null {
  const facts = statSync(path);
  const { mode, uid: owner, gid } = facts;
  const isSafe = (mode & 0o022) === 0 || (facts.isDirectory() && (mode & STICKY) !== 0);
  if (isSafe || isReadOnly(path)) return null;
  const everybody = (mode & 0o002) !== 0;
  if ((mode & 0o020) === 0) return { everybody, group: String(gid), people: [] };
  const tables = { passwd: accountsText('passwd'), group: accountsText('group') };
  const { name, people } = membersOf(tables, { gid, owner, self: userInfo().username });
  return { everybody, group: name, people };
}

/** A mounted configuration often has mode 0777 and can't be written all the same. */
function isReadOnly(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return false;
  } catch (error) {
    return codeOf(error) === 'EROFS';
  }
}

function accountsText(name: 'passwd' | 'group'): string {
  try {
    return readFileSync(`/etc/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

function isMissing(error: unknown): boolean {
  return codeOf(error) === 'ENOENT';
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}
