/** Parses responses of snapd's REST API: the LXD snap, and its changes with their times and errors. */
import type { SnapChange } from '../../domain/observation/observation.ts';
import { clipText, decodeText } from './bytes.ts';
import type { ProbeParts } from './part.ts';
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { parseTime } from './times.ts';

const MAX_CHANGES = 1000;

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
  /**
   * The end of the refresh hold in ms since the epoch, or null if there is no hold. An indefinite hold ends centuries
   * in the future.
   */
  readonly heldUntil: number | null;
  /** The reason why snapd considers the snap broken, or null if it is not broken. */
  readonly brokenWhy: string | null;
}

export function parseSnapResponse(parts: ProbeParts): SnapDetails | null {
  const result = parseSyncResult(parts, 'snapd-snap');
  if (!isRecord(result) || result['name'] !== 'lxd') return null;
  return { heldUntil: getTime(result, 'hold'), brokenWhy: getText(result, 'broken') };
}
