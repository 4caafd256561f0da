/**
 * The input and output types of all fake tools, and shared formatting helpers. A tool simulates a blocking call by
 * returning a function, which is polled as time advances until it yields a result.
 */
import type { Build, SimulatedMember } from '../model/types.ts';
import type { World } from '../model/world.ts';

export interface ToolCall {
  readonly tool: string;
  readonly argv: readonly string[];
  readonly stdin: string;
  /** Whether the tool was run as root, through sudo. */
  readonly root: boolean;
}

export interface ToolResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export type ToolReply = ToolResult | (() => ToolResult | null);

/** Access to fake snap files by absolute path. */
export interface SnapFiles {
  /** The size of a complete snap file. */
  readonly bytes: number;
  /** Returns the build of a complete snap file, or null for a partial file or any other file. */
  identify(path: string): Build | null;
  /** Returns the size of a file, or 0 if it does not exist. */
  size(path: string): number;
  /** Writes the first `bytes` bytes of a build's snap file. Returns false if the path is not writable. */
  write(path: string, build: Build, bytes: number): boolean;
  rename(from: string, to: string): void;
  /** Lists the paths inside the snap that can be unpacked. */
  contents(build: Build): readonly string[];
  unpack(build: Build, name: string, target: string): void;
}

export interface ToolContext {
  readonly world: World;
  readonly member: SimulatedMember;
  /**
   * Writes an output file of a tool (`curl -o`, sqlite3's `.output`). Returns false if the write fails or the path is
   * outside the member's root and the temporary directory.
   */
  readonly writeFile: (path: string, text: string) => boolean;
  readonly readFile: (path: string) => string | null;
  readonly snaps: SnapFiles;
  /** The member's root directory, as an absolute path on the host. */
  readonly root: string;
}

export type Tool = (context: ToolContext, call: ToolCall) => ToolReply;

export function toolOutput(out = '', err = '', code = 0): ToolResult {
  return { code, out, err };
}

export function toolError(text: string, code = 1): ToolResult {
  return { code, out: '', err: `${text}\n` };
}

const ERROR_WIDTH = 80;
const ERROR_INDENT = ' '.repeat('error: '.length);

/**
 * Formats an error as `snap` does: wrapped at 80 columns, with continuation lines indented past the `error: ` prefix.
 */
export function snapError(text: string): ToolResult {
  const lines: string[] = [];
  let line = 'error:';
  for (const word of text.split(' ')) {
    if (line.length + 1 + word.length > ERROR_WIDTH) {
      lines.push(line);
      line = `${ERROR_INDENT}${word}`;
    } else line += ` ${word}`;
  }
  return toolError([...lines, line].join('\n'));
}

/** Returns snapd's error for a request made while `store.access=offline` is set. */
export function storeOfflineError(prefix = ''): ToolResult {
  return snapError(`${prefix}store is marked offline, use 'snap unset system store.access' to go online`);
}

/** Transforms the result of a reply with `then`, either immediately or once the result is available. */
export function mapReply(reply: ToolReply, then: (result: ToolResult) => ToolResult): ToolReply {
  if (typeof reply !== 'function') return then(reply);
  return () => {
    const result = reply();
    return result === null ? null : then(result);
  };
}

/** Counts code points, which is accurate enough for the check mark that `snap` prints. */
function countCodePoints(text: string): number {
  return Array.from(text).length;
}

/** Formats a table as `snap` does: columns padded to the widest cell and two spaces apart, without trailing spaces. */
export function formatSnapTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, index) => Math.max(...rows.map((row) => countCodePoints(row[index] ?? ''))));
  const lines = rows.map((row) =>
    row
      .map((cell, index) => cell + ' '.repeat((widths[index] ?? 0) - countCodePoints(cell)))
      .join('  ')
      .trimEnd(),
  );
  return lines.map((line) => `${line}\n`).join('');
}
