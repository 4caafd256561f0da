/**
 * Checks the README and the docs: links resolve, generated sections are up to date, and the reference tables match the
 * code.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildInviteUrl, REQUIRED_PERMISSIONS } from '../../../src/adapters/discord/permissions.ts';
import { REFUSAL_CODES } from '../../../src/domain/finding/refusal-codes.ts';
import { STRATEGIES } from '../../../src/domain/common/strategy-names.ts';
import { FINDING_KINDS } from '../../../src/domain/finding/finding-kinds.ts';
import { GENERATED_FILES, GENERATED_PARTS, partNames, withGeneratedParts } from '../../tools/readme/readme.ts';
import { requirePage, PAGES, ROOT } from './pages.ts';
import { listFirstColumnCodes, findTableRows } from './tables.ts';

const README = requirePage('README.md');
const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

describe('every page', () => {
  test('is linked from the README', () => {
    const linked = README.links.map(({ text }) => text);
    expect(PAGES.length).toBeGreaterThan(10);
    expect(PAGES.filter(({ name }) => name !== 'README.md' && !linked.includes(name)).map(({ name }) => name)).toEqual(
      [],
    );
  });

  test('links only to files and headings that exist', () => {
    const broken = PAGES.flatMap((page) =>
      page.links.filter(({ text }) => !isValidLink(page, text)).map(({ line, text }) => `${page.name}:${line} ${text}`),
    );
    expect(PAGES.flatMap(({ links }) => links).length).toBeGreaterThan(30);
    expect(broken).toEqual([]);
  });

  test('has up-to-date generated sections (run npm run readme to update them)', () => {
    expect(PAGES.flatMap(({ text }) => partNames(text)).toSorted()).toEqual(Object.keys(GENERATED_PARTS).toSorted());
    for (const { name, text } of PAGES) expect(withGeneratedParts(text) === text, name).toBe(true);
  });

  test('names only files that exist', () => {
    const named = PAGES.flatMap(({ name, codes }) =>
      codes
        .map(({ text }) => text)
        .filter((text) => /^(?:deploy|src|test|commands|\.ci)\/[a-z\d./-]*$/.test(text))
        .map((path) => ({ name, path })),
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter(({ path }) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  test('names only npm scripts that exist', () => {
    const named = PAGES.flatMap(({ text }) =>
      [...text.matchAll(/npm run (?:--silent )?([a-z:]+)/g)].map(([, name]) => name),
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !(name in scripts))).toEqual([]);
  });
});

test.each(Object.keys(GENERATED_FILES))('%s is up to date (run npm run readme to update it)', (path) => {
  expect(readFileSync(join(ROOT, path), 'utf8')).toBe(GENERATED_FILES[path]);
});

/** Returns true if the link's file and anchor exist. External URLs are not checked. */
function isValidLink(page, link) {
  if (/^https?:/.test(link)) return true;
  const [path, anchor] = link.split('#');
  const file = path === '' ? page.path : resolve(dirname(page.path), path);
  if (!existsSync(file)) return false;
  const target = PAGES.find(({ path: own }) => own === file);
  return anchor === undefined || (target?.anchors.has(anchor) ?? false);
}

describe('the README', () => {
  test('shows the demo and test commands for a fresh machine, each on its own line', () => {
    expect(README.text).toContain('\nnpm ci && npm run demo\n');
    expect(README.text).toContain('\nnpm ci && npm test\n');
  });

  test("quotes LXD's error on its first screen, and leads to the repair", () => {
    const screen = README.text.split('\n').slice(0, 20).join('\n');
    expect(screen).toMatch(/This cluster member's version is behind.*docs\/on-call\.md#version-skew/);
  });

  test('fits on two screens and has one small image', () => {
    expect(README.text.split('\n').length).toBeLessThan(90);
    const images = README.links.map(({ text }) => text).filter((text) => /\.(?:png|svg|webp)$/.test(text));
    expect(images).toHaveLength(1);
    expect(statSync(join(ROOT, images[0])).size).toBeLessThan(100_000);
  });
});

describe('the reference', () => {
  const page = requirePage('findings.md');

  test('lists exactly the finding kinds and strategies that exist', () => {
    expect(listFirstColumnCodes(findTableRows(page, 'kind')).toSorted()).toEqual([...FINDING_KINDS].toSorted());
    expect(listFirstColumnCodes(findTableRows(requirePage('procedures.md'), 'strategy')).toSorted()).toEqual(
      [...STRATEGIES].toSorted(),
    );
  });

  test('explains every refusal code, either under the finding of the same name or in its own row', () => {
    const own = listFirstColumnCodes(findTableRows(page, 'code'));
    const kinds: readonly string[] = FINDING_KINDS;
    expect(own.filter((code) => kinds.includes(code))).toEqual([]);
    // No release has produced this code, but the released types include it.
    expect([...own, 'somebody-waits', ...REFUSAL_CODES.filter((code) => kinds.includes(code))].toSorted()).toEqual(
      [...REFUSAL_CODES].toSorted(),
    );
  });
});

test('the pages that the product and the shipped files name exist', () => {
  const found = execFileSync('grep', ['-rhoE', 'docs/[a-z/-]+\\.md(#[a-z-]+)?', 'src', 'commands', 'deploy'], {
    cwd: ROOT,
  });
  const links = [...new Set(found.toString().trim().split('\n'))];
  expect(links).toContain('docs/operation.md#alerts');
  const sections = ['docs/deployment.md#jump-hosts', 'docs/disaster-recovery.md#add-the-host-again'];
  expect([...links, ...sections].filter((link) => !isValidLink(README, link))).toEqual([]);
});

test.for([
  { part: 'the guide', pattern: /^docs\/[^/]+$/, limit: 14_000 },
  { part: 'the whole manual', pattern: /^docs\/(?!dev\/)/, limit: 40_000 },
])('$part has at most $limit words', ({ pattern, limit }) => {
  const words = PAGES.filter(({ name }) => pattern.test(name)).flatMap(({ text }) => text.trim().split(/\s+/));
  expect(words.length).toBeGreaterThan(1000);
  expect(words.length).toBeLessThanOrEqual(limit);
});

test('the manual invites the Discord bot with exactly the permissions that it needs', () => {
  const text = ['setup.md', 'integrations.md'].map((name) => requirePage(name).text).join('');
  expect(/https:\/\/discord\.com\/oauth2\/authorize\?[^`\s]+/.exec(text)?.[0]).toBe(buildInviteUrl('APPLICATION_ID'));
  for (const { name } of REQUIRED_PERMISSIONS) expect(text.replaceAll(/\s+/g, ' ')).toContain(name);
});

test('no page mentions a /work path or an issue number without its repository', () => {
  const found = PAGES.filter(({ text }) => /\/work\/|(?<!\w)#\d{4,}/.test(text)).map(({ path }) =>
    relative(ROOT, path),
  );
  expect(found).toEqual([]);
});
