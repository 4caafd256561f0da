/**
 * The rules for a daemon whose process exists but does not answer. It is neither online nor starting, but stopping,
 * suspended or hung.
 */
import { findSilenceMs, getMemberTime } from '../../cluster/freshness.ts';
import { isStarved, isUnprivileged } from '../../cluster/host-state.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { HangsParams } from '../../finding/kinds/hangs.ts';
import { type DiagnosisContext, findCurrentFatal, getDaemonAgeMs, type ReachableMember } from '../diagnosis-context.ts';
import { findStopRequest } from '../facts/log-analysis.ts';
import { lineEvidence, partEvidence, reportIfAny, snapEvidence, unitEvidence } from '../shared/rule-helpers.ts';
import { DAEMON, type SourceTable } from '../shared/sources.ts';
import { getOutageSeverity } from '../shared/version-skew.ts';

/** On a busy host, a new daemon can take this long to answer on its socket. */
const FIRST_RESPONSE_MS = 120_000;

/** A new daemon that does not answer for less than this is starting as usual. */
const FIRST_LISTEN_MS = 10_000;

export function stuckDaemonRules(context: DiagnosisContext): readonly Finding[] {
  // A user other than root may simply lack the permission to connect to the socket.
  const unclear = context.reached.filter((one) => one.phase === 'unknown' && !isUnprivileged(one) && !isStarved(one));
  const suspended = unclear.filter(({ facts }) => facts.process?.state === 'suspended');
  const stopping = unclear.filter((node) => !suspended.includes(node) && isStopping(node));
  const silent = unclear.filter((node) => !suspended.includes(node) && !stopping.includes(node) && isSilent(node));
  const hung = silent.filter((node) => isHung(context, node));
  return [
    ...[...suspended, ...hung].map((node) => reportHung(context, node)),
    ...reportStopping(context, stopping),
    ...reportSocket(
      context,
      silent.filter((node) => !hung.includes(node) && !mayBeSuspended(node) && !mayNotListenYet(node)),
    ),
  ];
}

/** Each iteration of a crash loop also ends with a stop. */
function isStopping(node: ReachableMember): boolean {
  const { unit, notReadyReason } = node.facts;
  const isRequested = findStopRequest(node.facts) !== null;
  if (findCurrentFatal(node) !== null && !isRequested) return false;
  return unit?.activeState === 'deactivating' || notReadyReason === 'shutting-down';
}

/** A daemon that lacks its address keeps trying to listen on it, and answers nothing meanwhile. */
function isSilent({ facts: { unit, process, ready, connectivity } }: ReachableMember): boolean {
  if (connectivity?.ownAddress === 'missing' || connectivity?.ownAddress === 'unresolved') return false;
  const isSteady = unit?.activeState === 'active' && unit.restarts === unit.restartsLater;
  return isSteady && process !== null && ready === 'no-answer';
}

/** If the daemon still sends heartbeats, or refuses connections rather than ignoring them, only its socket is broken. */
function isHung(context: DiagnosisContext, node: ReachableMember): boolean {
  const { notReadyReason } = node.facts;
  const ageMs = getDaemonAgeMs(node);
  if (ageMs !== null && ageMs < FIRST_RESPONSE_MS) return false;
  return notReadyReason === undefined ? findSilenceMs(node) !== null : notReadyReason === 'timed-out';
}

/** Only the state of its process tells a frozen daemon from one that is not listening yet. */
function mayBeSuspended({ facts }: ReachableMember): boolean {
  return facts.process?.state === undefined && facts.notReadyReason === 'timed-out';
}

function mayNotListenYet(node: ReachableMember): boolean {
  return (getDaemonAgeMs(node) ?? Infinity) < FIRST_LISTEN_MS;
}

function reportHung(context: DiagnosisContext, node: ReachableMember): Finding {
  const { pid = 0, state } = node.facts.process ?? {};
  const of = state === 'suspended' || state === 'uninterruptible' ? state : 'unresponsive';
  return createFinding(
    { kind: 'daemon-hung', members: [node.member], says: { of, pid, silentMs: findSilenceMs(node) } },
    {
      severity: getOutageSeverity(context),
      evidence: [
        unitEvidence(node),
        ...(state === undefined ? [] : [snapEvidence(node, { shows: 'process', pid, state })]),
      ],
    },
  );
}

function getStoppingMs(node: ReachableMember): number | null {
  const { unit } = node.facts;
  if (unit?.activeState === 'deactivating' && unit.stateAgeMs !== undefined) return unit.stateAgeMs;
  const at = findStopRequest(node.facts)?.at ?? null;
  return at === null ? null : getMemberTime(node.observation) - at;
}

/** By default, LXD waits five minutes for running operations, and the snap kills it after nine. */
const MAX_STOP_MS = 10 * 60_000;

function reportStopping(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  const durations = affected.flatMap((node) => getStoppingMs(node) ?? []);
  const forMs = durations.length === 0 ? null : Math.max(...durations);
  return reportIfAny(affected, {
    kind: 'daemon-stopping',
    says: {
      forMs,
      isStuck: (forMs ?? 0) > MAX_STOP_MS,
      hasExited: affected.every(({ facts }) => facts.process === null),
    },
    severity: getOutageSeverity(context),
    evidence: affected.flatMap((node) => [unitEvidence(node), ...lineEvidence(node, findStopRequest(node.facts))]),
  });
}

function reportSocket(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  return reportIfAny(affected, {
    kind: 'socket-missing',
    says: {},
    severity: getOutageSeverity(context),
    evidence: affected.flatMap((node) => [unitEvidence(node), ...partEvidence(node)]),
  });
}

export const HANGS_SOURCES: SourceTable<HangsParams> = {
  'daemon-hung': DAEMON,
  'daemon-stopping': DAEMON,
  'socket-missing': DAEMON,
};
