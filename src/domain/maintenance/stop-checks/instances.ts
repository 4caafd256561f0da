/** Checks that an evacuation would lose no instance, and would not fail halfway. */
import { hasLiveRead } from '../../cluster/freshness.ts';
import { fromProcessName } from '../../cluster/instances.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import type { DiagnosisContext } from '../../diagnosis/diagnosis-context.ts';
import { isReplacedByOtherRelease } from '../../diagnosis/facts/installed-binary.ts';
import { risksSecondCopy } from '../../finding/finding.ts';
import { getDaemonRules } from '../../observation/daemon-rules.ts';
import type { InstanceRef, MemberInstance } from '../../observation/maintenance-facts.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import {
  crashesEvacuation,
  type EvacuationContext,
  failsOnProtection,
  failsToRefresh,
  failsWithoutTarget,
  hasLocalDisk,
  isInterrupted,
  isMoved,
  isStatefulVm,
  leavesVolume,
  listTargets,
  predictFate,
} from '../instance-fate.ts';
import type { Fate, StopBlocker, StopScope } from '../stop-results.ts';
import { checkEvacuationSpace } from './space.ts';
import { checkOwnPools, checkSilentPools, noteUnmeasuredPools } from './storage.ts';
import { type CheckResult, isChangingState, readOwn, type StopGateInput } from './gate-input.ts';
import {
  checkTargetLinks,
  checkTargets,
  checkVmTargets,
  isTarget,
  listPossibleTargets,
  listUnavailable,
  noteUncheckedTargets,
} from './targets.ts';

/** A daemon whose binary apt has replaced may be unable to start an instance that is moved to it, or stopped on it. */
export function checkHalfUpgraded({ reached }: DiagnosisContext): readonly StopBlocker[] {
  const members = memberNames(reached.filter(({ facts }) => isReplacedByOtherRelease(facts)));
  return members.length === 0 ? [] : [{ kind: 'half-upgraded', members }];
}

export function checkMisplaced({ member, findings = [] }: StopGateInput): CheckResult {
  const own = findings.filter((finding) => risksSecondCopy(finding) && finding.members.includes(member));
  const names = new Set(own.flatMap(({ subjects = [] }) => subjects).flatMap(({ subject }) => subject ?? []));
  return names.size === 0 ? {} : { blockers: [{ kind: 'misplaced', instances: [...names].map(fromProcessName) }] };
}

export function checkInstances(context: DiagnosisContext, input: StopGateInput): CheckResult {
  const reading = readOwn(input, ({ workload }) => workload);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'instances', text: reading.error }] };
  const own = context.reached.find(({ member }) => member === input.member);
  // The daemon picks targets from the nodes table as it reads it, so another member's reading would prove nothing.
  if (own === undefined || !hasLiveRead(own))
    return { blockers: [{ kind: 'unknown', check: 'instances', text: null }] };
  const evacuation = {
    workload: reading.value,
    targets: reading.value.members
      .map(({ name }) => name)
      .filter((name) => name !== input.member && isTarget(context, name)),
    rules: getDaemonRules(context.pkg, own.facts.api?.version ?? null, own.version),
  };
  // The state changes when an evacuation begins.
  const isEvacuated = own.liveRow?.state === 'evacuated' && !isChangingState(input.maintenance, input.member);
  const instances = reading.value.instances.map((instance) =>
    predictInstance(instance, evacuation, { isEvacuated, stops: input.stops }),
  );
  const moved = instances.filter(({ fate }) => isMoved(fate));
  const touched = [...moved, ...instances.filter(({ isRunning }) => isRunning)];
  const targets = new Map(moved.map((instance) => [instance, listTargets(instance, evacuation)]));
  const listArrivals = (member: MemberName): readonly MemberInstance[] =>
    moved.filter((instance) => targets.get(instance)?.includes(member));
  const needsEvacuation = !isEvacuated && (input.alwaysEvacuates === true || instances.some((one) => one.isRunning));
  return {
    fates: instances.map(({ project, name, fate }) => ({ project, name, fate })),
    blockers: [
      ...(needsEvacuation ? checkOwnResources(own.facts, evacuation) : []),
      ...checkOwnPools(own, touched),
      ...checkSilentPools(context, (member) => (member === own.member ? touched : listArrivals(member))),
      ...checkEachInstance(instances, evacuation, input.stops),
      ...checkMoves(moved, evacuation),
      ...checkTargets(context, evacuation, moved),
      ...checkVmTargets(context, evacuation, moved),
      ...checkEvacuationSpace(
        context.reached,
        input.maintenance,
        { source: own.member, instances: moved },
        listArrivals,
      ),
      ...checkTargetLinks(context, own, listPossibleTargets(evacuation, moved)),
    ],
    notes: [...noteUncheckedTargets(context, evacuation, moved), ...noteUnmeasuredPools(context, listArrivals)],
  };
}

type PredictedInstance = MemberInstance & { readonly fate: Fate };

function predictInstance(
  original: MemberInstance,
  evacuation: EvacuationContext,
  { isEvacuated, stops }: { readonly isEvacuated: boolean; readonly stops: StopScope | undefined },
): PredictedInstance {
  const cause = findRequestedStop(original, evacuation, stops);
  const instance = isEvacuated || cause !== null ? { ...original, evacuateMode: 'stop' } : original;
  const fate = predictFate(instance, evacuation);
  if (fate.kind !== 'stopped') return { ...instance, fate };
  // An evacuated member is not evacuated again, so whatever still runs there stops with the host.
  if (isEvacuated) return { ...instance, fate: { kind: 'left-running' } };
  return { ...instance, fate: { ...fate, cause: cause ?? fate.cause } };
}

/** Returns why the request overrides the instance's own mode, as `member/lib/evacuation-mode.sh` does. */
function findRequestedStop(
  instance: MemberInstance,
  { workload }: EvacuationContext,
  stops: StopScope | undefined,
): 'requested' | 'local-disk' | null {
  if (stops === 'all') return 'requested';
  const isKept = stops === 'local' && hasLocalDisk(instance, workload) && !instance.evacuateMode.endsWith('stop');
  return isKept ? 'local-disk' : null;
}

function selectByFate(
  instances: readonly PredictedInstance[],
  ...kinds: readonly Fate['kind'][]
): readonly PredictedInstance[] {
  return instances.filter(({ fate }) => kinds.includes(fate.kind));
}

/** Lists the instances whose own configuration would make the evacuation or the restore fail, or would lose them. */
function checkEachInstance(
  instances: readonly PredictedInstance[],
  evacuation: EvacuationContext,
  stops: StopScope | undefined,
): readonly StopBlocker[] {
  // The evacuation starts these stopped instances on their target, so the restore has to move them as running ones.
  const started = instances.filter(({ fate }) => fate.kind === 'moved' && fate.isStarted);
  const stopped = [...instances.filter(({ fate }) => isInterrupted(fate)), ...started];
  const arriving = [...selectByFate(instances, 'migrated', 'live-migrated'), ...started];
  const live = [
    ...selectByFate(instances, 'live-migrated'),
    ...started.filter(({ evacuateMode }) => evacuateMode === 'live-migrate'),
  ];
  const suspended = selectByFate(instances, 'stopped').filter(({ evacuateMode }) => evacuateMode === 'stateful-stop');
  const affected = [
    ['ephemeral', stopped.filter(({ isEphemeral }) => isEphemeral)],
    ['evacuation-crash', instances.filter((instance) => crashesEvacuation(instance, evacuation, stops))],
    ['not-live', live.filter((instance) => !isStatefulVm(instance))],
    ['not-refreshable', arriving.filter((instance) => failsToRefresh(instance, evacuation))],
    ['not-stateful', suspended.filter((instance) => !isStatefulVm(instance))],
    ['start-protected', stopped.filter(({ isRunning, isStartProtected }) => isRunning && isStartProtected)],
    ['local-volume', arriving.filter((instance) => leavesVolume(instance, evacuation))],
    ['no-target', instances.filter((instance) => failsWithoutTarget(instance, evacuation))],
    ['left-running', selectByFate(instances, 'left-running')],
  ] as const;
  return affected.flatMap(([kind, list]): readonly StopBlocker[] =>
    list.length === 0 ? [] : [{ kind, instances: list.map(toRef) }],
  );
}

function checkOwnResources(facts: MemberFacts, { rules }: EvacuationContext): readonly StopBlocker[] {
  if (!rules.has('needsResourcesToEvacuate')) return [];
  const [pools, networks] = [listUnavailable(facts.pools), listUnavailable(facts.networks)];
  return pools.length + networks.length === 0 ? [] : [{ kind: 'resources-unavailable', pools, networks }];
}

type MoveBlocker = Extract<StopBlocker, { readonly kind: 'has-backups' | 'delete-protected' }>;

/** Lists what would go wrong if these instances moved to another member, in an evacuation or a restore. */
export function checkMoves(moved: readonly MemberInstance[], evacuation: EvacuationContext): readonly MoveBlocker[] {
  const backedUp = moved.filter(({ backups }) => backups.length > 0);
  const blockers: readonly MoveBlocker[] = [
    { kind: 'has-backups', instances: backedUp.map(toRef), backups: backedUp.flatMap(({ backups }) => backups) },
    { kind: 'delete-protected', instances: moved.filter((one) => failsOnProtection(one, evacuation)).map(toRef) },
  ];
  return blockers.filter(({ instances }) => instances.length > 0);
}

function toRef({ project, name }: InstanceRef): InstanceRef {
  return { project, name };
}
