/**
 * Checks the outcome of a run against the members' actual state instead of Lockstep's report: whether the cluster is
 * healthy, and whether the explanation of a paused or aborted run is accurate.
 */
import { acceptsDecision, type Run } from '../../../src/domain/run/run.ts';
import { type ObservedCluster, TIMED_STORE_BLOCK } from './backend.ts';
import type { MatrixSituation } from './situations.ts';
import { formatExplanation } from '../../support/engine/explanation.ts';

/**
 * Describes each unhealthy condition and each leftover. Returns an empty list if the cluster has recovered completely.
 */
export function findFinalStateProblems(
  cluster: ObservedCluster,
  { end, keepsHold = false, healing }: MatrixSituation,
): readonly string[] {
  const wanted = cluster.revisions[end];
  const members = cluster.members.flatMap(({ name, serves, revision }) => [
    ...(serves ? [] : [`${name} is not online`]),
    ...(revision === wanted ? [] : [`${name} is on ${revision}, not on ${wanted}`]),
  ]);
  const left = describeLeftovers(cluster).filter((text) => !(keepsHold && text.includes('/lockstep/hold ')));
  if (healing !== undefined && cluster.healing !== healing)
    left.push(`healing is ${String(cluster.healing)}, not ${healing}`);
  return [...members, ...cluster.rows, ...(keepsHold ? [] : cluster.holds), ...left];
}

/** Describes the leftovers on each member. Even an aborted run must not leave a file that takes effect later. */
function describeLeftovers({ members }: ObservedCluster): readonly string[] {
  return members.flatMap(({ name, left }) => left.map((path) => `${path} is left on ${name}`));
}

/**
 * Describes the leftovers of an aborted run that could take effect later. An online member on the older revision may
 * keep its timed snap store block while another member is on the newer one, because it would otherwise refresh itself.
 */
export function findAbortLeftovers(cluster: ObservedCluster): readonly string[] {
  const { higher, lower } = cluster.revisions;
  const isSplit = cluster.members.some(({ revision }) => revision === higher);
  const members = cluster.members.map((member) =>
    isSplit && member.serves && member.revision === lower
      ? { ...member, left: member.left.filter((one) => one !== TIMED_STORE_BLOCK) }
      : member,
  );
  return describeLeftovers({ ...cluster, members }).filter((text) => /patch|marker|prepared|store/.test(text));
}

export interface ClaimEvidence {
  readonly sight: ObservedCluster;
  /** The steps that reached a member, as `step@member`. */
  readonly executed: readonly string[];
  readonly kills: number;
}

/**
 * Describes each false claim in the explanation of a run that has paused or ended. A paused run must also give a next
 * step and make at least one other checkable claim.
 */
export function findFalseClaims(run: Run, evidence: ClaimEvidence): readonly string[] {
  const text = formatExplanation(run);
  const claims = CLAIMS.flatMap(({ pattern, isTrue }) =>
    [...text.matchAll(pattern)].map((match) => ({ said: match[0], holds: isTrue(match, run, evidence) })),
  );
  const problems = claims.filter(({ holds }) => !holds).map(({ said }) => `false claim: ${said}`);
  if (run.state !== 'paused') return problems;
  if (!claims.some(({ said }) => said.startsWith('Next:'))) problems.push('the explanation gives no next step');
  if (claims.length < 2) problems.push(`the explanation has no checkable claim: ${text}`);
  return problems;
}

interface Claim {
  readonly pattern: RegExp;
  readonly isTrue: (match: RegExpMatchArray, run: Run, evidence: ClaimEvidence) => boolean;
}

/** A reworded message would match no pattern and go unchecked, so the unit test renders each claim from its event. */
const CLAIMS: readonly Claim[] = [
  {
    pattern: /" (?:failed )?on (\S+)(?: is (unknown|running|pending))? \(step (\S+)\):/g,
    isTrue: ([, member, shown = 'failed', id], run) => {
      const state = shown === 'running' ? 'started' : shown;
      return run.steps.some((step) => step.id === id && step.member === member && step.state === state);
    },
  },
  {
    pattern: /No patch file of run \S+ remains on (\S+)\./g,
    isTrue: ([, name], _run, { sight }) => sight.members.some((one) => one.name === name && !one.hasPatch),
  },
  {
    pattern: /still holds snap refreshes on ([^.]+)\./g,
    isTrue: ([, names = ''], _run, { sight }) =>
      names.split(', ').every((name) => sight.members.some((one) => one.name === name && one.held)),
  },
  {
    pattern: /keeps other Lockstep installations out/g,
    isTrue: (_match, _run, { sight }) =>
      sight.members.every(({ left }) => left.some((path) => path.endsWith('/marker'))),
  },
  {
    pattern: /Lockstep stopped (\d+) times/g,
    isTrue: ([, times], _run, { kills }) => Number(times) <= kills,
  },
  { pattern: /All steps completed/g, isTrue: (_match, run) => run.steps.every(({ state }) => state === 'done') },
  {
    pattern: /(\S+) is not ready \(/g,
    isTrue: ([, name], _run, { sight }) => sight.members.some((one) => one.name === name),
  },
  {
    pattern: /Nothing was changed/g,
    isTrue: (_match, _run, { executed }) => executed.every((name) => /-(back-up|check|await)/.test(name)),
  },
  {
    pattern: /Next: \/lxd resume (\S+) retry/g,
    isTrue: ([, id], run) => id === run.id,
  },
  {
    pattern: /\/lxd resume \S+ done\b/g,
    isTrue: (_match, run) => acceptsDecision(run, { verdict: 'done', step: null, member: null }),
  },
];
