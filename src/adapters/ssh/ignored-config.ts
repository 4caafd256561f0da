/**
 * Adds a hint if the built-in client cannot reach a host for which the user's OpenSSH configuration has another route.
 * The files are read only for this hint. `Match` blocks are skipped.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { BUILT_IN_CLIENT_ERRORS } from '../../messages/ssh/built-in-client.ts';
import type { HostAndPort } from '../../messages/ssh/connect.ts';
import { matchesEntry } from './known-hosts.ts';

interface ConfigLine {
  readonly path: string;
  /** In lowercase. */
  readonly keyword: string;
  readonly values: readonly string[];
}

/** The keywords that change where a connection goes, by their lowercase name. */
const ROUTE_KEYWORDS: ReadonlyMap<string, string> = new Map(
  ['HostName', 'Port', 'ProxyJump', 'ProxyCommand'].map((keyword) => [keyword.toLowerCase(), keyword]),
);
const MAX_INCLUDE_DEPTH = 3;

export function withIgnoredConfigHint(reason: string, { host, port }: HostAndPort): string {
  // Values that lead where the built-in client has gone.
  const unchanged = new Set(['none', '%h', host, String(port)]);
  const line = listHostLines(join(homedir(), '.ssh', 'config'), host.toLowerCase(), 0).find(
    ({ keyword, values }) => ROUTE_KEYWORDS.has(keyword) && !unchanged.has(values[0] ?? 'none'),
  );
  if (line === undefined) return reason;
  const keyword = ROUTE_KEYWORDS.get(line.keyword) ?? '';
  return BUILT_IN_CLIENT_ERRORS.ignoredConfig(reason, host, line.path, keyword);
}

/** Lists the lines of a file and its includes that apply to a host. */
function listHostLines(path: string, host: string, depth: number): readonly ConfigLine[] {
  let applies = true;
  return readLines(path).flatMap((line) => {
    if (line.keyword === 'host') applies = matchesEntry({ names: line.values.join(',') }, host);
    if (line.keyword === 'match') applies = false;
    if (!applies) return [];
    if (line.keyword !== 'include' || depth === MAX_INCLUDE_DEPTH) return [line];
    return line.values.flatMap(expandInclude).flatMap((included) => listHostLines(included, host, depth + 1));
  });
}

function readLines(path: string): readonly ConfigLine[] {
  try {
    return readFileSync(path, 'utf8')
      .split('\n')
      .map((line) =>
        line
          .replaceAll('"', '')
          .trim()
          .split(/[\s=]+/),
      )
      .map(([keyword = '', ...values]) => ({ path, keyword: keyword.toLowerCase(), values }));
  } catch {
    return [];
  }
}

/** Expands an `Include` pattern, with wildcards only in the file name. */
function expandInclude(pattern: string): readonly string[] {
  const path = resolve(homedir(), '.ssh', pattern.replace(/^~\//, '../'));
  try {
    return readdirSync(dirname(path))
      .filter((name) => matchesEntry({ names: basename(path) }, name.toLowerCase()))
      .map((name) => join(dirname(path), name));
  } catch {
    return [];
  }
}
