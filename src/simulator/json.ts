import { parseJson } from '../domain/common/json.ts';

/**
 * Parses JSON that the simulator itself wrote. The type guards are shallow and only reject foreign or truncated text.
 */
export function parseJsonAs<T>(text: string | null, isExpected: (value: unknown) => value is T): T | null {
  const value = parseJson(text);
  return isExpected(value) ? value : null;
}

export function hasKeys(value: unknown, keys: readonly string[]): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && keys.every((key) => key in value);
}
