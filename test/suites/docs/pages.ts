/**
 * Parses the README, the changelog and the pages under docs/ into headings, links, fenced blocks and inline code, with line numbers.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

interface Block {
  readonly page: string;
  readonly line: number;
  readonly language: string;
  /** Annotations after the language in the opening fence. Tests use them, and they are not rendered. */
  readonly marks: readonly string[];
  readonly text: string;
}

interface PageText {
  readonly page: string;
  readonly line: number;
  readonly text: string;
}

export interface Page {
  /** Path relative to the repository root, such as `README.md` or `docs/setup.md`. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
  readonly anchors: ReadonlySet<string>;
  readonly blocks: readonly Block[];
  readonly links: readonly PageText[];
  /** Inline code spans. */
  readonly codes: readonly PageText[];
}

function listPageNames(): readonly string[] {
  const pages = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  return ['README.md', 'CHANGELOG.md', ...pages.toSorted().map((name) => `docs/${name}`)];
}

export const PAGES: readonly Page[] = listPageNames().map((name) => {
  const path = join(ROOT, name);
  return readPage(name, path, readFileSync(path, 'utf8'));
});

export function requirePage(name: string): Page {
  const page = PAGES.find((each) => basename(each.name) === name);
  if (page === undefined) throw new Error(`page not found: ${name}`);
  return page;
}

function readPage(name: string, path: string, text: string): Page {
  const blocks: Block[] = [];
  const prose: PageText[] = [];
  let open: { readonly line: number; readonly info: string; readonly lines: string[] } | null = null;
  for (const [index, line] of text.split('\n').entries()) {
    const fence = /^\s*```(.*)$/.exec(line);
    if (open === null && fence !== null) open = { line: index + 2, info: fence[1] ?? '', lines: [] };
    else if (open === null) prose.push({ page: name, line: index + 1, text: line });
    else if (fence === null) open.lines.push(line);
    else {
      const [language = '', ...marks] = open.info.trim().split(/\s+/);
      blocks.push({ page: name, line: open.line, language, marks, text: open.lines.join('\n') });
      open = null;
    }
  }
  if (open !== null) throw new Error(`${name}:${open.line}: unclosed code block`);
  return {
    name,
    path,
    text,
    blocks,
    anchors: buildAnchors(prose),
    links: findMatches(prose, /(?<!`)\]\(([^)\s]+)\)/g),
    codes: findMatches(prose, /(?<!`)`([^`]+)`(?!`)/g),
  };
}

function findMatches(prose: readonly PageText[], pattern: RegExp): readonly PageText[] {
  return prose.flatMap((line) => [...line.text.matchAll(pattern)].map((match) => ({ ...line, text: match[1] ?? '' })));
}

/**
 * Builds heading anchors as GitHub does: lowercase, no punctuation, hyphens for spaces, and a numeric suffix for
 * duplicates.
 */
function buildAnchors(prose: readonly PageText[]): ReadonlySet<string> {
  const anchors = new Set<string>();
  const slugCounts = new Map<string, number>();
  for (const { text } of prose) {
    const heading = /^#{1,6}\s+(.*)$/.exec(text)?.[1];
    if (heading === undefined) continue;
    const slug = heading
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-');
    const count = slugCounts.get(slug) ?? 0;
    slugCounts.set(slug, count + 1);
    anchors.add(count === 0 ? slug : `${slug}-${count}`);
  }
  return anchors;
}
