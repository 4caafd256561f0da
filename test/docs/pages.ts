/** The README and the pages under docs/, taken apart: headings, links, fenced blocks and inline code with their lines. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

interface Block {
  readonly page: string;
  readonly line: number;
  readonly language: string;
  /** What stands behind the language, for the tests alone: readers don't see it. */
  readonly marks: readonly string[];
  readonly text: string;
}

interface Found {
  readonly page: string;
  readonly line: number;
  readonly text: string;
}

export interface Page {
  /** `README.md`, `docs/setup.md`. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
  readonly anchors: ReadonlySet<string>;
  readonly blocks: readonly Block[];
  readonly links: readonly Found[];
  /** Inline code. */
  readonly codes: readonly Found[];
}

function names(): readonly string[] {
  const pages = readdirSync(join(ROOT, 'docs')).filter((name) => name.endsWith('.md'));
  return ['README.md', ...pages.toSorted().map((name) => `docs/${name}`)];
}

export const PAGES: readonly Page[] = names().map((name) => {
  const path = join(ROOT, name);
  return readPage(name, path, readFileSync(path, 'utf8'));
});

export function pageNamed(name: string): Page {
  const page = PAGES.find((each) => basename(each.name) === name);
  if (page === undefined) throw new Error(`there is no page ${name}`);
  return page;
}

function readPage(name: string, path: string, text: string): Page {
  const blocks: Block[] = [];
  const prose: Found[] = [];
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
  if (open !== null) throw new Error(`${name}:${open.line}: this block is never closed`);
  return {
    name,
    path,
    text,
    blocks,
    anchors: anchorsOf(prose),
    links: matchesOf(prose, /(?<!`)\]\(([^)\s]+)\)/g),
    codes: matchesOf(prose, /(?<!`)`([^`]+)`(?!`)/g),
  };
}

function matchesOf(prose: readonly Found[], pattern: RegExp): readonly Found[] {
  return prose.flatMap((line) => [...line.text.matchAll(pattern)].map((match) => ({ ...line, text: match[1] ?? '' })));
}

/** As GitHub makes them: lower case, punctuation gone, spaces as hyphens, a number behind a second one of the same name. */
function anchorsOf(prose: readonly Found[]): ReadonlySet<string> {
  const anchors = new Set<string>();
  const seen = new Map<string, number>();
  for (const { text } of prose) {
    const heading = /^#{1,6}\s+(.*)$/.exec(text)?.[1];
    if (heading === undefined) continue;
    const slug = heading
      .trim()
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(' ', '-');
    const count = seen.get(slug) ?? 0;
    seen.set(slug, count + 1);
    anchors.add(count === 0 ? slug : `${slug}-${count}`);
  }
  return anchors;
}
