/** The silences that are a fault of the cluster, and what Lockstep may therefore conclude from them. */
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
    reason: 'A member may have no dump of the database, and a cluster without any must still be able to start.',
    matches: ({ strategy }, { lost, how }) =>
      strategy === 'restart' && (lost === 'disk-nodes' || (lost === 'stat-db.bin' && how !== 'times out')),
  },
];

export function isPlanExempt(plan: Plan, scene: BlindScene): boolean {
  return EXEMPT_PLANS.some(({ matches }) => matches(plan, scene));
}
