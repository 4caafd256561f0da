/** The text of an alert: in full for the timeline, and as the one reply that the alerts of a probe get in the thread. */
import { formatFindingCause, formatFindingName, formatFindingTitle } from '../../advice/finding-advice.ts';
import { richTextToString, unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { Alert } from '../../domain/watch/assessment.ts';
import { FLAPPING_HOLD_MS, FLAPPING_STARTS } from '../../domain/watch/notice-lifecycle.ts';
import type { StuckRefresh, WatchNotification } from '../../domain/watch/notifications.ts';
import { inflect, joinSentences, listAll, plural, splitSentences, toSentence } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatAdvice } from '../remediation-steps.ts';
import { SHARED_OUTAGE } from '../shared-outage.ts';

type Trouble = Extract<WatchNotification, { readonly kind: 'trouble' }>;
type Circumstances = Pick<Trouble, 'stuck' | 'isFlapping' | 'isWorse'>;

export function formatAlert({ finding, next }: Alert, pkg: Packaging, circumstances?: Circumstances): string {
  return joinSentences(
    toSentence(formatFindingTitle(finding, pkg)),
    circumstances === undefined ? null : formatCircumstances(circumstances),
    formatFindingCause(finding, pkg),
    richTextToString(formatAdvice(next, pkg)),
  );
}

const FLAPPING_NOTICE = `This is flapping: it has appeared ${FLAPPING_STARTS} times within an hour, and is not reported again for now, unless it lasts for ${formatDuration(FLAPPING_HOLD_MS)}.`;

function formatCircumstances({ stuck, isFlapping, isWorse }: Circumstances): string | null {
  if (stuck !== null) return formatStalledUpgrade(stuck);
  if (isWorse) return 'This has become worse.';
  return isFlapping ? FLAPPING_NOTICE : null;
}

/** Describes a stalled upgrade, such as `m2 and m3 have been waiting for m1 for 14 min.` */
function formatStalledUpgrade({ waiting, waitingFor, forMs }: StuckRefresh): string {
  const others = waitingFor.length === 0 ? 'the other members' : listAll(waitingFor);
  const minutes = formatDuration(Math.floor(forMs / 60_000) * 60_000);
  return `${listAll(waiting)} ${inflect(waiting.length, 'has', 'have')} been waiting for ${others} for ${minutes}.`;
}

export interface AlertReply {
  readonly notification: Trouble;
  /** The alerts that the reply names, worst first. It has none if they are all symptoms of known problems. */
  readonly causes: readonly Alert[];
  /** The alert whose step the reply advises. */
  readonly lead: Alert;
  /** The incident's card was posted just now. It has the details, and names the other problems. */
  readonly followsCard: boolean;
}

/** The other alerts of a reply are counted. */
const MAX_LISTED = 4;

export function formatAlertReply(reply: AlertReply, pkg: Packaging): NonNullable<WatchEvent['brief']> {
  const { notification, lead } = reply;
  const { shared } = notification;
  const circumstances = formatCircumstances(notification);
  if (shared !== undefined) {
    return {
      problem: joinSentences(`${SHARED_OUTAGE.title(shared)}.`, circumstances, SHARED_OUTAGE.scope(shared)),
      next: richTextToString(formatAdvice(lead.next && { ...lead.next, text: SHARED_OUTAGE.step(shared) }, pkg)),
    };
  }
  return {
    problem: listCauseLines(reply, circumstances, pkg).join('\n'),
    next: richTextToString(formatAdvice(lead.next, pkg, unprefixedCommand, 'brief')),
  };
}

function listCauseLines(
  { causes, followsCard }: AlertReply,
  circumstances: string | null,
  pkg: Packaging,
): readonly string[] {
  const [first] = causes;
  if (first !== undefined && (causes.length === 1 || followsCard)) {
    const title = (followsCard ? formatFindingName : formatFindingTitle)(first.finding, pkg);
    const [explanation = null] = splitSentences(formatFindingCause(first.finding, pkg));
    return [joinSentences(`Detected: ${title}.`, circumstances, explanation)];
  }
  const names = [...new Set(causes.map(({ finding }) => formatFindingName(finding, pkg)))];
  const shown = names.length > MAX_LISTED ? names.slice(0, MAX_LISTED - 1) : names;
  const more = shown.length < names.length ? [plural(names.length - shown.length, 'more problem')] : [];
  return [...[...shown, ...more].map((name) => `• ${name}`), ...(circumstances === null ? [] : [circumstances])];
}

export type Relapse = 'reopened' | 'escalated' | 'unacknowledged';

/** The first line of the reply in the thread. `outage` is the headline of a cluster whose API is down. */
export function formatIncidentChange(
  { severity }: Incident,
  relapse: Exclude<Relapse, 'unacknowledged'>,
  outage: string | undefined,
): string {
  if (outage !== undefined) return `${relapse === 'reopened' ? 'Reopened' : `Now ${severity}`}: ${outage}.`;
  return `The incident is ${relapse === 'reopened' ? 'reopened' : `now ${severity}`}.`;
}

/** The line for the channel, where the incident's card may be far up. */
export function formatRelapse(
  { cluster, id, severity }: Incident,
  relapse: Relapse,
  headline: string,
  step: string | undefined,
): string {
  const change = {
    reopened: 'was reopened',
    escalated: `is now ${severity}`,
    unacknowledged: 'has a new alert',
  }[relapse];
  return `${cluster}: ${headline}. Incident ${id} ${change}, and continues in its thread.${step === undefined ? '' : ` Now: ${step}.`}`;
}
