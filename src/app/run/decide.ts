/** `approve` and `reject`, typed or pressed. A decision is one commit, and an approved run starts. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { describePerson, principalOf } from '../../domain/policy/person.ts';
import { identityOf } from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Decided } from '../../ports/store.ts';
import { needsAnotherWords, rejectedWords, startsWords } from '../../messages/answers/decisions.ts';
import type { Call } from '../context/command-context.ts';
import { confirmDecision, showAtConsole } from '../context/card-place.ts';
import { findCluster } from '../context/clusters.ts';
import { findStanding, giverMeta, giverOf } from './approvers.ts';
import { entryBy } from '../context/entries.ts';
import { announce } from '../context/milestones.ts';
import { waitForRun } from '../context/wait.ts';
import { reapprove } from './reapprove.ts';
import { tidyStaged } from '../staging/cleanup.ts';
import { type Approval, reasonsAgainstApproval, reasonAgainstRejection } from './may-decide.ts';
import { refuseDecision, refuseUndecided, refuseUnconfigured } from './refuse-decision.ts';

export interface ApproveRequest extends Approval {
  readonly wait: boolean;
  /** Hash of the pressed button, null when typed. */
  readonly tokenHash: string | null;
}

export async function approve(call: Call, run: Run, request: ApproveRequest): Promise<void> {
  const cluster = findCluster(call.deps, run.cluster);
  if (cluster === undefined) return refuseUnconfigured(call, run, 'approve');
  const reasons = reasonsAgainstApproval(call, cluster, run, request);
  if (reasons.length > 0) return refuseDecision(call, cluster, run, reasons, 'approve');
  const renewal = findApprovalRequest(run);
  if (renewal !== undefined) return reapprove(call, cluster, run, { ...request, renewal });
  const broken = request.breakGlass !== null;
  const says = { code: 'approved', run: run.id, digest: run.digest.slice(0, 12), glass: request.breakGlass } as const;
  const { counting, lapsed } = await findStanding(call.deps, run);
  const by = giverOf(cluster, call.person, counting, lapsed);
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
    entries: [entryBy(call, 'approval-given', { cluster: run.cluster, run: run.id }, says)],
    tokenHash: request.tokenHash,
    meta: giverMeta(run, by, call.person),
  });
  await answerApproval(call, cluster, decided, request);
}

async function answerApproval(
  call: Call,
  cluster: ClusterConfig,
  decided: Decided,
  { wait, tokenHash }: ApproveRequest,
): Promise<void> {
  const { run } = decided;
  if (decided.kind !== 'recorded' && decided.kind !== 'decided') {
    return refuseUndecided(call, cluster, decided, 'approve');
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
  if (cluster === undefined) return refuseUnconfigured(call, run, 'reject');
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
    entries: [entryBy(call, 'rejected', { cluster: run.cluster, run: run.id }, { code: 'rejected', run: run.id, why })],
    tokenHash,
  });
  if (decided.kind !== 'decided') {
    return refuseUndecided(call, cluster, decided, 'reject');
  }
  await showAtConsole(call, run.id);
  await announce(call.deps, decided.run, 'rejected');
  call.deps.outbox.kick();
  if (tokenHash === null) await confirmDecision(call, run.id, rejectedWords(run.id));
  await tidyStaged(call.deps);
}
