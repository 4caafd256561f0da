/** Replies for a command that does not identify exactly one run. */
import { toDisplayName } from '../../domain/common/person.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Run, RunState } from '../../domain/run/run.ts';
import { formatStageTitle } from '../plans/stages.ts';
import { formatRunType, runNoun } from '../cards/values.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { lxdCommand, richText, type RichText } from '../../domain/common/rich-text.ts';
import { listAll } from '../../text/grammar.ts';
import { formatRunIdentity } from './decisions.ts';
import { clockTime } from '../../text/time.ts';

type RunRef = Pick<Run, 'id' | 'cluster' | 'state'>;

/** `command` is the command name as the user types it, such as `approve`. */
export function formatWhichRunTitle(command: string): string {
  return `Which run do you want to ${toVerbPhrase(command)}?`;
}

export function formatNoRunTitle(command: string): string {
  return `Nothing to ${toVerbPhrase(command)}`;
}

export function formatWhichPlanTitle(command: string): string {
  return `Specify the ID of the plan you reviewed to ${toVerbPhrase(command)} it`;
}

function toVerbPhrase(command: string): string {
  if (command === 'runs') return 'show';
  return command === 'wait' ? 'wait for' : command;
}

export function formatRunMentionedInText(named: string, matching: RunId): string {
  return `Your text mentions run ${named}, but the command would apply to run ${matching}. Put the ID of the run you mean before the text.`;
}

/** `runs` are the first of the `count` that match. */
export function formatAmbiguousRunPrefix(id: string, runs: readonly Run[], count: number): string {
  return `Several run IDs start with ${id}: ${formatRunList(runs, count)}.`;
}

export function formatAmbiguousRun(runs: readonly Run[]): string {
  return `Several runs match: ${formatRunList(runs)}.`;
}

/** `group` is the cluster or incident that the user named. */
export function formatNoMatchingRunInGroup(group: string, matching: readonly Run[]): string {
  return `This command does not apply to any run of ${group}. It applies to: ${formatRunList(matching)}.`;
}

interface PlaceRef {
  readonly kind: string;
  readonly clusters: readonly string[];
  readonly run: RunId | null;
  readonly incident: string | null;
  readonly onlyRuns: readonly RunId[] | null;
}

/** `newest` is the latest run that belongs to the thread or channel. */
export function formatNoMatchingRunHere(
  { kind, clusters, run, incident, onlyRuns }: PlaceRef,
  newest: Run | undefined,
): string {
  if (clusters.length === 0)
    return 'This thread does not belong to one cluster, so the command needs a cluster or a run ID.';
  if (run !== null)
    return `This thread belongs to run ${newest === undefined ? run : formatCandidate(newest)}. The command does not apply to that run.`;
  const owner = onlyRuns === null ? listAll(clusters) : `resolved incident ${incident} on ${listAll(clusters)}`;
  const latest = newest === undefined ? '' : ` Its latest run is ${newest.id} (${formatState(newest.state)}).`;
  return `This ${kind} belongs to ${owner} and has no run that the command applies to.${latest}`;
}

export function formatTextLeavesThread(named: string, own: Run): string {
  return `Your text starts with ${named}, but this thread is about ${formatRunIdentity(own)}. Put the ID of the run you mean before the text.`;
}

export function formatRunHint(runs: readonly Run[], line: string): RichText {
  return richText`If you mean ${runs.length === 1 ? 'run' : 'one of the runs'} ${formatRunList(runs)}, enter ${lxdCommand(line)}`;
}

export function formatNoMatchingRun(matching: readonly RunState[], newest: RunRef | undefined): string {
  if (newest === undefined) return 'No runs have been recorded yet.';
  const wanted = matching.map(formatState).join(', ');
  return `No run is in a matching state (${wanted}). The latest run is ${newest.id} on ${newest.cluster} (${newest.state}).`;
}

/** Returns two sentences that help an approver identify a plan: its origin and its steps. */
export function formatPlanIdentification(run: Run): readonly string[] {
  const pkg = getPackaging(run.plan);
  const { id, state, cluster, requesterDescribedAs, plan } = run;
  return [
    `Run ${id} (${formatState(state)}): ${formatRunType(plan)} on ${cluster}, requested by ${toDisplayName(requesterDescribedAs)}.`,
    `Steps of run ${id}: ${plan.stages.map((stage) => formatStageTitle(plan, stage, pkg)).join('; ')}.`,
  ];
}

function formatState(state: RunState): string {
  return state.replace('-', ' ');
}

export const MAX_LISTED = 8;

function formatRunList(runs: readonly Run[], count = runs.length): string {
  const listed = runs.slice(0, MAX_LISTED).map(formatCandidate).join(', ');
  return count > MAX_LISTED ? `${listed} and ${count - MAX_LISTED} more` : listed;
}

function formatCandidate(run: Run): string {
  const { startsAt } = run.plan;
  const schedule = startsAt === undefined ? '' : `, scheduled for ${clockTime(startsAt, run.createdAt)}`;
  return `${run.id} on ${run.cluster} (${runNoun(run)}, ${formatState(run.state)}${schedule})`;
}

export function formatPrefixLeavesPlace(prefix: string, run: Run): string {
  return `${prefix} is the start of run ${formatCandidate(run)}, which does not belong to this thread or channel. Give its whole ID.`;
}
