/** What monitoring says when an incident's problems end: some of them, all but its instances, or all. */
import { groupBy } from '../../domain/common/group-by.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import type { WatchNotification } from '../../domain/watch/notifications.ts';
import { inflect, joinSentences, listAll, listTruncated, plural, toSentence } from '../../text/grammar.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';
import { formatRunAction } from '../cards/values.ts';

type NotificationOfKind<K extends WatchNotification['kind']> = Extract<WatchNotification, { readonly kind: K }>;

/** `rows` are the incident's problems. */
export function formatAlertResolved(
  { remaining, accepted, evacuated }: NotificationOfKind<'over'>,
  rows: readonly ProblemRow[] = [],
): string {
  const open = [...remaining, ...evacuated.map((member) => `${member} is evacuated, and waits for a restore`)];
  const rest = open.length === 0 ? null : formatRemaining(open);
  if (accepted.length > 0)
    return joinSentences(
      `The alert has ended without a repair, because an operator accepted ${listTruncated(accepted)}.`,
      rest,
    );
  const ended = rows.filter(({ end, title }) => end?.reason !== 'eased' && !remaining.includes(title));
  if (rest === null)
    return joinSentences('The cluster is healthy again, as two probes have confirmed.', formatRepair(rows));
  return joinSentences('The outage is over.', formatRepair(ended), rest);
}

export function formatRecurrence({ reopens }: Incident): string | null {
  return reopens === 0
    ? null
    : `This has happened ${reopens === 1 ? 'twice' : `${reopens + 1} times`}, so it may return.`;
}

const MAX_REMAINING = 3;
const REMAINING_LEAD = 'Still open:';

export function formatRemaining(titles: readonly string[]): string {
  const more = titles.length - MAX_REMAINING;
  return joinSentences(
    REMAINING_LEAD,
    ...titles.slice(0, MAX_REMAINING).map(toSentence),
    more > 0 ? `${plural(more, 'more problem')}.` : null,
  );
}

/** Reads the titles back from the summary of an incident that Lockstep has resolved, which is stored only as text. */
export function readRemaining(summary: string): readonly string[] {
  const [, titles] = summary.split(`${REMAINING_LEAD} `);
  return titles === undefined ? [] : titles.replace(/\.$/, '').split('. ');
}

/** Leaves out how the incident has ended, but not what is still open. */
export function formatBriefResolution(summary: string): string {
  const start = summary.indexOf(REMAINING_LEAD);
  return joinSentences('The incident is resolved.', start === -1 ? null : summary.slice(start));
}

const MAX_REPAIRS = 3;

/** Says what has ended these problems. */
function formatRepair(rows: readonly ProblemRow[]): string | null {
  const runs = [...new Set(rows.flatMap(({ run }) => run ?? []))].toSorted((a, b) => a.createdAt - b.createdAt);
  const actions = groupBy(runs, (run) => formatRunAction(run, 'past')).flatMap(([run, ...repeats]) => {
    if (run === undefined) return [];
    const times = ['', ' twice'][repeats.length] ?? ` ${repeats.length + 1} times`;
    const isFinished = [run, ...repeats].some(({ state }) => state === 'succeeded' || state === 'accepted');
    return isFinished ? `${formatRunAction(run, 'past')}${times}` : `began to ${formatRunAction(run, 'base')}`;
  });
  const others = rows.filter(({ run }) => run === null);
  const removed = [...new Set(others.flatMap(({ end, members }) => (end?.reason === 'member-removed' ? members : [])))];
  const hasRest = others.some(({ end }) => end?.reason !== 'member-removed');
  const sentences = joinSentences(
    actions.length === 0 ? null : `Lockstep ${listAll(actions.slice(-MAX_REPAIRS))}.`,
    removed.length === 0
      ? null
      : `${listTruncated(removed)} ${inflect(removed.length, 'is', 'are')} no longer checked, after a removal from the cluster or from clusters.yaml.`,
    hasRest
      ? `${runs.length + removed.length === 0 ? 'The cause' : 'The rest'} went away by itself or was fixed outside Lockstep.`
      : null,
  );
  return sentences === '' ? null : sentences;
}

export function formatAlertMitigated({ impact: { down, unknown }, undone }: NotificationOfKind<'mitigated'>): string {
  if (down.count + unknown.count === 0)
    return joinSentences('The alert has ended, but the incident is not resolved yet.', formatRemaining(undone));
  const still =
    down.count > 0
      ? `${formatInstanceNames(down)} ${inflect(down.count, 'is', 'are')} still down`
      : `${formatInstanceNames(unknown)} may still be down`;
  return `The alert has ended, but ${still}, so the incident is not resolved yet.`;
}

export function formatPartialRecovery(
  members: readonly string[],
  { titles, remaining }: Pick<NotificationOfKind<'back'>, 'titles' | 'remaining'>,
): string {
  return joinSentences(
    members.length === 0 ? null : `${listAll(members)} ${inflect(members.length, 'is', 'are')} online again.`,
    ...titles.map((title) => `This alert has ended: ${title}.`),
    remaining.length === 0 ? 'The incident stays open until the cluster is stable.' : formatRemaining(remaining),
  );
}
