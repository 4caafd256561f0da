/** What is asked back where it is not clear which run is meant. */
import type { RunId } from '../../domain/common/ids.ts';
import type { Run, RunState } from '../../domain/run/run.ts';
import { stageTitle } from '../plans/stages.ts';
import { didYouMean } from './lines.ts';

type Named = Pick<Run, 'id' | 'cluster' | 'state'>;

/** `command`: as it is typed. */
export function whichRunTitle(command: string): string {
  return `Which run to ${verbOf(command)}?`;
}

export function nothingToTitle(command: string): string {
  return `Nothing to ${verbOf(command)}`;
}

export function whichPlanTitle(command: string): string {
  return `Which plan did you read? Name it to ${verbOf(command)} it`;
}

function verbOf(command: string): string {
  return command === 'wait' ? 'wait for' : command;
}

export function otherRunNamedWords(named: string, fits: RunId): string {
  return `You name ${named}, but what fits is ${fits}. Put the one that you mean first.`;
}

export function severalRunsBeginWords(id: string, runs: readonly Named[]): string {
  return `Several runs begin with ${id}: ${listed(runs)}.`;
}

export function severalRunsFitWords(runs: readonly Named[]): string {
  return `Several runs fit: ${listed(runs)}.`;
}

/** `group`: a cluster or an incident. */
export function noneOfGroupWords(group: string, fits: readonly Named[]): string {
  return `None of ${group} fits. What fits: ${listed(fits)}.`;
}

export function noSuchRunWords(id: string, near: string | null): string {
  return `There is no run ${id}.${didYouMean(near)}`;
}

export function noRunFitsWords(fits: readonly RunState[], newest: Named | undefined): string {
  if (newest === undefined) return 'There has been no run yet.';
  const wanted = fits.map(stateWords).join(', ');
  return `No run is ${wanted}; the newest, ${newest.id} on ${newest.cluster}, is ${newest.state}.`;
}

/** What a plan is recognised by: two sentences. */
export function recognisedWords(run: Run): readonly string[] {
  const { id, state, strategy, cluster, requesterDescribedAs, plan } = run;
  return [
    `${id} is ${stateWords(state)}: ${strategy} on ${cluster}, asked for by ${requesterDescribedAs}.`,
    `${id} does this: ${plan.stages.map((stage) => stageTitle(plan, stage)).join('; ')}.`,
  ];
}

function stateWords(state: RunState): string {
  return state.replace('-', ' ');
}

const MOST = 8;

function listed(runs: readonly Named[]): string {
  return runs
    .slice(0, MOST)
    .map(({ id, cluster, state }) => `${id} (${cluster}, ${state})`)
    .join(', ');
}
