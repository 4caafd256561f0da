/**
 * Runs on simulated members that still have the program of an earlier release.
 *
 * @covers src/domain/policy/member-access.ts src/engine/admission src/lxd/compile.ts src/lxd/older-programs.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { getCodeHash, PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { only } from '../../app/world.ts';
import { findLastData, MEMBERS, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';
import { PREVIOUS_CODE, readReleasedProgram, replaceWithPrevious } from '../../support/member/previous-program.ts';

/** Returns a function that puts the current program back. */
function replaceProgram(cluster, member: string, replace = replaceWithPrevious): () => void {
  const path = cluster.locate(member, PROGRAM_PATH);
  const current = readFileSync(path, 'utf8');
  writeFileSync(path, replace(current));
  return () => writeFileSync(path, current);
}

const withUnknownCode = (program: string): string => program.replace(/^CODE_HASH=.*/m, `CODE_HASH=${'0'.repeat(64)}`);

describe.skipIf(process.platform !== 'linux')('with an older program', () => {
  test.for([[MEMBERS], [['m2']]])('on %j, the recovery is the first step, and succeeds', async ([older]) => {
    const cluster = await openSimulatedConsole('restricted');
    for (const member of older) replaceProgram(cluster, member);
    const lines = await cluster.type('alice', 'status', 'recover rehearsal');
    expect(only(lines, 'status').remediation.slice(0, 2)).toMatchObject([
      { action: 'recover', ready: true },
      { action: 'fix-access', members: older },
    ]);
    for (const { member, text } of only(lines, 'plan').steps)
      expect(text.slice(-64)).toBe(older.includes(member) ? PREVIOUS_CODE : getCodeHash());
    expect(findLastData(await cluster.type('bob', 'approve'), 'run')).toMatchObject({ state: 'succeeded' });
  });

  test('a reboot of its member is refused for a known fault', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    replaceProgram(cluster, 'm2', (program) => replaceWithPrevious(program, readReleasedProgram('0.5.0')));
    const { reasons } = only(await cluster.type('alice', 'reboot rehearsal m2'), 'refusal');
    expect(reasons).toMatchObject([{ code: 'program-outdated', text: expect.stringMatching(/m2.*"reboot"/) }]);
    expect(only(await cluster.type('alice', 'reboot rehearsal m1 --dry-run'), 'plan').strategy).toBe('reboot');
  });

  test('an approval does not cover a program that was updated afterward', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    const update = replaceProgram(cluster, 'm3');
    await cluster.type('alice', 'restart rehearsal m3');
    update();
    expect(findLastData(await cluster.type('bob', 'approve'), 'run')).toMatchObject({ state: 'stale' });
    expect(cluster.readJournal('m3')).toEqual([]);
  });

  test('that can run no step, only the repair of its own member is refused', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    const update = replaceProgram(cluster, 'm3', withUnknownCode);
    const { reasons } = only(await cluster.type('alice', 'restart rehearsal m3'), 'refusal');
    expect(reasons).toMatchObject([{ code: 'program-outdated' }]);
    update();
    replaceProgram(cluster, 'm2', withUnknownCode);
    await cluster.type('alice', 'restart rehearsal m3');
    expect(findLastData(await cluster.type('bob', 'approve'), 'run')).toMatchObject({ state: 'succeeded' });
  });
});
