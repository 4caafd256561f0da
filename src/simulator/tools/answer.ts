/**
 * What a stand-in gets and gives. Owns the shapes that all tools share and the little formatting that snap and systemctl have in
 * common. A reply that can't be given yet is a function that is asked again as time moves on: that is how a call hangs.
 */
import type { Build, MemberState } from '../model/types.ts';
import type { World } from '../model/world.ts';

export interface Call {
  readonly tool: string;
  readonly argv: readonly string[];
  readonly stdin: string;
  /** It came through sudo. */
  readonly root: boolean;
}

export interface Answer {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export type Reply = Answer | (() => Answer | null);

/** Files of the snap, by absolute path. */
export interface SnapFiles {
  /** Size of a whole one. */
  readonly bytes: number;
  /** The build whose whole file that is; null for a part of one and for anything else. */
  identify(path: string): Build | null;
  /** 0 when it is not there. */
  size(path: string): number;
  /** The first `bytes` of a build's file. False: not possible there. */
  write(path: string, build: Build, bytes: number): boolean;
  rename(from: string, to: string): void;
  /** What can be unpacked, by its name inside the snap. */
  contents(build: Build): readonly string[];
  unpack(build: Build, name: string, target: string): void;
}

export interface ToolContext {
  readonly world: World;
  readonly member: MemberState;
  /** Extension names of a release, in order. */
  readonly extensionNames: (release: string) => readonly string[];
  /** Write a file that the call named (`curl -o`, sqlite3's `.output`). False: not possible, or outside the member's and the temporary places. */
  readonly writeFile: (path: string, text: string) => boolean;
  readonly readFile: (path: string) => string | null;
  readonly snaps: SnapFiles;
  /** The member's root directory: an absolute path on the host. */
  readonly root: string;
}

export type Tool = (context: ToolContext, call: Call) => Reply;

export function done(out = '', err = '', code = 0): Answer {
  return { code, out, err };
}

export function failed(text: string, code = 1): Answer {
  return { code, out: '', err: `${text}\n` };
}

const ERROR_WIDTH = 80;
const ERROR_INDENT = ' '.repeat('error: '.length);

/** An error as snap prints it: broken at 80 columns, and what follows stands under the first word. */
export function snapFailed(text: string): Answer {
  const lines: string[] = [];
  let line = 'error:';
  for (const word of text.split(' ')) {
    if (line.length + 1 + word.length > ERROR_WIDTH) {
      lines.push(line);
      line = `${ERROR_INDENT}${word}`;
    } else line += ` ${word}`;
  }
  return failed([...lines, line].join('\n'));
}

/** `snap set system store.access=offline` is in force. */
export function storeIsOffline(what = ''): Answer {
  return snapFailed(`${what}store is marked offline, use 'snap unset system store.access' to go online`);
}

/** `then` on the answer of a reply, now or later. */
export function afterReply(reply: Reply, then: (answer: Answer) => Answer): Reply {
  if (typeof reply !== 'function') return then(reply);
  return () => {
    const answer = reply();
    return answer === null ? null : then(answer);
  };
}

/** In code points: enough for the one check mark that snap prints. */
function lengthOf(text: string): number {
  return Array.from(text).length;
}

/** Columns padded to the widest cell, two spaces apart, nothing after the last: as snap prints tables. */
export function columns(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, index) => Math.max(...rows.map((row) => lengthOf(row[index] ?? ''))));
  const lines = rows.map((row) =>
    row
      .map((cell, index) => cell + ' '.repeat((widths[index] ?? 0) - lengthOf(cell)))
      .join('  ')
      .trimEnd(),
  );
  return lines.map((line) => `${line}\n`).join('');
}
