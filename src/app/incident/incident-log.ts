/**
 * Adds the last log lines of a failing member to a new incident. Everyone in the channel can read the thread, and the
 * timeline keeps the entry for good, so this is much less than `logs` gives an operator: a few shortened lines, and none
 * of LXD's informational ones, which name users and what they did.
 */
import { formatLog } from '../../chat/views/logs.ts';
import type { IncidentId, MemberName } from '../../domain/common/ids.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { foldRepeats } from '../../domain/listings/log.ts';
import type { LogLine } from '../../domain/listings/records.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { DaemonPhase } from '../../domain/observation/observation.ts';
import { buildOwnEntry, isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { LOG_CARD } from '../../messages/cards/listings.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { skipIfInterrupted } from '../context/interruption.ts';
import { recordOnce } from '../status/inspect-cluster.ts';
import { probeCluster, REPORT_POLICY } from '../status/probe-cluster.ts';

type IncidentLogDeps = Pick<AppDeps, 'store' | 'clock' | 'log' | 'outbox' | 'reader'>;

const LINES_TO_READ = 300;
const MAX_LINES = 10;
const MAX_LINE_LENGTH = 400;
/** The limit of an entry's evidence. */
const MAX_EXCERPT_LENGTH = 2_000;
const INFO_LINE = /^(?:level|lvl)=info /;
/** The order in which a member's log is likely to show the cause. */
const FAILING_PHASES: readonly DaemonPhase[] = ['crash-looping', 'stopped', 'waiting', 'unknown'];

/** Does nothing if the cluster has no open incident, if that has its log lines already, or if no member is failing. */
export async function postIncidentLog(
  deps: IncidentLogDeps,
  cluster: ClusterConfig,
  diagnosis: Diagnosis,
  signal: AbortSignal,
): Promise<void> {
  const { store, reader } = deps;
  const name = findFailingMember(diagnosis);
  const member = cluster.members.find((each) => each.name === name);
  if (reader === undefined || member === undefined) return;
  const incident = store.findOpenIncident(cluster.name);
  if (incident === null || hasLogEntry(deps, incident.id)) return;
  const log = await skipIfInterrupted(
    reader.log({ cluster, member, signal }, { maxLines: LINES_TO_READ, sinceMs: null }),
  );
  if (log === null) return;
  if (!log.ok) {
    deps.log.warn('cannot read the log for an incident', {
      incident: incident.id,
      member: name,
      reason: log.error.kind,
    });
    return;
  }
  const evidence = formatExcerpt(log.value.lines);
  if (evidence === '' || hasLogEntry(deps, incident.id)) return;
  const now = deps.clock.nowMs();
  const note = buildOwnEntry(cluster.name, 'note', now, LOG_CARD.excerpt(member.name));
  const unposted = incident.origin === 'watch' && ({ says: [{ code: 'log-excerpt', isImplied: true }] } as const);
  await store.appendTimeline([{ ...note, ...unposted, incident: incident.id, member: member.name, evidence }], now);
  deps.outbox.kick();
}

/** Does the same for an incident that a user opened, which comes without a diagnosis. It gets its problems from this probe. */
export async function probeAndPostIncidentLog(ctx: CommandContext, cluster: ClusterConfig): Promise<void> {
  const probing = skipIfInterrupted(probeCluster(ctx, cluster, { ...REPORT_POLICY, maxAttempts: 1 }));
  const probed = await raceWithAbort(probing, ctx.detached);
  if (probed == null) return;
  await recordOnce(ctx.deps, cluster, probed);
  await postIncidentLog(ctx.deps, cluster, probed.diagnosis, ctx.detached);
}

/** Returns a reachable member on which LXD is down or, failing that, one that a critical finding names. */
function findFailingMember({ members, findings }: Diagnosis): MemberName | null {
  const reachable = members.filter((member) => member.reachable);
  const down = FAILING_PHASES.flatMap((phase) => reachable.filter((member) => member.phase === phase));
  const named = findings.flatMap((finding) => (finding.severity === 'critical' ? finding.members : []));
  return (down[0] ?? reachable.find(({ member }) => named.includes(member)))?.member ?? null;
}

/** An incident that was reopened gets new lines. */
function hasLogEntry({ store }: IncidentLogDeps, incident: IncidentId): boolean {
  const entries = store.listTimeline({ incident });
  return entries.findLastIndex(isLogEntry) > entries.findLastIndex(({ kind }) => kind === 'incident-reopened');
}

function isLogEntry(entry: TimelineEntry): boolean {
  return entry.kind === 'note' && isByLockstep(entry) && entry.run === null && entry.member !== null;
}

function formatExcerpt(lines: readonly LogLine[]): string {
  const last = foldRepeats(lines.filter(({ text }) => !INFO_LINE.test(text))).slice(-MAX_LINES);
  const candidates = last.map((_, skipped) => formatLog(last.slice(skipped), MAX_LINE_LENGTH).trimEnd());
  return candidates.find((excerpt) => excerpt.length <= MAX_EXCERPT_LENGTH) ?? '';
}
