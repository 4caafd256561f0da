/** A span of a cluster's past in a few lines: how much of it was in step, when it was not, and who changed revision when. */
import type { AvailabilityHistory } from '../../domain/watch/history.ts';
import { note, table, text } from '../build.ts';
import type { Block } from '../message.ts';
import { formatDuration } from '../../messages/spans.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { formatAvailability, STATUS_CARD } from '../../messages/cards/status.ts';

const MAX_OUTAGES = 10;
const MAX_REVISIONS = 20;

export function historyBlocks(history: AvailabilityHistory): readonly Block[] {
  const { outages, revisions } = history;
  return [
    text(formatAvailability(history)),
    ...(outages.length === 0
      ? []
      : [
          table(
            [STATUS_CARD.outFrom(), 'until', 'for'],
            outages
              .slice(-MAX_OUTAGES)
              .map(({ from, to }) => [shortTime(from), shortTime(to), formatDuration(to - from)]),
          ),
        ]),
    ...truncationNote(outages.length - MAX_OUTAGES, 'earlier time'),
    ...(revisions.length === 0
      ? [note(STATUS_CARD.noRevisions())]
      : [
          table(
            ['when', 'revision'],
            revisions.slice(-MAX_REVISIONS).map((entry) => [shortTime(entry.happenedAt), entry.text]),
          ),
        ]),
    ...truncationNote(revisions.length - MAX_REVISIONS, 'earlier change'),
  ];
}

function truncationNote(more: number, what: string): readonly Block[] {
  return more <= 0 ? [] : [note(`${plural(more, what)} left out.`)];
}
