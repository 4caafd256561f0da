/** Why an approved plan is not the one for the cluster any more: one sentence. */
import { assertNever } from '../domain/base/assert-never.ts';
import type { ChangedSays } from '../domain/says/changed.ts';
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
