/** Parses responses of snapd's REST API: snaps, changes with their times and errors, and system options. */
import type { SnapChange } from '../../domain/observation/observation.ts';
import { clipText, decodeText } from './bytes.ts';
import type { ProbeParts } from './part.ts';
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { parseTime } from './times.ts';
import { DAY_MS } from '../../domain/time/units.ts';

const MAX_CHANGES = 1000;
/** snapd reports an indefinite hold as one that ends in about 290 years. */
const INDEFINITE_HOLD_MS = 100 * 365 * DAY_MS;

function parseSyncResult(parts: ProbeParts, name: string): unknown {
  const part = parts.get(name);
  const response = part?.code === 0 ? parseJson(decodeText(part.bytes)) : null;
  return isRecord(response) && response['type'] === 'sync' ? response['result'] : null;
}

function getText(record: Readonly<Record<string, unknown>>, key: string): string | null {
  const value = record[key];
  return typeof value === 'string' && value !== '' ? clipText(value) : null;
}

/** Returns null for Go's zero time, which means "not set" and is before 1970. */
function getTime(record: Readonly<Record<string, unknown>>, key: string): number | null {
  return parseTime(getText(record, key) ?? '');
}

function toSnapChange(value: unknown): SnapChange | null {
  if (!isRecord(value)) return null;
  const [id, status] = [getText(value, 'id'), getText(value, 'status')];
  if (id === null || status === null || !/^\d{1,9}$/.test(id) || !/^[A-Z][A-Za-z]{0,19}$/.test(status)) return null;
  return {
    id,
    status,
    summary: getText(value, 'summary') ?? '',
    spawn: getText(value, 'spawn-time'),
    begun: getTime(value, 'spawn-time'),
    ended: getTime(value, 'ready-time'),
    error: getText(value, 'err'),
  };
}

/**
 * Returns the snapd changes from the REST response oldest first, like `snap changes`. Null means that the caller must
 * fall back to the output of that command.
 */
export function parseChangesResponse(parts: ProbeParts): readonly SnapChange[] | null {
  const result = parseSyncResult(parts, 'snapd-changes');
  if (!Array.isArray(result) || result.length > MAX_CHANGES) return null;
  const changes = result.map(toSnapChange).filter((change) => change !== null);
  return changes.length === result.length ? changes.toSorted((a, b) => Number(a.id) - Number(b.id)) : null;
}

interface SnapDetails {
  /** The columns of `snap list` after the name, or null if the response has no revision. */
  readonly row: SnapRow | null;
  /** The end of the refresh hold in ms since the epoch, Infinity if it is indefinite, or null if there is no hold. */
  readonly heldUntil: number | null;
  /** The reason why snapd considers the snap broken, or null if it is not broken. */
  readonly brokenWhy: string | null;
}

export interface SnapRow {
  readonly version: string;
  readonly revision: string;
  readonly tracking: string;
  readonly notes: readonly string[];
}

export function parseSnapResponse(parts: ProbeParts, nowMs: number): SnapDetails | null {
  const result = parseSyncResult(parts, 'snapd-snap');
  return isRecord(result) && result['name'] === 'lxd' ? toSnapDetails(result, nowMs) : null;
}

/** Returns MicroCloud's other snaps by name. Null means that the caller must fall back to `snap list`. */
export function parseCompanionsResponse(parts: ProbeParts, nowMs: number): ReadonlyMap<string, SnapDetails> | null {
  const result = parseSyncResult(parts, 'snapd-companions');
  if (!Array.isArray(result)) return null;
  return new Map(result.filter(isRecord).map((snap) => [getText(snap, 'name') ?? '', toSnapDetails(snap, nowMs)]));
}

/** Returns the time of snapd's next automatic refresh, or null if it has not scheduled one. */
export function parseNextRefresh(parts: ProbeParts): number | null {
  const result = parseSyncResult(parts, 'snapd-system');
  return isRecord(result) && isRecord(result['refresh']) ? getTime(result['refresh'], 'next') : null;
}

/** Returns the end of a hold that is in effect, Infinity for an indefinite one, or null. */
export function normalizeHoldEnd(until: number | null, nowMs: number): number | null {
  if (until === null || until <= nowMs) return null;
  return until - nowMs > INDEFINITE_HOLD_MS ? Number.POSITIVE_INFINITY : until;
}

function toSnapDetails(result: Readonly<Record<string, unknown>>, nowMs: number): SnapDetails {
  const [revision, heldUntil, brokenWhy] = [
    getText(result, 'revision'),
    normalizeHoldEnd(getTime(result, 'hold'), nowMs),
    getText(result, 'broken'),
  ];
  const notes = Object.entries({
    held: heldUntil !== null,
    'in-cohort': getText(result, 'cohort-key') !== null,
    disabled: result['status'] !== 'active',
    broken: brokenWhy !== null,
    devmode: result['devmode'] === true,
  }).flatMap(([note, applies]) => (applies ? [note] : []));
  // `snap list` hides a channel's branch. Members must compare equal, whichever of the two they answered with.
  const tracking = getText(result, 'tracking-channel')?.replace(/^(.+\/.+\/).+$/, '$1…') ?? '-';
  const row = revision === null ? null : { version: getText(result, 'version') ?? '-', revision, tracking, notes };
  return { row, heldUntil, brokenWhy };
}

/** Returns the value of a system option from the named part, or null if the part is absent or the option is not set. */
export function parseOptionResponse(parts: ProbeParts, name: string, key: string): string | null {
  const result = parseSyncResult(parts, name);
  return isRecord(result) ? getText(result, key) : null;
}
