/** Text in a source that somebody would read as a sentence: three words or more. Log lines, errors for bugs and SQL don't count. */
import { parseAst } from 'vitest/node';

interface Node {
  readonly type: string;
  readonly [field: string]: unknown;
}

export function proseIn(source: string): readonly string[] {
  const found: string[] = [];
  visit(parseAst(source, { lang: 'ts' }), found);
  return found;
}

const SQL = /\b(?:SELECT|INSERT|UPDATE|DELETE|FROM|WHERE|VALUES|ORDER BY|ALTER TABLE|CREATE|PRAGMA)\b/;

function visit(value: unknown, found: string[]): void {
  if (Array.isArray(value)) for (const each of value) visit(each, found);
  if (!isNode(value) || isForDevelopers(value)) return;
  const text = textOf(value);
  if (text !== null && wordsIn(withoutTags(text)) >= 3 && !SQL.test(text)) found.push(text);
  for (const field of Object.values(value)) visit(field, found);
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** `log.warn('…')`, `new Error('…')`. */
function isForDevelopers({ type, callee }: Node): boolean {
  if (!isNode(callee)) return false;
  if (type === 'NewExpression') return String(callee['name']).endsWith('Error');
  const { property, object } = callee as { property?: Node; object?: Node };
  const owner = object?.['name'] ?? (object?.['property'] as Node | undefined)?.['name'];
  return type === 'CallExpression' && owner === 'log' && /^(?:debug|info|warn|error)$/.test(String(property?.['name']));
}

/** With `…` for what is filled in. */
function textOf(node: Node): string | null {
  if (node.type === 'Literal' && typeof node['value'] === 'string') return node['value'];
  if (node.type !== 'TemplateLiteral') return null;
  const parts = node['quasis'] as readonly { readonly value: { readonly cooked: string } }[];
  return parts.map(({ value }) => value.cooked).join('…');
}

function wordsIn(text: string): number {
  return [...text.matchAll(/(?<![^\s("“‘[])[A-Za-z][a-z’']*(?:-[a-z]+)*(?=[\s,.:;!?)\]"”]|$)/g)].length;
}

/** Of a tag of HTML or SVG people get only its label. */
function withoutTags(text: string): string {
  return text.replaceAll(/<\w+ [^<>]*="[^<>]*>/g, (tag) => ` ${/aria-label="([^"]*)"/.exec(tag)?.[1] ?? ''} `);
}
