/** Safe accessors for fields of untyped JSON from Slack: API responses, message blocks and modals. */
import { isRecord } from '../../domain/common/json.ts';

export type Json = Readonly<Record<string, unknown>>;

export function getRecord(value: unknown, key: string): Json {
  const field = isRecord(value) ? value[key] : undefined;
  return isRecord(field) ? field : {};
}

/** Returns a string field, or null if the field is missing, empty or not a string. */
export function getString(value: unknown, key: string): string | null {
  const field = isRecord(value) ? value[key] : undefined;
  return typeof field === 'string' && field !== '' ? field : null;
}
