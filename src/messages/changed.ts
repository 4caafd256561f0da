/** Why an approved plan is not the one for the cluster any more: one sentence. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { ChangedSays } from '../domain/message-params/changed.ts';
import type { MisfitSays } from '../domain/message-params/misfit.ts';
import { callTitle } from './plans/stages.ts';
import { refusalWords } from './refusals/index.ts';
import { factChangedWords } from './plans/facts.ts';

export function changedWords(changed: ChangedSays): string {
  switch (changed.of) {
    case 'other-fact':
      return factChangedWords(changed.was, changed.now);
    case 'fact':
      return `${changed.name} was ${changed.was} and is ${changed.is}.`;
    case 'refused':
      return refusalWords(changed.says);
    case 'added':
      return `It would do this, too: ${callTitle(changed.strategy, changed.call)} (${changed.member}).`;
    case 'gone':
      return `It would no longer do this: ${callTitle(changed.strategy, changed.call)} (${changed.member}).`;
    default:
      return assertNever(changed);
  }
}

/** Why the remaining steps of a partly executed plan cannot run. */
export function misfitWords(misfit: MisfitSays): string {
  switch (misfit.of) {
    case 'fact':
      return `The cluster has changed since the plan: ${factChangedWords(misfit.was, misfit.now)}`;
    case 'unreachable':
      return `${misfit.member} did not answer, so the remaining steps could not be checked.`;
    case 'unknown-build':
      return `The LXD version on ${misfit.member} could not be read, so the remaining steps could not be checked.`;
    case 'rows-unknown':
      return 'The cluster database could not be read, so it is unknown whether the patch is still needed.';
    case 'revision':
      return `${misfit.member} has LXD revision ${misfit.found}, but the plan expects ${misfit.expected}.`;
    case 'extensions':
      return `LXD on ${misfit.member} has ${misfit.found} API extensions, but the patch is for ${misfit.expected}.`;
    case 'serving':
      return `LXD on ${misfit.member} is up, and the patch is only for a cluster that is down.`;
    case 'rows-changed':
      return 'The cluster database no longer has the API extension counts that the patch would correct.';
    default:
      return assertNever(misfit);
  }
}

export function stillCheckingWords(run: string, limitS: number): string {
  return `Checking whether ${run} can continue. The probes are inconclusive so far, so Lockstep repeats them for up to ${limitS} s.`;
}

export function patchAgainWords(run: string): string {
  return `${run}: LXD did not commit the patch, so it is being written again.`;
}
