/** Builders for the platform-neutral message model. A bare string is plain text, which the renderer escapes. */
import type { Action, Block, Inline, Message, Tone } from './message.ts';
import { type RichText, toSegments } from '../domain/common/rich-text.ts';
import { inflect } from '../text/grammar.ts';

export type Part = string | Inline;

function parts(...all: readonly Part[]): readonly Inline[] {
  return all.map((part) => (typeof part === 'string' ? { kind: 'plain', text: part } : part));
}

export function mono(content: string): Inline {
  return { kind: 'mono', text: content };
}

export function strong(content: string): Inline {
  return { kind: 'strong', text: content };
}

const MAX_PEOPLE = 3;

/** Lists configured users and groups as alternatives. It names only those of the first one's platform, and counts the rest. */
export function people(principals: readonly string[]): readonly Part[] {
  const [platform] = principals[0]?.split(':') ?? [];
  const shown = principals.filter((one) => one.split(':')[0] === platform).slice(0, MAX_PEOPLE);
  const more = principals.length - shown.length;
  const named = shown.map((principal): Part => {
    return principal === '*' ? 'anyone' : { kind: 'user', principal, name: principal };
  });
  const all: readonly Part[] = more === 0 ? named : [...named, `${more} ${inflect(more, 'other', 'others')}`];
  return all.flatMap((part, index) => (index === 0 ? [part] : [index === all.length - 1 ? ' or ' : ', ', part]));
}

/** Builds a timestamp from ms since the epoch. `now` decides whether it shows its date. */
export function time(at: number, now: number): Inline {
  return { kind: 'time', at, now };
}

export function heading(content: string): Block {
  return { kind: 'heading', text: content };
}

export function text(...all: readonly Part[]): Block {
  return { kind: 'text', parts: parts(...all) };
}

export function note(...all: readonly Part[]): Block {
  return { kind: 'note', parts: parts(...all) };
}

export function code(content: string, title: string | null = null): Block {
  return { kind: 'code', text: content, title };
}

/** Builds a block of commands or configuration that the user copies. Never use it for output from a member. */
export function verbatim(content: string, title: string | null = null): Block {
  return { kind: 'code', text: content, title, isVerbatim: true };
}

/** Builds a code block that a renderer may collapse to its first lines. */
export function foldedCode(content: string, title: string): Block {
  return { kind: 'code', text: content, title, fold: true };
}

export function table(
  columns: readonly string[],
  rows: readonly (readonly string[])[],
  chatColumns?: readonly number[],
): Block {
  return { kind: 'table', columns, rows, ...(chatColumns === undefined ? {} : { chatColumns }) };
}

type LabeledValue = readonly [label: string, value: readonly Part[] | string | null];

/** Builds a list of labeled values, omitting those whose value is null. */
export function fields(pairs: readonly LabeledValue[]): Extract<Block, { kind: 'fields' }> {
  return {
    kind: 'fields',
    fields: pairs.flatMap(([label, value]) => {
      if (value === null) return [];
      return [{ label, value: typeof value === 'string' ? parts(value) : parts(...value) }];
    }),
  };
}

/** Builds a long list of labeled values, each on one line. */
export function compactFields(pairs: readonly LabeledValue[]): Block {
  return { ...fields(pairs), isCompact: true };
}

export const divider: Block = { kind: 'divider' };

/** Builds the last line of a reply, which suggests the commands to run next. */
export function nextCommand(...commands: readonly string[]): Block {
  const shown = commands.flatMap((command, index): Part[] => [index === 0 ? '' : ' or ', mono(`/lxd ${command}`)]);
  return text('Next: ', ...shown.filter((part) => part !== ''));
}

/** Builds the `Next:` line of a reply from rich text. */
export function nextStepBlock(content: RichText): Block {
  return text('Next: ', ...richTextParts(content));
}

/** Converts rich text to message parts, with commands in monospace. */
export function richTextParts(content: RichText): readonly Part[] {
  return toSegments(content).map((piece) => (typeof piece === 'string' ? piece : mono(`/lxd ${piece.line}`)));
}

export function message(
  summary: string,
  tone: Tone,
  blocks: readonly Block[],
  actions: readonly Action[] = [],
): Message {
  return { summary, tone, blocks, actions };
}
