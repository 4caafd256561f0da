/** Escapes untrusted text for SVG and HTML, both in element content and in quoted attributes. */
import { toVisibleLine, toVisibleLines } from '../domain/common/escape-text.ts';

const ENTITY: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Returns the text as a single escaped line. */
export function escapeXml(text: string): string {
  return encodeEntities(toVisibleLine(text));
}

/** Escapes text and keeps its line breaks, for use in a `pre` element. */
export function escapeXmlLines(text: string): string {
  return encodeEntities(toVisibleLines(text).join('\n'));
}

/** Escapes XML special characters. U+FFFE and U+FFFF cannot be represented in XML, so they become U+FFFD. */
function encodeEntities(text: string): string {
  return text.replace(/[\ufffe\uffff]/g, '\ufffd').replace(/[&<>"']/g, (char) => ENTITY[char] ?? '');
}
