/** Checks that CI runs every lab test file and that the docs list every CI part. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { requirePage, ROOT } from '../docs/pages.ts';
import { listFirstColumnCodes, findTableRows } from '../docs/tables.ts';

const FULL = join(ROOT, '.ci/full');
const script = readFileSync(FULL, 'utf8');

test('every lab file is the smoke suite or in exactly one part of .ci/full', () => {
  const named = [...script.matchAll(/lab_tests "\$1" (.*) ;;/g)].flatMap(([, names]) => names.split(' '));
  const files = readdirSync(join(ROOT, 'test/lab')).filter((name) => name.endsWith('.lab.test.ts'));
  expect([...named, 'smoke'].map((name) => `${name}.lab.test.ts`).toSorted()).toEqual(files.toSorted());
});

test('the docs list every CI part', () => {
  const parts = /^PARTS=\((.*)\)$/m.exec(script)?.[1].split(' ');
  expect(listFirstColumnCodes(findTableRows(requirePage('development.md'), 'part'))).toEqual(parts);
});

test('rejects an unknown part before installing anything', () => {
  const { status, stdout, stderr } = spawnSync('bash', [FULL, 'long', 'lab'], { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  expect(stderr).toContain('There is no part "lab".');
});
