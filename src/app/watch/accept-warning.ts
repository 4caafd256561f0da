/** Implements `watch accept` and `watch unaccept`. */
import { heading, message, mono, nextCommand, nextStepBlock, note, text } from '../../chat/build.ts';
import type { OpenProblem } from '../../domain/problems/record.ts';
import { unprefixedCommand, type RichText } from '../../domain/common/rich-text.ts';
import { toAcceptButton, buildCommandActions } from '../button-tokens/command-button.ts';
import { loadRecord, saveRecord } from '../problems/stored-record.ts';
import { inspectCluster } from '../status/inspect-cluster.ts';
import { ACCEPTANCE_TEXT } from '../../messages/acceptance.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { formatMuteEndError } from '../../messages/answers/watch-input.ts';
import { changeAcceptances } from '../../domain/problems/advance.ts';
import {
  isAcceptable,
  listHiddenWarnings,
  matchWarnings,
  nameWarnings,
  type NamedWarning,
  isWarningId,
} from '../../domain/problems/acceptance.ts';
import { toProblemKey, type Acceptance } from '../../domain/observation/known-problems.ts';
import { problemData } from '../../chat/views/answers.ts';
import { truncate, toSingleLine } from '../../domain/common/truncate.ts';
import { buildOwnEntry } from '../../domain/timeline/timeline.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Message } from '../../chat/message.ts';
import type { CommandContext } from '../context/command-context.ts';
import { parseAcceptanceEnd } from './watch-period.ts';

export interface AcceptArgs {
  readonly warning: string | null;
  readonly reason: string | null;
  readonly until: string | null;
}

const MAX_REASON_LENGTH = 200;
const MAX_CHOICES = 10;

/** Probes first, because an acceptance covers the problem only as it is now. Returns the reply, unless it has sent one. */
export async function acceptWarning(
  ctx: CommandContext,
  cluster: ClusterConfig,
  args: AcceptArgs,
): Promise<Message | null> {
  const { clock, tokenKey } = ctx.deps;
  const withEnd = (name: string): string => `${name} ${args.until ?? ''}`.trim();
  const buildLine = (name: string): RichText =>
    unprefixedCommand(`watch accept ${cluster.name} ${name} --reason <reason>`);
  const until = parseAcceptanceEnd(args.until, clock.nowMs());
  if (!until.ok) return reject(ctx, formatMuteEndError(until.error), buildLine(`${args.warning ?? '<warning>'} 30d`));

  const inspection = await inspectCluster(ctx, cluster);
  await inspection.closeProgress();
  const { record } = loadRecord(ctx.deps.store, cluster.name);
  const all = nameWarnings(record.problems);
  const matching = args.warning === null ? all : matchWarnings(all, args.warning);
  const choices = matching.filter(({ problems }) => problems.every(isAcceptable));
  const [chosen] = choices;
  if (chosen === undefined) return rejectUnmatched(ctx, cluster, args.warning, matching);
  if (choices.length > 1 || (args.warning === null && args.reason === null)) {
    const shown = choices.slice(0, MAX_CHOICES);
    const buttons = shown
      .filter((one) => !isOutage(one))
      .map(({ id, name }) => ({ ...toAcceptButton(cluster.name, withEnd(id)), label: name }));
    const lines = shown.map(({ name, problems }) => text(mono(name), ` ${problems[0].title}`));
    const more = choices.length > shown.length ? [note(ACCEPTANCE_TEXT.more(choices.length - shown.length))] : [];
    const problem = {
      code: 'missing-argument',
      text: ACCEPTANCE_TEXT.choose(cluster.name),
      next: buildLine(withEnd('<warning>')),
    } as const;
    const names = choices.map(({ name }) => name);
    const blocks = [heading(problem.text), ...lines, ...more, nextStepBlock(problem.next)];
    await ctx.replyPrivately({
      message: message(problem.text, 'neutral', blocks, buildCommandActions(tokenKey, buttons)),
      // The shell prints only the data of an error, without the card's list.
      data: problemData({ ...problem, text: ACCEPTANCE_TEXT.chooseByName(cluster.name, names) }),
    });
    return null;
  }
  const { name, problems } = chosen;
  // A button outlives the state that its card describes.
  if (args.warning === chosen.id && isOutage(chosen))
    return reject(ctx, ACCEPTANCE_TEXT.isOutage(name), buildLine(name));
  const reason = args.reason?.trim() ?? '';
  if (reason === '') return reject(ctx, ACCEPTANCE_TEXT.needsReason(), buildLine(withEnd(name)));

  const terms = {
    by: formatPerson(ctx.person),
    reason: truncate(toSingleLine(reason), MAX_REASON_LENGTH),
    at: clock.nowMs(),
    until: until.value,
  };
  const hidden = problems.flatMap((problem) => listHiddenWarnings(problem, record.problems));
  const changes = new Map(
    [...problems, ...hidden].map((problem) => [
      toProblemKey(problem),
      { ...terms, extent: problem.extent, wasAlert: problem.alertedAt !== null },
    ]),
  );
  if (!(await saveAcceptances(ctx, cluster, changes, ACCEPTANCE_TEXT.entry({ ...terms, name, reason }))))
    return rejectUnmatched(ctx, cluster, name, []);
  const summary = `${cluster.name}: ${ACCEPTANCE_TEXT.describe({ ...terms, name })}`;
  const effect = problems[0].kind === 'update-failed' ? ACCEPTANCE_TEXT.liftsBlock() : ACCEPTANCE_TEXT.effect();
  return message(summary, 'neutral', [
    text(summary),
    text(`${problems[0].title}.`),
    ...(hidden.length === 0 ? [] : [text(ACCEPTANCE_TEXT.covers(nameWarnings(hidden).map((warning) => warning.name)))]),
    note(`${effect} ${ACCEPTANCE_TEXT.takeBack()}`, mono(`/lxd watch unaccept ${cluster.name} ${name}`)),
  ]);
}

/** Returns the reply, unless it has sent one. */
export async function unacceptWarning(
  ctx: CommandContext,
  cluster: ClusterConfig,
  typed: string | null,
): Promise<Message | null> {
  const { record } = loadRecord(ctx.deps.store, cluster.name);
  const all = nameWarnings(record.problems.filter(({ accepted }) => accepted !== undefined));
  const [chosen, ...others] = typed === null ? all : matchWarnings(all, typed);
  if (chosen === undefined || others.length > 0) {
    const problem =
      chosen === undefined
        ? ACCEPTANCE_TEXT.notFound(cluster.name, typed, 'accepted')
        : ACCEPTANCE_TEXT.choose(cluster.name);
    return reject(ctx, problem, unprefixedCommand(`watch list ${cluster.name}`));
  }
  const line = ACCEPTANCE_TEXT.takenBack(chosen.name);
  const isTakenBack = ({ accepted, lastSeenAt }: OpenProblem): boolean =>
    lastSeenAt !== null && chosen.problems.some((own) => own.lastSeenAt === null && own.accepted?.at === accepted?.at);
  // The warnings that were accepted with a lost source are taken back with it.
  const problems = [...chosen.problems, ...record.problems.filter(isTakenBack)];
  await saveAcceptances(ctx, cluster, new Map(problems.map((problem) => [toProblemKey(problem), undefined])), line);
  const summary = `${cluster.name}: ${line}`;
  return message(summary, 'neutral', [text(summary), nextCommand(`status ${cluster.name}`)]);
}

function isOutage({ problems }: NamedWarning<OpenProblem>): boolean {
  return problems.some(({ alertedAt }) => alertedAt !== null);
}

function rejectUnmatched(
  ctx: CommandContext,
  { name: cluster }: ClusterConfig,
  typed: string | null,
  [other]: readonly NamedWarning<OpenProblem>[],
): Promise<null> {
  const status = unprefixedCommand(`status ${cluster}`);
  if (typed !== null && other !== undefined)
    return reject(ctx, ACCEPTANCE_TEXT.notAcceptable(other.name, other.problems[0].severity), status);
  if (typed !== null && isWarningId(typed)) return reject(ctx, ACCEPTANCE_TEXT.gone(cluster), status);
  return reject(
    ctx,
    ACCEPTANCE_TEXT.notFound(cluster, typed, 'open'),
    typed === null ? status : unprefixedCommand(`watch accept ${cluster}`),
  );
}

async function reject(ctx: CommandContext, problem: string, next: RichText): Promise<null> {
  await replyWithProblem(ctx, { code: 'bad-argument', text: problem, next });
  return null;
}

/** Returns false if the problems have ended meanwhile. */
function saveAcceptances(
  { deps, person }: CommandContext,
  { name }: ClusterConfig,
  changes: ReadonlyMap<string, Acceptance | undefined>,
  line: string,
): Promise<boolean> {
  return deps.store.transaction((tx) => {
    const stored = loadRecord(deps.store, name);
    if (!stored.record.problems.some((one) => changes.has(toProblemKey(one)))) return false;
    // With a payload, it does not count as a note on the incident.
    const says = [{ code: 'text', text: line }] as const;
    const entry = { ...buildOwnEntry(name, 'note', deps.clock.nowMs(), line), actor: formatPerson(person), says };
    saveRecord({ ...deps, tx }, name, { ...stored, record: changeAcceptances(stored.record, changes) }, [entry]);
    deps.outbox.kick();
    return true;
  });
}
