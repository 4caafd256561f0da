/** Single fields out of Slack's answers, and out of the blocks of messages and forms. */
import { isRecord } from '../../domain/common/json.ts';

export type Json = Readonly<Record<string, unknown>>;

export function recordOf(value: unknown, key: string): Json {
  const found = isRecord(value) ? value[key] : undefined;
  return isRecord(found) ? found : {};
}

/** Null for what is absent, empty or no text. */
export function stringOf(value: unknown, key: string): string | null {
  const found = isRecord(value) ? value[key] : undefined;
  return typeof found === 'string' && found !== '' ? found : null;
}
