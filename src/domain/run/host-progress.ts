/** Derives from the step records where each member stands in an evacuation, a restore or a rolling reboot. */
import { toProcessName } from '../cluster/instances.ts';
import { indexBy } from '../common/group-by.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import type { InstanceFate } from '../maintenance/stop-results.ts';
import type { StepKind } from '../plan/step-kinds.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { PlacedInstance } from '../timeline/run-details.ts';
import { findReversion } from './reverted-updates.ts';
import type { Run, StepState } from './run.ts';
import {
  getWorstStepState,
  listAffectedMembers,
  listRunSteps,
  mayHaveRun,
  mayHaveTakenEffect,
  type RunStep,
} from './steps.ts';

export interface HostProgress {
  readonly member: MemberName;
  /** The first step for this member that is not done. Null if all are, or if the member's turn has not come. */
  readonly step: StepKind | null;
  /** Set if that step is a site check. */
  readonly check?: string;
  readonly state: StepState;
  readonly isUpdated: boolean;
  readonly isRebooted: boolean;
  /** The host has since lost some of its packages, or its new kernel. */
  readonly isReverted: boolean;
}

const CLUSTER_STEPS: ReadonlySet<StepKind> = new Set([
  'hold-refreshes',
  'release-hold',
  'healing-off',
  'healing-back',
  'verify-updates',
  'tidy-updates',
]);

const HOST_CHANGES: ReadonlySet<StepKind> = new Set(['install-updates', 'restart-services', 'reboot']);

/** Lists the hosts that the run may update or reboot, in the order of the plan. */
export function listHostProgress(run: Run): readonly HostProgress[] {
  const steps = listRunSteps(run);
  const turns = indexBy(steps, getSubject);
  const current = steps.find(({ record }) => record.state !== 'done');
  const changes = run.plan.stages.flatMap((stage) => stage.steps).filter(({ call }) => HOST_CHANGES.has(call.kind));
  return [...new Set(memberNames(changes))].map((member) => {
    const own = turns.get(member) ?? [];
    const isDone = (kind: StepKind): boolean =>
      own.some(({ call, record }) => call.kind === kind && record.state === 'done');
    const isReverted = findReversion(run, member) !== undefined;
    const host = { member, isUpdated: isDone('install-updates'), isRebooted: isDone('reboot'), isReverted };
    const open = own.filter(({ record }) => record.state !== 'done');
    if (open.length === 0) return { ...host, step: null, state: 'done' };
    if (current === undefined || !open.includes(current)) return { ...host, step: null, state: 'pending' };
    const records = open.filter(({ stage }) => stage === current.stage).map(({ record }) => record);
    const check = current.call.kind === 'site-check' && { check: current.call.name };
    return { ...host, ...check, step: current.call.kind, state: getWorstStepState(records) };
  });
}

/** Returns the host whose turn the step belongs to, or null if it is for the whole cluster. */
export function getSubject({ call, member }: RunStep): MemberName | null {
  if (CLUSTER_STEPS.has(call.kind)) return null;
  return call.kind === 'await-peer' ? call.peer : member;
}

/** Reports installed updates, and site checks that have prepared a stop which has not followed. */
export function listHostChanges(run: Run, { isEnding }: { readonly isEnding: boolean }): readonly RunEvent[] {
  const sent = listRunSteps(run).filter(({ record }) => mayHaveTakenEffect(record));
  const installs = sent.filter(({ call }) => call.kind === 'install-updates');
  const intact = installs.filter(({ member }) => findReversion(run, member) === undefined);
  const evacuated = listAffectedMembers(run, 'evacuate');
  const prepared = sent.filter(
    ({ call, member }) => call.kind === 'site-check' && call.name === 'before-stop' && !evacuated.includes(member),
  );
  const changes = [
    ['updates-unfinished', installs.filter(({ record }) => record.state !== 'done')],
    // Until the run ends, the table of hosts shows these.
    ['updated', isEnding ? intact.filter(({ record }) => record.state === 'done') : []],
    ['site-check', isEnding ? prepared : []],
  ] as const;
  return changes
    .filter(([, steps]) => steps.length > 0)
    .map(([change, steps]) => ({
      code: 'left-changed',
      change,
      members: memberNames(steps),
      isSure: true,
      detail: run.id,
    }));
}

/** Reports hosts that may be down, members that are evacuated, and Ceph flags that the run has set. */
export function listHostLeftovers(run: Run, { isEnding }: { readonly isEnding: boolean }): readonly RunEvent[] {
  const steps = listRunSteps(run);
  const { cluster, operation } = run.plan;
  const options = operation?.options ?? {};
  const disks =
    'move-instances' in options && options['move-instances'] === true ? ({ movesDisks: true } as const) : {};
  const find = (kind: StepKind, member: MemberName): RunStep | undefined =>
    steps.find((step) => step.call.kind === kind && step.member === member);
  const progress = (kind: StepKind, member: MemberName): 'unplanned' | 'unsent' | 'sent' | 'done' => {
    const record = find(kind, member)?.record;
    if (record === undefined) return 'unplanned';
    if (record.state === 'done') return 'done';
    const wasRefused = record.state === 'failed' && kind === 'reboot';
    return mayHaveRun(record) && !wasRefused ? 'sent' : 'unsent';
  };
  return [...new Set(steps.map(({ member }) => member))].flatMap((member): readonly RunEvent[] => {
    const [evacuation, restore] = [progress('evacuate', member), progress('restore', member)];
    const isEvacuated = evacuation === 'unplanned' ? restore !== 'unplanned' : evacuation !== 'unsent';
    const isPartial = evacuation === 'sent' || restore === 'sent';
    const hasNoout =
      ['sent', 'done'].includes(progress('set-noout', member)) && progress('unset-noout', member) !== 'done';
    return [
      ...(progress('reboot', member) === 'sent' ? [{ code: 'host-not-back', member, isEnding } as const] : []),
      ...(isEvacuated && restore !== 'done'
        ? [{ code: 'still-evacuated', cluster, member, isPartial, isEnding, ...disks } as const]
        : []),
      ...(hasNoout ? [{ code: 'noout-left', member, osds: listOsds(run, member) } as const] : []),
    ];
  });
}

/** Returns what the plan says about the member's own instances during its evacuation. */
export function listHostFates({ plan: { operation } }: Run, member: MemberName): readonly InstanceFate[] {
  if (operation === undefined) return [];
  const { details } = operation;
  if ('fates' in details) return details.fates;
  if ('returning' in details) return details.evacuatesFirst ?? [];
  const host = 'hosts' in details ? details.hosts.find((one) => one.member === member) : undefined;
  const guests = host?.guests.map(toProcessName) ?? [];
  return host?.fates.filter((instance) => !guests.includes(toProcessName(instance))) ?? [];
}

/** Selects the instances that the run has evacuated and not restored, and that are on another member than before. */
export function listMovedInstances(run: Run, instances: readonly PlacedInstance[]): readonly PlacedInstance[] {
  const restored = memberNames(
    listRunSteps(run).filter(({ call, record }) => call.kind === 'restore' && record.state === 'done'),
  );
  const evacuated = listAffectedMembers(run, 'evacuate').filter((member) => !restored.includes(member));
  const origins = new Map<string, string>(
    evacuated.flatMap((member) =>
      listHostFates(run, member).map((instance) => [toProcessName(instance), member] as const),
    ),
  );
  return instances.filter(({ name, member }) => origins.has(name) && origins.get(name) !== member);
}

function listOsds({ plan: { operation } }: Run, member: MemberName): readonly number[] {
  const hosts = operation !== undefined && 'hosts' in operation.details ? operation.details.hosts : [];
  return hosts.find((host) => host.member === member)?.osds ?? [];
}
