/** Reads from a probe which kernel a host has failed with, whether that fault has ended, and which updates are held back. */
import { findLiveRow, hasLiveRead } from '../../cluster/freshness.ts';
import { createStateReader } from '../../cluster/instance-state.ts';
import { MAX_LISTED_INSTANCES, toProcessName } from '../../cluster/instances.ts';
import { listOutdatedServices } from '../../cluster/update-readings.ts';
import { toSingleLine } from '../../common/truncate.ts';
import {
  type FailedUpdate,
  getUpdateSubject,
  type Update,
  type UpdateFault,
} from '../../observation/failed-updates.ts';
import { findKnownProblem, type KnownProblems } from '../../observation/known-problems.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../../observation/observation.ts';
import { compareVersions, isNewerKernel } from '../facts/kernels.ts';
import { needsReboot } from './reboot-need.ts';
import { getResourceKey } from './unavailable-resources.ts';

type SeenFault = Exclude<UpdateFault, { readonly run: string }>;

/** Without Lockstep's database, such as for a saved probe, only what the probe itself shows is known. */
export function listFailedUpdates(observation: ClusterObservation): readonly FailedUpdate[] {
  return observation.failedUpdates ?? findFailedKernels(observation);
}

/** Lists the updates that no other host may get. */
export function listHeldUpdates(observation: ClusterObservation): readonly FailedUpdate[] {
  const { cluster, known, endedAt } = observation;
  return listFailedUpdates(observation).filter(
    (failure) => failure.cluster !== cluster || !isAccepted(failure, known, endedAt),
  );
}

/** An acceptance does not cover a later failure. */
export function isAccepted({ update, at }: FailedUpdate, known: KnownProblems | undefined, now: number): boolean {
  const { accepted } =
    findKnownProblem(known, { kind: 'update-failed', member: null, subject: getUpdateSubject(update) }) ?? {};
  return accepted !== undefined && accepted.at >= at && now < (accepted.until ?? Infinity);
}

/** The host that has failed may try the update again. */
export function isHeldFrom(failure: FailedUpdate, { cluster }: ClusterObservation, member: string): boolean {
  return failure.cluster !== cluster || failure.member !== member;
}

export function isRebootDue(cluster: ClusterObservation, host: MemberObservation): boolean {
  return needsReboot(host, listOutdatedServices(cluster, host)) === true;
}

/** Finds the kernels with which no member works, while a member with an older one shows no such fault. */
export function findFailedKernels(observation: ClusterObservation): readonly FailedUpdate[] {
  const { cluster, members, endedAt: at } = observation;
  const kernels = [...new Set(members.flatMap(({ facts }) => facts?.kernels?.running ?? []))];
  if (kernels.length < 2) return [];
  const listHosts = (kernel: string): readonly MemberObservation[] =>
    members.filter(({ facts }) => facts?.kernels?.running === kernel);
  const isFaulty = (host: MemberObservation): boolean => findFault(observation, host) !== null;
  return kernels.flatMap((kernel): readonly FailedUpdate[] => {
    const hosts = listHosts(kernel);
    const [host] = hosts;
    const fault = host === undefined ? null : findFault(observation, host);
    if (host === undefined || fault === null || !hosts.every(isFaulty)) return [];
    const isOlder = (other: string): boolean => isNewerKernel(kernel, other);
    if (kernels.filter(isOlder).flatMap(listHosts).every(isFaulty)) return [];
    const installed = host.facts?.kernels?.installed.map(({ version }) => version) ?? [];
    const previous = installed.filter(isOlder).toSorted(compareVersions).at(-1) ?? null;
    return [{ cluster, member: host.member, update: { kind: 'kernel', kernel, previous }, fault, at }];
  });
}

/** Whether hosts run the kernel, but none of them could be read well enough to show a fault. */
export function isKernelUnjudged({ members }: ClusterObservation, kernel: string): boolean {
  const hosts = members.filter((host) => host.facts?.kernels?.running === kernel && isServing(host));
  const isUnread = ({ facts }: MemberObservation): boolean =>
    facts?.instances === null ||
    facts?.pools === null ||
    facts?.failedParts.some(({ part }) => part === 'records') === true;
  return hosts.length > 0 && hosts.every(isUnread);
}

/** Without its database, the daemon fails to load every pool and network. */
function isServing(host: MemberObservation): boolean {
  return host.facts?.ready === 'ready' && hasLiveRead(host);
}

/** A problem that was open before the boot does not count. Neither do instances, unless most of them are down. */
function findFault(observation: ClusterObservation, host: MemberObservation): SeenFault | null {
  const { member, facts } = host;
  if (facts === null || !isServing(host)) return null;
  const bootedAt = host.at - (facts.uptimeMs ?? Infinity);
  const older = observation.known?.problems.filter((problem) => problem.member === member && problem.since < bootedAt);
  const isNew = (name: string): boolean => older?.some(({ subject }) => subject === name) !== true;
  const toFault = (kind: SeenFault['kind'], names: readonly string[]): SeenFault => ({
    kind,
    names: names.slice(0, MAX_LISTED_INSTANCES).map(toSingleLine),
  });
  const resources = listUnavailable(facts).filter(isNew);
  if (resources.length > 0) return toFault('resources', resources);
  const down = listDownInstances(observation, host, bootedAt).filter(isNew);
  return down.length > (facts.instances?.running.length ?? Infinity) ? toFault('instances', down) : null;
}

function listUnavailable({ pools, networks }: MemberFacts): readonly string[] {
  return [...(pools ?? []), ...(networks ?? [])].filter(({ state }) => state === 'unavailable').map(getResourceKey);
}

/** An evacuation or another operation explains a missing process. An instance that failed to start may be recorded as stopped. */
function listDownInstances(
  observation: ClusterObservation,
  { member, facts }: MemberObservation,
  bootedAt: number,
): readonly string[] {
  const own = facts?.records?.find((records) => records.member === member);
  if (own?.stopped === undefined || findLiveRow(facts?.nodes, member)?.state !== 'created') return [];
  if (facts?.records?.some(({ isMoving }) => isMoving) === true) return [];
  if (own.isChanging === true || own.isSwitchingPower === true) return [];
  const unstarted = (facts?.warnings ?? [])
    .filter(({ type, lastSeenAt }) => type === 'autostart-failed' && (lastSeenAt ?? 0) >= bootedAt)
    .map(({ project, entity }) => toProcessName({ project: project ?? 'default', name: entity ?? '' }));
  const getState = createStateReader(observation, {
    locations: new Map(),
    isComplete: false,
    stopped: new Set(own.stopped.filter((name) => !unstarted.includes(name))),
  });
  return own.names.filter((name) => getState(name) === 'missing' || getState(name) === 'failed');
}

/** Whether the host is known to run the kernel, or to have the packages as they were at its reboot. */
export function stillHas({ facts }: MemberObservation, update: Update): boolean {
  return update.kind === 'kernel' ? facts?.kernels?.running === update.kernel : facts?.aptStamp === update.aptStamp;
}

/** Whether the probe shows that the fault has ended on the host that had it, and that still has the update. */
export function hasRecovered(observation: ClusterObservation, { member, update, fault }: FailedUpdate): boolean {
  // No probe shows whether the instances still have what they had.
  if (fault.kind === 'unchecked') return false;
  const host = observation.members.find((each) => each.member === member);
  if (host?.facts == null || !stillHas(host, update) || !isServing(host)) return false;
  const { pools, networks, instances, nodes } = host.facts;
  if (pools == null || networks == null || findFault(observation, host) !== null) return false;
  const running = instances?.running.map(({ name }) => name) ?? [];
  // After another boot, `findFault` takes these for an older problem.
  const unavailable = listUnavailable(host.facts);
  if (fault.kind === 'resources') return !fault.names.some((name) => unavailable.includes(name));
  if (fault.kind !== 'step') return fault.names.some((name) => running.includes(name));
  if (fault.step === 'reboot' || fault.step === 'await-online') return unavailable.length === 0;
  const isAboutInstances = fault.step === 'restore' || fault.step === 'settle';
  return isAboutInstances && findLiveRow(nodes, member)?.state === 'created' && running.length > 0;
}
