/**
 * What a report says besides its entries, as values: summary, impact, detection, what helped, what is left to do. Pure. Markdown and
 * HTML show the same sentences; all of them are plain text that the format has still to escape.
 */
import { describeDuration } from '../spans.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import { visibleLine } from '../../domain/common/visible.ts';
import { followUpWords, planWords } from '../plans/index.ts';
import { lanesOf, lengthOf, outagesOf, outOf } from '../../domain/timeline/lanes.ts';
import type { ReportSubject } from '../../domain/timeline/subject.ts';
import { isOneDay, lengthWords, milestonesOf, rangeWords, runSummaryWords, entryText } from './phrases.ts';
import { shortTime } from '../cards/values.ts';

export type Pair = readonly [label: string, value: string];

export function summaryOf(subject: ReportSubject): readonly Pair[] {
  const { incident, cluster, runs } = subject;
  const first: readonly Pair[] =
    incident === null
      ? [['Cluster', cluster ?? 'several']]
      : [
          ['Cluster', incident.cluster],
          ['Severity', incident.severity],
          ['State', incident.state],
          ['Led by', incident.lead === null ? 'nobody' : visibleLine(incident.lead)],
          ...milestonesOf(incident),
          ...(incident.summary === null ? [] : [['In short', visibleLine(incident.summary)] as const]),
        ];
  return [
    ...first,
    ['On record', rangeWords(subject)],
    ...runs.map((run): Pair => [`Run ${run.id}`, `${run.strategy}: ${runSummaryWords(run)}`]),
  ];
}

export interface Impact {
  readonly sentences: readonly string[];
  readonly members: readonly { readonly member: string; readonly out: string; readonly states: string }[];
}

export function impactOf(subject: ReportSubject): Impact {
  const lanes = lanesOf(subject);
  const outages = outagesOf(lanes);
  const whole = outages.filter((outage) => outage.whole);
  const sentences =
    outages.length === 0
      ? ['No member was seen not to serve.']
      : [
          `At least one member was seen not to serve for ${lengthWords(lengthOf(outages))}.`,
          whole.length === 0
            ? 'At no time did every member fail at once.'
            : `No member that was seen served for ${lengthWords(lengthOf(whole))}: nobody could manage the cluster then.`,
        ];
  const stopped = subject.runs
    .filter(({ startedAt }) => startedAt !== null)
    .map(({ id, plan }) => `Instances in run ${id}, as its plan said: ${visibleLine(planWords(plan).instances)}`);
  return {
    sentences: [...sentences, ...stopped],
    members: lanes.map((lane) => ({
      member: subject.cluster === null ? `${lane.cluster ?? '?'}/${lane.member}` : lane.member,
      out: lengthWords(outOf(lane)),
      states: lane.segments.map(({ state, from }) => `${state} ${momentOf(from, subject)}`).join(', '),
    })),
  };
}

/** Without the date where all of it is of one day. */
function momentOf(at: number, { range }: ReportSubject): string {
  return isOneDay(range) ? shortTime(at).slice(11) : shortTime(at);
}

export function detectionOf({ entries, incident }: ReportSubject): readonly string[] {
  const opened = incident === null ? [] : [`Opened by ${ORIGIN_WORDS[incident.origin]}.`];
  const first = entries.find(({ entry }) => entry.kind === 'finding-appeared' && entry.finding !== 'in-step');
  if (first === undefined) return [...opened, 'No finding is on record.'];
  const { entry } = first;
  const between = entry.since === undefined ? '' : `, not before ${shortTime(entry.since)}`;
  const late =
    incident === null || incident.opened.at < entry.happenedAt
      ? ''
      : ` (the incident was opened ${describeDuration(incident.opened.at - entry.happenedAt)} later)`;
  return [
    ...opened,
    `First finding, at ${shortTime(entry.happenedAt)}${between} (entry ${entry.sequence}): ${entryText(entry)}${late}`,
  ];
}

const ORIGIN_WORDS = { person: 'a person', recover: 'a recovery that was asked for', watch: 'the watch' } as const;

export function helpedBy({ runs, entries }: ReportSubject): readonly string[] {
  const good = runs.filter(({ state }) => state === 'succeeded');
  const cleared = entries.filter(({ entry }) => entry.kind === 'finding-cleared');
  return [
    ...good.map(
      (run) =>
        `Run ${run.id} (${run.strategy}) ended verified${run.endedAt === null ? '' : ` at ${shortTime(run.endedAt)}`}.`,
    ),
    ...(cleared.length === 0 ? [] : [clearedWords(cleared)]),
  ];
}

function clearedWords(cleared: readonly OrderedEntry[]): string {
  const last = cleared.at(-1)?.entry;
  const when = last === undefined ? '' : `, the last at ${shortTime(last.happenedAt)} (entry ${last.sequence})`;
  return `${cleared.length === 1 ? 'One finding was' : `${cleared.length} findings were`} seen to be gone${when}.`;
}

/** What the record itself says is not done; people add theirs. */
export function leftToDo(subject: ReportSubject): readonly string[] {
  const { incident, runs } = subject;
  const open = runs.filter(({ endedAt, state }) => endedAt === null && state !== 'rejected');
  const accepted = runs.filter(({ state }) => state === 'accepted');
  const givenUp = runs.flatMap(({ state, plan }) =>
    (state === 'succeeded' || state === 'accepted') && plan.givenUp !== undefined
      ? [visibleLine(followUpWords(plan.givenUp))]
      : [],
  );
  const out = lanesOf(subject).flatMap((lane) => {
    const last = lane.segments.at(-1);
    return last === undefined || last.state === 'serving' ? [] : [`${lane.member} was last seen ${last.state}.`];
  });
  return [
    ...(incident !== null && incident.state !== 'resolved'
      ? [`${incident.id} is ${incident.state}, not resolved.`]
      : []),
    ...open.map(({ id, state }) => `Run ${id} is ${state}.`),
    ...accepted.map(({ id }) => `Run ${id} ended on a person's word, which is no success: see what its card says.`),
    ...givenUp,
    ...out,
  ];
}
