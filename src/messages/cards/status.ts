/** Text of the status, explanation, history and monitoring cards, and of the app home page. */
import type { MemberCondition } from '../../domain/diagnosis/member-states.ts';
import { DAEMON_LABELS } from './values.ts';
import type { LinkState } from '../../domain/diagnosis/types.ts';
import type { CheckId } from '../../domain/finding/check-ids.ts';
import type { CheckResult } from '../../domain/finding/checks.ts';
import { computeAvailability, type AvailabilityHistory } from '../../domain/watch/availability.ts';
import { formatDuration } from '../../text/time.ts';
import { formatReported, listAll, plural, inflect, listTruncated } from '../../text/grammar.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { formatPackageKind } from '../../text/packaging.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import type { PoolGap } from '../../domain/diagnosis/shared/pool-state.ts';
import type { UncheckedPools, UncheckedSource } from '../../domain/diagnosis/types.ts';

export function formatAvailability(history: AvailabilityHistory): string {
  const { healthyMs, unhealthyMs, unverifiedMs, unknownMs } = history;
  const share = computeAvailability(history);
  const unverified = `The cluster was unreachable or could not be fully checked for ${formatDuration(unverifiedMs)}.`;
  const unprobedMs = unknownMs - unverifiedMs;
  const unknown = unprobedMs === 0 ? '' : ` Its state is unknown for the other ${formatDuration(unprobedMs)}.`;
  if (share === null) return unverifiedMs === 0 ? 'No monitoring data for this period.' : `${unverified}${unknown}`;
  const [before, time] =
    unverifiedMs === 0 ? ['The cluster', 'monitored'] : [`${unverified} It`, 'remaining monitored'];
  if (unhealthyMs === 0 && history.outages.length > 0)
    return `${before} was healthy for ${formatDuration(healthyMs)}, and unhealthy at ${plural(history.outages.length, 'single probe')}.${unknown}`;
  const out = unhealthyMs === 0 ? '' : ` and unhealthy for ${formatDuration(unhealthyMs)}`;
  return `${before} was healthy for ${formatPercent(share)} of the ${time} time (${formatDuration(healthyMs + unhealthyMs)})${out}.${unknown}`;
}

/** Formats a ratio as a percentage. Rounds down, so that 100% is shown only if the cluster was never unhealthy. */
function formatPercent(share: number): string {
  return `${(Math.floor(share * 10_000) / 100).toString()}%`;
}

/** `pools` is such as `storage pool local on m1`. */
const POOL_GAP_SENTENCES: Readonly<Record<PoolGap, (pools: string) => string>> = {
  everything: (pools) => `Lockstep could not check ${pools}.`,
  inactive: (pools) => `The free space of ${pools} is not checked, because its thin pool is not active.`,
  writes: (pools) => `Lockstep could check only the free space of ${pools}.`,
  disks: (pools) => `The disks of ${pools} are not checked, because "zpool status" did not work.`,
  'loop-disk': (pools) => `The disk under ${pools} could not be measured.`,
};

function formatPoolGap({ gap, pools, members }: UncheckedPools['gaps'][number]): string {
  const names = listTruncated(pools.map(formatReported));
  return POOL_GAP_SENTENCES[gap](
    `storage ${inflect(pools.length, 'pool', 'pools')} ${names} on ${listTruncated(members)}`,
  );
}

export function formatUnchecked(unchecked: UncheckedSource): string {
  if (unchecked.source === 'pools') return unchecked.gaps.map(formatPoolGap).join(' ');
  if (unchecked.source !== 'instances') {
    return unchecked.source === 'ceph'
      ? 'Ceph is not checked, because "ceph health" worked on none of the members that were asked.'
      : 'OVN is not checked, because no database server could be queried on the members.';
  }
  const { notRunning } = unchecked;
  return notRunning.count === 0
    ? 'Instances are not checked, because their recorded state was not read.'
    : `${formatInstanceNames(notRunning)} ${inflect(notRunning.count, 'is', 'are')} not running on ${listTruncated(unchecked.members)}, and Lockstep could not read whether that is intended.`;
}

export const STATUS_CARD = {
  awaitsApproval: (run: string) => `${run} awaits approval from `,
  probed: (cluster: string) => `${cluster}: probe finished.`,
  healthy: () => 'healthy',
  notRunning: (count: number) => `online, but ${plural(count, 'instance is', 'instances are')} not running`,
  runPaused: () => 'online, but a run is paused',
  allOnline: (total: number) => `${total} of ${plural(total, 'member')} online`,
  moreFindings: (count: number) => plural(count, 'more finding'),
  build: (release: string | null, revision: string | null, pkg: Packaging) =>
    `${pkg.product} ${release ?? '?'}${pkg.hasSnapd ? ` (rev ${revision ?? '?'})` : ''}`,
  instances: (count: number, isPartial: boolean) =>
    `${isPartial ? 'at least ' : ''}${plural(count, 'instance')} running`,
  checked: (at: string, took: string) => `checked ${at} in ${took}`,
  membersYaml: () => 'Add under members: in clusters.yaml',
  noRecords: () => 'cluster database not readable',
  recordsLive: (member: string) => `cluster database queried through ${member}`,
  recordsFromDisk: (member: string, age: string) =>
    `cluster database unavailable, using the copy on ${member}'s disk (${age} old)`,
} as const;

/** In the order of the member table's rows. */
export const CONDITION_LABELS: Readonly<Record<MemberCondition, string>> = {
  'crash-looping': DAEMON_LABELS['crash-looping'],
  stopped: DAEMON_LABELS.stopped,
  down: '✗ down',
  unreachable: '? not responding',
  'not-probed': '? not probed',
  frozen: '✗ hung',
  slow: '? overloaded',
  unknown: DAEMON_LABELS.unknown,
  'no-database': '✗ no database',
  'no-quorum': '✗ no quorum',
  waiting: DAEMON_LABELS.waiting,
  'half-upgraded': '✗ half upgraded',
  serving: DAEMON_LABELS.serving,
};

export const MEMBER_TABLE = {
  others: (count: number) => [plural(count, 'other member'), 'various states'],
  /** `recorded` is the count in the cluster database, or null if it is unknown or equals the installed count. */
  extensions: (installed: number | null, isAssumed: boolean, recorded: number | null) => {
    const notes = [...(isAssumed ? ['assumed'] : []), ...(recorded === null ? [] : [`database expects ${recorded}`])];
    return [`${installed ?? '?'} API extensions`, ...notes].join(', ');
  },
  range: (first: string, last: string) => `${first} to ${last}`,
} as const;

export const LINK_TABLE = {
  title: () => 'Who reaches whom',
  corner: () => 'from \\ to',
  state: (state: LinkState) => ({ working: '✓', broken: '✗', untested: '?' })[state],
  self: () => '-',
  legend: (hidden: number) =>
    `✓ connects · ✗ broken · ? not tested${hidden === 0 ? '' : ` · ${plural(hidden, 'member')} not shown`}`,
} as const;

export const HISTORY_CARD = {
  title: (cluster: string, duration: string) => `${cluster}: history of the last ${duration}`,
  outageColumns: () => ['unhealthy from', 'unhealthy until', 'duration'],
  moreOutages: (count: number) => `${plural(count, 'earlier period')} not shown.`,
  revisionColumns: () => ['time', 'LXD snap revision change'],
  moreRevisions: (count: number) => `${plural(count, 'earlier change')} not shown.`,
  noRevisions: () => 'No change of the LXD snap revision was observed.',
  incidentColumns: () => ['opened', 'incident', 'state', 'title'],
  moreIncidents: (count: number, cluster: string) =>
    `${plural(count, 'earlier incident')} not shown: /lxd incident list ${cluster}`,
  noIncidents: () => 'No incident was open.',
} as const;

export const WATCH_CARD = {
  title: (monitored: number, total: number) => `Monitoring is on for ${monitored} of ${plural(total, 'cluster')}`,
  columns: () => ['cluster', 'monitoring', 'set by', 'last checked', 'alert', 'transient problems'],
  off: () => 'off',
  every: (period: string, { isMuted }: { readonly isMuted: boolean }) => `every ${period}${isMuted ? ', muted' : ''}`,
  setByConfiguration: () => 'config file',
  neverChecked: () => 'never',
  alert: (incident: string | null, isAlerting: boolean) =>
    incident === null ? (isAlerting ? 'yes' : 'none') : `incident ${incident}`,
  flaps: (count: number) => `${plural(count, 'transient problem')} ended without an alert.`,
} as const;

export const EXPLANATION_CARD = {
  nothing: () => 'no findings to explain',
  laterSteps: () => 'Later steps',
  checks: () => 'Checks',
  members: (members: string) => `Applies to ${members}.`,
  membersYaml: () => 'Add under members: in clusters.yaml, and change host if SSH uses another address',
  evidence: () => 'Evidence',
  missingExtensions: (count: number, pkg: Packaging) =>
    `API extensions missing from the older ${pkg.product} (${count})`,
  more: (count: number, noun: 'line' | 'name', cluster: string) =>
    `${plural(count, `more ${noun}`)} not shown: /lxd explain ${cluster}`,
} as const;

export function getCheckLabels(pkg: Packaging): Readonly<Record<CheckId, string>> {
  return {
    ssh: 'SSH',
    host: 'host',
    snap: formatPackageKind(pkg),
    daemon: 'daemon',
    membership: 'membership',
    certificates: 'certificates',
    peers: 'peers',
    quorum: 'quorum',
    versions: 'versions',
    database: 'database',
    storage: 'storage',
    networks: 'networks',
    heartbeat: 'heartbeat',
  };
}

export const CHECK_MATRIX = {
  check: () => 'check',
  members: (names: readonly string[]) => (names.length > 3 ? `${names[0]} +${names.length - 1}` : names.join(' ')),
  state: (state: CheckResult['state']) => (state === 'failed' ? 'FAILED' : state),
  groupColumns: () => ['members', 'failed', 'unknown', 'blocked', 'passed'],
  moreMembers: (count: number) => `${plural(count, 'more member')} not shown. The JSON output has all of them.`,
  allPassed: (members: string, checks: readonly string[]) =>
    `All ${checks.length} checks passed on ${members}: ${checks.join(', ')}.`,
  blockedBy: (blockers: readonly { readonly check: string; readonly members: string }[]) =>
    `Blocked checks cannot be decided until these pass: ${blockers.map(({ check, members }) => `${check} on ${members}`).join('; ')}.`,
} as const;

export const HOME_PAGE = {
  summary: (clusters: number, incidents: number, approvals: number) =>
    [
      plural(clusters, 'cluster'),
      incidents === 0 ? 'no open incidents' : plural(incidents, 'open incident'),
      approvals === 0 ? 'nothing to approve' : `${plural(approvals, 'run')} to approve`,
    ].join(', '),
  noClusters: () => "This page shows the clusters on which you have a role. Without one, use a cluster's own channel.",
  awaitingApproval: () => 'Awaiting approval',
  openIncidents: () => 'Open incidents',
  inProgress: () => 'In progress',
  clusters: () => 'Clusters',
  runLabel: () => 'Run ',
  runCluster: (cluster: string) => ` on ${cluster}: `,
  expiresIn: (duration: string) => `, expires in ${duration}`,
  incidentLabel: () => 'Incident ',
  incident: (state: string, lead: string | null) =>
    ` · ${state} · ${lead === null ? 'unassigned' : `led by ${lead}`} · opened `,
  notChecked: () => ': not checked yet',
  allOnline: (total: number, age: string) => `: ${total} of ${plural(total, 'member')} online, checked ${age} ago.`,
  someOnline: (online: number, total: number) => `: ${online} of ${plural(total, 'member')} online`,
  checked: (age: string) => `Checked ${age} ago, at `,
} as const;

export interface ProbeAttempt {
  readonly number: number;
  readonly max: number;
}

/** Formats the progress of a probe. `answered` is null while that member's response is pending. */
export function formatProbeProgress(
  cluster: string,
  members: readonly { readonly name: string; readonly answered: boolean | null }[],
  retry: ProbeAttempt | null = null,
): string {
  const describeGroup = (answered: boolean | null, format: (names: string) => string): readonly string[] => {
    const names = members.filter((each) => each.answered === answered).map(({ name }) => name);
    return names.length === 0 ? [] : [format(listAll(names))];
  };
  const parts = [
    ...describeGroup(true, (names) => `${names} responded`),
    ...describeGroup(false, (names) => `${names} did not respond`),
    ...describeGroup(null, (names) => `waiting for ${names}`),
  ];
  if (retry !== null) {
    return `${cluster}: the probe was inconclusive, probing again (attempt ${retry.number} of ${retry.max})… ${parts.join(', ')}`;
  }
  return `${cluster}: probing ${plural(members.length, 'member')}… ${parts.join(', ')}`;
}
