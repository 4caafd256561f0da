/** Reduces a diagnosis to the four states that monitoring systems use. */
import type { MemberName } from '../common/ids.ts';
import type { SlowHost } from '../finding/kinds/probe.ts';
import type { Diagnosis } from './types.ts';
import { getUrgency } from '../finding/checks.ts';
import { isRunning } from '../cluster/liveness.ts';

/** From best to worst. `unknown` outranks `warning`, because a cluster that cannot be probed may be down. */
const HEALTH_STATES = ['ok', 'warning', 'unknown', 'critical'] as const;

export type Health = (typeof HEALTH_STATES)[number];

/**
 * The most severe finding determines the health. If no member could be probed, the findings describe Lockstep's access
 * and not the cluster, so the health is unknown. It is also unknown while a critical problem is out of sight.
 */
export function assessHealth(diagnosis: Diagnosis): Health {
  const { findings, members } = diagnosis;
  if (!members.some(({ reachable }) => reachable)) return 'unknown';
  // `not-root` also describes Lockstep's access, and is critical even if no member is known to be down.
  const isStateUnknown = members.every(({ phase }) => phase === 'unknown');
  const relevant = findings.filter(({ kind }) => kind !== 'not-root' || !isStateUnknown);
  if (relevant.some(({ severity }) => severity === 'critical')) return 'critical';
  if (isStateUnknown || diagnosis.unverified?.some(({ severity }) => severity === 'critical')) return 'unknown';
  return isHealthy(diagnosis) ? 'ok' : 'warning';
}

/**
 * A cluster is healthy if every check passed on every member, and all findings are informational. Each check that did
 * not pass has a finding, so an accepted one stands for its checks.
 */
export function isHealthy({ findings, checks }: Pick<Diagnosis, 'findings' | 'checks'>): boolean {
  const hasPassed = checks.every(({ results }) => results.every(({ state }) => state === 'passed'));
  return (
    (hasPassed || findings.some(({ isAccepted }) => isAccepted)) &&
    findings.every((finding) => getUrgency(finding) === 'info')
  );
}

/** Lists the configured members that are no longer in the cluster and on which its LXD is not known to run. */
export function listStaleEntries({ findings }: Pick<Diagnosis, 'findings'>): readonly MemberName[] {
  return findings.flatMap(({ kind, members }) => (kind === 'stale-entry' ? members : []));
}

/** Lists the members whose host neither Lockstep nor the cluster gets any answer from. */
export function listDownHosts({ findings }: Pick<Diagnosis, 'findings'>): readonly MemberName[] {
  return findings.flatMap((finding) => (finding.kind === 'member-unreachable' ? (finding.says.down ?? []) : []));
}

/** Lists the members whose daemon answers, but may be unable to start an instance because apt has replaced its binary. */
export function listHalfUpgradedMembers({ findings }: Pick<Diagnosis, 'findings'>): readonly MemberName[] {
  return findings.flatMap(({ kind, says, members }) =>
    kind === 'running-differs-from-installed' && says.of === 'replaced' && says.affectsInstances === true
      ? members
      : [],
  );
}

export function listSlowHosts({ findings }: Pick<Diagnosis, 'findings'>): readonly SlowHost[] {
  return findings.flatMap((one) => (one.kind === 'probe-incomplete' && one.says.of === 'slow' ? one.says.hosts : []));
}

/** Lists the members whose daemon runs but cannot reach a majority. Such a daemon may still report that it is ready. */
export function listMembersWithoutQuorum({
  findings,
  members,
}: Pick<Diagnosis, 'findings' | 'members'>): readonly MemberName[] {
  const named = findings.flatMap((finding) => (finding.kind === 'quorum-lost' ? finding.members : []));
  return members.flatMap((one) => (named.includes(one.member) && isRunning(one) ? [one.member] : []));
}

/** Returns `unknown` for an empty list, because nothing was checked. */
export function selectWorstHealth(states: readonly Health[]): Health {
  return HEALTH_STATES.findLast((state) => states.includes(state)) ?? 'unknown';
}
