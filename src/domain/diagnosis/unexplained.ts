/** Fallback rule that runs after all other diagnosis rules. */
import { type Evidence, type Finding, createFinding } from '../finding/finding.ts';
import { fatalEvidence } from './shared/daemon-state.ts';
import { lacksRunningVoters } from './shared/voters.ts';
import { isSkewFailure, getWaitReason } from './facts/log-analysis.ts';
import { findCurrentFatal, getDaemonAgeMs, type ReachableMember, type DiagnosisContext } from './diagnosis-context.ts';
import { getOutageSeverity } from './shared/version-skew.ts';
import { getErrorText, unitEvidence, reportIfAny, lineEvidence } from './shared/rule-helpers.ts';
import { isSupported } from '../observation/observation.ts';
import { isReady } from '../cluster/liveness.ts';

/**
 * Reports reachable members that are offline and that no other finding explains. Without this rule, a member could be
 * down without the card showing it.
 */
export function checkUnexplainedOffline(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  const unexplained = context.reached.filter(
    (node) => !isReady(node) && node.facts.install !== 'absent' && !explained.has(node.member),
  );
  const hanging = unexplained.filter((node) => node.phase === 'waiting' && isStartHung(node));
  const starting = unexplained.filter((node) => node.phase === 'waiting' && !hanging.includes(node));
  const crashing = unexplained.filter((node) => node.phase === 'crash-looping');
  const behind = crashing.filter((node) => isSkewFailure(findCurrentFatal(node)));
  const withoutCause = crashing.filter((node) => !behind.includes(node));
  // The probe does not inspect an LXD that is not the snap, so missing facts are expected there.
  const unclear = unexplained.filter(
    (node) => isSupported(node.facts.install) && (node.phase === 'unknown' || node.phase === 'stopped'),
  );
  const ages = starting.flatMap((node) => getDaemonAgeMs(node) ?? []);
  const needsVoter = lacksRunningVoters(context);
  const severity = getOutageSeverity(context);
  return [
    ...hanging.map((node) => reportHungStart(context, node)),
    ...reportIfAny(starting, {
      kind: 'daemon-down',
      says: {
        of: 'starting',
        forMs: ages.length === 0 ? null : Math.max(...ages),
        isLeaderless: needsVoter || starting.some((node) => getWaitReason(node.facts) === 'leader'),
        ...(needsVoter && { needsVoter }),
      },
      severity,
      evidence: offlineEvidence(starting),
    }),
    ...reportIfAny(behind, {
      kind: 'probe-incomplete',
      says: { of: 'behind' },
      severity,
      evidence: offlineEvidence(behind),
    }),
    ...reportIfAny(withoutCause, {
      kind: 'crash-loop-other-cause',
      says: { line: null },
      severity,
      evidence: offlineEvidence(withoutCause),
    }),
    ...reportIfAny(unclear, {
      kind: 'probe-incomplete',
      says: { of: 'daemon' },
      severity,
      evidence: offlineEvidence(unclear),
    }),
  ];
}

/**
 * A start that takes longer than this is considered hung. Even with many instances and storage pools, a start takes
 * only minutes.
 */
const MAX_START_MS = 10 * 60_000;

function isStartHung(node: ReachableMember): boolean {
  return getWaitReason(node.facts) === null && (getDaemonAgeMs(node) ?? 0) > MAX_START_MS;
}

/** Reports a daemon that is running and not waiting for other members, but has taken too long to become ready. */
function reportHungStart(context: DiagnosisContext, node: ReachableMember): Finding {
  const last = node.facts.log.findLast((line) => line.pattern === 'last_line') ?? null;
  return createFinding(
    {
      kind: 'daemon-down',
      members: [node.member],
      says: {
        of: 'hanging',
        forMs: getDaemonAgeMs(node) ?? 0,
        // LXD logs each subsystem before it initializes it, so the last line shows where it hangs.
        at: /network/i.test(last?.said ?? '') ? 'networks' : 'storage',
        said: last === null ? null : getErrorText(last),
      },
    },
    {
      severity: getOutageSeverity(context),
      evidence: [...lineEvidence(node, last), unitEvidence(node)],
    },
  );
}

function offlineEvidence(nodes: readonly ReachableMember[]): readonly Evidence[] {
  return nodes.flatMap((node) => [...fatalEvidence(node), unitEvidence(node)]);
}
