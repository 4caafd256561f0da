/**
 * Resolves which run a command refers to: by ID prefix, or else the only run in a matching state that belongs to the
 * named cluster or to the command's place.
 */
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isEnded, type Run, type RunState, type RunSummary } from '../../domain/run/run.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { RefusalReason } from '../../domain/remediation/refusal.ts';
import { isSamePerson } from '../../domain/policy/identity.ts';
import { isExpired } from '../../domain/policy/policy.ts';
import { didYouMean } from '../../messages/answers/parse-errors.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import {
  formatAmbiguousRun,
  formatAmbiguousRunPrefix,
  formatNoMatchingRun,
  formatNoMatchingRunHere,
  formatNoMatchingRunInGroup,
  formatNoRunTitle,
  formatPlanIdentification,
  formatPrefixLeavesPlace,
  formatRunHint,
  formatRunMentionedInText,
  formatTextLeavesThread,
  formatWhichPlanTitle,
  formatWhichRunTitle,
  MAX_LISTED,
} from '../../messages/answers/run-selection.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import { renderProblem, renderRefusal } from '../context/error-replies.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import {
  stripFillerWords,
  findIdsInText,
  isCompleteId,
  parseLeadingId,
  matchId,
  matchName,
  isLeadingLabel,
  trimPunctuation,
} from '../parser/match-name.ts';
import { LAST_RUN } from '../parser/parse-value.ts';
import { suggest } from '../parser/suggest.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import {
  expireOverdueRuns,
  findVisibleRun,
  listRecentRuns,
  listRecentSummaries,
  listVisibleSummaries,
  loadListedRuns,
  RECENT_PLAN_MS,
} from './visible-runs.ts';
import { includesCluster, includesRun, toReadingPlace, type Place } from '../context/place.ts';
import { appendFreeText } from '../parser/free-text.ts';
import { findMistypedCluster } from '../parser/mistyped-cluster.ts';

/** The selected run, and the command's free text with any leading ID removed. */
export interface RunAndText {
  readonly run: Run;
  readonly freeText: string | null;
}

export interface RunSelector {
  /** The run ID or ID prefix as typed, a cluster name, or `LAST_RUN`. */
  readonly id: string | null;
  /** The run states that the command accepts when no run ID is given. */
  readonly acceptedStates: readonly RunState[];
  /** The command to name in error replies, such as `approve`. */
  readonly command: string;
  /** What must follow the ID in a suggested command, such as `retry`. */
  readonly rest?: string;
  /** The user's text, which a suggested command keeps. */
  readonly freeText?: string;
}

export async function chooseRun(ctx: CommandContext, selector: RunSelector): Promise<Result<Run, RenderedMessage>> {
  await expireOverdueRuns(ctx);
  const scope = findClusterScope(ctx, selector.id);
  if (selector.id !== null && scope === null) {
    if (selector.id !== LAST_RUN) return chooseRunById(ctx, selector.id, selector.command);
    const recent = listRecentSummaries(ctx);
    const local = recent.filter(({ cluster }) => includesCluster(toReadingPlace(ctx.place), cluster));
    const [newest] = loadListedRuns(ctx, local.slice(0, 1));
    if (newest !== undefined) return ok(newest);
  }
  return chooseOnlyMatch(ctx, listRecentRuns(ctx, selector.acceptedStates), selector, scope);
}

function findClusterScope(ctx: CommandContext, name: string | null): RunScope | null {
  const cluster = visibleClusters(ctx.person, ctx.deps.clusters).find((each) => each.name === name);
  return cluster === undefined ? null : { name: cluster.name, includes: (run) => run.cluster === cluster.name };
}

/** `id` is a complete ID or a prefix. */
export function chooseRunById(ctx: CommandContext, id: string, command: string): Result<Run, RenderedMessage> {
  const exact = findVisibleRun(ctx, id);
  if (exact !== null) return ok(exact);
  const found = findByPrefix(ctx, id, command);
  if (
    !found.ok ||
    id.length >= MIN_FOREIGN_PREFIX ||
    READING_COMMANDS.has(command) ||
    includesRun(ctx.place, found.value)
  )
    return found;
  const next = unprefixedCommand(`${command} ${found.value.id}`);
  return err(renderProblem({ code: 'ambiguous-run', text: formatPrefixLeavesPlace(id, found.value), next }));
}

/** A shorter prefix may match a run elsewhere by accident. */
const MIN_FOREIGN_PREFIX = 3;
const READING_COMMANDS: ReadonlySet<string> = new Set(['runs', 'wait', 'timeline']);

/**
 * Like `chooseRun`, for commands that take free text. If the first word is a letters-only ID, a mistyped ID or a
 * cluster name, no unrelated run is selected.
 */
export async function chooseRunWithText(
  ctx: CommandContext,
  selector: RunSelector,
  freeText: string | null,
): Promise<Result<RunAndText, RenderedMessage>> {
  if (selector.id !== null || freeText === null) {
    const chosen = await chooseRun(ctx, selector);
    return chosen.ok ? ok({ run: chosen.value, freeText }) : chosen;
  }
  await expireOverdueRuns(ctx);
  const named = findVisibleRun(ctx, trimPunctuation(freeText.split(/\s/, 1)[0] ?? '').toLowerCase());
  const ids = [...new Set([...listRecentSummaries(ctx), ...(named === null ? [] : [named])].map(({ id }) => id))];
  const first = parseLeadingId('run', freeText, ids);
  const leadingRun = first?.kind === 'id' ? findVisibleRun(ctx, first.id) : null;
  if (first?.kind === 'id' && leadingRun !== null) return ok({ run: leadingRun, freeText: first.rest });
  if (first?.kind === 'unknown') return err(unknownRunError(first.typed, first.near, selector.command));
  const chosen = chooseByText(ctx, listRecentRuns(ctx, selector.acceptedStates), selector, freeText);
  if (!chosen.ok) return chosen;
  const other = findIdsInText('run', freeText, ids).find((id) => id !== chosen.value.id);
  return other === undefined
    ? ok({ run: chosen.value, freeText: isOnlyScope(ctx, freeText) ? null : freeText })
    : err(mentionedRunError(selector, chosen.value, other, ids));
}

/** Selects the run for text that does not start with a run ID, but may start with a cluster or an incident. */
function chooseByText(
  ctx: CommandContext,
  runs: readonly Run[],
  selector: RunSelector,
  freeText: string,
): Result<Run, RenderedMessage> {
  const scope = parseScope(ctx, freeText);
  // In a thread, `reject prod is busy` gives a reason and does not select the run of prod.
  const selectsScope = scope !== null && (ctx.place.kind !== 'thread' || isLeadingLabel(freeText));
  if (selectsScope) return chooseOnlyMatch(ctx, runs, selector, scope);

  const withText = { ...selector, freeText };
  const chosen = chooseOnlyMatch(ctx, runs, withText, null);
  if (!chosen.ok) return chosen;
  const run = chosen.value;
  if (scope !== null && !scope.includes(run)) return err(leavesThreadError(withText, scope, run));
  const typo = findMistypedCluster(visibleClusters(ctx.person, ctx.deps.clusters), freeText, {
    cluster: run.cluster,
    line: selector.command,
    explicitLine: buildLine(selector, [run]),
  });
  return typo === null ? chosen : err(renderProblem(typo));
}

/** Builds the error for free text that mentions a run other than the one that the command would select. */
function mentionedRunError(selector: RunSelector, { id }: Run, other: string, ids: readonly string[]): RenderedMessage {
  if (!ids.includes(other)) return unknownRunError(other, suggest(other, ids), selector.command);
  return renderRefusal(formatWhichRunTitle(selector.command), {
    cluster: null,
    reasons: [{ code: 'ambiguous-run', text: formatRunMentionedInText(other, id) }],
    next: unprefixedCommand(`${selector.command} ${id}`),
  });
}

/** The cluster or incident named by the first word of a command's free text, as a filter on runs. */
interface RunScope {
  readonly name: string;
  includes(run: RunSummary): boolean;
}

function parseScope(ctx: CommandContext, freeText: string): RunScope | null {
  const [first = ''] = stripFillerWords(freeText).text.split(/\s/, 1);
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  const cluster = matchName(clusters, first)?.name;
  if (cluster !== undefined) return { name: cluster, includes: (run) => run.cluster === cluster };
  const incident = matchId('incident', first)?.name;
  if (incident === undefined || !isCompleteId('incident', incident)) return null;
  return { name: incident, includes: (run) => run.incident === incident };
}

/** Whether the text only says which run is meant, as in `reject prod`. */
function isOnlyScope(ctx: CommandContext, freeText: string): boolean {
  const [word = '', ...others] = stripFillerWords(freeText).text.trim().split(/\s+/);
  return others.length === 0 && parseScope(ctx, word)?.name.toLowerCase() === trimPunctuation(word).toLowerCase();
}

/** Selects the active run or, if all runs have ended, the newest one. */
export async function chooseRunToWaitFor(
  ctx: CommandContext,
  typed: string | null,
): Promise<Result<Run, RenderedMessage>> {
  const id = typed ?? ctx.place.run;
  const place = toReadingPlace(ctx.place);
  const fits = ['approved', 'running', 'paused', 'awaiting-approval'] as const;
  const chosen = await chooseRun({ ...ctx, place }, { id, acceptedStates: fits, command: 'wait' });
  const scope = findClusterScope(ctx, id);
  if (chosen.ok || (id !== null && scope === null)) return chosen;
  const runs = listRecentSummaries(ctx).filter((run) => scope?.includes(run) ?? includesRun(place, run));
  const [newest] = loadListedRuns(ctx, runs.slice(0, 1));
  return newest !== undefined && runs.every((run) => isEnded(run.state)) ? ok(newest) : chosen;
}

function findByPrefix(ctx: CommandContext, id: string, command: string): Result<Run, RenderedMessage> {
  const runs = listVisibleSummaries(ctx);
  const matching = runs.filter((run) => run.id.startsWith(id));
  const listed = loadListedRuns(ctx, matching.slice(0, MAX_LISTED));
  const first = listed[0];
  if (first !== undefined && matching.length === 1) return ok(first);
  if (first !== undefined) {
    return err(
      renderProblem({
        code: 'ambiguous-run',
        text: formatAmbiguousRunPrefix(id, listed, matching.length),
        next: unprefixedCommand(`${command} <run>`),
      }),
    );
  }
  const suggestion = suggest(
    id,
    runs.map((run) => run.id),
  );
  return err(unknownRunError(id, suggestion, command));
}

function unknownRunError(id: string, suggestion: string | null, command: string): RenderedMessage {
  return renderProblem({
    code: 'unknown-run',
    text: `Run ${id} was not found.${didYouMean(suggestion)}`,
    next: unprefixedCommand(suggestion === null ? 'runs' : `${command} ${suggestion}`),
  });
}

function chooseOnlyMatch(
  ctx: CommandContext,
  runs: readonly Run[],
  selector: RunSelector,
  scope: RunScope | null,
): Result<Run, RenderedMessage> {
  const now = ctx.deps.clock.nowMs();
  const fits = (run: Run): boolean =>
    selector.acceptedStates.includes(run.state) ||
    (selector.command === 'approve' && findApprovalRequest(run) !== undefined);
  const all = runs.filter((run) => fits(run) && !isExpired(run, now));
  const isMeant = (run: Run): boolean => scope?.includes(run) ?? includesRun(ctx.place, run);
  const candidates = all.filter(isMeant);
  if (scope === null && candidates.length === 0 && ctx.place.kind !== 'unbound')
    return err(noRunHereError(ctx.place, selector, runs.find(isMeant), all));
  if (scope !== null && candidates.length === 0 && all[0] !== undefined) {
    return err(
      renderRefusal(formatWhichRunTitle(selector.command), {
        cluster: null,
        reasons: [{ code: 'ambiguous-run', text: formatNoMatchingRunInGroup(scope.name, all) }],
        next: unprefixedCommand(buildLine(selector, all)),
      }),
    );
  }
  const first = candidates[0];
  if (first !== undefined && candidates.length === 1) {
    const rivals = scope === null ? runs.filter(isMeant) : runs.filter(({ cluster }) => cluster === first.cluster);
    const other = DECISION_COMMANDS.has(selector.command) ? findOtherRecentPlan(ctx, rivals, first) : undefined;
    return other === undefined ? ok(first) : err(ambiguousPlanError(selector, first, other));
  }
  if (first === undefined) {
    return err(
      renderRefusal(formatNoRunTitle(selector.command), {
        cluster: null,
        reasons: [{ code: 'no-pending-run', text: formatNoMatchingRun(selector.acceptedStates, runs[0]) }],
        next: unprefixedCommand('runs'),
      }),
    );
  }
  return err(
    renderRefusal(formatWhichRunTitle(selector.command), {
      cluster: null,
      reasons: [{ code: 'ambiguous-run', text: formatAmbiguousRun(candidates) }],
      next: unprefixedCommand(buildLine(selector, candidates)),
    }),
  );
}

/** `newest` is the latest run of the place, and `elsewhere` has the runs to which the command would apply by ID. */
function noRunHereError(
  place: Place,
  selector: RunSelector,
  newest: Run | undefined,
  elsewhere: readonly Run[],
): RenderedMessage {
  const text = formatNoMatchingRunHere(place, newest);
  return renderRefusal(formatNoRunTitle(selector.command), {
    cluster: null,
    reasons: [{ code: 'no-pending-run', text }],
    next: elsewhere.length === 0 ? unprefixedCommand('runs') : formatRunHint(elsewhere, buildLine(selector, elsewhere)),
  });
}

function leavesThreadError(selector: RunSelector, scope: RunScope, own: Run): RenderedMessage {
  return renderRefusal(formatWhichRunTitle(selector.command), {
    cluster: null,
    reasons: [{ code: 'ambiguous-run', text: formatTextLeavesThread(scope.name, own) }],
    next: unprefixedCommand(buildLine(selector, [own])),
  });
}

/** Builds the command to suggest. It has a placeholder if there are several candidates. */
function buildLine({ command, rest = '', freeText }: RunSelector, [first, ...others]: readonly Run[]): string {
  const id = first === undefined || others.length > 0 ? '<run>' : first.id;
  return appendFreeText(`${command} ${id} ${rest}`.trim(), freeText ?? null);
}

const DECISION_COMMANDS: ReadonlySet<string> = new Set(['approve', 'reject']);

/**
 * Finds another plan that recently stopped waiting for approval, so that the user may mean it instead of `pending`. A
 * plan that went ahead does not count for a user who approved it, or who requested the pending one.
 */
function findOtherRecentPlan({ deps, person }: CommandContext, runs: readonly Run[], pending: Run): Run | undefined {
  const isUser = (run: Run, principal: string): boolean =>
    isSamePerson(requireCluster(deps, run.cluster), principal, person);
  const isRecent = (at: number): boolean => deps.clock.nowMs() - at < RECENT_PLAN_MS;
  return runs.find((run) => {
    if (run.id === pending.id) return false;
    if (isEnded(run.state) && run.startedAt === null) return isRecent(run.endedAt ?? run.expiresAt);
    const isKnown = isUser(pending, pending.requestedBy) || run.approvals.some(({ by }) => isUser(run, by));
    return !isKnown && run.approvals.some(({ at }) => isRecent(at));
  });
}

/**
 * Builds the refusal that asks for a run ID because there were two plans within minutes. It keeps a user from deciding
 * on a plan that they have not read.
 */
function ambiguousPlanError(selector: RunSelector, pending: Run, other: Run): RenderedMessage {
  const toReasons = (run: Run): readonly RefusalReason[] =>
    formatPlanIdentification(run).map((text) => ({ code: 'ambiguous-run', text }));
  return renderRefusal(formatWhichPlanTitle(selector.command), {
    cluster: pending.cluster,
    reasons: [...toReasons(pending), ...toReasons(other)],
    next: unprefixedCommand(buildLine(selector, [pending])),
  });
}
