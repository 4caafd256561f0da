/** The messages that post a timeline entry: an event in a thread, or a warning in the channel. */
import { joinRichText, type RichText, richTextToString } from '../../domain/common/rich-text.ts';
import type { WatchEvent } from '../../domain/timeline/event-payloads.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run } from '../../domain/run/run.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatBriefResolution } from '../../messages/incidents/endings.ts';
import { formatLaterSteps } from '../../messages/remediation-steps.ts';
import { formatTimelineEntry } from '../../messages/runs/run.ts';
import { formatAnnotations } from '../../messages/story/events.ts';
import { formatDetected, formatEventLine } from '../../messages/story/lines.ts';
import { truncateSentences } from '../../text/grammar.ts';
import { code, heading, message, nextCommand, nextStepBlock, richTextParts, strong, text } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { nowBlock } from './remediation.ts';
import { findFollowUp } from '../../messages/cards/values.ts';

export interface EventView {
  readonly entry: TimelineEntry;
  readonly run: Run | undefined;
  /** The sentence about the affected instances, if this message is the one to say it. */
  readonly impact: string | null;
  readonly actions: readonly Action[];
}

/** Maximum length of the notification text, in characters. Longer text is cut at a sentence boundary. */
const MAX_SUMMARY_LENGTH = 140;

/** Builds the line for one event, followed by its log lines and the next step if it has any. */
export function eventMessage({ entry, run, impact, actions }: EventView, pkg: Packaging): Message {
  const event = (findResolutionLine(entry) ?? formatEventLine(entry, run, Infinity)) + formatAnnotations(entry);
  const line = impact === null ? event : `${event.replace(/\.$/, '')}. ${impact}`;
  const isBreakGlass = getEntryPayloads(entry).some((payload) => 'glass' in payload && payload.glass !== null);
  const blocks = [
    text(isBreakGlass ? strong(line) : line),
    ...evidenceBlocks(selectLogLines(entry)),
    ...nextBlocks(entry, run, pkg),
  ];
  const tone = isBreakGlass ? 'danger' : getTone(entry);
  return message(blocks.length === 1 ? line : truncateSentences(line, MAX_SUMMARY_LENGTH), tone, blocks, actions);
}

/** The incident's card has Lockstep's resolution in full. */
function findResolutionLine(entry: TimelineEntry): string | undefined {
  const [payload] = entry.says ?? [];
  return payload?.code === 'incident-resolved' && isByLockstep(entry)
    ? formatBriefResolution(payload.why ?? '')
    : undefined;
}

/** Builds a message of monitoring. An alert in its short form leaves the evidence to `explain` and the report. */
export function alertMessage({ entry, impact, actions }: EventView, pkg: Packaging): Message {
  const { sentences, next } = formatTimelineEntry(entry, pkg);
  const alert = entry.says?.find((payload): payload is WatchEvent => payload.code === 'trouble');
  const isAlert = alert !== undefined;
  const lines = [...(alert?.change === undefined ? [] : [alert.change]), ...listLines(alert, sentences)];
  const later = formatLaterSteps(alert?.later ?? []);
  const blocks = [
    ...lines.map((line) => text(...richTextParts(line))),
    ...(impact === null ? [] : [text(impact)]),
    ...(next === null ? evidenceBlocks(entry.evidence) : [isAlert ? nowBlock(next) : nextStepBlock(next)]),
    ...(later === null ? [] : [text(later)]),
  ];
  const summary = truncateSentences(lines.map(richTextToString).join(' '), MAX_SUMMARY_LENGTH);
  const isOutage = entry.says?.some((payload) => payload.code === 'reminder' || payload.code === 'relapse') === true;
  return message(summary, isAlert || isOutage ? 'danger' : 'neutral', blocks, actions);
}

function listLines(alert: WatchEvent | undefined, sentences: RichText): readonly RichText[] {
  if (alert === undefined) return [sentences];
  if (alert.brief === undefined) return [joinRichText([formatDetected(''), sentences])];
  return alert.brief.problem.split('\n').filter((line) => line !== '');
}

/** Builds the short card of a warning, whose whole text `explain` and the timeline have. Null if the entry has none. */
export function warningMessage({ entry, impact, actions }: EventView): Message | null {
  const [payload] = entry.says ?? [];
  if (payload?.code !== 'warning' || payload.card === undefined) return null;
  const { headline, cause, step } = payload.card;
  const blocks = [heading(headline), text(cause), ...(impact === null ? [] : [text(impact)]), nowBlock(`${step}.`)];
  return message(headline, payload.isInformational ? 'info' : 'warning', blocks, actions);
}

function evidenceBlocks(evidence: string | null): readonly Block[] {
  return evidence === null || evidence.trim() === '' ? [] : [code(evidence)];
}

const MAX_LOG_LINES = 2;

/** Returns the last errors of a log excerpt or, if it has none, its last lines. The report has the whole excerpt. */
function selectLogLines({ evidence }: TimelineEntry): string {
  const lines = evidence?.split('\n') ?? [];
  const errors = lines.filter((line) => /\berror\b/i.test(line));
  return (errors.length > 0 ? errors : lines).slice(-MAX_LOG_LINES).join('\n');
}

function nextBlocks(entry: TimelineEntry, run: Run | undefined, pkg: Packaging): readonly Block[] {
  const [followUp] = (entry.kind === 'run-ended' && run !== undefined ? findFollowUp(run)?.commands : undefined) ?? [];
  if (followUp !== undefined) return [nextCommand(followUp)];
  const { next } = formatTimelineEntry(entry, pkg);
  return next === null ? [] : [nextStepBlock(next)];
}

function getTone({ kind }: TimelineEntry): Tone {
  if (kind === 'run-paused' || kind === 'incident-reopened') return 'danger';
  return kind === 'incident-resolved' ? 'good' : 'neutral';
}
