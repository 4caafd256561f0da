/** Tells users' changes of instances from those that fail a run, and names them in its result. */
import { describe, expect, test } from 'vitest';
import { reportInstanceChanges } from '../../../src/domain/verification/instance-changes.ts';
import { buildStartRecord } from '../../../src/domain/verification/index.ts';
import { checkInstances, traceInstances } from '../../../src/domain/verification/instances.ts';
import { advanceInstanceRecord } from '../../../src/domain/run/advance-instances.ts';
import { formatInstanceChanges, formatMoveCopies } from '../../../src/messages/runs/verification.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { buildFinalObservation, recordProbes } from '../../support/decisions/verification.ts';
import { NOW } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

/** Seconds since m1 has booted. The run restarts its daemon at 1000, which is ready at 1005. */
const [DAEMON_S, READY_S, NOW_S] = [1000, 1005, 1100];

const since = (startS: number) => ({ afterBootMs: startS * 1000, ageMs: (NOW_S - startS) * 1000 });
const started = (name: string, startS: number) => ({ name, pid: startS, ...since(startS) });
const WEB1 = started('web1', 10);

/** `records` overrides the cluster's row of m1, and is null if the records could not be read. */
function observe({ m1 = [], m2 = [], records = {}, instanceErrors = [], daemonS = DAEMON_S, bootId = 'first' }) {
  const rows = records && [{ member: 'm1', names: ['web1'], stopped: [], isMoving: false, ...records }];
  const shared = rows === null ? {} : { records: rows };
  const process = { pid: daemonS, exe: null, extensions: null, ageMs: since(daemonS).ageMs };
  return buildFinalObservation({
    m1: { facts: { ...shared, process, bootId, instanceErrors, instances: { running: m1 } } },
    m2: { facts: { ...shared, instances: { running: m2 } } },
  });
}

/** `between` are the probes before the last one. */
function buildEvidence(end, { values = { 'ready-at': `${READY_S}.00` }, before = {}, between = [] } = {}) {
  const first = observe({ m1: [WEB1], daemonS: 5, ...before });
  const start = buildStartRecord(first, diagnose(first, RELEASES));
  const run = { plan: { stages: [] }, steps: [{ member: 'm1', note: { code: 'answer', values } }] };
  const observation = observe(end);
  return {
    start,
    baseline: { instances: ['m1', 'm2'].map((member) => ({ member, pids: member === 'm1' ? [WEB1.pid] : [] })) },
    record: advanceInstanceRecord(recordProbes(start, ...between.map(observe)), run, start.pids, observation),
    observation,
  };
}

const restartedAt = (startS: number) => ({ m1: [started('web1', startS)] });
const REQUESTED = { values: { 'ready-at': `${READY_S}`, requested: 'db1,web1' } };

test('a crash that the daemon has recorded as a stop is not taken for a user’s', () => {
  const instanceErrors = [{ name: 'web1', at: NOW, error: 'Instance stopped: reason=disconnect', isStart: false }];
  const evidence = buildEvidence({ records: { stopped: ['web1'] }, instanceErrors });
  expect(checkInstances(evidence, 'm1')).toMatchObject([{ fate: { of: 'died', names: ['web1'] }, lasting: true }]);
});

describe('a run goes on if its instance', () => {
  test.for([
    ['has kept its process', { m1: [WEB1] }, {}, 'unchanged'],
    ['has kept its process beside a second copy', { m1: [WEB1], m2: [started('web1', 1050)] }, {}, 'unchanged'],
    ['was stopped', { records: { stopped: ['web1'] } }, {}, 'stopped'],
    ['was deleted', { records: { names: [] } }, {}, 'deleted'],
    ['was moved', { m2: [started('web1', 1050)] }, {}, 'moved'],
    ['was restarted before the daemon', restartedAt(999), {}, 'restarted'],
    ['was restarted after the daemon was ready', restartedAt(1006), {}, 'restarted'],
    ['was restarted by a request that had waited for the daemon', restartedAt(1004), REQUESTED, 'restarted'],
    [
      'was restarted under a daemon that has not stopped',
      { ...restartedAt(1004), daemonS: 5 },
      { values: {} },
      'restarted',
    ],
  ])('%s', ([, end, options, outcome]) => {
    const evidence = buildEvidence(end, options);
    expect(traceInstances(evidence)).toEqual([{ name: 'web1', member: 'm1', outcome }]);
    expect(checkInstances(evidence, 'm1')).toEqual([]);
  });
});

const STOPPED = { records: { stopped: ['web1'] }, daemonS: 5 };

test.for([
  ['a user had stopped', [STOPPED], 'autostarted'],
  ['a user was just stopping at one probe, and had stopped at the next', [{ daemonS: 5 }, STOPPED], 'autostarted'],
  ['a user had stopped and started again', [STOPPED, { ...restartedAt(900), daemonS: 5 }], 'shut-down'],
  ['is recorded as stopped only since its host has rebooted', [{ ...STOPPED, bootId: 'second' }], 'shut-down'],
])('the new daemon starts an instance that %s', ([, between, outcome]) => {
  const end = { ...restartedAt(1004), bootId: between.at(-1).bootId };
  expect(traceInstances(buildEvidence(end, { between }))).toMatchObject([{ outcome }]);
});

test('a stop is no longer a user’s once the log shows a crash', () => {
  const instanceErrors = [{ name: 'web1', at: NOW, error: 'Instance stopped: reason=disconnect', isStart: false }];
  const evidence = buildEvidence({ ...STOPPED, instanceErrors }, { between: [STOPPED] });
  expect(traceInstances(evidence)).toMatchObject([{ outcome: 'died' }]);
});

describe('a run pauses if its instance', () => {
  test.for([
    ['is recorded as running, but has no process', {}, {}, 'died', true],
    [
      'is gone, and never had a record',
      { records: { names: [] } },
      { before: { records: { names: [] } } },
      'died',
      true,
    ],
    ['has no process even after an operation', { records: { isSwitchingPower: true } }, {}, 'died', false],
    ['has no process, and the records stay unread', { records: null }, {}, 'unknown', false],
    ['was started by the new daemon', restartedAt(1004), {}, 'shut-down', true],
    ['was restarted, and no step says when the daemon was ready', restartedAt(1050), { values: {} }, 'shut-down', true],
    [
      'was started by a later daemon, as after a reboot',
      { ...restartedAt(1051), daemonS: 1050 },
      {},
      'shut-down',
      true,
    ],
    [
      'went down with its host before the daemon was replaced',
      { ...restartedAt(999), bootId: 'second' },
      {},
      'shut-down',
      true,
    ],
    ['has a new process of unknown age', { m1: [{ name: 'web1', pid: 77 }] }, {}, 'shut-down', true],
  ])('%s', ([, end, options, of, lasting]) => {
    expect(checkInstances(buildEvidence(end, options), 'm1')).toEqual([
      { code: 'instances-ended', member: 'm1', ended: 1, all: 1, fate: { of, names: ['web1'] }, lasting },
    ]);
  });
});

describe('the result', () => {
  const runWith = (kind: string, steps = []) => ({ plan: { stages: [{ steps: [{ call: { kind } }] }] }, steps });
  const evidence = buildEvidence({ m1: [started('web1', 1050), started('db1', 1003), started('shop_ci', 1060)] });

  test('tells the instances that the daemon started from those that users changed', () => {
    const [autostarted, { changes }] = reportInstanceChanges(runWith('reload'), evidence);
    expect(autostarted).toEqual({ code: 'instances-started', started: [{ member: 'm1', names: ['db1'], all: 1 }] });
    expect(formatInstanceChanges(changes)).toBe(
      'Changes made outside this run: “shop/ci” was started; web1 was restarted.',
    );
  });

  test.for([
    ['reboot', [{ code: 'instances-changed', changes: [{ change: 'started', names: ['db1', 'shop_ci'], all: 2 }] }]],
    ['evacuate', []],
  ])('of a run with the step %s leaves out what that step does', ([kind, events]) => {
    expect(reportInstanceChanges(runWith(kind), evidence)).toEqual(events);
  });

  test('tells what a restore has repaired from what others have changed', () => {
    const steps = [{ member: 'm1', note: { code: 'answer', values: { started: 'web1,shop/ci', ended: 'web1' } } }];
    expect(reportInstanceChanges(runWith('restore', steps), evidence)).toEqual([
      { code: 'instances-repaired', repair: 'ended', names: ['web1'], all: 1 },
      { code: 'instances-repaired', repair: 'started', names: ['web1', 'shop_ci'], all: 2 },
    ]);
  });

  test('names the copies that a cut-off move has left in any project', () => {
    const copy = 'lxd-move-of-c8841d80-e187-4464-999c-be2e930259f3';
    const records = { names: ['web1', copy, `shop_${copy}`, 'lxd-move-of-mine'] };
    const events = reportInstanceChanges(runWith('reboot'), buildEvidence({ m1: [WEB1], records }));
    expect(events).toEqual([{ code: 'move-copies', names: [copy, `shop_${copy}`], all: 2 }]);
    const text = formatMoveCopies(events[0], { client: 'lxc' });
    expect(text).toMatch(new RegExp(`^${copy} and .?shop/${copy}.? have the temporary name.*lxc rename`));
    // A user may have launched a new instance under the old name.
    expect(text).not.toMatch(/delete/i);
  });

  test('names ten instances, and counts the others', () => {
    const many = Array.from({ length: 13 }, (_, index) => started(`c${index}`, 1010 + index));
    const [{ changes }] = reportInstanceChanges(runWith('reload'), buildEvidence({ m1: [WEB1, ...many] }));
    expect(formatInstanceChanges(changes)).toMatch(/c9 and 3 more were started/);
  });
});
