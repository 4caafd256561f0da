/** A span of a cluster's past in a few lines: how much of it was in step, when it was not, and who changed revision when. */
import type { History } from '../../domain/watch/history.ts';
import { note, table, text } from '../build.ts';
import type { Block } from '../message.ts';
import { describeDuration } from '../../messages/spans.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { availabilityWords, STATUS_CARD } from '../../messages/cards/status.ts';

const MOST_OUTAGES = 10;
const MOST_REVISIONS = 20;

export function historyBlocks(history: History): readonly Block[] {
  const { outages, revisions } = history;
  return [
    text(availabilityWords(history)),
    ...(outages.length === 0
      ? []
      : [
          table(
            [STATUS_CARD.outFrom(), 'until', 'for'],
            outages
              .slice(-MOST_OUTAGES)
              .map(({ from, to }) => [shortTime(from), shortTime(to), describeDuration(to - from)]),
          ),
        ]),
    ...cutNote(outages.length - MOST_OUTAGES, 'earlier time'),
    ...(revisions.length === 0
      ? [note(STATUS_CARD.noRevisions())]
      : [
          table(
            ['when', 'revision'],
            revisions.slice(-MOST_REVISIONS).map((entry) => [shortTime(entry.happenedAt), entry.text]),
          ),
        ]),
    ...cutNote(revisions.length - MOST_REVISIONS, 'earlier change'),
  ];
}

function cutNote(more: number, what: string): readonly Block[] {
  return more <= 0 ? [] : [note(`${plural(more, what)} left out.`)];
}
