/**
 * `approve` and `reject`, typed or pressed. Asks the policy, the change window, the number of instances that will stop; records a
 * refused attempt without using the button up; a decision is one commit, and an approved run starts.
 */
import type { ClusterConfig } from '../../domain/facts/cluster.ts';
import { againCommand } from '../../words/cards/values.ts';
import type { ClusterName, RunId } from '../../domain/base/ids.ts';
import { describePerson, principalOf, type Person } from '../../domain/policy/person.ts';
import { takesGlass } from '../../domain/plan/plan.ts';
import type { Refusal, RefusalReason } from '../../domain/plan/refusal.ts';
import {
  approvalAction,
  authorise,
  checkChangeWindow,
  identityOf,
  isSamePerson,
  missingReason,
} from '../../domain/policy/policy.ts';
import { isPending, type Run } from '../../domain/run/run.ts';
import type { Standing } from '../../domain/policy/standing.ts';
import type { Decided } from '../../ports/store.ts';
import { accessReason } from '../../words/access.ts';
import {
  approvedAlreadyWords,
  approveWithWords,
  configureAgainWords,
  confirmStopWords,
  needsAnotherWords,
  ownRunWords,
  rejectedWords,
  startsWords,
  unconfiguredWords,
  undecidableWords,
} from '../../words/answers/decisions.ts';
import { notDone } from '../../words/answers/not-done.ts';
import { refuse } from '../call/answer.ts';
import { refusalOf } from '../call/authorise.ts';
import type { Call } from '../call/call.ts';
import { confirmDecision, showAtConsole } from '../call/card-place.ts';
import { findCluster } from '../call/clusters.ts';
import { findStanding, saveGiver } from '../call/givers.ts';
import { entryBy } from '../call/entries.ts';
import { announce } from '../call/milestones.ts';
import { recordRefusal } from '../call/refused-attempt.ts';
import { waitForRun } from '../call/wait.ts';
import { tidyStaged } from './staged.ts';
import { type Phrase, lxd } from '../../domain/base/phrase.ts';

export interface ApproveRequest {
  readonly confirmStop: number | null;
  readonly breakGlass: string | null;
  readonly wait: boolean;
  /** Hash of the pressed button, null when typed. */
  readonly tokenHash: string | null;
}

export async function approve(call: Call, run: Run, request: ApproveRequest): Promise<void> {
  const title = notDone('approve', run.id);
  const cluster = findCluster(call.deps, run.cluster);
  if (cluster === undefined) return refuse(call, title, unconfigured(run));
  const reasons = reasonsAgainst(call, cluster, run, request);
  if (reasons.length > 0) return refuseDecision(call, cluster, run, reasons, 'approve');
  const broken = request.breakGlass !== null;
  const says = { code: 'approved', run: run.id, digest: run.digest.slice(0, 12), glass: request.breakGlass } as const;
  const { counting, lapsed } = await findStanding(call.deps, run);
  const by = giverOf(cluster, call.person, counting, lapsed);
  await saveGiver(call.deps, run, by, call.person);
  const decided = await call.deps.store.decide({
    run: run.id,
    record: {
      by,
      describedAs: describePerson(call.person),
      at: call.deps.clock.nowMs(),
      decision: 'approve',
      reason: request.breakGlass,
    },
    // The store counts all that were given, and so the ones that count for nothing are asked for on top.
    required: broken ? 1 : cluster.approvals.required + lapsed.length,
    entries: [entryBy(call, 'approval-given', aboutOf(run), says)],
    tokenHash: request.tokenHash,
  });
  await answerApproval(call, cluster, decided, request);
}

/**
 * As whom an approval is recorded: the same for all accounts of a person, so that nobody approves twice. One that was recorded before the
 * accounts were linked keeps its name; one that does not count any more is in nobody's way.
 */
function giverOf(
  cluster: ClusterConfig,
  person: Person,
  counting: Standing['counting'],
  lapsed: Standing['lapsed'],
): string {
  const identity = identityOf(cluster, principalOf(person));
  const own = counting.find(({ by }) => identityOf(cluster, by) === identity);
  if (own !== undefined) return own.by;
  return lapsed.some(({ record }) => record.by === identity) ? principalOf(person) : identity;
}

async function answerApproval(
  call: Call,
  cluster: ClusterConfig,
  decided: Decided,
  { wait, tokenHash }: ApproveRequest,
): Promise<void> {
  const { run } = decided;
  if (decided.kind !== 'recorded' && decided.kind !== 'decided') {
    return refuse(call, notDone('approve', run.id), refusalOf(cluster, [undecided(decided)], lxd(`runs ${run.id}`)));
  }
  await showAtConsole(call, run.id);
  await announce(call.deps, run, 'approval-given');
  call.deps.outbox.kick();
  const isTyped = tokenHash === null;
  if (decided.kind === 'recorded') {
    if (isTyped) await confirmDecision(call, run.id, needsAnotherWords(run.id));
    return;
  }
  call.handles(run.id);
  call.deps.runs.begin(run.id);
  if (isTyped) await confirmDecision(call, run.id, startsWords(run.id, run.plan.startsAt ?? null));
  if (wait) await waitForRun(call, run.id);
}

export async function reject(call: Call, run: Run, why: string | null, tokenHash: string | null): Promise<void> {
  const cluster = findCluster(call.deps, run.cluster);
  if (cluster === undefined) return refuse(call, notDone('reject', run.id), unconfigured(run));
  const reason = reasonAgainstRejection(call, cluster, run);
  if (reason !== null) return refuseDecision(call, cluster, run, [reason], 'reject');
  const decided = await call.deps.store.decide({
    run: run.id,
    record: {
      by: identityOf(cluster, principalOf(call.person)),
      describedAs: describePerson(call.person),
      at: call.deps.clock.nowMs(),
      decision: 'reject',
      reason: why,
    },
    required: 1,
    entries: [entryBy(call, 'rejected', aboutOf(run), { code: 'rejected', run: run.id, why })],
    tokenHash,
  });
  if (decided.kind !== 'decided') {
    return refuse(call, notDone('reject', run.id), refusalOf(cluster, [undecided(decided)], lxd(`runs ${run.id}`)));
  }
  await showAtConsole(call, run.id);
  await announce(call.deps, decided.run, 'rejected');
  call.deps.outbox.kick();
  if (tokenHash === null) await confirmDecision(call, run.id, rejectedWords(run.id));
  await tidyStaged(call.deps);
}

/** The first rule that speaks against it; with a missing role also that one's own plan is another person's to approve. */
function reasonsAgainst(
  call: Call,
  cluster: ClusterConfig,
  run: Run,
  request: ApproveRequest,
): readonly RefusalReason[] {
  const notPending = pendingReason(run);
  if (notPending !== null) return [notPending];
  const action = approvalAction(run.plan, request.breakGlass);
  const verdict = authorise({ person: call.person, action, cluster, requestedBy: run.requestedBy });
  if (!verdict.allowed) {
    const said = accessReason(verdict.reason);
    return action === 'break-glass' ? [said] : [...ownReason(call, cluster, run, said), said];
  }
  const start = run.plan.startsAt ?? call.deps.clock.nowMs();
  const window = action === 'break-glass' ? null : checkChangeWindow(cluster, start);
  const refused = missingReason(run.plan, request.breakGlass) ?? window;
  const reason = refused === null ? stopReason(run, request.confirmStop) : accessReason(refused);
  return reason === null ? [] : [reason];
}

function ownReason(call: Call, cluster: ClusterConfig, run: Run, said: RefusalReason): readonly RefusalReason[] {
  const own = isSamePerson(cluster, run.requestedBy, call.person) && !cluster.approvals.allowRequester;
  if (!own || said.code !== 'not-allowed') return [];
  return [{ code: 'own-approval', text: ownRunWords() }];
}

function stopReason(run: Run, confirmed: number | null): RefusalReason | null {
  const stops = run.plan.instancesStopped;
  if (confirmed === stops || (stops === 0 && confirmed === null)) return null;
  return { code: 'confirm-stop', text: confirmStopWords(stops) };
}

/** Approvers may reject, and so may the person who asked, and who alone could approve. */
function reasonAgainstRejection(call: Call, cluster: ClusterConfig, run: Run): RefusalReason | null {
  const notPending = pendingReason(run);
  if (notPending !== null) return notPending;
  if (isSamePerson(cluster, run.requestedBy, call.person)) return null;
  const verdict = authorise({ person: call.person, action: 'approve', cluster, requestedBy: run.requestedBy });
  if (verdict.allowed || !takesGlass(run.plan)) return verdict.allowed ? null : accessReason(verdict.reason);
  const glass = authorise({ person: call.person, action: 'break-glass', cluster, requestedBy: run.requestedBy });
  return glass.allowed ? null : accessReason(verdict.reason);
}

function pendingReason(run: Run): RefusalReason | null {
  if (isPending(run)) return null;
  const code = run.state === 'expired' || run.state === 'stale' ? run.state : 'already-decided';
  return { code, text: undecidableWords(run) };
}

function undecided({ kind, run }: Decided): RefusalReason {
  if (kind === 'expired') return { code: 'expired', text: undecidableWords({ ...run, state: 'expired' }) };
  const isYours = kind === 'already-by-you';
  return {
    code: 'already-decided',
    text: isYours ? approvedAlreadyWords(run.id) : undecidableWords(run),
  };
}

/** The button stays good for those who may. */
async function refuseDecision(
  call: Call,
  cluster: ClusterConfig,
  run: Run,
  reasons: readonly RefusalReason[],
  act: 'approve' | 'reject',
): Promise<void> {
  await recordRefusal(call, run, act, reasons);
  await refuse(call, notDone(act, run.id), refusalOf(cluster, reasons, nextAfter(cluster, run, reasons[0])));
}

function nextAfter(cluster: ClusterConfig, run: Run, reason: RefusalReason | undefined): Phrase | undefined {
  const code = reason?.code;
  if (code === 'confirm-stop') return approveWithWords(run.id, { stops: run.plan.instancesStopped });
  if (code === 'break-glass-required') return approveWithWords(run.id, 'glass');
  if (code === 'expired' || code === 'stale') return lxd(againCommand(run));
  if (code === 'already-decided') return lxd(`runs ${run.id}`);
  return undefined;
}

function unconfigured(run: Run): Refusal {
  return {
    cluster: run.cluster,
    reasons: [{ code: 'not-allowed', text: unconfiguredWords(run.cluster) }],
    next: configureAgainWords(),
  };
}

function aboutOf(run: Run): { readonly cluster: ClusterName; readonly run: RunId } {
  return { cluster: run.cluster, run: run.id };
}
