/** What is asked back where it is not clear which run is meant. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Run, RunState } from '../../domain/run/run.ts';
import { formatStageTitle } from '../plans/stages.ts';
import { didYouMean } from './parse-errors.ts';

type RunRef = Pick<Run, 'id' | 'cluster' | 'state'>;

/** `command`: as it is typed. */
export function formatWhichRunTitle(command: string): string {
  return `Which run to ${toVerbPhrase(command)}?`;
}

export function formatNoRunTitle(command: string): string {
  return `Nothing to ${toVerbPhrase(command)}`;
}

export function formatWhichPlanTitle(command: string): string {
  return `Which plan did you read? Name it to ${toVerbPhrase(command)} it`;
}

function toVerbPhrase(command: string): string {
  return command === 'wait' ? 'wait for' : command;
}

export function formatRunMentionedInText(named: string, matching: RunId): string {
  return `You name ${named}, but what fits is ${matching}. Put the one that you mean first.`;
}

export function formatAmbiguousRunPrefix(id: string, runs: readonly RunRef[]): string {
  return `Several runs begin with ${id}: ${formatRunList(runs)}.`;
}

export function formatAmbiguousRun(runs: readonly RunRef[]): string {
  return `Several runs fit: ${formatRunList(runs)}.`;
}

/** `group`: a cluster or an incident. */
export function formatNoMatchingRunInGroup(group: string, matching: readonly RunRef[]): string {
  return `None of ${group} fits. What fits: ${formatRunList(matching)}.`;
}

export function formatRunNotFound(id: string, suggestion: string | null): string {
  return `There is no run ${id}.${didYouMean(suggestion)}`;
}

export function formatNoMatchingRun(matching: readonly RunState[], newest: RunRef | undefined): string {
  if (newest === undefined) return 'There has been no run yet.';
  const wanted = matching.map(formatState).join(', ');
  return `No run is ${wanted}; the newest, ${newest.id} on ${newest.cluster}, is ${newest.state}.`;
}

/** What a plan is recognised by: two sentences. */
export function formatPlanIdentification(run: Run): readonly string[] {
  const { id, state, strategy, cluster, requesterDescribedAs, plan } = run;
  return [
    `${id} is ${formatState(state)}: ${strategy} on ${cluster}, asked for by ${requesterDescribedAs}.`,
    `${id} does this: ${plan.stages.map((stage) => formatStageTitle(plan, stage)).join('; ')}.`,
  ];
}

function formatState(state: RunState): string {
  return state.replace('-', ' ');
}

const MAX_LISTED = 8;

function formatRunList(runs: readonly RunRef[]): string {
  return runs
    .slice(0, MAX_LISTED)
    .map(({ id, cluster, state }) => `${id} (${cluster}, ${state})`)
    .join(', ');
}
