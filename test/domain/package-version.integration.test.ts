import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { comparePackageVersions } from '../../src/domain/observation/package-version.ts';
import { hasProgram } from '../support/runner/programs.ts';

const ASCENDING =
  '1.0~~ 1.0~rc1-9 1.0 1.0-1~bpo13+1 1.0-1 1.0-1ubuntu0.2 1.0-1+deb13u2 1.0-1+deb13u10 1.0-1.1 1.0a-1 1.0+dfsg-1 1.0-2-1 1.0.1 1.10 20270101 1:0.1'.split(
    ' ',
  );

test('versions are ordered', () => {
  expect(ASCENDING.toReversed().toSorted(comparePackageVersions)).toEqual(ASCENDING);
  expect(comparePackageVersions('0:1.01-0', '1.1')).toBe(0);
});

test.skipIf(!hasProgram('dpkg'))('dpkg has the same order', () => {
  const isAscending = (version: string, index: number): boolean =>
    spawnSync('dpkg', ['--compare-versions', ASCENDING[index], 'lt', version]).status === 0;
  expect(ASCENDING.slice(1).filter((version, index) => !isAscending(version, index))).toEqual([]);
});
