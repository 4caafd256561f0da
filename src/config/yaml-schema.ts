/** `zod` for the fields of a YAML file: the basic types as people write them, and each issue as a problem at its line. */
import { isAlias, isScalar } from 'yaml';
import { z } from 'zod';
import { err, ok, type Result } from '../domain/common/result.ts';
import { unquoted } from '../domain/common/shown.ts';
import type { Advice } from '../messages/advice.ts';
import { type Found, YAML_FAULTS } from '../messages/configuration/yaml.ts';
import { findNearest } from './did-you-mean.ts';
import { report, reportAbsence, type Reading } from './yaml-document.ts';
import { type Field, findField, textOf } from './yaml-fields.ts';

/** Null after every issue was reported. */
export function readField<Value>(reading: Reading, field: Field, schema: z.ZodType<Value>): Value | null {
  const read = schema.safeParse(field.value);
  if (read.success) return read.data;
  for (const issue of read.error.issues) reportIssue(reading, field, issue);
  return null;
}

function reportIssue(reading: Reading, top: Field, issue: z.core.$ZodIssue): void {
  const field = findField(top, ...issue.path);
  if (field === undefined) {
    const { line, where } = findField(top, ...issue.path.slice(0, -1)) ?? top;
    reportAbsence(reading, line, where, YAML_FAULTS.missingKey(String(issue.path.at(-1))));
  } else if (issue.code === 'unrecognized_keys') {
    const known = issue.message.split(' ');
    for (const key of issue.keys) {
      const { line, where } = findField(field, key) ?? field;
      report(reading, line, where, YAML_FAULTS.unknownKey(key, known, findNearest(key, known)));
    }
  } else if (!isAlias(field.value)) {
    // An alias was refused with the document.
    report(reading, field.line, field.where, adviceOf(issue, foundIn(field.value)));
  }
}

function adviceOf(issue: z.core.$ZodIssue, found: Found): Advice {
  if (issue.code === 'custom') return { text: issue.message, next: String(issue.params?.['next']) };
  if (issue.code !== 'invalid_type') throw new Error(`no advice for an issue of the kind ${issue.code}`);
  return issue.expected === 'array' ? YAML_FAULTS.noList(found) : YAML_FAULTS.noMap(found);
}

/** A map with known keys. The issue of an unknown one has them as its message. */
export function section<Shape extends z.ZodRawShape>(shape: Shape): z.ZodType<z.output<z.ZodObject<Shape>>> {
  return z
    .map(z.string(), z.unknown())
    .transform((keys): unknown => Object.fromEntries(keys))
    .pipe(z.strictObject(shape, Object.keys(shape).join(' ')));
}

/** Of a section that may be left out: then each of its keys has its default. */
export function orDefaults<Value>(schema: z.ZodType<Value>): z.ZodType<Value> {
  return schema.prefault(new Map());
}

function parsed<From, Value>(from: z.ZodType<From>, parse: (value: From) => Result<Value, Advice>): z.ZodType<Value> {
  return from.transform((input, context) => {
    const read = parse(input);
    if (read.ok) return read.value;
    context.issues.push({ code: 'custom', input, message: read.error.text, params: { next: read.error.next } });
    return z.NEVER;
  });
}

/** One line. The lines of a folded text are joined, and typographic quotation marks count as quotation marks. */
export const TEXT: z.ZodType<string> = parsed(z.unknown(), (value) => {
  const written = isScalar(value) ? textOf(value) : null;
  if (written === null) return err(YAML_FAULTS.noText(foundIn(value), torn(value)));
  const line = unquoted(written.trim().replace(/\s*\n\s*/g, ' '));
  // oxlint-disable-next-line no-control-regex -- control characters are what is refused
  return line === '' || /[\u0000-\u001f\u007f]/.test(line) ? err(YAML_FAULTS.emptyText()) : ok(line);
});

export function textAs<Value>(parse: (text: string) => Result<Value, Advice>): z.ZodType<Value> {
  return parsed(TEXT, parse);
}

/** `[slack: U01ALICE]`: the blank makes a map of it. */
function torn(value: unknown): string | null {
  if (!(value instanceof Map) || value.size !== 1) return null;
  const pairs: ReadonlyMap<unknown, unknown> = value;
  const [key, node] = [...pairs].flat();
  const text = isScalar(node) ? textOf(node) : null;
  return text === null ? null : JSON.stringify(`${String(key)}:${text}`).slice(1, -1);
}

const YES_OR_NO = z.stringbool({ truthy: ['true', 'yes', 'on'], falsy: ['false', 'no', 'off'] });

/** Also in quotes, as templates write it, and in the words of YAML 1.1. */
export const FLAG: z.ZodType<boolean> = parsed(z.unknown(), (value) => {
  const read = YES_OR_NO.safeParse(isScalar(value) ? unquoted(String(value.value).trim()) : null);
  return read.success ? ok(read.data) : err(YAML_FAULTS.noFlag(foundIn(value)));
});

/** Also in quotes. */
export function integer(least: number, most: number): z.ZodType<number> {
  const within = z.int().min(least).max(most);
  return parsed(z.unknown(), (value) => {
    const written = isScalar(value) ? value.value : null;
    const read = within.safeParse(
      typeof written === 'string' && /^\s*\d{1,9}\s*$/.test(written) ? Number(written) : written,
    );
    return read.success ? ok(read.data) : err(YAML_FAULTS.noNumber(foundIn(value), { least, most }));
  });
}

/** What a person wrote. */
function foundIn(written: unknown): Found {
  if (written instanceof Map) return { kind: 'map' };
  if (Array.isArray(written)) return { kind: 'list' };
  if (!isScalar(written)) return { kind: 'other' };
  const { value, source } = written;
  if (typeof value === 'string') return { kind: 'text', text: value };
  if (typeof value !== 'number' && typeof value !== 'boolean') return { kind: 'other' };
  return { kind: 'value', text: source ?? String(value) };
}

/** Undefined where it can't be read: `readField` tells why. */
export function valueOf<Value>(field: Field | undefined, schema: z.ZodType<Value>): Value | undefined {
  return schema.safeParse(field?.value).data;
}

export function itemsOf<Value>(field: Field | undefined, schema: z.ZodType<Value>): readonly Value[] {
  return (field?.items ?? []).map((item) => valueOf(item, schema)).filter((value) => value !== undefined);
}
