/** Schema building blocks for the JSON values that the app keeps in Lockstep's database. */
import * as z from 'zod';
import type { MemberName } from '../../domain/common/ids.ts';
import { PLATFORMS } from '../../domain/common/person.ts';
import { FINDING_KINDS } from '../../domain/finding/finding-kinds.ts';

/**
 * Schema for a stored member name. It accepts any string, because the Lockstep version that stored the name validated
 * it when loading its configuration.
 */
export const STORED_MEMBER = z.custom<MemberName>((name) => typeof name === 'string');
export const STORED_PLATFORM = z.enum(PLATFORMS);
export const STORED_PROBLEM_ID = {
  kind: z.enum([...FINDING_KINDS, 'outage']),
  member: STORED_MEMBER.nullable(),
  subject: z.string().nullable(),
};

/** Schema for an array that drops invalid items and keeps the rest. */
export function lenientArray<Item>(item: z.ZodType<Item>): z.ZodType<readonly Item[]> {
  return z.array(z.unknown()).transform((all) => keepValid(item, all));
}

/** Schema for a record that drops invalid values and keeps the rest. */
export function lenientRecord<Value>(value: z.ZodType<Value>): z.ZodType<Readonly<Record<string, Value>>> {
  const pair = z.tuple([z.string(), value]);
  return z.record(z.string(), z.unknown()).transform((all) => Object.fromEntries(keepValid(pair, Object.entries(all))));
}

function keepValid<Item>(item: z.ZodType<Item>, all: readonly unknown[]): readonly Item[] {
  return all.map((one) => item.safeParse(one)).flatMap((read) => (read.success ? [read.data] : []));
}
