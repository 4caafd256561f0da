/**
 * Runs `restart`, `hold` and an upgrade from a broken release from the built console, on simulated members.
 *
 * @covers src/procedures/hold src/procedures/restart src/procedures/upgrade
 */
import { describe, expect, test } from 'vitest';
import type { Line } from '../../app/world.ts';
import { findLastData, MEMBERS, openSimulatedConsole } from '../../support/e2e/simulated-console.ts';

const APPROVE = ['/as bob', 'approve', 'status rehearsal'];

function expectVerified(lines: readonly Line[], strategy: string): void {
  const summaries = lines.map(({ message }) => message.summary).join('\n');
  expect(findLastData(lines, 'run'), summaries).toMatchObject({ strategy, state: 'succeeded' });
  expect(findLastData(lines, 'status').findings.map(({ kind }) => kind)).toEqual(['in-step']);
}

function listSteps(lines: readonly Line[]): readonly string[] {
  return findLastData(lines, 'run').steps.map(({ id, member }) => `${id.replace(/^\d+-/, '')}@${member}`);
}

describe.skipIf(process.platform !== 'linux')('operations on a simulated cluster in restricted mode', () => {
  test('restart reloads every member, and no card calls that a recovery', async () => {
    const { type } = await openSimulatedConsole('restricted', 'healthy');
    const lines = await type('alice', 'restart rehearsal', ...APPROVE, 'runs', 'timeline rehearsal');
    expectVerified(lines, 'restart');
    expect(
      listSteps(lines)
        .filter((step) => step.startsWith('reload'))
        .toSorted(),
    ).toEqual(MEMBERS.map((member) => `reload@${member}`));
    expect(JSON.stringify(lines.map(({ message }) => message))).not.toMatch(/recover/i);
  });

  test.for([
    ['member-stopped', ['start@m3', 'await-ready@m3']],
    ['daemon-hung', ['reload@m3', 'await-ready@m3']],
    [
      'quorum-lost',
      ['defer-healing@m2', 'defer-healing@m3', 'start@m2', 'start@m3', 'await-ready@m2', 'await-ready@m3'],
    ],
  ] as const)('recover plans a restart in scenario %s', async ([scenario, steps]) => {
    const { type } = await openSimulatedConsole('restricted', scenario);
    const lines = await type('alice', 'recover rehearsal', ...APPROVE);
    expectVerified(lines, 'restart');
    expect(listSteps(lines)).toEqual(steps);
  });

  test('restart --snapd restarts snapd on the named member only', async () => {
    const { type } = await openSimulatedConsole('restricted', 'healthy');
    const lines = await type('alice', 'restart rehearsal m2 --snapd', ...APPROVE);
    expectVerified(lines, 'restart');
    expect(listSteps(lines)).toEqual(['restart-snapd@m2']);
  });

  test('hold ends the warning about refreshes, and unhold brings it back', async () => {
    const { type } = await openSimulatedConsole('restricted', 'auto-refresh-not-held');
    expectVerified(await type('alice', 'hold rehearsal', ...APPROVE), 'hold');
    expect(findLastData(await type('alice', 'hold rehearsal'), 'refusal').reasons).toMatchObject([
      { code: 'nothing-to-do' },
    ]);
    const { findings } = findLastData(await type('alice', 'unhold rehearsal', ...APPROVE), 'status');
    expect(findings).toMatchObject([{ kind: 'auto-refresh-not-held', members: MEMBERS }]);
  });

  test('upgrade replaces a broken release on all members together', async () => {
    const { type } = await openSimulatedConsole('restricted', 'broken-release');
    const refused = findLastData(await type('alice', 'restart rehearsal'), 'refusal');
    expect(refused.reasons.map(({ code }) => code)).toContain('crash-loop-other-cause');
    const lines = await type('alice', 'upgrade rehearsal', ...APPROVE);
    expectVerified(lines, 'upgrade');
    const installs = findLastData(lines, 'run').steps.filter(({ id }) => id.endsWith('install-staged'));
    expect(new Set(installs.map(({ id }) => id)).size).toBe(1);
  });
});
