/** Parses the lines that the member command `stage-updates` prints before its result. */
import {
  type HostUpdates,
  LEFT_OUT_REASONS,
  type LeftOutPackage,
  type StagedPackage,
} from '../../domain/plan/operations/host-updates.ts';
import { decodeText, splitLines } from './bytes.ts';

/** Debian's syntax, which leaves no room for markup. A package of a foreign architecture has that after a colon. */
const NAME = '[a-z0-9][a-z0-9+.:-]{0,150}';
const VERSION = '[0-9A-Za-z.+:~-]{1,150}';
const PACKAGE = new RegExp(
  `^package (${NAME}) (${VERSION}) (${VERSION}) ([0-9a-f]{64}) (security|other) (loaded|idle)$`,
);
const LEFT_OUT = new RegExp(`^left-out (${NAME}) (security|other) ([a-z-]+)$`);

/** `values` are those of the result line. Returns null unless every package that they count could be read. */
export function parseStagedUpdates(
  stdout: Uint8Array,
  values: Readonly<Record<string, string>>,
): Omit<HostUpdates, 'member'> | null {
  const lines = splitLines(decodeText(stdout));
  const packages = lines.flatMap(parsePackage).toSorted(compareNames);
  if (String(packages.length) !== values['packages']) return null;
  const leftOut = lines.flatMap(parseLeftOut).toSorted(compareNames);
  return { packages, leftOut, hasSecuritySource: values['security-sources'] !== '0' };
}

function parsePackage(line: string): readonly StagedPackage[] {
  const [, name, from = '', version = '', sha256 = '', kind, use] = PACKAGE.exec(line) ?? [];
  if (name === undefined) return [];
  const traits = { isSecurity: kind === 'security', isLoaded: use === 'loaded' };
  return [{ name, from: from === '-' ? null : from, version, sha256, ...traits }];
}

function parseLeftOut(line: string): readonly LeftOutPackage[] {
  const [, name, kind, word] = LEFT_OUT.exec(line) ?? [];
  const reason = LEFT_OUT_REASONS.find((each) => each === word);
  return name === undefined || reason === undefined ? [] : [{ name, isSecurity: kind === 'security', reason }];
}

function compareNames(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : 1;
}
