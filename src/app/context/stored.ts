/** Parts of the schemas of what the app keeps as JSON in the store. */
import { z } from 'zod';
import type { MemberName } from '../../domain/common/ids.ts';
import { PLATFORMS } from '../../domain/policy/person.ts';

/** It was checked when the configuration was read, by the rules of that version. */
export const MEMBER = z.custom<MemberName>((name) => typeof name === 'string');
export const PLATFORM = z.enum(PLATFORMS);

/** An item that can't be read is left out, and the others are kept. */
export function readableItems<Item>(item: z.ZodType<Item>): z.ZodType<readonly Item[]> {
  return z.array(z.unknown()).transform((all) => readable(item, all));
}

/** The same for the values of an object. */
export function readableValues<Value>(value: z.ZodType<Value>): z.ZodType<Readonly<Record<string, Value>>> {
  const pair = z.tuple([z.string(), value]);
  return z.record(z.string(), z.unknown()).transform((all) => Object.fromEntries(readable(pair, Object.entries(all))));
}

function readable<Item>(item: z.ZodType<Item>, all: readonly unknown[]): readonly Item[] {
  return all.map((one) => item.safeParse(one)).flatMap((read) => (read.success ? [read.data] : []));
}
