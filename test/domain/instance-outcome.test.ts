/** The comparison of a run's plan with what the members show, and how the run's card states it. */
import { describe, expect, test } from 'vitest';
import { runData, runMessage } from '../../src/chat/views/run.ts';
import { advanceInstanceRecord } from '../../src/domain/run/advance-instances.ts';
import {
  compareInstances,
  listInterruptedInstances,
  reportUnreadInstances,
} from '../../src/domain/run/instance-outcome.ts';
import { formatInstanceFate } from '../../src/messages/impact.ts';
import { formatInstanceOutcome } from '../../src/messages/runs/verification.ts';
import { aRun } from '../support/contract/store-fixtures.ts';
import { buildObservation, UNREACHABLE } from '../support/observation/observation.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const WEB = { project: 'shop', name: 'web' };
const LIVE = { kind: 'live-migrated' };
const STOPPED = { kind: 'stopped', cause: 'policy', device: null };

/** A run on m2 with one step. */
function buildRun(name: string, details: object, step: object = {}) {
  const kind = { remove: 'rescue-instances', reboot: 'evacuate' }[name] ?? name;
  const run = aRun({ strategy: name, state: 'running' });
  const stages = [{ steps: [{ id: '1', member: 'm2', call: { kind } }] }];
  const steps = [
    { ...run.steps[0], id: '1', member: 'm2', state: 'done', attempts: 1, startedAt: 1, endedAt: 2, ...step },
  ];
  return { ...run, steps, plan: { ...run.plan, stages, operation: { name, members: ['m2'], options: {}, details } } };
}

function evacuate(fate: object, step?: object) {
  return buildRun('evacuate', { fates: [{ ...WEB, fate }], hostBlockers: [] }, step);
}

function reboot(fate: object, guests: readonly object[] = []) {
  return buildRun('reboot', { hosts: [{ member: 'm2', fates: [{ ...WEB, fate }], guests }] });
}

function restore(how: string, step?: object) {
  return buildRun('restore', { returning: [{ ...WEB, from: 'm1', how }], starting: [] }, step);
}

function remove(after: string) {
  return buildRun('remove', { rescued: [{ ...WEB, to: 'm1', after }], lost: [], via: 'm1', isConfigured: false });
}

/** `recorded` and `running` are the members that have the instance's record and its process. */
function observe(recorded: string | null, running: string | null, { unreachable = '', power = {} } = {}) {
  const name = 'shop_web';
  const records = MEMBERS.map((member) => ({
    member,
    names: member === recorded ? [name] : [],
    isMoving: false,
    ...power,
  }));
  const members = MEMBERS.map((member) =>
    member === unreachable
      ? { name: member, reach: UNREACHABLE }
      : { name: member, facts: { records, instances: { running: member === running ? [{ name, pid: 7 }] : [] } } },
  );
  return buildObservation({ members });
}

const NOT_RUNNING = { probedAt: 0, bootIds: {}, running: [], changes: [] };
const RUNNING = { ...NOT_RUNNING, running: [{ name: 'shop_web', member: 'm2', pid: 6 }] };

/** `start` is the record before the run's step. */
function compare(run, observation, start = RUNNING) {
  return compareInstances(run, observation, advanceInstanceRecord(start, run, {}, observation));
}

const listInterrupted = (run, record = RUNNING) => listInterruptedInstances(run, record);
const pauseUnread = (run) => ({ ...run, state: 'paused', explanation: reportUnreadInstances(run) });

test('wants an instance with an unknown fate to run only if it ran before', () => {
  const listWanted = (isRunning: boolean) => listInterrupted(pauseUnread(evacuate({ kind: 'unknown', isRunning })));
  expect([listWanted(true), listWanted(false)]).toEqual([['shop_web'], []]);
});

test.for([
  ['ran then', {}, observe('m1', 'm1'), []],
  ['was stopped then', {}, observe('m1', null), ['shop_web']],
  ['could not be read then', {}, observe('m1', 'm1', { unreachable: 'm1' }), ['shop_web']],
  ['may still have been moving', { state: 'unknown' }, observe('m1', 'm1'), ['shop_web']],
])('a halted run is blamed only for what it may have stopped: an instance that %s', ([, step, seen, names]) => {
  const run = { ...evacuate(LIVE, step), explanation: compare(evacuate(LIVE, step), seen) };
  for (const state of ['paused', 'aborted']) expect(listInterrupted({ ...run, state })).toEqual(names);
});

test('a halt without a probe is not blamed for an instance that a finished restore has seen running', () => {
  const listBlamed = (step: object) => listInterrupted(pauseUnread(restore('live', step)));
  expect(listBlamed({})).toEqual([]);
  expect(listBlamed({ takenBy: 'alice' })).toEqual(['shop_web']);
  expect(listBlamed({ state: 'unknown' })).toEqual(['shop_web']);
});

test('does not want an instance to run that a user stopped between the plan and the run', () => {
  const paused = pauseUnread(reboot(LIVE));
  expect(listInterrupted(paused, RUNNING)).toEqual(['shop_web']);
  expect(listInterrupted(paused, NOT_RUNNING)).toEqual([]);
  expect(compare(paused, observe('m2', null), NOT_RUNNING)).toEqual([]);
  expect(listInterrupted(pauseUnread(restore('restarted', { state: 'unknown' })), NOT_RUNNING)).toEqual(['shop_web']);
});

function describeOutcome(run, observation): string {
  return compare(run, observation).map(formatInstanceOutcome).join();
}

test.for([
  ['a move', evacuate(LIVE), 'm3', 'm3'],
  ['a move of a stopped instance', evacuate({ kind: 'moved', isStarted: false }), 'm1', null],
  ['a move that starts it', evacuate({ kind: 'moved', isStarted: true }), 'm1', 'm1'],
  ['a stopped instance that stays', evacuate({ kind: 'unaffected' }), 'm2', null],
  ['a fate that promises nothing', evacuate({ kind: 'unknown' }), 'm1', 'm1'],
  ['a reboot that stops it meanwhile', reboot(STOPPED), 'm2', 'm2'],
  ['a reboot that does not move it back', reboot(LIVE, [WEB]), 'm3', 'm3'],
  ['a restore', restore('live'), 'm2', 'm2'],
  ['a restore of a stopped instance', restore('stopped'), 'm2', null],
  ['a rescue', remove('started'), 'm1', 'm1'],
  ['a rescue without a start', remove('host-answers'), 'm1', null],
])('reports nothing after %s', ([, run, recorded, running]) => {
  const start = running === null ? NOT_RUNNING : RUNNING;
  expect(compare(run, observe(recorded, running), start)).toEqual([]);
});

test.for<[string, object, string | null, string | null]>([
  ['is stopped on m2 (planned: running on m1 or m3). Left stopped: “shop/web”', evacuate(LIVE), 'm2', null],
  ['runs on m1 (planned: stopped on m2)', evacuate(STOPPED), 'm1', 'm1'],
  ['runs on m1 (planned: stopped on m1 or m3)', evacuate({ kind: 'moved', isStarted: false }), 'm1', 'm1'],
  ['is no longer in the cluster (planned: running on m1 or m3)', evacuate(LIVE), null, null],
  ['runs on m3 (planned: running on m2)', reboot(LIVE), 'm3', 'm3'],
  ['runs on m1 but is recorded on m2 (planned: running on m2)', restore('live'), 'm2', 'm1'],
  ['runs on m3 (planned: running on m1)', remove('started'), 'm3', 'm3'],
  ['is stopped on m1 (planned: running on m1). Left stopped: “shop/web”', remove('started'), 'm1', null],
])('names an instance that %s', ([text, run, recorded, running]) => {
  expect(describeOutcome(run, observe(recorded, running))).toBe(`Not as planned: “shop/web” ${text}.`);
});

test.for([STOPPED, { kind: 'unknown', isRunning: true }])(
  'names what an evacuation leaves stopped with the fate $kind',
  (fate) => {
    expect(compare(evacuate(fate), observe('m2', null))).toMatchObject([{ differing: [], stopped: ['shop_web'] }]);
  },
);

describe("with the cluster's power states", () => {
  const [ON, OFF] = [{ power: { stopped: [] } }, { power: { stopped: ['shop_web'] } }];

  test.for([
    ['stopped it', reboot(LIVE), observe('m2', null, OFF)],
    ['deleted it', reboot(LIVE), observe(null, null, ON)],
    ['moved it', reboot(LIVE), observe('m3', 'm3', ON)],
    ['started it', restore('stopped'), observe('m2', 'm2', ON)],
  ])('a run is as planned if a user has %s', ([, run, observation]) => {
    expect(compare(run, observation)).toEqual([]);
  });

  test.for([
    ['is recorded as running without a process', reboot(LIVE), observe('m2', null, ON)],
    ['runs where it is not recorded', reboot(LIVE), observe('m2', 'm1', ON)],
    ['was moved although it should have stayed', evacuate(STOPPED), observe('m1', 'm1', ON)],
    ['was not started by its rescue', remove('started'), observe('m1', null, OFF)],
  ])('a run is not as planned if the instance %s', ([, run, observation]) => {
    expect(compare(run, observation)).toMatchObject([{ differing: [{ name: 'shop_web' }] }]);
  });
});

test('names an instance that was created after the plan only if the evacuation stopped it', () => {
  const run = (values) => buildRun('evacuate', { fates: [] }, { note: { code: 'answer', status: 'done', values } });
  expect(compare(run({ stopped: 'shop/web' }), observe('m2', null), NOT_RUNNING)).toMatchObject([
    { stopped: ['shop_web'] },
  ]);
  expect(compare(run({}), observe('m2', null), NOT_RUNNING)).toEqual([]);
  // The step's list is cut off after 200 characters.
  expect(compare(run({ stopped: 'sho...' }), observe('m2', null))).toMatchObject([{ stopped: ['shop_web'] }]);
});

describe('with a member that the plan skips', () => {
  const skipping = (member: string, run) => ({
    ...run,
    plan: { ...run.plan, operation: { ...run.plan.operation, skipped: [member] } },
  });
  const evacuation = skipping('m3', evacuate(LIVE));

  test('an instance that has moved there is not called stopped', () => {
    expect(compare(evacuation, observe('m3', 'm3', { unreachable: 'm3' }))).toEqual([
      { code: 'instances', differing: [], stopped: [], unread: ['m3'] },
    ]);
  });

  test('the instance is checked if that member responds again', () => {
    expect(compare(evacuation, observe('m3', 'm3'))).toEqual([]);
    expect(compare(evacuation, observe('m3', null))).toMatchObject([{ stopped: ['shop_web'], unread: [] }]);
  });

  test('the member is not mentioned if nothing has moved there', () => {
    expect(compare(evacuation, observe('m1', 'm1', { unreachable: 'm3' }))).toEqual([]);
  });

  test('an instance that a removal has left on the dead member is not rescued', () => {
    const removal = skipping('m2', remove('started'));
    expect(compare(removal, observe('m2', null, { unreachable: 'm2' }))).toMatchObject([
      { differing: [{ name: 'shop_web', recordedOn: 'm2' }], unread: [] },
    ]);
  });
});

describe('after a failed step', () => {
  const note = { code: 'answer', status: 'failed', values: { stopped: 'shop/web' } };
  const failed = evacuate(LIVE, { state: 'failed', note });

  test('an instance that the API calls stopped is not, if any member runs it', () => {
    expect(compare(failed, observe('m1', 'm2'))).toMatchObject([
      { differing: [{ name: 'shop_web', recordedOn: 'm1', runsOn: ['m2'] }], stopped: [] },
    ]);
  });

  test('an instance without a process is stopped, although the step does not say so', () => {
    expect(compare(evacuate(LIVE, { state: 'failed' }), observe('m2', null))).toMatchObject([
      { differing: [], stopped: ['shop_web'] },
    ]);
  });

  test('an instance that has not been moved yet does not differ', () => {
    expect(compare(failed, observe('m2', 'm2'))).toEqual([]);
  });

  test('an instance on an unreachable member is not called stopped', () => {
    expect(describeOutcome(failed, observe('m2', null, { unreachable: 'm2' }))).toBe(
      'The instances on m2 could not be checked.',
    );
  });

  test('nothing is claimed without the records', () => {
    expect(compare(failed, buildObservation({ members: MEMBERS.map((name) => ({ name })) }))).toEqual([
      { code: 'instances', differing: [], stopped: [], unread: MEMBERS },
    ]);
  });
});

test('nothing is claimed while the daemon may still be moving instances', () => {
  expect(compare(evacuate(LIVE, { state: 'unknown' }), observe('m2', null))).toEqual([]);
});

test('status does not advise starting an instance that a paused rescue has left stopped', () => {
  expect(listInterrupted(pauseUnread(remove('started')))).toEqual([]);
  expect(listInterrupted(pauseUnread(restore('live', { state: 'unknown' })))).toEqual(['shop_web']);
});

test('the result of a removal does not claim a rescue that the members contradict', () => {
  const finish = (observation) => {
    const run = { ...remove('started'), state: 'succeeded' };
    return { ...run, explanation: compare(run, observation) };
  };
  const card = (run) => runMessage({ run, now: 0, actions: [] });
  const [rescued, deleted] = [finish(observe('m1', 'm1')), finish(observe(null, null))];
  expect(card(rescued).tone).toBe('good');
  expect(JSON.stringify(card(rescued))).toContain('Moved and started');
  expect(runData(rescued).instances).toBeNull();

  expect(card(deleted)).toMatchObject({ tone: 'warning', summary: 'prod: m2 removed, but not as planned' });
  expect(JSON.stringify(card(deleted))).not.toContain('Moved and started');
  expect(formatInstanceFate(deleted)).toBeNull();
  expect(runData(deleted).instances.differing).toEqual([
    { name: 'shop_web', planned: { isRunning: true, on: ['m1'] }, recordedOn: null, runsOn: [] },
  ]);
});

test('does not date a start of unknown age after a probe that could not read its host', () => {
  const stop = { name: 'shop_web', member: 'm2', kind: 'stopped', cause: 'step', after: 1, by: 2 };
  const probes = [observe('m2', null, { unreachable: 'm2' }), observe('m2', 'm2')];
  const { changes } = probes.reduce((record, probe) => advanceInstanceRecord(record, reboot(STOPPED), {}, probe), {
    ...NOT_RUNNING,
    changes: [stop],
  });
  expect(changes.at(-1)).toMatchObject({ kind: 'started', after: 2, by: probes[1].endedAt });
});
