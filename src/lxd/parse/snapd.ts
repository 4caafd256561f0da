/** Answers of snapd's REST API, each in its envelope: the snap, and its changes with their times and errors. */
import type { SnapChange } from '../../domain/observation/observation.ts';
import { clipText, decodeText } from './bytes.ts';
import type { Parts } from './part.ts';
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { parseTime } from './times.ts';

const MOST_CHANGES = 1000;

function resultOf(parts: Parts, name: string): unknown {
  const part = parts.get(name);
  const answer = part?.code === 0 ? parseJson(decodeText(part.bytes)) : null;
  return isRecord(answer) && answer['type'] === 'sync' ? answer['result'] : null;
}

function textIn(record: Readonly<Record<string, unknown>>, key: string): string | null {
  const value = record[key];
  return typeof value === 'string' && value !== '' ? clipText(value) : null;
}

/** Go's zero time stands for none, and is before 1970. */
function timeIn(record: Readonly<Record<string, unknown>>, key: string): number | null {
  return parseTime(textIn(record, key) ?? '');
}

function changeOf(value: unknown): SnapChange | null {
  if (!isRecord(value)) return null;
  const [id, status] = [textIn(value, 'id'), textIn(value, 'status')];
  if (id === null || status === null || !/^\d{1,9}$/.test(id) || !/^[A-Z][A-Za-z]{0,19}$/.test(status)) return null;
  return {
    id,
    status,
    summary: textIn(value, 'summary') ?? '',
    spawn: textIn(value, 'spawn-time'),
    begun: timeIn(value, 'spawn-time'),
    ended: timeIn(value, 'ready-time'),
    error: textIn(value, 'err'),
  };
}

/** Oldest first, as `snap changes` has them; null where the tables have to do. */
export function parseChangesAnswer(parts: Parts): readonly SnapChange[] | null {
  const result = resultOf(parts, 'snapd-changes');
  if (!Array.isArray(result) || result.length > MOST_CHANGES) return null;
  const changes = result.map(changeOf).filter((change) => change !== null);
  return changes.length === result.length ? changes.toSorted((a, b) => Number(a.id) - Number(b.id)) : null;
}

interface SnapAnswer {
  /** ms UTC; null where there is no hold. One without an end lies centuries ahead. */
  readonly heldUntil: number | null;
  /** Why snapd calls the snap broken; null for a sound one. */
  readonly brokenWhy: string | null;
}

export function parseSnapAnswer(parts: Parts): SnapAnswer | null {
  const result = resultOf(parts, 'snapd-snap');
  if (!isRecord(result) || result['name'] !== 'lxd') return null;
  return { heldUntil: timeIn(result, 'hold'), brokenWhy: textIn(result, 'broken') };
}
