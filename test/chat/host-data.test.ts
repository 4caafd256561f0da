/** The JSON and the Details of the plans and runs that stop hosts. */
import { describe, expect, test } from 'vitest';
import { renderPayload } from '../../src/adapters/discord/render.ts';
import { renderMessage } from '../../src/adapters/slack/render.ts';
import { buildRunActions } from '../../src/app/run/run-actions.ts';
import { planData } from '../../src/chat/views/plan.ts';
import { runData, runDetailData, runDetailMessage } from '../../src/chat/views/run.ts';
import { ok } from '../../src/domain/common/result.ts';
import { DATA_SCHEMA } from '../../src/json/data.ts';
import { compilePlan } from '../../src/lxd/compile.ts';
import { CURRENT_KERNEL, plan, withInstances } from '../procedures/host-plans.ts';
import { aRun } from '../support/contract/store-fixtures.ts';
import { requirePlan } from '../support/decisions/planning.ts';
import { buildInstance, buildWorkload } from '../support/observation/maintenance.ts';

const SHA256 = 'a'.repeat(64);
const WEB = { project: 'shop', name: 'web1' };
const DB = { project: 'default', name: 'db1' };

function planUpdate() {
  const libssl = { name: 'libssl3', from: '1', version: '2', sha256: SHA256, isSecurity: true, isLoaded: true };
  const leftOut = [{ name: 'incus', isSecurity: false, reason: 'cluster' }];
  const updates = new Map([
    ['m1', ok({ member: 'm1', packages: [libssl], leftOut, hasSecuritySource: true })],
    ['m2', ok({ member: 'm2', packages: [], leftOut: [], hasSecuritySource: false })],
  ]);
  const hosts = { m1: withInstances(WEB), m2: withInstances(DB) };
  return plan('update-hosts m1 m2 --stop-instances', { facts: { kernels: CURRENT_KERNEL }, hosts, input: { updates } });
}

function readPlanData(result) {
  const planned = requirePlan(result);
  const view = { run: null, digest: SHA256, expiresAt: null, recommended: false, alternatives: [] };
  return DATA_SCHEMA.parse(planData({ ...view, plan: planned, compiled: compilePlan(planned) }));
}

/** `changeStep` returns the changes to a step's record. */
function buildUpdateRun(state: string, changeStep = (_step) => ({})) {
  const planned = requirePlan(planUpdate());
  const compiled = compilePlan(planned);
  const [record] = aRun().steps;
  const steps = compiled.map(({ id, member }) => ({ ...record, id, member, ...changeStep({ id, member }) }));
  return aRun({ state, strategy: planned.strategy, plan: planned, compiled, steps });
}

describe('the JSON plan', () => {
  test.each([
    ['evacuate m2 --stop-instances', 'stopped', null],
    ['evacuate m2 --move-instances', 'migrated', null],
    ['reboot m2 --stop-instances', 'stopped', 'always'],
  ])('of %s names each instance', (line, fate, reboot) => {
    const { fates } = readPlanData(plan(line, { hosts: { m2: withInstances(WEB) } }));
    expect(fates).toEqual([{ ...WEB, member: 'm2', fate, reboot }]);
  });

  test('of a restore names the instances that return and those that start', () => {
    const workload = buildWorkload({
      displaced: [{ ...WEB, location: 'm3', wasRunning: true }],
      instances: [buildInstance({ ...DB, isRunning: false })],
    });
    const result = plan('restore m2 --move-instances', { evacuated: 'm2', hosts: { m2: { workload: ok(workload) } } });
    expect(readPlanData(result).fates).toEqual([
      { ...WEB, member: 'm3', fate: 'migrated', reboot: null },
      { ...DB, member: 'm2', fate: 'started', reboot: null },
    ]);
  });

  test('of another procedure has no list, which is not an empty one', () => {
    expect(readPlanData(plan('restart m2')).fates).toBeNull();
  });

  test('of a host update has the packages, and the hosts that are expected to reboot', () => {
    expect(readPlanData(planUpdate())).toMatchObject({
      fates: [
        { ...DB, member: 'm2', fate: 'stopped', reboot: 'not-expected' },
        { ...WEB, member: 'm1', fate: 'stopped', reboot: 'expected' },
      ],
      hosts: [
        { member: 'm2', reboot: 'not-expected' },
        { member: 'm1', reboot: 'expected' },
      ],
      updates: [
        { member: 'm2', packages: [], leftOut: [], hasSecuritySource: false },
        {
          member: 'm1',
          packages: [{ name: 'libssl3', from: '1', version: '2', sha256: SHA256, security: true }],
          leftOut: [{ name: 'incus', security: false, reason: 'cluster' }],
        },
      ],
    });
  });
});

test("the JSON of a host update has each host's result, and its packages only for runs RUN", () => {
  const answers = {
    'install-updates': { installed: '1', 'kept-count': '1', kept: '/etc/ssl/openssl.cnf.dpkg-dist' },
    'tidy-updates': { 'pending-count': '1', pending: 'incus', security: '0' },
  };
  const run = buildUpdateRun('succeeded', ({ id, member }) => {
    const values = answers[id.replace(/^\d+-/, '')] ?? {};
    const note = member === 'm1' ? { code: 'answer', values } : { code: 'skipped', why: 'not-due' };
    return { state: 'done', note };
  });
  const none = { count: 0, names: [] };
  const kept = { count: 1, names: ['/etc/ssl/openssl.cnf.dpkg-dist'] };
  expect(DATA_SCHEMA.parse(runData(run)).hosts.map(({ result }) => result)).toEqual([
    { reboot: 'not-due', restarted: [], installation: null, pending: null, reverted: null, unusedKernel: null },
    {
      reboot: 'done',
      restarted: [],
      reverted: null,
      unusedKernel: null,
      installation: { installed: 1, present: none, skipped: none, kept, removed: none },
      pending: { count: 1, names: ['incus'], security: 0, securityUpdates: [], failedSources: [] },
    },
  ]);
  expect(runData(run)).not.toHaveProperty('updates');
  expect(runDetailData(run).updates).toEqual(readPlanData(planUpdate()).updates);
});

test.each(['approved', 'running', 'paused', 'succeeded', 'aborted', 'stale'])(
  'a host update that is %s has Details with the instances and packages, in Slack and Discord',
  (state) => {
    const run = buildUpdateRun(state, () => ({ output: 'Unpacking a package\n'.repeat(50) }));
    expect(buildRunActions('key', run).map(({ label }) => label)).toContain('Details');
    const message = runDetailMessage(run, run.createdAt);
    for (const payload of [renderMessage(message), renderPayload({ message, data: null })]) {
      for (const shown of ['shop/web1', 'libssl3 2']) expect(JSON.stringify(payload)).toContain(shown);
      expect(JSON.stringify(payload), 'its host stays up').not.toContain('db1');
    }
  },
);
