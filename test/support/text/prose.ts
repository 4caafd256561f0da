/**
 * Finds string literals in source code that read as sentences, meaning three or more words. Log messages, `Error`
 * messages and SQL are ignored.
 */
import { parseAst } from 'vitest/node';

interface Node {
  readonly type: string;
  readonly [field: string]: unknown;
}

export function findProse(source: string): readonly string[] {
  const sentences: string[] = [];
  visit(parseAst(source, { lang: 'ts' }), sentences);
  return sentences;
}

const SQL = /\b(?:SELECT|INSERT|UPDATE|DELETE|FROM|WHERE|VALUES|ORDER BY|ALTER TABLE|CREATE|PRAGMA)\b/;

function visit(value: unknown, sentences: string[]): void {
  if (Array.isArray(value)) for (const element of value) visit(element, sentences);
  if (!isNode(value) || isForDevelopers(value)) return;
  const text = getLiteralText(value);
  if (text !== null && countWords(withoutTags(text)) >= 3 && !SQL.test(text)) sentences.push(text);
  for (const field of Object.values(value)) visit(field, sentences);
}

function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Whether the node is a log call or an error constructor, such as `log.warn('…')` or `new Error('…')`. */
function isForDevelopers({ type, callee }: Node): boolean {
  if (!isNode(callee)) return false;
  if (type === 'NewExpression') return String(callee['name']).endsWith('Error');
  const { property, object } = callee as { property?: Node; object?: Node };
  const owner = object?.['name'] ?? (object?.['property'] as Node | undefined)?.['name'];
  return type === 'CallExpression' && owner === 'log' && /^(?:debug|info|warn|error)$/.test(String(property?.['name']));
}

/** Returns the text of a string or template literal, with `…` for each interpolation. */
function getLiteralText(node: Node): string | null {
  if (node.type === 'Literal' && typeof node['value'] === 'string') return node['value'];
  if (node.type !== 'TemplateLiteral') return null;
  const parts = node['quasis'] as readonly { readonly value: { readonly cooked: string } }[];
  return parts.map(({ value }) => value.cooked).join('…');
}

function countWords(text: string): number {
  return [...text.matchAll(/(?<![^\s("“‘[])[A-Za-z][a-z’']*(?:-[a-z]+)*(?=[\s,.:;!?)\]"”]|$)/g)].length;
}

/** Replaces each HTML or SVG tag that has attributes with its `aria-label`, the only part that users read. */
function withoutTags(text: string): string {
  return text.replaceAll(/<\w+ [^<>]*="[^<>]*>/g, (tag) => ` ${/aria-label="([^"]*)"/.exec(tag)?.[1] ?? ''} `);
}
