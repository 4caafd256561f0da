/** Tests host verification: snapd changes, leftover files and the processes that must survive a run. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts, SnapChange } from '../../../src/domain/observation/observation.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import { buildFinalObservation, listUnmetConditions } from '../../support/decisions/verification.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { downgradedAll, downgradedOne, planAndFormat, requirePlan } from '../../support/decisions/planning.ts';
import { stagedMemberSpec } from '../../support/observation/staged.ts';
import { permanent, temporary } from './matchers.ts';

function change(id: string, summary: string): SnapChange {
  return { id, status: 'Done', summary, spawn: null };
}

const patchPlan = (facts: Partial<MemberFacts> = {}): Plan =>
  requirePlan(planAndFormat(downgradedAll({ m2: { facts } })));
const onM2 = (facts: Partial<MemberFacts>) => buildFinalObservation({ m2: { facts } });
const pids = (...running: readonly number[]) => ({ running: running.map((pid) => ({ pid, name: `c${pid}` })) });

/** The cluster has both instances recorded as running. */
const RECORDED = { records: [{ member: 'm2', names: ['c7', 'c8'], stopped: [], isMoving: false }] };

describe('the snapd change check', () => {
  const unmetAfter = (summary: string, recoveryPlan = patchPlan()) =>
    listUnmetConditions({ plan: recoveryPlan, end: onM2({ changes: [change('7', summary)] }) });
  const foreign = [permanent('snap-change m2', '(change 7)')];

  test.each([
    'Hold general refreshes for "lxd"',
    'Remove auto-refresh hold on "lxd"',
    'Running service command for snap "lxd"',
    'Running services command for snap "lxd"',
    'HOLD general refreshes for "lxd"',
  ])('attributes %j to the run', (summary) => {
    expect(unmetAfter(summary)).toEqual([]);
  });

  test.each([
    'Refresh "lxd" snap',
    'Auto-refresh snap "lxd"',
    'Auto-refresh "lxd" snap, services restarted',
    'Refresh "lxd" snap, services restarted',
    'Revert "lxd" snap, hold kept',
    'Install "lxd" snap and its service',
    'Remove "lxd" snap',
    'Threshold of "lxd" set',
    'Take care of microservices',
  ])('reports %j as a foreign change', (summary) => {
    expect(unmetAfter(summary)).toEqual(foreign);
  });

  test('ignores changes that the same member had before the run', () => {
    const earlier = [change('7', 'Refresh "lxd" snap')];
    const recoveryPlan = patchPlan({ changes: earlier });
    expect(listUnmetConditions({ plan: recoveryPlan, end: onM2({ changes: earlier }) })).toEqual([]);
    expect(
      listUnmetConditions({ plan: recoveryPlan, end: buildFinalObservation({ m1: { facts: { changes: earlier } } }) }),
    ).toEqual([permanent('snap-change m1', '(change 7)')]);
  });

  test('takes no change for new on a member whose earlier changes are unknown', () => {
    const recoveryPlan = patchPlan();
    const withoutBaseline: Plan = { ...recoveryPlan, baseline: { ...recoveryPlan.baseline, changes: [] } };
    expect(unmetAfter('Refresh "lxd" snap', withoutBaseline)).toEqual([]);
  });

  test('reports several changes in one message', () => {
    const changes = [change('7', 'Refresh "lxd" snap'), change('9', 'Revert "lxd" snap')];
    expect(listUnmetConditions({ plan: patchPlan(), end: onM2({ changes }) })).toEqual([
      permanent('snap-change m2', '(change 7, 9)'),
    ]);
  });

  test('attributes only the first refresh to the run, and only on a member that the run refreshes', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedOne()));
    const refreshes = (member: string, ...summaries: readonly string[]) => {
      const changes = summaries.map((summary, index) => change(String(41 + index), summary));
      const members = ['m1', 'm2', 'm3'].map((name) => ({
        name,
        build: '5.21.3' as const,
        ...(name === member ? { facts: { changes } } : {}),
      }));
      const messages = listUnmetConditions({ plan: recoveryPlan, end: buildObservation({ members }) });
      return messages.filter((line) => line.startsWith('snap-change')).map((line) => line.replace(/^.*\(|\).*$/g, ''));
    };
    expect(refreshes('m3', 'Refresh "lxd" snap')).toEqual([]);
    expect(refreshes('m3', 'Refresh "lxd" snap', 'Refresh "lxd" snap')).toEqual(['change 42']);
    expect(refreshes('m3', 'Revert "lxd" snap', 'Refresh "lxd" snap')).toEqual(['change 41']);
    expect(refreshes('m3', 'Auto: Refresh "lxd" snap')).toEqual(['change 41']);
    expect(refreshes('m3', 'Refresh "core22" snap')).toEqual(['change 41']);
    expect(refreshes('m1', 'Refresh "lxd" snap')).toEqual(['change 41']);
  });

  test('accepts an automatic refresh only if it has installed the target', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedOne()));
    const listReported = (build, ...summaries) => {
      const changes = summaries.map((summary, index) => change(String(41 + index), summary));
      const members = threeMemberSpecs({ build: '5.21.3' }, { m3: { build, facts: { changes } } });
      const unmet = listUnmetConditions({ plan: recoveryPlan, end: buildObservation({ members }) });
      return unmet.filter((line) => line.startsWith('snap-change'));
    };
    const automatic = 'Auto-refresh snap "lxd"';
    const first = [permanent('snap-change m3', '(change 41)')];
    expect(listReported('5.21.3', automatic)).toEqual([]);
    expect(listReported('5.21.3', 'Auto-refresh snaps "core22", "lxd"')).toEqual([]);
    expect(listReported('5.21.4', automatic)).toEqual(first);
    expect(listReported('5.21.3', automatic, 'Install "lxd" snap from file')).toEqual(first);
  });

  test('reports a refresh beside an installation from a file, even if it came first', () => {
    const listReported = (recoveryPlan, first, second) => {
      const changes = [change('41', first), change('42', second)];
      const end = buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m3: { facts: { changes } } }) });
      return listUnmetConditions({ plan: recoveryPlan, end }).filter((line) => line.startsWith('snap-change'));
    };
    const [refresh, install] = ['Refresh "lxd" snap', 'Install "lxd" snap from file'];
    const stagedCluster = buildObservation({
      members: threeMemberSpecs({ build: '5.21.3', ...stagedMemberSpec('5.21.4') }),
    });
    const first = [permanent('snap-change m3', '(change 41)')];
    expect(listReported(requirePlan(planAndFormat(stagedCluster, { strategy: 'upgrade' })), refresh, install)).toEqual(
      first,
    );
    expect(listReported(requirePlan(planAndFormat(downgradedOne())), refresh, install)).toEqual(first);
  });

  test('ignores a failed refresh on a member that the run refreshes, because the run retries it', () => {
    const recoveryPlan = requirePlan(planAndFormat(downgradedOne()));
    const ended = (member: string, first: string) => {
      const changes = [{ ...change('41', 'Refresh "lxd" snap'), status: first }, change('42', 'Refresh "lxd" snap')];
      const buildMember = (name: string) => ({
        name,
        build: '5.21.3' as const,
        facts: { changes: name === member ? changes : [] },
      });
      const messages = listUnmetConditions({
        plan: recoveryPlan,
        end: buildObservation({ members: ['m1', 'm2', 'm3'].map(buildMember) }),
      });
      return messages.filter((line) => line.startsWith('snap-change'));
    };
    expect(ended('m3', 'Error')).toEqual([]);
    expect(ended('m3', 'Done')).toHaveLength(1);
    expect(ended('m1', 'Error')).toHaveLength(1);
  });
});

describe('the instance and LXCFS check', () => {
  const before = { instances: pids(7, 8), lxcfsPid: 901 };
  const unmetOnM2 = (facts: Partial<MemberFacts>) => listUnmetConditions({ plan: patchPlan(before), end: onM2(facts) });

  test('passes if all previous instances and LXCFS still run, regardless of new instances', () => {
    expect(unmetOnM2(before)).toEqual([]);
    expect(unmetOnM2({ ...before, instances: pids(9, 8, 7) })).toEqual([]);
  });

  test('names the instances that have died', () => {
    const unmetWith = (...running: readonly number[]) =>
      unmetOnM2({ ...before, ...RECORDED, instances: pids(...running) });
    expect(unmetWith(8)).toEqual([permanent('instances-ended m2', 'c7 on m2 ended')]);
    expect(unmetWith()).toEqual([permanent('instances-ended m2', 'c7 and c8 on m2 ended')]);
  });

  test('treats unreadable facts as a temporary failure', () => {
    expect(unmetOnM2({ ...before, instances: null })).toEqual([temporary('instances-unknown m2')]);
    expect(unmetOnM2({ ...before, lxcfsPid: null })).toEqual([temporary('lxcfs-ended m2', 'not running')]);
  });

  test('passes if nothing ran before or the baseline is unknown', () => {
    expect(listUnmetConditions({ plan: patchPlan({ instances: pids() }), end: onM2({ instances: null }) })).toEqual([]);
    expect(listUnmetConditions({ plan: patchPlan({ lxcfsPid: null }), end: onM2({ lxcfsPid: 902 }) })).toEqual([]);
    expect(
      listUnmetConditions({ plan: patchPlan({ ...before, lxcfsPid: null }), end: onM2({ ...before, lxcfsPid: null }) }),
    ).toEqual([]);
    const recoveryPlan = patchPlan(before);
    const withoutBaseline: Plan = { ...recoveryPlan, baseline: { ...recoveryPlan.baseline, instances: [], lxcfs: [] } };
    expect(listUnmetConditions({ plan: withoutBaseline, end: onM2({ instances: null, lxcfsPid: 902 }) })).toEqual([]);
  });

  test('is skipped only on the member where stopping instances was approved', () => {
    const recoveryPlan = patchPlan(before);
    const stop = { id: '1-stop-plain', call: { kind: 'stop-plain', waitS: 60 }, effect: 'once', timeoutMs: 1 } as const;
    const stopping = (name: string): Plan => ({
      ...recoveryPlan,
      stages: [
        ...recoveryPlan.stages,
        {
          title: 'Stop',
          steps: recoveryPlan.baseline.targets.flatMap(({ member }) => (member === name ? [{ ...stop, member }] : [])),
        },
      ],
    });
    const ended = onM2({ instances: pids(), lxcfsPid: 902 });
    expect(listUnmetConditions({ plan: stopping('m2'), end: ended })).toEqual([]);
    expect(listUnmetConditions({ plan: stopping('m1'), end: ended })).toHaveLength(1);
  });
});

/**
 * `withContainers` maps each container PID to the PID of its LXCFS. From LXD 5.21 on, every daemon start launches a new
 * LXCFS.
 */
describe('the per-container LXCFS check', () => {
  const withContainers = (lxcfs: Readonly<Record<number, number | null>>, newest = 904): Partial<MemberFacts> => ({
    instances: {
      running: Object.entries(lxcfs).map(([pid, lxcfsPid]) => ({ pid: Number(pid), name: `c${pid}`, lxcfs: lxcfsPid })),
    },
    lxcfsPid: newest,
  });
  const unmetAfter = (facts: Partial<MemberFacts>, before = withContainers({ 7: 901, 8: 902 })) =>
    listUnmetConditions({ plan: patchPlan(before), end: onM2(facts) });

  test('passes if the original LXCFS processes survive while LXD starts new ones', () => {
    expect(unmetAfter(withContainers({ 7: 901, 8: 902 }, 977))).toEqual([]);
    expect(unmetAfter(withContainers({ 7: 901, 8: 902, 9: 977 }, 977))).toEqual([]);
  });

  test('fails if LXCFS exited and its container still runs', () => {
    expect(unmetAfter(withContainers({ 7: null, 8: 902 }))).toEqual([
      permanent('lxcfs-ended m2', '1 running container:', 'restarted'),
    ]);
    expect(unmetAfter(withContainers({ 7: null, 8: 901 }))).toEqual([
      permanent('lxcfs-ended m2', '2 running containers:', 'restarted'),
    ]);
  });

  test.each([{ lacksLxcfs: true }, { isVm: true }])('passes if LXCFS exited and only %o runs', (traits) => {
    const instances = { running: [{ pid: 7, name: 'c7', ...traits }] };
    expect(unmetAfter({ instances, lxcfsPid: null }, { instances, lxcfsPid: 901 })).toEqual([]);
  });

  test('does not report an LXCFS that exited with its container', () => {
    expect(unmetAfter({ ...withContainers({ 8: 902 }), ...RECORDED })).toEqual([
      permanent('instances-ended m2', 'c7 on m2 ended'),
    ]);
  });

  test('passes if LXCFS had exited before the run or its state is unknown', () => {
    expect(unmetAfter(withContainers({ 7: null }), withContainers({ 7: null }))).toEqual([]);
    expect(unmetAfter({ instances: pids(7, 8) })).toEqual([]);
  });

  test('works with a baseline that has one LXCFS PID and no per-container data', () => {
    const recoveryPlan = patchPlan({ instances: pids(7), lxcfsPid: 901 });
    expect(recoveryPlan.baseline.lxcfs).toContainEqual({ member: 'm2', pid: 901 });
    expect(listUnmetConditions({ plan: recoveryPlan, end: onM2(withContainers({ 7: 901 }, 977)) })).toEqual([]);
  });
});

describe('a plan that changes only files', () => {
  test('is verified with host checks only and skips an unreachable member', () => {
    const recoveryPlan = patchPlan();
    const files: Plan = { ...recoveryPlan, strategy: 'rollback', baseline: { ...recoveryPlan.baseline, targets: [] } };
    const patch = { patchGlobal: 'x', patchLocal: false, recoveryTarball: false, lxdDebug: false };
    const end = buildFinalObservation({
      m1: { daemon: 'stopped', facts: { leftovers: patch } },
      m2: { reach: { kind: 'lost', text: 'x' } },
      m3: { facts: { leftovers: null } },
    });
    expect(listUnmetConditions({ plan: files, end })).toEqual([
      temporary('left-over m1', 'remains'),
      temporary('left-over m3', 'could not be checked'),
    ]);
  });
});
