/** Text about accepted warnings. */
import { listTruncated, plural } from '../text/grammar.ts';
import { clockTime } from '../text/time.ts';
import { toDisplayName } from '../domain/common/person.ts';
import { quoteInput } from './answers/parse-errors.ts';
import type { Severity } from '../domain/finding/finding.ts';
import type { AcceptanceEnd, AcceptedWarning } from '../domain/problems/acceptance.ts';

function formatEnd({ at, until }: Pick<AcceptedWarning, 'at' | 'until'>): string {
  return until === null ? ' with no end time' : ` until ${clockTime(until, at)}`;
}

export const ACCEPTANCE_TEXT = {
  prompt: () => ({ title: 'Accept warning', label: 'Why is this warning acceptable?' }),
  describe: ({ name, by, at, until, reason }: Pick<AcceptedWarning, 'name' | 'at' | 'by' | 'until' | 'reason'>) =>
    `${toDisplayName(by)} accepted ${name}${formatEnd({ at, until })} (“${reason}”)`,
  entry: ({ name, at, until, reason }: Pick<AcceptedWarning, 'name' | 'at' | 'until' | 'reason'>) =>
    `Accepted ${name}${formatEnd({ at, until })} (“${reason}”)`,
  effect: () =>
    'It counts for neither health nor alerts unless it gets worse. Changes that it blocks are still refused.',
  liftsBlock: () => 'Other hosts can now install and boot this update, until another one fails with it.',
  covers: (names: readonly string[]) => `This also accepts ${listTruncated(names)}, which cannot be checked meanwhile.`,
  takeBack: () => 'To take it back: ',
  takenBack: (name: string) => `The warning ${name} is no longer accepted.`,
  lapsed: (name: string, end: AcceptanceEnd) =>
    `The warning ${name} is no longer accepted, because ${end === 'worse' ? 'it got worse' : 'its end time has passed'}.`,
  choose: (cluster: string) => `Which warning of ${cluster}?`,
  chooseByName: (cluster: string, names: readonly string[]) => `Name one warning of ${cluster}: ${names.join(', ')}.`,
  more: (count: number) => `${plural(count, 'more warning')} not shown.`,
  notFound: (cluster: string, typed: string | null, state: 'open' | 'accepted') =>
    typed === null
      ? `${cluster} has no warning that ${state === 'open' ? 'can be' : 'is'} accepted.`
      : `${cluster} has no ${state} warning named ${quoteInput(typed)}.`,
  gone: (cluster: string) => `${cluster} no longer shows this warning, so there is nothing to accept.`,
  isOutage: (name: string) => `${name} has become an outage, which only the command can accept.`,
  notAcceptable: (name: string, severity: Severity) =>
    ({
      critical: `${name} is critical, and only a warning can be accepted.`,
      warning: `${name} cannot be accepted, because what Lockstep cannot read may hide a worse problem.`,
      info: `${name} is informational, so there is nothing to accept.`,
    })[severity],
  needsReason: () => 'Give a reason, so that others know why the warning is accepted.',
  healthy: (count: number) => `healthy, with ${plural(count, 'accepted warning')}`,
} as const;
