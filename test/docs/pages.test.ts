/** The README and the manual: links lead somewhere, generated parts are current, and what the code knows has its row. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildInviteUrl, REQUIRED_PERMISSIONS } from '../../src/adapters/discord/permissions.ts';
import { FINDING_KINDS } from '../../src/domain/finding/finding-kinds.ts';
import { REFUSAL_CODES } from '../../src/domain/plan/refusal.ts';
import { STRATEGIES } from '../../src/domain/strategies/index.ts';
import { GENERATED_PARTS, partNames, withGeneratedParts } from '../support/readme.ts';
import { pageNamed, PAGES, ROOT } from './pages.ts';
import { codesIn, rowsUnder } from './tables.ts';

const README = pageNamed('README.md');
const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

describe('every page', () => {
  test('is linked from the README, which says what it is for', () => {
    const linked = README.links.map(({ text }) => text);
    expect(PAGES.length).toBeGreaterThan(10);
    expect(PAGES.filter(({ name }) => name !== 'README.md' && !linked.includes(name)).map(({ name }) => name)).toEqual(
      [],
    );
  });

  test('links only to files and headings that are there', () => {
    const broken = PAGES.flatMap((page) =>
      page.links
        .filter(({ text }) => !leadsSomewhere(page, text))
        .map(({ line, text }) => `${page.name}:${line} ${text}`),
    );
    expect(PAGES.flatMap(({ links }) => links).length).toBeGreaterThan(30);
    expect(broken).toEqual([]);
  });

  test('has its generated parts as the code says now (npm run readme renews them)', () => {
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

  test('names only scripts that exist', () => {
    const named = PAGES.flatMap(({ text }) =>
      [...text.matchAll(/npm run (?:--silent )?([a-z:]+)/g)].map(([, name]) => name),
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter((name) => !(name in scripts))).toEqual([]);
  });
});

/** `https://…` is not asked. */
function leadsSomewhere(page, link) {
  if (/^https?:/.test(link)) return true;
  const [path, anchor] = link.split('#');
  const file = path === '' ? page.path : resolve(dirname(page.path), path);
  if (!existsSync(file)) return false;
  const target = PAGES.find(({ path: own }) => own === file);
  return anchor === undefined || (target?.anchors.has(anchor) ?? false);
}

describe('the README', () => {
  test('gives the two commands for a fresh machine, each on a line of its own', () => {
    expect(README.text).toContain('\nnpm ci && npm run demo\n');
    expect(README.text).toContain('\nnpm ci && npm test\n');
  });

  test('is two screens, and its picture is small', () => {
    expect(README.text.split('\n').length).toBeLessThan(75);
    const pictures = README.links.map(({ text }) => text).filter((text) => /\.(?:png|svg|webp)$/.test(text));
    expect(pictures).toHaveLength(1);
    expect(statSync(join(ROOT, pictures[0])).size).toBeLessThan(100_000);
  });
});

describe('the page about recovery', () => {
  const page = pageNamed('recovery.md');

  test('has a row for every kind of finding and every strategy, and none that is gone', () => {
    expect(codesIn(rowsUnder(page, 'kind')).toSorted()).toEqual([...FINDING_KINDS].toSorted());
    expect(codesIn(rowsUnder(page, 'strategy')).toSorted()).toEqual([...STRATEGIES].toSorted());
  });

  test('explains every refusal: by the finding of that name, or in a row of its own', () => {
    const own = codesIn(rowsUnder(page, 'code'));
    const kinds: readonly string[] = FINDING_KINDS;
    expect(own.filter((code) => kinds.includes(code))).toEqual([]);
    expect([...own, ...REFUSAL_CODES.filter((code) => kinds.includes(code))].toSorted()).toEqual(
      [...REFUSAL_CODES].toSorted(),
    );
  });
});

test('the page about Discord invites the bot with exactly the permissions that it needs', () => {
  const { text } = pageNamed('discord.md');
  expect(/https:\/\/discord\.com\/oauth2\/authorize\?[^`\s]+/.exec(text)?.[0]).toBe(buildInviteUrl('APPLICATION_ID'));
  for (const { name } of REQUIRED_PERMISSIONS) expect(text.replaceAll(/\s+/g, ' ')).toContain(name);
});

test('no page speaks of this machine', () => {
  const found = PAGES.filter(({ text }) => /\/work\/|#\d{4,}/.test(text)).map(({ path }) => relative(ROOT, path));
  expect(found).toEqual([]);
});
