/** `approve` for a paused run that needs another approval. Once it has enough, the retry that was refused is carried out. */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { describePerson, principalOf } from '../../domain/policy/person.ts';
import { identityOf } from '../../domain/policy/policy.ts';
import { pauseReasons } from '../../domain/run/admission.ts';
import { nextVerdict, type ApprovalRecord, type Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { approvedAlreadyWords, needsAnotherWords, reapprovedWords } from '../../messages/answers/decisions.ts';
import type { Call } from '../context/command-context.ts';
import { showAtConsole } from '../context/card-place.ts';
import { entryBy } from '../context/entries.ts';
import { checkApprovals, findStanding, saveRenewalGiver } from './approvers.ts';
import { announce } from '../context/milestones.ts';
import { refuseDecision } from './refuse-decision.ts';
import { resumeRun } from './resume.ts';
import { message, nextCommand, text } from '../../chat/build.ts';

interface Reapproval {
  readonly renewal: RunSays<'approve-again'>;
  readonly breakGlass: string | null;
  readonly wait: boolean;
}

/** The caller has checked that this person may approve the run now. */
export async function reapprove(call: Call, cluster: ClusterConfig, run: Run, request: Reapproval): Promise<void> {
  const { deps } = call;
  const { renewal, breakGlass } = request;
  const scope = renewal.isLeaseLost ? 'renewed' : 'all';
  const by = identityOf(cluster, principalOf(call.person));
  const { counting } = await findStanding(deps, run, scope);
  const isShort = counting.length < cluster.approvals.required;
  if (breakGlass === null && isShort && counting.some((one) => identityOf(cluster, one.by) === by)) {
    const reason = { code: 'already-decided', text: approvedAlreadyWords(run.id) } as const;
    return refuseDecision(call, cluster, run, [reason], 'approve');
  }
  await recordApproval(call, run, { by, reason: breakGlass });
  const isApproved = (await checkApprovals(deps, run, scope)).shortfall === null;
  const { retry } = renewal;
  if (isApproved && retry === null) await offerResume(call, run);
  deps.outbox.kick();
  const words = isApproved ? reapprovedWords(run.id, { resumes: retry !== null }) : needsAnotherWords(run.id);
  const next = isApproved && retry === null ? [nextCommand(`resume ${run.id} retry`)] : [];
  await call.tell({ message: message(words, 'neutral', [text(words), ...next]), data: null });
  if (isApproved && retry !== null) await resumeRun(call, { run: run.id, verdict: 'retry', ...retry }, request);
}

async function recordApproval(
  call: Call,
  run: Run,
  { by, reason }: Pick<ApprovalRecord, 'by' | 'reason'>,
): Promise<void> {
  const { deps, person } = call;
  const says = { code: 'reapproved', run: run.id, digest: run.digest.slice(0, 12), by, glass: reason } as const;
  const entry = entryBy(call, 'approval-given', { cluster: run.cluster, run: run.id }, says);
  const at = entry.happenedAt;
  await saveRenewalGiver(
    deps,
    run,
    { by, describedAs: describePerson(person), at, decision: 'approve', reason },
    person,
  );
  await deps.store.appendTimeline([entry], at);
  await showAtConsole(call, run.id);
  await announce(deps, run, 'approval-given');
}

/** Nobody has asked for a retry yet, so the card goes back to offering the choice. */
async function offerResume({ deps }: Call, run: Run): Promise<void> {
  const explanation: readonly RunSays[] = [{ code: 'ready-to-resume' }, ...pauseReasons(run), nextVerdict(run)];
  const at = deps.clock.nowMs();
  await deps.store.changeState({ run: run.id, from: ['paused'], to: 'paused', at, explanation, entries: [] });
}
