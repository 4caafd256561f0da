/**
 * `abort`, `resume` and `wait`: what a person can do with a run that is under way. An abort is a wish, honoured before the next
 * step; a run that waits for a person ends at once.
 */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { describePerson } from '../../domain/policy/person.ts';
import { weighs } from '../../domain/run/manual-override.ts';
import type { Refusal, RefusalCode } from '../../domain/plan/refusal.ts';
import { authoriseWord } from '../../domain/policy/policy.ts';
import { isEnded, openSteps, takesVerdict, type Run } from '../../domain/run/run.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { runData, runLineMessage } from '../../chat/views/run.ts';
import { message, nextCommand, text } from '../../chat/build.ts';
import { leftBy } from '../../domain/run/left-behind.ts';
import { accessReason } from '../../messages/access.ts';
import {
  detachedWords,
  notOpenWords,
  notPausedWords,
  overAlreadyWords,
  waysOutWords,
} from '../../messages/answers/control.ts';
import { unconfiguredWords } from '../../messages/answers/decisions.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { refuse } from '../context/answer.ts';
import { refusalOf, refusedRole } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { showAtConsole } from '../context/card-place.ts';
import { findCluster } from '../context/clusters.ts';
import { entryBy } from '../context/entries.ts';
import { announce } from '../context/milestones.ts';
import { recordRefusal } from '../context/refused-attempt.ts';
import { waitForRun } from '../context/wait.ts';
import { tidyStaged } from '../staging/cleanup.ts';
import { type Phrase, lxd } from '../../domain/common/rich-text.ts';
import { resumeRun } from './resume.ts';

/** States in which nothing of it is being worked on, so that it can end at once. */
const AT_REST = ['awaiting-approval', 'approved', 'paused'] as const;

export async function abort(call: Call, run: Run): Promise<void> {
  const title = notDone('abort', run.id);
  const against = mayControl(call, run) ?? (isEnded(run.state) ? overAlready(run) : null);
  if (against !== null) return refuse(call, title, against);
  const { store, clock, outbox } = call.deps;
  const by = describePerson(call.person);
  call.handles(run.id);
  const asked = await store.requestAbort({
    run: run.id,
    by,
    at: clock.nowMs(),
    entries: [
      entryBy(call, 'abort-asked', { cluster: run.cluster, run: run.id }, { code: 'abort-asked', run: run.id }),
    ],
  });
  await showAtConsole(call, run.id);
  await announce(call.deps, asked, 'abort-asked');
  // Whoever works on it is told by the store; when nobody does, this ends it.
  if (asked.state === 'running') call.deps.runs.begin(run.id);
  else await endAtRest(call, asked, by);
  outbox.kick();
}

async function endAtRest(call: Call, run: Run, by: string): Promise<void> {
  const ended = await call.deps.store.changeState({
    run: run.id,
    from: AT_REST,
    to: 'aborted',
    at: call.deps.clock.nowMs(),
    explanation: [{ code: 'aborted', by, when: 'at-rest' }, ...leftBy(run, { isEnding: true })],
    entries: [
      entryBy(
        call,
        'run-ended',
        { cluster: run.cluster, run: run.id },
        { code: 'ended-at-rest', run: run.id, was: run.state },
      ),
    ],
  });
  // It started in between: then the abort is honoured before its next step.
  if (!ended.ok) return;
  await announce(call.deps, ended.value, 'run-ended');
  if (ended.value.startedAt !== null) call.deps.runs.release(run.id);
  await tidyStaged(call.deps);
}

export interface Verdict {
  readonly verdict: 'retry' | 'done';
  readonly step: string | null;
  /** As typed. */
  readonly member: string | null;
  readonly wait: boolean;
}

export async function resume(call: Call, run: Run, verdict: Verdict): Promise<void> {
  const named = run.steps.find(
    (step) => step.id === verdict.step && (verdict.member === null || step.member === verdict.member),
  );
  const asked = {
    verdict: verdict.verdict,
    step: verdict.step,
    member: verdict.member === null ? null : (named?.member ?? null),
  };
  const missing = verdict.step !== null && named === undefined;
  const isWeighty = run.state === 'paused' && weighs(VERBS, run, asked);
  const title = notDone('resume', run.id);
  const role = isWeighty ? await mayVouch(call, run) : mayControl(call, run);
  const against = role ?? notPaused(run) ?? (missing || !takesVerdict(run, asked) ? notOpen(run) : null);
  if (against !== null) return refuse(call, title, against);
  await showAtConsole(call, run.id);
  const request = { run: run.id, ...asked, by: describePerson(call.person) };
  await resumeRun(call, isWeighty ? request : { ...request, onlyLight: true }, verdict);
}

/** Answers at once for a run on which nobody works: it waits for a person, and so would this. */
export async function wait(call: Call, run: Run): Promise<void> {
  const against = mayControl(call, run, 'view');
  if (against !== null) return refuse(call, notDone('wait', run.id), against);
  call.handles(run.id);
  if (run.state === 'approved' || run.state === 'running') await showAtConsole(call, run.id);
  call.deps.outbox.kick();
  await waitForRun(call, run.id);
  if (call.detached.aborted) return postDetached(call, run);
  const now = (await call.deps.store.findRun(run.id)) ?? run;
  await call.post({ message: runLineMessage(now), data: runData(now) });
}

async function postDetached(call: Call, run: Run): Promise<void> {
  const words = detachedWords(run.id);
  await call.post({
    message: message(words, 'neutral', [text(words), nextCommand(`wait ${run.id}`, `abort ${run.id}`)]),
    data: null,
  });
}

/** A person's word in place of what Lockstep did not see is a decision, and so is an attempt at it. */
async function mayVouch(call: Call, run: Run): Promise<Refusal | null> {
  const cluster = findCluster(call.deps, run.cluster);
  if (cluster === undefined) return mayControl(call, run);
  const verdict = authoriseWord({ person: call.person, cluster, requestedBy: run.requestedBy });
  if (verdict.allowed) return null;
  const reason = accessReason(verdict.reason);
  await recordRefusal(call, run, 'vouch', [reason]);
  return refusalOf(cluster, [reason], waysOutWords(run.id, 'paused'));
}

function mayControl(call: Call, run: Run, role: 'view' | 'operate' = 'operate'): Refusal | null {
  const cluster: ClusterConfig | undefined = findCluster(call.deps, run.cluster);
  if (cluster === undefined) {
    return refusal(run, 'not-allowed', unconfiguredWords(run.cluster), 'runs');
  }
  return refusedRole(call.person, role, cluster);
}

function overAlready(run: Run): Refusal {
  return refusal(run, 'already-decided', overAlreadyWords(run), lxd(`runs ${run.id}`));
}

function notPaused(run: Run): Refusal | null {
  if (run.state === 'paused') return null;
  return refusal(run, 'already-decided', notPausedWords(run), lxd(`runs ${run.id}`));
}

function notOpen(run: Run): Refusal {
  const open = openSteps(run);
  const next = open.length === 0 ? lxd(`resume ${run.id} retry`) : lxd(`runs ${run.id}`);
  return refusal(run, 'already-decided', notOpenWords(run.id, open), next);
}

function refusal(run: Run, code: RefusalCode, words: string, next: Phrase): Refusal {
  return { cluster: run.cluster, reasons: [{ code, text: words }], next };
}
