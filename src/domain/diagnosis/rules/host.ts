/** The rules for a host's clock, cluster address, LXCFS and next boot. */
import {
  findSilenceMs,
  getClockSpreadMs,
  getMemberTime,
  hasLiveRead,
  MAX_CLOCK_SKEW_MS,
} from '../../cluster/freshness.ts';
import { MAX_LISTED_INSTANCES, usesLxcfs } from '../../cluster/instances.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { HostParams } from '../../finding/kinds/host.ts';
import { listOutdatedServices } from '../../cluster/update-readings.ts';
import { normalizeAddress } from '../../observation/cluster-address.ts';
import { getUpdateSubject } from '../../observation/failed-updates.ts';
import type { KnownProblem, ProblemEnd } from '../../observation/known-problems.ts';
import {
  type ClusterObservation,
  isSupported,
  type LogFact,
  type MemberObservation,
} from '../../observation/observation.ts';
import { DAY_MS, HOUR_MS } from '../../time/units.ts';
import { getClusterView } from '../shared/cluster-view.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { listFailedDials } from '../shared/dial-errors.ts';
import { listFailedUpdates, stillHas } from '../shared/failed-updates.ts';
import { findPendingKernel } from '../facts/kernels.ts';
import { findDaemonStartTime, findNewestLine, isRecentLine, pickNewestLine } from '../facts/log-analysis.ts';
import { apiEvidence, hostEvidence, logEvidence, reportIfAny } from '../shared/rule-helpers.ts';
import { assessNextBoot, isBootHazard } from '../shared/next-boot.ts';
import { findRebootDueSince, listWaitingChanges, needsReboot } from '../shared/reboot-need.ts';
import { changeEvidence } from '../shared/snap-state.ts';
import {
  acrossMembers,
  clearedIf,
  has,
  INSTALLATION,
  onMember,
  type Readings,
  type SourceTable,
} from '../shared/sources.ts';
import { getOutageSeverity } from '../shared/version-skew.ts';
import { assessZfsAtBoot } from '../shared/zfs-module.ts';

interface MemberWithOffset extends ReachableMember {
  readonly offsetMs: number;
}

/**
 * Compares the members' clocks with each other first, because LXD's heartbeats depend on that, and then with Lockstep's
 * clock.
 */
export function checkClockSkew(context: DiagnosisContext): readonly Finding[] {
  const measured = context.reached.flatMap((node) =>
    node.facts.clockOffsetMs === null ? [] : [{ ...node, offsetMs: node.facts.clockOffsetMs }],
  );
  const skewedFromPeers = findClockOutliers(measured);
  if (skewedFromPeers.length > 0) return [reportClockSkew(context, skewedFromPeers, measured, 'members')];
  const skewedFromLockstep = measured.filter((node) => Math.abs(node.offsetMs) > MAX_CLOCK_SKEW_MS);
  if (skewedFromLockstep.length > 0) return [reportClockSkew(context, skewedFromLockstep, measured, 'here')];
  return checkLoggedClockSkew(context);
}

/**
 * Returns the members whose clock offset is further than `MAX_CLOCK_SKEW_MS` from the median, or all members if there
 * is no clear median.
 */
function findClockOutliers(measured: readonly MemberWithOffset[]): readonly MemberWithOffset[] {
  if (getClockSpreadMs(measured) <= MAX_CLOCK_SKEW_MS) return [];
  const offsets = measured.map((node) => node.offsetMs).toSorted((a, b) => a - b);
  const median = offsets[Math.floor((offsets.length - 1) / 2)] ?? 0;
  const far = measured.filter((node) => Math.abs(node.offsetMs - median) > MAX_CLOCK_SKEW_MS);
  return measured.length === 2 || far.length === 0 ? measured : far;
}

function reportClockSkew(
  context: DiagnosisContext,
  affected: readonly MemberWithOffset[],
  all: readonly MemberWithOffset[],
  reference: 'members' | 'here',
): Finding {
  const offsets = affected.map(({ member, offsetMs }) => ({ member, offsetMs }));
  const rejecting = getClusterView(context).brokenLinks.filter(({ trouble }) => trouble === 'expired');
  // Only a clock that is off by days falls outside the validity period of a certificate that is valid now.
  const cutOff = affected.filter(
    ({ member, offsetMs }) => Math.abs(offsetMs) > DAY_MS && rejecting.some(({ from }) => from.member === member),
  );
  return createFinding(
    {
      kind: 'clock-skew',
      members: memberNames(affected),
      says: { of: reference, offsets, isCutOff: cutOff.length > 0 },
    },
    {
      severity: cutOff.length > 0 ? 'critical' : 'warning',
      ...(cutOff.length > 0 ? { covers: memberNames(cutOff) } : {}),
      evidence: all.map((node) => hostEvidence(node, { shows: 'clock', offsetMs: node.offsetMs })),
    },
  );
}

/** Reports clock skew that LXD has logged on members whose clock offset the probe could not measure. */
function checkLoggedClockSkew(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const line = node.facts.clockOffsetMs === null ? findNewestLine(node.facts, ['time_skew']) : null;
    return line === null ? [] : [{ ...node, line }];
  });
  return reportIfAny(affected, {
    kind: 'clock-skew',
    says: { of: 'logged' },
    severity: 'warning',
    evidence: affected.map(({ member, line }) => logEvidence(member, line)),
  });
}

/** A member whose address is translated by NAT does not have it either, but its heartbeats show that it works. */
export function checkOwnAddress(context: DiagnosisContext): readonly Finding[] {
  const suspects = context.reached.filter((node) => !hasLiveRead(node) || findSilenceMs(node) !== null);
  return suspects.flatMap((node) => {
    const address = toSingleLine(node.facts.clusterAddress ?? '');
    const measured = node.facts.connectivity?.ownAddress ?? 'unknown';
    const line = measured === 'unknown' ? findAddressError(node) : null;
    const state = line === null ? measured : line.text.includes('lookup ') ? 'unresolved' : 'missing';
    if (state !== 'missing' && state !== 'unresolved') return [];
    return createFinding(
      { kind: 'address-missing', members: [node.member], says: { of: state, address } },
      {
        severity: getOutageSeverity(context),
        evidence: [
          line === null
            ? apiEvidence(node, { shows: 'address-state', address, state })
            : logEvidence(node.member, line),
        ],
      },
    );
  });
}

/** Returns a current log line in which a running daemon fails to listen on or connect to its own cluster address. */
function findAddressError(node: ReachableMember): LogFact | null {
  const { facts, phase, observation } = node;
  if (facts.clusterAddress === null || (phase !== 'waiting' && phase !== 'serving')) return null;
  const since = (findDaemonStartTime(facts) ?? 0) - 999;
  const bind = facts.log.filter(
    (line) =>
      line.pattern === 'bind_failed' &&
      normalizeAddress(line.captures[0] ?? '') === facts.clusterAddress &&
      /cannot assign requested address/.test(line.text) &&
      (line.at ?? since) >= since &&
      isRecentLine(line, getMemberTime(observation)),
  );
  const dials = listFailedDials(node).filter(
    ({ server, line }) =>
      server === facts.clusterAddress && /no route to host|network is unreachable|lookup /.test(line.text),
  );
  // If no name resolves, the fault is in name resolution as such, which the connection errors report.
  const isOnlyOwnName = listFailedDials(node).filter(({ line }) => line.text.includes('lookup ')).length <= 1;
  return pickNewestLine(bind) ?? (isOnlyOwnName ? (dials[0]?.line ?? null) : null);
}

/** Reports the containers whose LXCFS has ended. A new LXCFS serves only the containers that start after it. */
export function checkLxcfs(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(
    (node) => isSupported(node.facts.install) && listDisconnected(node).length > 0,
  );
  return groupBy(affected, ({ facts }) => String(facts.lxcfsPid !== null)).flatMap((group) => {
    const instances = group.flatMap((node) => listDisconnected(node).map((name) => ({ name, member: node.member })));
    return reportIfAny(group, {
      kind: 'lxcfs-dead',
      says: {
        instances: instances.slice(0, MAX_LISTED_INSTANCES).map((one) => ({ ...one, name: toSingleLine(one.name) })),
        count: instances.length,
        isRunning: group.every(({ facts }) => facts.lxcfsPid !== null),
      },
      severity: 'warning',
      subjects: instances.map(({ name, member }) => ({ member, subject: name })),
      evidence: group.map((node) => apiEvidence(node, { shows: 'no-lxcfs', instances: listDisconnected(node).length })),
    });
  });
}

/** Instances and LXCFS come from the same read of the process table, so a null PID means that none runs. */
function listDisconnected({ facts: { instances, lxcfsPid } }: ReachableMember): readonly string[] {
  const containers = instances?.running.filter(usesLxcfs) ?? [];
  return containers.filter(({ lxcfs }) => lxcfs === null || lxcfsPid === null).map(({ name }) => name);
}

/** A problem without a subject is about the whole member, and is replaced by one for each container. */
function readLxcfs({ member, subject }: KnownProblem, { probed }: Readings): ProblemEnd | null {
  const running = probed.get(member ?? '')?.facts.instances?.running;
  if (running === undefined) return null;
  if (subject === null) return 'obsolete';
  const container = running.find(({ name }) => name === subject);
  return clearedIf(container === undefined || !usesLxcfs(container) || container.lxcfs !== undefined);
}

/** The hosts that would boot the same failed update share a finding. */
export function checkNextBoot({ reached, observation: cluster }: DiagnosisContext): readonly Finding[] {
  const unsafe = reached.flatMap((node) => {
    const says = assessNextBoot(cluster, node.observation);
    return isBootHazard(says) ? [{ ...node, says }] : [];
  });
  return groupBy(unsafe, ({ member, says }) =>
    'failure' in says ? getUpdateSubject(says.failure.update) : member,
  ).flatMap((group) =>
    group[0] === undefined
      ? []
      : reportIfAny(group, {
          kind: 'reboot-unsafe',
          says: group[0].says,
          severity: 'warning',
          evidence: group.flatMap(listKernelEvidence),
        }),
  );
}

function listKernelEvidence(node: ReachableMember): readonly Evidence[] {
  const running = node.facts.kernels?.running;
  return running === undefined ? [] : [hostEvidence(node, { shows: 'kernel', running })];
}

/** Once the host has gone back, the finding is a note that says why the update is still held back. */
export function checkFailedUpdates({ reached, observation }: DiagnosisContext): readonly Finding[] {
  return listFailedUpdates(observation)
    .filter(({ cluster }) => cluster === observation.cluster)
    .map((failure) => {
      const hosts = observation.members.filter(({ member }) => member === failure.member);
      const isPresent = hosts.some((host) => host.facts === null || stillHas(host, failure.update));
      const uptimeMs = hosts[0]?.facts?.uptimeMs;
      const says = { ...failure, isPresent, ...(uptimeMs !== undefined && { uptimeMs }) };
      return createFinding(
        { kind: 'update-failed', members: memberNames(hosts), says },
        {
          severity: isPresent ? 'warning' : 'info',
          subjects: [{ member: null, subject: getUpdateSubject(failure.update) }],
          evidence: reached.filter(({ member }) => member === failure.member).flatMap(listKernelEvidence),
        },
      );
    });
}

/** Unless apt is still at work, such a host has a finding of its own. */
function needsWorkFirst(cluster: ClusterObservation, observation: MemberObservation): boolean {
  const outlook = assessNextBoot(cluster, observation);
  const isInstalling = outlook.kind === 'unknown' && outlook.doubt === 'installing';
  return isInstalling || isBootHazard(outlook) || assessZfsAtBoot(observation).kind === 'missing';
}

export function checkRebootDue({ reached, observation: cluster }: DiagnosisContext): readonly Finding[] {
  const affected = reached.filter(
    ({ observation }) =>
      needsReboot(observation, listOutdatedServices(cluster, observation)) === true &&
      !needsWorkFirst(cluster, observation),
  );
  const kernels = affected.flatMap(({ observation }) => findPendingKernel(observation)?.version ?? []);
  const isFlagged = affected.some(({ facts }) => facts.isRebootRequired === true);
  const services = affected.flatMap(({ observation }) => listOutdatedServices(cluster, observation));
  const since = affected.flatMap(({ observation }) => findRebootDueSince(cluster, observation) ?? []);
  const dueForMs = cluster.endedAt - Math.min(...since);
  return reportIfAny(affected, {
    kind: 'reboot-due',
    says: {
      kernels: [...new Set(kernels)],
      isFlagged,
      ...(services.length > 0 && { services: [...new Set(services.map(toSingleLine))] }),
      ...(dueForMs >= HOUR_MS && { dueForMs }),
    },
    severity: 'info',
    evidence: affected.flatMap((node) => [
      ...listKernelEvidence(node),
      ...listWaitingChanges(node.observation).map((change) => changeEvidence(node, change)),
    ]),
  });
}

export const HOST_SOURCES: SourceTable<HostParams> = {
  'clock-skew': acrossMembers(has('clockOffsetMs')),
  'address-missing': onMember((node) => node.facts.connectivity?.ownAddress === 'present' || hasLiveRead(node)),
  'lxcfs-dead': readLxcfs,
  'reboot-due': INSTALLATION,
  'reboot-unsafe': onMember(
    has('leftovers'),
    ({ observation }, { context }) => assessNextBoot(context.observation, observation).kind === 'safe',
  ),
  // The record of failed updates decides when it ends.
  'update-failed': () => 'cleared',
};
