/** The checks that `doctor` reports for a member: which ones passed, which one failed and how to fix it. */
import { describe, expect, test } from 'vitest';
import { runDoctorChecks } from '../../src/app/status/doctor-checks.ts';
import type { Reachability } from '../../src/domain/observation/observation.ts';
import { aCluster } from '../support/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation.ts';

async function listM2Checks(reach: Reachability): Promise<readonly string[]> {
  const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { reach } }) });
  const prober = { probe: () => Promise.resolve(observation) };
  const { checks } = await runDoctorChecks({ localChecks: () => Promise.resolve([]), prober }, [aCluster()]);
  return checks.filter(({ target }) => target.endsWith('/m2')).map(({ id, state }) => `${id} ${state}`);
}

describe('a member that cannot be probed', () => {
  test.each([
    [{ kind: 'unreachable', text: '' }, ['reachable fail']],
    [{ kind: 'host-key-refused', reason: 'unknown', text: '' }, ['reachable ok', 'host-key fail']],
    [{ kind: 'auth-failed', text: '' }, ['reachable ok', 'host-key ok', 'login fail']],
    [{ kind: 'sudo-refused', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'sudo fail']],
    [{ kind: 'garbled', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
    [{ kind: 'timed-out', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
    [{ kind: 'lost', text: '' }, ['reachable ok', 'host-key ok', 'login ok', 'answer fail']],
  ] as const)('lists the checks up to the first failure for %o', async (reach, expected) => {
    expect(await listM2Checks(reach)).toEqual(expected);
  });
});

describe('the check for required commands on a member', () => {
  const commandChecks = async (facts: { readonly lacks: readonly string[] | null }) => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts } }) });
    const prober = { probe: () => Promise.resolve(observation) };
    const { checks } = await runDoctorChecks({ localChecks: () => Promise.resolve([]), prober }, [aCluster()]);
    return checks.filter(({ id, target }) => id === 'commands' && target.endsWith('/m2'));
  };

  test('passes if all commands are installed', async () => {
    expect(await commandChecks({ lacks: [] })).toMatchObject([{ state: 'ok', next: null }]);
  });

  test('fails with one line that lists the packages to install if required commands are missing', async () => {
    expect(await commandChecks({ lacks: ['flock', 'sqlite3'] })).toMatchObject([
      {
        state: 'fail',
        next: expect.stringMatching(
          /: flock, sqlite3 \(.*database tables.*\)\. Run on m2: sudo apt install util-linux sqlite3$/,
        ) as string,
      },
    ]);
  });

  test('warns if a missing command has a fallback', async () => {
    expect(await commandChecks({ lacks: ['curl'] })).toMatchObject([
      { state: 'warn', next: expect.stringContaining('slower') as string },
    ]);
  });

  test('is omitted if the commands on the member were not checked', async () => {
    expect(await commandChecks({ lacks: null })).toEqual([]);
  });
});

describe('the snap store check', () => {
  test.each([
    [undefined, null],
    [{ opensAt: Date.parse('2026-11-23T05:10:00Z') }, 'An upgrade blocked access until 05:10 UTC.'],
    [{ opensAt: null }, 'sudo snap unset system store.access'],
  ])('warns only if snap store access is blocked: %o', async (storeClosed, next) => {
    const observation = buildObservation({ members: threeMemberSpecs({}, { m2: { facts: { storeClosed } } }) });
    const prober = { probe: () => Promise.resolve(observation) };
    const { checks } = await runDoctorChecks({ localChecks: () => Promise.resolve([]), prober }, [aCluster()]);
    expect(checks.filter(({ id }) => id === 'store')).toMatchObject(
      next === null ? [] : [{ target: 'prod/m2', state: 'warn', next: expect.stringContaining(next) }],
    );
  });
});
