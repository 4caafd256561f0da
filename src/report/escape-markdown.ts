/**
 * Escapes untrusted text for Markdown (GitHub, GitLab and CommonMark), so that it cannot add markup, end a table row,
 * create a link or mention a user.
 */
import { toVisibleLine, toVisibleLines } from '../domain/common/escape-text.ts';

const MARKUP = /[\\`*_{}[\]<>|#!~&@$]/g;

/** Returns the text as a single line with all Markdown syntax escaped. */
export function escapeMarkdown(text: string): string {
  return toVisibleLine(text)
    .replace(MARKUP, '\\$&')
    .replace(/:(?=\/\/)/g, '\\:')
    .replace(/\bwww\./gi, (match) => `${match.slice(0, 3)}\\.`)
    .replace(/^(\s*)([-+=]|\d+(?=[.)]))/, (_match, indent: string, sign: string) =>
      /\d/.test(sign) ? `${indent}${sign}\\` : `${indent}\\${sign}`,
    )
    .trim();
}

/** Wraps text in a code fence that is longer than any run of backticks in the text, so the text cannot close it. */
export function fenceMarkdown(text: string, language: string): readonly string[] {
  const lines = toVisibleLines(text);
  const longest = Math.max(0, ...lines.flatMap((line) => [...line.matchAll(/`+/g)].map((match) => match[0].length)));
  const fence = '`'.repeat(Math.max(3, longest + 1));
  return [`${fence}${language}`, ...lines, fence];
}
