/** The silences that are a fault of the cluster, and what Lockstep may therefore conclude from them. */
import { listSplitDisks } from '../../../../src/domain/cluster/instance-disks.ts';
import type { FindingData } from '../../../../src/domain/finding/finding-kinds.ts';
import type { Plan } from '../../../../src/domain/plan/plan.ts';
import type { BlindScene } from './cases.ts';

/** A daemon that is asked and gives no answer is at fault, whereas a silent tool says nothing about the daemon. */
const DAEMON_REQUESTS = ['http', 'api', 'members', 'global', 'global-text'];

/** `conclusions` are kinds of findings and refusals. */
const SYMPTOMS = [
  {
    reason: 'These say that SSH does not reach the member.',
    parts: ['ssh'],
    conclusions: ['member-unreachable', 'voters-unreached'],
  },
  {
    reason: 'These say that the daemon or its database does not answer, or refuse to work without it.',
    parts: DAEMON_REQUESTS,
    conclusions: [
      'socket-missing',
      'daemon-hung',
      'not-ready',
      'member-unresponsive',
      'database-silent',
      'members-offline',
      'restart-all-together',
    ],
  },
  {
    reason: 'These say what is not known about the quorum or the live database.',
    parts: ['ssh', ...DAEMON_REQUESTS],
    conclusions: ['resync-no-majority', 'removal-needs-leader', 'nobody-serves', 'healing'],
  },
  {
    reason: 'No daemon gets an answer from the database.',
    parts: ['global', 'global-text'],
    conclusions: ['quorum-lost'],
  },
  {
    reason: "snapd's change is in progress, and only the daemon's answer would show that it just waits for LXD.",
    parts: ['unit', 'http'],
    conclusions: ['snapd-at-work'],
  },
  {
    reason: "The members are on different tracks, and only a complete reading shows which is the cluster's.",
    parts: ['ssh', 'snap', 'host', 'unit', ...DAEMON_REQUESTS],
    conclusions: ['several-highest', 'tracks-crossed'],
  },
  {
    reason: 'It says only that no count is known to be wrong.',
    parts: ['ssh', 'snap', 'unit', 'unit-later', 'packaging', ...DAEMON_REQUESTS],
    conclusions: ['no-row-wrong'],
  },
  {
    reason: 'It says that the cause of a crash loop is unknown if no log line shows one.',
    parts: ['log', 'journal'],
    conclusions: ['crash-loop-other-cause'],
  },
  {
    reason: 'It warns that healing is enabled while a member may be offline.',
    parts: ['ssh', 'unit', ...DAEMON_REQUESTS],
    conclusions: ['healing-on'],
  },
  {
    reason: 'An OVN server that has a socket and does not answer is at fault.',
    parts: ['ovn-nb', 'ovn-sb'],
    conclusions: ['ovn-degraded'],
  },
  {
    reason: "Ceph's client waits forever if the monitors have no quorum, so a timeout is the only sign of that.",
    parts: ['ceph-health'],
    conclusions: ['ceph-unhealthy'],
  },
];

export function isSymptom(conclusion: string, lost: string): boolean {
  return SYMPTOMS.some(({ parts, conclusions }) => parts.includes(lost) && conclusions.includes(conclusion));
}

/**
 * Findings that rest on a successful reading and are true, by the findings that replace them when a second reading says
 * more. For example, the binaries differ whether or not the newer daemon is known to wait.
 */
const LESS_SPECIFIC: Readonly<Record<string, readonly string[]>> = {
  'upgrade-waiting': ['mixed-binaries', 'dead-row-blocks'],
  'mixed-binaries': ['dead-row-blocks'],
  'latent-skew': ['dead-row-blocks', 'stale-counter-while-serving'],
  'stale-counter-while-serving': ['stale-counter'],
  'dead-row-blocks': ['upgrade-waiting'],
  'refresh-blocked-by-lxd': ['refresh-in-progress moving'],
  'self-healing-version': ['daemon-down starting'],
  'row-ahead': ['crash-loop-other-cause'],
  'evacuation-unfinished': ['member-evacuated'],
  'reboot-unsafe': ['reboot-due'],
  'address-missing': ['member-unresponsive'],
  'name-outdated': ['inventory-mismatch'],
  'member-removed': ['inventory-mismatch', 'own-row-missing', 'stale-entry'],
  'dead-member-running': ['stale-entry'],
  'recovery-unfinished': ['dead-member-running', 'declared-dead'],
  'instance-duplicated': ['instance-duplicated undecided'],
  'instance-unverified': ['instance-duplicated undecided'],
};

export function isLessSpecific({ kind, says }: FindingData, sighted: FindingData): boolean {
  return (LESS_SPECIFIC[sighted.kind] ?? []).some((name) => name === kind || name === `${kind} ${says.of}`);
}

/** These say that members differ. Without a majority, they name both sides. */
export const COMPARISONS = new Set([
  'certificate-mismatch',
  'clock-skew',
  'microcloud-skew',
  'packaging-differs',
  'same-count-different-version',
]);

/** These are facts of the cluster database, and name the members that report them. */
export const CLUSTER_FACTS = new Set(['raft-node-left-over', 'pool-unavailable']);

/** A daemon that is asked and gives no answer counts as offline, which changes what a run would do. */
export function mayChangeForecast({ lost }: BlindScene): boolean {
  return DAEMON_REQUESTS.includes(lost);
}

/** Refusals that rest on a successful reading. With sight, an earlier guard refuses the request first. */
const UNCOVERED_REFUSALS = new Set([
  'restart-crash-looping',
  'restart-no-majority',
  'quorum-host-answers',
  'quorum-restart-suffices',
  'heard-of',
  'other-rows-odd',
  'not-evacuated',
  'quorum-address-answers',
  'quorum-has-leader',
  'member-alive',
  'no-run-named',
  'no-target-named',
  'not-held-back',
  'resync-online',
  'nothing-to-repair',
  'packaging-lacks',
  'quorum-unconfigured',
  'hold-as-requested',
  'nothing-to-remove',
]);

export function isUncovered(refusal: string): boolean {
  return UNCOVERED_REFUSALS.has(refusal);
}

const EXEMPT_PLANS: readonly { reason: string; matches: (plan: Plan, scene: BlindScene) => boolean }[] = [
  {
    reason: 'These procedures are the repair for a daemon that is asked and does not answer.',
    matches: ({ strategy }, { lost }) => ['restart', 'resync'].includes(strategy) && DAEMON_REQUESTS.includes(lost),
  },
  {
    reason: 'A request that names its members does without unreachable ones, and the plan lists them as skipped.',
    matches: ({ operation }, { lost, scope }) =>
      lost === 'ssh' && scope.every((name) => operation?.skipped?.includes(name)),
  },
  {
    reason: "An instance whose disk only another member's daemon could judge is recorded there, so it is not moved.",
    matches: ({ strategy, operation }, { scope, observation }) =>
      strategy === 'evacuate' &&
      (listSplitDisks(observation.members) ?? []).some(
        ({ verdict, recordedOn }) =>
          verdict === 'unread' && scope.includes(recordedOn) && !operation.members.includes(recordedOn),
      ),
  },
  {
    reason: 'A hold needs only snapd, so it does without the answers of the daemon.',
    matches: ({ strategy }, { lost }) => strategy === 'unhold' && ['unit', ...DAEMON_REQUESTS].includes(lost),
  },
  {
    reason: 'A host that was removed from the cluster is expected to be off, so it blocks no run.',
    matches: (_plan, { lost, scope, observation }) =>
      lost === 'ssh' &&
      scope.every((name) => observation.declaredDead?.some((one) => one.member === name && one.isRemoved)),
  },
  {
    reason: 'The daemon already serves nothing, and a restart is the repair unless a cause is known.',
    matches: ({ strategy, operation }, { lost }) =>
      strategy === 'restart' && lost === 'connectivity' && operation.details.hung.length > 0,
  },
  {
    reason: 'A member may have no dump of the database, and a cluster without any must still be able to start.',
    matches: ({ strategy }, { lost, how }) =>
      strategy === 'restart' && (lost === 'disk-nodes' || (lost === 'stat-db.bin' && how !== 'times out')),
  },
];

export function isPlanExempt(plan: Plan, scene: BlindScene): boolean {
  return EXEMPT_PLANS.some(({ matches }) => matches(plan, scene));
}
