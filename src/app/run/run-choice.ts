/** Which run a command is about: the one whose id begins so, or without an id the only one that fits. */
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isEnded, type Run, type RunState } from '../../domain/run/run.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import { isExpired } from '../../domain/policy/policy.ts';
import type { Rendered } from '../../ports/chat.ts';
import {
  noneOfGroupWords,
  noRunFitsWords,
  noSuchRunWords,
  nothingToTitle,
  otherRunNamedWords,
  recognisedWords,
  severalRunsBeginWords,
  severalRunsFitWords,
  whichPlanTitle,
  whichRunTitle,
} from '../../messages/answers/which-run.ts';
import { renderProblem, renderRefusal } from '../context/answer.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { afterLead, idsIn, isWholeId, readFirstWord, readId, readName, withoutMarks } from '../parser/name-word.ts';
import { suggest } from '../parser/suggest.ts';
import { bare } from '../../domain/common/rich-text.ts';
import { expireOld, findVisible, visibleRuns, allRuns } from './visible-runs.ts';

/** What a command is about, and its free text without the id that stood in it. */
export interface RunAndWords {
  readonly run: Run;
  readonly words: string | null;
}

export interface RunQuestion {
  /** Id or its beginning, as typed. */
  readonly id: string | null;
  /** States that fit when no id is given. */
  readonly fits: readonly RunState[];
  /** `approve`, for the answer. */
  readonly command: string;
}

export async function chooseRun(call: Call, question: RunQuestion): Promise<Result<Run, Rendered>> {
  await expireOld(call);
  if (question.id === null) return onlyOneThatFits(call, await visibleRuns(call), question, null);
  return runById(call, question.id, question.command);
}

/** `id`: whole, or its beginning. */
export async function runById(call: Call, id: string, command: string): Promise<Result<Run, Rendered>> {
  const exact = await findVisible(call, id);
  return exact === null ? byPrefix(await allRuns(call), id, command) : ok(exact);
}

/**
 * The same where free text follows: its first word may be an id of letters alone, a slip for one, or the name of a cluster, and then no
 * run of another one is meant.
 */
export async function chooseRunWithWords(
  call: Call,
  question: RunQuestion,
  words: string | null,
): Promise<Result<RunAndWords, Rendered>> {
  if (question.id !== null || words === null) {
    const chosen = await chooseRun(call, question);
    return chosen.ok ? ok({ run: chosen.value, words }) : chosen;
  }
  await expireOld(call);
  const named = await findVisible(call, withoutMarks(words.split(/\s/, 1)[0] ?? '').toLowerCase());
  const recent = await visibleRuns(call);
  const runs = named === null || recent.some(({ id }) => id === named.id) ? recent : [...recent, named];
  const first = readFirstWord(
    'run',
    words,
    runs.map(({ id }) => id),
  );
  const meant = first?.kind === 'id' ? runs.find(({ id }) => id === first.id) : undefined;
  if (first?.kind === 'id' && meant !== undefined) return ok({ run: meant, words: first.words });
  if (first?.kind === 'unknown') return err(unknownRun(first.typed, first.near, question.command));
  const chosen = onlyOneThatFits(call, runs, question, groupNamed(call, words));
  if (!chosen.ok) return chosen;
  const ids = runs.map(({ id }) => id);
  const other = idsIn('run', words, ids).find((id) => id !== chosen.value.id);
  return other === undefined ? ok({ run: chosen.value, words }) : err(otherNamed(question, chosen.value, other, ids));
}

/** The words speak of another one than the only one that fits. */
function otherNamed(question: RunQuestion, { id }: Run, other: string, ids: readonly string[]): Rendered {
  if (!ids.includes(other)) return unknownRun(other, suggest(other, ids), question.command);
  return renderRefusal(whichRunTitle(question.command), {
    cluster: null,
    reasons: [{ code: 'ambiguous-run', text: otherRunNamedWords(other, id) }],
    next: bare(`${question.command} ${id}`),
  });
}

/** Runs that the first word names together: those of a cluster, or of an incident. */
interface Group {
  readonly name: string;
  holds(run: Run): boolean;
}

function groupNamed(call: Call, words: string): Group | null {
  const [first = ''] = afterLead(words).text.split(/\s/, 1);
  const clusters = visibleClusters(call.person, call.deps.clusters).map(({ name }) => name);
  const cluster = readName(clusters, first)?.name;
  if (cluster !== undefined) return { name: cluster, holds: (run) => run.cluster === cluster };
  const incident = readId('incident', first)?.name;
  if (incident === undefined || !isWholeId('incident', incident)) return null;
  return { name: incident, holds: (run) => run.incident === incident };
}

/** The one under way; when none is, the newest, whose end is there already. */
export async function chooseRunToWaitFor(call: Call, id: string | null): Promise<Result<Run, Rendered>> {
  const fits = ['approved', 'running', 'paused', 'awaiting-approval'] as const;
  const chosen = await chooseRun(call, { id, fits, command: 'wait' });
  if (chosen.ok || id !== null) return chosen;
  const runs = await visibleRuns(call);
  const newest = runs[0];
  return newest !== undefined && runs.every((run) => isEnded(run.state)) ? ok(newest) : chosen;
}

function byPrefix(runs: readonly Run[], id: string, command: string): Result<Run, Rendered> {
  const matching = runs.filter((run) => run.id.startsWith(id));
  const first = matching[0];
  if (first !== undefined && matching.length === 1) return ok(first);
  if (first !== undefined) {
    return err(
      renderProblem({
        code: 'ambiguous-run',
        text: severalRunsBeginWords(id, matching),
        next: bare(`${command} ${first.id}`),
      }),
    );
  }
  const near = suggest(
    id,
    runs.map((run) => run.id),
  );
  return err(unknownRun(id, near, command));
}

function unknownRun(id: string, near: string | null, command: string): Rendered {
  return renderProblem({
    code: 'unknown-run',
    text: noSuchRunWords(id, near),
    next: bare(near === null ? 'runs' : `${command} ${near}`),
  });
}

function onlyOneThatFits(
  call: Call,
  runs: readonly Run[],
  question: RunQuestion,
  group: Group | null,
): Result<Run, Rendered> {
  const now = call.deps.clock.nowMs();
  const fits = (run: Run): boolean =>
    question.fits.includes(run.state) || (question.command === 'approve' && findApprovalRequest(run) !== undefined);
  const all = runs.filter((run) => fits(run) && !isExpired(run, now));
  const fitting = group === null ? all : all.filter((run) => group.holds(run));
  if (group !== null && fitting.length === 0 && all[0] !== undefined) {
    return err(
      renderRefusal(whichRunTitle(question.command), {
        cluster: null,
        reasons: [{ code: 'ambiguous-run', text: noneOfGroupWords(group.name, all) }],
        next: bare(`${question.command} ${all[0].id}`),
      }),
    );
  }
  const first = fitting[0];
  const other = first === undefined || !DECIDES.has(question.command) ? undefined : takenBack(runs, first, now);
  if (first !== undefined && other !== undefined) return err(whichWasRead(question, first, other));
  if (first !== undefined && fitting.length === 1) return ok(first);
  if (first === undefined) {
    return err(
      renderRefusal(nothingToTitle(question.command), {
        cluster: null,
        reasons: [{ code: 'no-pending-run', text: noRunFitsWords(question.fits, runs[0]) }],
        next: bare('runs'),
      }),
    );
  }
  return err(
    renderRefusal(whichRunTitle(question.command), {
      cluster: null,
      reasons: [{ code: 'ambiguous-run', text: severalRunsFitWords(fitting) }],
      next: bare(`${question.command} ${first.id}`),
    }),
  );
}

const DECIDES: ReadonlySet<string> = new Set(['approve', 'reject']);
/** Somebody may still have the card of a plan before their eyes that ended so long ago, in ms. */
const READ_MS = 15 * 60_000;

/** Another plan of the cluster that ended a moment ago without ever having started. */
function takenBack(runs: readonly Run[], { id, cluster }: Run, now: number): Run | undefined {
  return runs.find(
    (run) =>
      run.id !== id &&
      run.cluster === cluster &&
      isEnded(run.state) &&
      run.startedAt === null &&
      now - (run.endedAt ?? run.expiresAt) < READ_MS,
  );
}

/** One decides on what one read: with two plans within minutes the id says which that was. */
function whichWasRead(question: RunQuestion, pending: Run, other: Run): Rendered {
  const linesOf = (run: Run): readonly RefusalReason[] =>
    recognisedWords(run).map((text) => ({ code: 'ambiguous-run', text }));
  return renderRefusal(whichPlanTitle(question.command), {
    cluster: pending.cluster,
    reasons: [...linesOf(pending), ...linesOf(other)],
    next: bare(`${question.command} ${pending.id}`),
  });
}
