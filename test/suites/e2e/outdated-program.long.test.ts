/**
 * Simulated members whose program is not the current one.
 *
 * @covers src/domain/policy/member-access.ts src/engine/admission src/lxd/compile.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { PROGRAM_PATH } from '../../../src/lxd/program.ts';
import { only } from '../../app/world.ts';
import { findLastData, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';

const UPDATE_COMMAND = 'lockstep update-program';

/** Returns a function that puts the current program back. */
function outdateProgram(cluster, member: string): () => void {
  const path = cluster.locate(member, PROGRAM_PATH);
  const current = readFileSync(path, 'utf8');
  writeFileSync(path, current.replace(/^CODE_HASH=.*/m, `CODE_HASH=${'0'.repeat(64)}`));
  return () => writeFileSync(path, current);
}

describe.skipIf(process.platform !== 'linux')('with an outdated program', () => {
  test('status, doctor and a refused plan print the command that updates it', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    outdateProgram(cluster, 'm3');
    for (const line of ['status', 'doctor'])
      expect(JSON.stringify((await cluster.type('alice', line)).at(-1).message), line).toContain(UPDATE_COMMAND);
    const refused = await cluster.type('alice', 'restart rehearsal m3');
    expect(only(refused, 'refusal').reasons).toMatchObject([{ code: 'program-outdated' }]);
    expect(JSON.stringify(refused.at(-1).message)).toContain(UPDATE_COMMAND);
  });

  test('the member takes the lock of a run that has no step on it', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    outdateProgram(cluster, 'm2');
    await cluster.type('alice', 'restart rehearsal m3');
    expect(findLastData(await cluster.type('bob', 'approve'), 'run')).toMatchObject({ state: 'succeeded' });
    expect(cluster.readJournal('m2')).toContainEqual(expect.stringMatching(/^release-lock /));
  });

  test('an approved run sends no step to a member whose program was replaced', async () => {
    const cluster = await openSimulatedConsole('restricted', 'member-stopped');
    await cluster.type('alice', 'restart rehearsal m3');
    outdateProgram(cluster, 'm3');
    const lines = await cluster.type('bob', 'approve');
    expect(findLastData(lines, 'run')).toMatchObject({ state: 'stale' });
    expect(JSON.stringify(lines.map(({ message }) => message))).toContain(UPDATE_COMMAND);
    expect(cluster.readJournal('m3')).toEqual([]);
  });
});
