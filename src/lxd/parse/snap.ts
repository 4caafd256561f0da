/** `snap list lxd` and `snap changes lxd`, as snapd 2.3x to 2.7x print them, and what its API adds. */
import { UNREAD_VERSION, type SnapChange, type SnapFacts } from '../../domain/observation/observation.ts';
import { err, ok } from '../../domain/common/result.ts';
import { clipText, splitLines } from './bytes.ts';
import { textOf, unparsable, type Parsed, type Parts } from './part.ts';
import { parseChangesAnswer, parseSnapAnswer } from './snapd.ts';
import { parseTime } from './times.ts';

const VERSION = /^[A-Za-z0-9][A-Za-z0-9.+~_-]{0,63}$/;
const REVISION = /^x?\d{1,9}$/;
const NONE = /no matching snaps installed|no snaps are installed/i;

export function isVersion(word: string): boolean {
  return VERSION.test(word);
}

export function isRevision(word: string): boolean {
  return REVISION.test(word);
}

/** The row for lxd; null when the snap is not installed. The publisher's mark may be `✓`, `**` or bytes that are not UTF-8. */
export function parseSnapList(parts: Parts): Parsed<SnapFacts | null> {
  const text = textOf(parts, 'snap');
  if (!text.ok) return NONE.test(text.error.text) ? ok(null) : text;
  const row = splitLines(text.value)
    .map((line) => line.trim().split(/\s+/))
    .find((words) => words[0] === 'lxd' && words.length >= 4);
  const [, version = '', revision = '', tracking = '-'] = row ?? [];
  const notes = (row !== undefined && row.length >= 6 ? (row.at(-1) ?? '') : '').split(',');
  // The version stands in the snap itself: of one that is not mounted, snapd knows none.
  const isUnread = version === UNREAD_VERSION && notes.includes('broken');
  if (!(isVersion(version) || isUnread) || !isRevision(revision)) return unparsable('snap', text.value);
  return ok({
    version,
    revision,
    tracking: tracking === '-' ? null : clipText(tracking),
    held: notes.includes('held'),
    inCohort: notes.includes('in-cohort'),
    disabled: notes.includes('disabled'),
    broken: notes.includes('broken'),
    ...(notes.includes('devmode') ? { devmode: true } : {}),
  });
}

/**
 * `snap get system refresh.hold`: a hold of all snaps, which `snap list` does not show. A time, or `forever`; a setting that is not there
 * ends with an error. Null where there is none, else its end in ms UTC.
 */
function holdOfAll(parts: Parts, nowMs: number): number | null {
  const text = textOf(parts, 'hold');
  const value = text.ok ? text.value.trim() : '';
  const until = value === 'forever' ? Number.POSITIVE_INFINITY : (parseTime(value) ?? 0);
  return until > nowMs ? until : null;
}

/** With the hold of all snaps and what snapd's API says beside the list; the later end counts. */
export function withHolds(snap: SnapFacts, parts: Parts, nowMs: number): SnapFacts {
  const [all, answer] = [holdOfAll(parts, nowMs), parseSnapAnswer(parts)];
  const own = snap.held ? (answer?.heldUntil ?? Number.POSITIVE_INFINITY) : null;
  const until = Math.max(all ?? 0, own ?? 0);
  return {
    ...snap,
    held: snap.held || all !== null,
    ...(!snap.held && all !== null ? { isHeldWithAll: true } : {}),
    ...(until > 0 && Number.isFinite(until) ? { heldUntil: until } : {}),
    ...(answer?.brokenWhy == null ? {} : { brokenWhy: answer.brokenWhy }),
  };
}

/** Columns stand two spaces apart, since times may be words (`today at 10:14 UTC`); narrower tables are split at each space. */
function changeOf(line: string): SnapChange | null {
  const wide = line.trim().split(/\s{2,}/);
  const columns =
    wide.length >= 5 ? wide : (/^(\S+)\s+(\S+)\s+(\S+)\s+(\S+)\s+(.*)$/.exec(line.trim())?.slice(1) ?? []);
  const [id = '', status = '', spawn = '', , ...summary] = columns;
  if (!/^\d{1,9}$/.test(id) || !/^[A-Z][A-Za-z]{0,19}$/.test(status)) return null;
  return {
    id,
    status,
    summary: clipText(summary.join('  ')),
    spawn: spawn === '' || spawn === '-' ? null : clipText(spawn),
  };
}

export function parseSnapChanges(parts: Parts): Parsed<readonly SnapChange[]> {
  const answered = parseChangesAnswer(parts);
  if (answered !== null) return ok(answered);
  const text = textOf(parts, 'changes');
  if (!text.ok) return /no changes (?:found|of)|no matching snaps/i.test(text.error.text) ? ok([]) : err(text.error);
  const rows = splitLines(text.value).filter((line) => !/^ID\s+Status\b/.test(line.trim()));
  const changes = rows.map(changeOf).filter((change) => change !== null);
  if (changes.length === 0 && rows.length > 0 && !/no changes/i.test(text.value))
    return unparsable('changes', text.value);
  return ok(changes);
}

/** The `version:` lines of the kept revisions' `snap.yaml`, each after its path. */
export function parseKeptVersions(parts: Parts): Readonly<Record<string, string>> | null {
  const text = textOf(parts, 'versions');
  const pairs = splitLines(text.ok ? text.value : '').flatMap((line) => {
    const [, revision = '', version = ''] = /\/(\w+)\/meta\/snap\.yaml:version: *["']?([^"'\s]+)/.exec(line) ?? [];
    return isRevision(revision) && isVersion(version) ? [[revision, version] as const] : [];
  });
  return pairs.length === 0 ? null : Object.fromEntries(pairs);
}

/** `snap get system store.access`, with the unit of the timer that reopens it. Null where the store is open, or snapd did not say. */
export function parseStoreClosed(parts: Parts): { readonly opensAt: number | null } | null {
  const [access, timer] = [textOf(parts, 'store'), textOf(parts, 'store-timer')];
  if (!access.ok || access.value.trim() !== 'offline') return null;
  const [, day, time] = /^OnCalendar=(\S+) (\S+) UTC$/m.exec(timer.ok ? timer.value : '') ?? [];
  return { opensAt: day === undefined ? null : parseTime(`${day}T${time}Z`) };
}
