/**
 * Small builders for the message model, so that a view reads like what it says. Pure; a bare string is plain text and is escaped
 * by whoever renders it.
 */
import type { Action, Block, Inline, Message, Tone } from './message.ts';
import { type RichText, toSegments } from '../domain/common/rich-text.ts';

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

/** People and groups as the configuration names them, in a row: mentions where the platform has such an account. */
export function people(
  principals: readonly string[],
  maxShown: number = principals.length,
  last: 'and' | 'or' = 'and',
): readonly Part[] {
  const shown = principals.slice(0, maxShown);
  const more = principals.length - shown.length;
  const named = shown.map((principal): Part => {
    return principal === '*' ? 'everybody' : { kind: 'user', principal, name: principal };
  });
  const all: readonly Part[] = more === 0 ? named : [...named, `${more} more`];
  return all.flatMap((part, index) => (index === 0 ? [part] : [index === all.length - 1 ? ` ${last} ` : ', ', part]));
}

/** ms since the epoch. */
export function time(at: number): Inline {
  return { kind: 'time', at };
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

/** A code block of which the first lines may stand for the whole. */
export function foldedCode(content: string, title: string): Block {
  return { kind: 'code', text: content, title, fold: true };
}

export function table(columns: readonly string[], rows: readonly (readonly string[])[]): Block {
  return { kind: 'table', columns, rows };
}

/** Pairs of label and value; a null value is left out. */
export function fields(pairs: readonly (readonly [string, readonly Part[] | string | null])[]): Block {
  return {
    kind: 'fields',
    fields: pairs.flatMap(([label, value]) => {
      if (value === null) return [];
      return [{ label, value: typeof value === 'string' ? parts(value) : parts(...value) }];
    }),
  };
}

export const divider: Block = { kind: 'divider' };

/** The last line of every reply: what one could type now. */
export function nextCommand(...commands: readonly string[]): Block {
  const shown = commands.flatMap((command, index): Part[] => [index === 0 ? '' : ' or ', mono(`/lxd ${command}`)]);
  return text('Next: ', ...shown.filter((part) => part !== ''));
}

/** The same, in words that somebody else chose. */
export function nextStepBlock(content: RichText): Block {
  return text('Next: ', ...richTextParts(content));
}

/** The commands that one could type stand out. */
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
