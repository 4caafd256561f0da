/** Checks the members to which an evacuation may move instances. */
import { findLiveRow } from '../../cluster/freshness.ts';
import { isDown, isReady, lacksDatabase } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import type { DiagnosisContext, MemberContext } from '../../diagnosis/diagnosis-context.ts';
import { getClusterView, listConnected } from '../../diagnosis/shared/cluster-view.ts';
import { listUnusablePools } from '../../diagnosis/shared/pools.ts';
import type { MemberInstance } from '../../observation/maintenance-facts.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import { type EvacuationContext, listTargets } from '../instance-fate.ts';
import { hasCurrentHeartbeat } from '../predict-stop.ts';
import type { StopBlocker, StopNote } from '../stop-results.ts';

/** The daemon chooses targets by their heartbeats, so a member counts even if it is not configured or cannot be probed. */
export function isTarget(context: DiagnosisContext, name: string): boolean {
  if (findLiveRow(context.rows, name)?.state !== 'created') return false;
  const hasHeartbeat = context.heartbeats.get(name)?.isLate === false;
  const node = context.members.find(({ member }) => member === name);
  if (node === undefined) return hasHeartbeat;
  return !isDown(node) && (hasHeartbeat || (isReady(node) && hasCurrentHeartbeat(context, node)));
}

export function listUnavailable(resources: MemberFacts['pools']): readonly string[] {
  return (resources ?? []).filter(({ state }) => state === 'unavailable').map(({ name }) => name);
}

/** LXD chooses a target by its number of instances alone, so every possible target must have the pools and networks. */
export function checkTargets(
  { reached }: DiagnosisContext,
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly StopBlocker[] {
  const unfit = reached.filter(({ member, facts }) => {
    const pools = new Set<string | null>(listUnusablePools(facts));
    const networks = new Set<string | null>(listUnavailable(facts.networks));
    const isAffected = (instance: MemberInstance): boolean =>
      instance.devices.some(({ pool, network }) => pools.has(pool) || networks.has(network)) &&
      listTargets(instance, evacuation).includes(member);
    return moved.some(isAffected);
  });
  return unfit.length === 0 ? [] : [{ kind: 'target-unavailable', members: memberNames(unfit) }];
}

/** Returns why the daemon cannot run virtual machines, or null. It checks that only at its start. */
export function findVmError({ warnings }: MemberFacts): string | null {
  return warnings?.find(({ type }) => type === 'vms-unsupported')?.message ?? null;
}

/** LXD does not consider that when it chooses a target, so every possible target must be able to run them. */
export function checkVmTargets(
  { reached }: DiagnosisContext,
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly StopBlocker[] {
  const vms = moved.filter(({ type }) => type === 'virtual-machine');
  const targets = listPossibleTargets(evacuation, vms);
  const unfit = reached.filter(({ member, facts }) => targets.includes(member) && findVmError(facts) !== null);
  const [first] = unfit;
  if (first === undefined) return [];
  const members = memberNames(unfit);
  const instances = vms
    .filter((vm) => members.some((member) => listTargets(vm, evacuation).includes(member)))
    .map(({ project, name }) => ({ project, name }));
  return [{ kind: 'target-without-vms', members, instances, error: findVmError(first.facts) ?? '' }];
}

export function listPossibleTargets(
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly string[] {
  const possible = new Set(moved.flatMap((instance) => listTargets(instance, evacuation)));
  return evacuation.targets.filter((name) => possible.has(name));
}

/** A member that answers heartbeats is a target, even if it has no database or no link with the source. */
export function checkTargetLinks(
  context: DiagnosisContext,
  source: MemberContext,
  targets: readonly string[],
): readonly StopBlocker[] {
  const connected = listConnected(getClusterView(context), source, context.reached);
  const cutOff = context.reached.filter(
    (node) => targets.includes(node.member) && (lacksDatabase(node) || !connected.includes(node)),
  );
  return cutOff.length === 0 ? [] : [{ kind: 'target-unavailable', members: memberNames(cutOff), isCutOff: true }];
}

export function noteUncheckedTargets(
  { reached }: DiagnosisContext,
  evacuation: EvacuationContext,
  moved: readonly MemberInstance[],
): readonly StopNote[] {
  const members = listPossibleTargets(evacuation, moved).filter(
    (name) => !reached.some((one) => one.member === name && isReady(one)),
  );
  return members.length === 0 ? [] : [{ kind: 'targets-unchecked', members }];
}
