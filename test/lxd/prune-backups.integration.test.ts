/** The member command that removes the backups of finished runs. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildCall } from '../../src/lxd/call.ts';
import { parseStepResult, type StepResult } from '../../src/lxd/step-result.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { describeEachPackaging } from '../support/member/step-members.ts';

const EXTERNAL_DIR = 'var/backups/lockstep';

function prune(root: FakeMemberRoot, runs: readonly string[]): StepResult {
  const { stdout, code } = root.call(buildCall('prune-backups', { runs, timeout: 60 }));
  return parseStepResult('prune-backups', stdout, code ?? -1);
}

function listRunIds(count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `r${String(index).padStart(6, '0')}`);
}

describeEachPackaging(({ members, commonDir }) => {
  const LOCKSTEP_DIR = `${commonDir}/lockstep`;

  test('removes only the named backups, and logs the request', () => {
    const root = members.serving();
    for (const run of ['r000gon', 'r000new', 'r777oth']) root.put(`${LOCKSTEP_DIR}/${run}/database.tgz`, 'x');
    root.put(`${LOCKSTEP_DIR}/marker`, 'lockstep-marker 1 ops r123abc 1000 900 ada\n');
    expect(prune(root, ['r000gon', 'r000non'])).toMatchObject({ status: 'done', values: { removed: '1' } });
    expect(readdirSync(root.at(LOCKSTEP_DIR)).sort()).toEqual(['marker', 'r000new', 'r777oth']);
    expect(root.journal()).toEqual(['prune-backups runs=r000gon,r000non timeout=60']);
  });

  test('removes 50 backups in one call', () => {
    const root = members.serving();
    for (const run of listRunIds(50)) root.put(`${LOCKSTEP_DIR}/${run}/database.tgz`, 'x');
    expect(prune(root, listRunIds(50))).toMatchObject({ status: 'done', values: { removed: '50' } });
    expect(readdirSync(root.at(LOCKSTEP_DIR))).toEqual([]);
  });

  test('has nothing to do on a member without backups', () => {
    expect(prune(members.serving(), ['r000gon'])).toMatchObject({ status: 'already' });
  });

  test('also removes the links outside the data directory, even if that was removed', () => {
    const root = members.serving();
    for (const run of ['r000gon', 'r777oth']) root.put(`${EXTERNAL_DIR}/${run}/database.tgz`, 'x');
    root.remove(commonDir);
    expect(prune(root, ['r000gon'])).toMatchObject({ status: 'done', values: { removed: '1' } });
    expect(readdirSync(root.at(EXTERNAL_DIR))).toEqual(['r777oth']);
  });

  test.each([LOCKSTEP_DIR, EXTERNAL_DIR])('does not follow a symlink in %s', (directory) => {
    const root = members.serving();
    root.put('precious/file', 'x');
    root.link(`${directory}/r000gon`, root.at('precious'));
    expect(prune(root, ['r000gon'])).toMatchObject({ status: 'foreign', values: { reason: 'link', run: 'r000gon' } });
    expect(root.has('precious/file')).toBe(true);
  });

  test.each([
    ['no run', []],
    ['a parent directory', ['r000000', '../lxd']],
    ['an empty run ID', ['r000000', '']],
    ['the lock file', ['marker']],
    ['a path below a run', ['r000000/..']],
    ['more than 50 runs', listRunIds(51)],
  ])('refuses %s before it removes anything', (_, runs) => {
    const root = members.serving();
    root.put(`${LOCKSTEP_DIR}/r000000/database.tgz`, 'x');
    expect(prune(root, runs)).toMatchObject({ status: 'refused', values: { reason: 'bad-argument', key: 'runs' } });
    expect(root.has(`${LOCKSTEP_DIR}/r000000/database.tgz`)).toBe(true);
  });
});
