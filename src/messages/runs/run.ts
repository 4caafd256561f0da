/** What is told of a run: each thing a sentence or two, read one after the other. */
import {
  type RichText,
  lxdCommand,
  unprefixedCommand,
  joinRichText,
  richTextToString,
  richText,
} from '../../domain/common/rich-text.ts';
import { LOCK_FILE_PATH } from '../../domain/diagnosis/lock-files.ts';
import { formatNextCommand } from '../../domain/finding/remediation.ts';
import type {
  EntryPayload,
  RunEventFields,
  RunEvent,
  RemediationCode,
} from '../../domain/message-params/event-payloads.ts';
import type { Run } from '../../domain/run/run.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { BREAK_GLASS_PREFIX, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatAccessDenied, formatValidApprovalCount } from '../access.ts';
import { buildHealingCommand } from '../manual-fixes.ts';
import { shortTime } from '../cards/values.ts';
import { formatPlanChange, formatPlanMismatch } from '../plan-changes.ts';
import { listTruncated } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatDuration, formatScheduledTime } from '../time.ts';
import { formatAutoStarted, formatVerificationFailure } from './verification.ts';
import { formatStepNote } from './step.ts';

export function formatRunEvents(payload: readonly RunEvent[]): string {
  return payload
    .map((one) => richTextToString(isNextStep(one) ? richText`Next: ${formatNextStep(one)}` : formatSentence(one)))
    .join(' ');
}

/** What to do next about the run, without `Next:`. */
export function formatRunNextSteps({ explanation }: Pick<Run, 'explanation'>): RichText {
  return joinRichText((explanation ?? []).filter(isNextStep).map(formatNextStep), ' ');
}

/** Why the run stands where it does, with what to do next. */
export function formatRunExplanation({ explanation }: Pick<Run, 'explanation'>): string | null {
  return explanation === null ? null : formatRunEvents(explanation);
}

interface EntryText {
  readonly told: RichText;
  /** What to do next, without `Next:`. */
  readonly next: RichText | null;
}

/** On a run's card, where buttons say what to do next: a step by its title, and once for all members on which it went the same way. */
export function formatRunEventsForCard(payload: readonly RunEvent[]): RichText {
  const open = payload.filter((one) => one.code === 'step-open');
  const sentences = payload.flatMap((one): readonly RichText[] => {
    if (isNextStep(one)) return [];
    if (one.code !== 'step-open') return [formatSentence(one)];
    const sameResult = open.filter((other) => buildResultKey(other) === buildResultKey(one));
    return sameResult[0] === one
      ? [`${formatStepOutcome(one, listTruncated(sameResult.map(({ member }) => member)))}: ${formatNote(one)}.`]
      : [];
  });
  return joinRichText(sentences, ' ');
}

function buildResultKey({ id, state, note }: RunEventFields['step-open']): string {
  return JSON.stringify([id, state, note]);
}

function formatStepOutcome({ title, state }: RunEventFields['step-open'], where: string): string {
  return state === 'failed' ? `"${title}" failed on ${where}` : `"${title}" on ${where} is ${state}`;
}

function formatNote({ note }: RunEventFields['step-open']): string {
  return note === null ? 'no reason given' : formatStepNote(note);
}

/** An entry is shown as it was written, but for what to do next. */
export function formatTimelineEntry(entry: TimelineEntry): EntryText {
  const payload = getEntryPayloads(entry).filter(isRunEvent);
  const nextSteps = payload.filter(isNextStep).map(formatNextStep);
  if (nextSteps.length > 0)
    return { told: formatRunEvents(payload.filter((one) => !isNextStep(one))), next: joinRichText(nextSteps, ' ') };
  const [suggestedCommand] = getEntryPayloads(entry).flatMap((one) => ('advises' in one ? [one.advises] : []));
  const told =
    suggestedCommand === undefined
      ? entry.text
      : joinRichText([entry.text.slice(0, -suggestedCommand.length), unprefixedCommand(suggestedCommand)]);
  return { told, next: null };
}

const NON_RUN_CODES: Readonly<Record<Exclude<EntryPayload, RunEvent>['code'], true>> = {
  'incident-opened': true,
  'incident-acknowledged': true,
  'incident-mitigated': true,
  'incident-resolved': true,
  'incident-reopened': true,
  'incident-lead': true,
  'incident-worsened': true,
  trouble: true,
  warning: true,
  offer: true,
  over: true,
};

function isRunEvent(payload: EntryPayload): payload is RunEvent {
  return !Object.hasOwn(NON_RUN_CODES, payload.code);
}

function isNextStep(payload: RunEvent): payload is RunEvent<RemediationCode> {
  return Object.hasOwn(NEXT_STEP_MESSAGES, payload.code);
}

function formatEvent(payload: RunEvent): RichText {
  return isNextStep(payload) ? formatNextStep(payload) : formatSentence(payload);
}

function formatNextStep<C extends RemediationCode>(payload: RunEvent<C>): RichText {
  return NEXT_STEP_MESSAGES[payload.code](payload);
}

function formatSentence<C extends SentenceCode>(payload: RunEvent<C>): RichText {
  return Object.hasOwn(EVENT_MESSAGES, payload.code)
    ? EVENT_MESSAGES[payload.code](payload)
    : formatUnknownCode(payload);
}

type SentenceCode = Exclude<keyof RunEventFields, RemediationCode>;
type EventFormatters<Code extends keyof RunEventFields> = { readonly [C in Code]: (payload: RunEvent<C>) => RichText };

const STATE_MESSAGES: Readonly<Record<RunEventFields['stands']['as'], string>> = {
  paused: 'is paused.',
  stale: 'is stale.',
  failed: 'failed.',
  aborted: 'is aborted.',
  'aborted-before-start': 'is aborted before its first step.',
  'never-started': 'was approved and never started.',
  accepted: 'is accepted, not verified.',
  'rolled-back': 'is rolled back:',
};

const ENDED: Readonly<Record<RunEventFields['ended']['as'], string>> = {
  succeeded: 'succeeded',
  accepted: 'is accepted',
};

const ABORTED: Readonly<Record<RunEventFields['aborted']['when'], string>> = {
  'before-start': 'aborted it before it started.',
  'under-way': 'aborted it; what was done stays done.',
  'at-rest': 'aborted it.',
};

const RESTORED_NOTICE = "Lockstep's data was restored from a backup.";

const RESTORED: Readonly<Record<RunEventFields['restored']['was'], string>> = {
  'awaiting-approval': 'This plan may have been rejected or carried out since.',
  approved: 'This run may have been started or aborted since.',
  running: 'This run may have continued or ended since: check the members first.',
  paused: 'This run may have continued or ended since: check the members first.',
};

const NEXT_STEP_MESSAGES: EventFormatters<RemediationCode> = {
  decide: ({ run, canBeDone }) => {
    const [retry, done, abort] = [
      lxdCommand(`resume ${run} retry`),
      lxdCommand(`resume ${run} done`),
      lxdCommand(`abort ${run}`),
    ];
    if (canBeDone === null) return richText`${retry}, or ${abort}`;
    return canBeDone ? richText`${retry}, ${done}, or ${abort}` : richText`${retry} or ${abort}`;
  },
  'approve-again': ({ run }) => richText`${lxdCommand(`approve ${run}`)} or ${lxdCommand(`abort ${run}`)}`,
  'abort-and-plan': ({ run, cluster }) =>
    richText`${lxdCommand(`abort ${run}`)}, then ${lxdCommand(`status ${cluster}`)}`,
  look: ({ cluster }) => lxdCommand(`status ${cluster}`),
  recover: ({ cluster }) => lxdCommand(`recover ${cluster}`),
  'way-text': ({ text }) => text,
};

const EVENT_MESSAGES: EventFormatters<SentenceCode> = {
  about: ({ run }) => `${run}:`,
  stands: ({ run, as }) => `${run} ${STATE_MESSAGES[as]}`,
  ended: ({ run, as, seconds }) => `${run} ${ENDED[as]} after ${seconds} s.`,
  approved: ({ run, digest, glass }) =>
    glass === null
      ? `Approved ${run}, digest ${digest}.`
      : `${BREAK_GLASS_PREFIX} approval of ${run}, digest ${digest}: ${glass}`,
  reapproved: ({ run, digest, glass }) =>
    glass === null
      ? `Approved continuing ${run}, digest ${digest}.`
      : `${BREAK_GLASS_PREFIX} approval to continue ${run}, digest ${digest}: ${glass}`,
  refused: ({ run, act, reasons }) => {
    const what = act === 'vouch' ? `take what is open in ${run} as done` : `${act} ${run}`;
    return `Tried to ${what} and was refused: ${reasons.join(', ')}.`;
  },
  'starts-soon': ({ run, at }) => `${run} starts at ${formatScheduledTime(at).slice(-6)}, within the hour.`,
  'abort-asked': ({ run }) => `Asked to abort ${run}.`,
  'ended-at-rest': ({ run, was }) => `${run} is aborted; it was ${was}.`,
  rejected: ({ run, why }) => `Rejected ${run}${formatReasonSuffix(why)}.`,
  expired: ({ run }) => `${run} expired: nobody approved it in time. Nothing was changed.`,
  'plan-refused': ({ reasons, strategy }) =>
    `${strategy === 'upgrade' ? 'An upgrade' : 'A recovery'} was asked for and refused: ${reasons.join(', ')}.`,
  drafted: ({ run, strategy, digest }) => `Drafted ${run}: ${strategy}, digest ${digest}.`,
  'approval-asked': ({ run, needs, why }) =>
    `Asked for ${formatRequiredApprovals(needs)} of ${run}${formatReasonSuffix(why)}.`,
  'still-waits': ({ run, leftMs }) => `${run} still waits for approval, for ${formatDuration(leftMs)} more.`,
  'lockstep-started': ({ version, run }) =>
    `Lockstep ${version} started${run === null ? '' : `; ${run.id} is ${run.state}`}.`,
  starts: ({ run, strategy, stages }) =>
    `${run} starts: ${strategy}, ${stages} stages. The facts are those that were approved.`,
  'taken-up': ({ run, open }) =>
    `${run} was under way when Lockstep stopped: ${open} steps without a known outcome are looked at first.`,
  resumed: ({ run, by, verdict, steps }) => {
    if (steps.length === 0) return `${by} resumed ${run}.`;
    const about = steps.map(({ id, member }) => `${id}@${member}`).join(', ');
    return `${by} resumed ${run}: ${verdict} for ${about}.`;
  },
  'step-sent': ({ id, member }) => `${id} on ${member}.`,
  'step-settled': ({ id, member, note }) => `${id} on ${member}: ${formatStepNote(note)}`,
  'step-vouched': ({ id, member, by }) => `${id} on ${member}: taken as done by ${by}.`,
  'stage-done': ({ stage, of, title, members }) => `${stage} of ${of}, done: ${title} (${members.join(', ')}).`,
  'patch-again': () => 'The patch file is gone and the rows are unchanged: LXD rolled it back. Writing it again.',
  'wait-again': ({ members }) =>
    `LXD on ${listTruncated(members)} may have failed before the rows were corrected. Waiting for it again.`,
  archived: ({ first, last, file, sha256 }) =>
    `Entries ${first} to ${last} stand in ${file} from now on, with the runs and incidents that they tell of. SHA-256 of that file: ${sha256}.`,
  pruned: ({ runs, left }) =>
    left.length === 0
      ? `Removed the backups of ended runs from every member: ${runs.join(', ')}.`
      : `Backups of ended runs (${runs.join(', ')}) could not be removed on ${left.join(', ')}; the next run tries again.`,

  'digest-differs': () => 'What is stored is not what was approved: its digest differs.',
  changed: ({ changed }) => formatPlanChange(changed),
  misfit: ({ misfit }) => formatPlanMismatch(misfit),
  'not-resumed': ({ why }) => joinRichText(['Not resumed.', ...why.map(formatEvent)], ' '),
  'needs-approval': () => 'It needs a new approval to continue.',
  'ready-to-resume': () => 'The run has a new approval and can be resumed.',
  'no-change-recorded': () => 'No change by this run is on record.',
  'other-version': ({ did, by, now }) => `It was ${did} by version ${by} of Lockstep; this is ${now}.`,
  'not-configured': ({ cluster }) => `Cluster ${cluster} is not configured any more.`,
  'worker-lost': ({ problem, wasRunning }) =>
    `${wasRunning ? 'Lockstep stopped working on it: ' : ''}${problem ?? 'Something in it went wrong; its log has the details.'}`,
  'approval-expired': () => 'Its approval expired while Lockstep was not running.',
  'start-missed': ({ at }) =>
    `It was to start at ${formatScheduledTime(at)}, and Lockstep did not run then. It does not start late.`,
  'approvals-lapsed': formatValidApprovalCount,
  'outside-window': ({ cluster, window }) => formatAccessDenied({ of: 'window', cluster, window }),
  'often-stopped': ({ times }) =>
    `Lockstep stopped ${times} times in the middle of it and does not take it up by itself again.`,
  'long-down': ({ until }) =>
    `Lockstep was down for too long: the members were this run's until ${shortTime(until)}, and may have changed since.`,
  'unknown-traces': ({ id, member }) =>
    `${member} has the traces of ${id}, which was never sent as far as this data directory knows: it is an earlier copy.`,
  'earlier-copy': ({ problem }) => `This data directory may be an earlier copy. ${problem}`,
  restored: ({ was }) => `${RESTORED_NOTICE} ${RESTORED[was]}`,
  progress: ({ done, ahead }) => {
    const first = done.length === 0 ? 'No stage is done.' : `Done: ${quoteTitles(done)}.`;
    return ahead.length === 0 ? first : `${first} Not begun: ${quoteTitles(ahead)}.`;
  },
  // The step in words first; its id is what the table and the commands call it.
  'step-open': (step) => `${formatStepOutcome(step, step.member)} (${step.id}): ${formatNote(step)}.`,
  'patch-spent': ({ run, cluster }) =>
    richText`The patch file is gone and the rows are still unchanged. This run writes it no more, so a retry only waits again. Use ${lxdCommand(`abort ${run}`)} and then ${lxdCommand(`recover ${cluster}`)} for a new plan.`,
  'end-missed': () => 'Every step was done, and the end is not what was planned.',
  unmet: ({ unmet }) => formatVerificationFailure(unmet),
  more: ({ count }) => `And ${count} more.`,
  aborted: ({ by, when }) => `${by ?? 'Somebody'} ${ABORTED[when]}`,
  'end-accepted': ({ by }) => `${by} accepted the end as it is; what the verification missed stands in the timeline.`,
  undone: ({ by }) => `${by} undid it.`,
  'nothing-changed': () => 'Nothing was changed.',

  'held-by': ({ member, installation, run, by, until }) =>
    `${member} is held by the Lockstep installation ${installation ?? '?'} for its run ${run ?? '?'} ` +
    `(asked for by ${by ?? '?'}) until ${until === null ? 'an unknown time' : shortTime(until)}: the file ${LOCK_FILE_PATH} there says so. ` +
    'Finish or abort that run, or wait until then; if that host is gone for good, "recover" with --take-over.',
  'no-marker': ({ member }) =>
    `On ${member} something lies in the marker's place that is no marker. Find out who put it there, then: sudo rm ${LOCK_FILE_PATH}`,
  'not-marked': ({ member, why }) => `The marker of this run could not be placed on ${member} (${why}).`,
  silent: ({ member }) => `${member} did not answer.`,
  'marker-gone': ({ members }) =>
    `The marker of this run was gone from ${members.join(', ')}: it ended elsewhere, or somebody took it away.`,
  'marker-left': ({ run, members }) =>
    `The marker of ${run} could not be taken away on ${members.join(', ')}; it holds nobody up after its deadline.`,
  'taken-over': ({ members, wasApproved }) =>
    `Took over from another Lockstep ${wasApproved ? 'as it was approved' : 'whose deadline had passed'}: ${members.join(', ')}.`,
  'lease-expired': ({ until }) =>
    `The run's lease on the members expired at ${shortTime(until)}, so the cluster may have been changed since.`,
  'lease-lost': () => 'The run has lost its lease on the members, so the cluster may have been changed since.',
  'others-kept-out': ({ until }) =>
    `Its lease keeps other Lockstep installations out until ${shortTime(until)}; resuming later needs a new approval.`,

  'patch-gone': ({ run, member }) => `No patch file of ${run} is left on ${member}.`,
  'patch-unsure': ({ run, member, why }) =>
    `Whether a patch file of ${run} is left on ${member} is not known (${formatStepNote(why)}); it expires by itself within 15 minutes.`,
  'refreshes-held': ({ members, isSure }) =>
    isSure
      ? `Refreshes are still held by this run on ${members.join(', ')}: sudo snap refresh --unhold lxd releases them.`
      : `Whether refreshes are held by this run on ${members.join(', ')} is not known: snap list lxd says so, sudo snap refresh --unhold lxd releases them.`,
  'healing-left-off': ({ thresholdS }) =>
    `cluster.healing_threshold was ${thresholdS} s and is 0 since this run; once every member serves, on one of them: ${buildHealingCommand(thresholdS)} (a resumed run does so itself after its verification).`,
  'upgrade-split': formatPartialUpgrade,
  'settings-left': ({ cohort, branch }) =>
    [
      ...(cohort.length === 0
        ? []
        : [
            `Lockstep restores the cohort on ${listTruncated(cohort)} once LXD is up there; by hand: sudo snap switch lxd --cohort=+`,
          ]),
      ...(branch.length === 0
        ? []
        : [
            `The channel's branch could not be read on ${listTruncated(branch)}, so only its track and risk were restored.`,
          ]),
    ].join(' '),
  'store-closed': ({ members }) =>
    `The snap store stays closed on ${members.join(', ')} for 30 min, so that LXD does not refresh itself there.`,
  'upgrade-left': ({ members }) =>
    `What the upgrade had prepared could not be put back on ${members.join(', ')}. The store opens there by itself within half an hour; at once with: sudo snap unset system store.access`,

  'only-file-gone': () => 'The patch file is gone from every member; nothing else was changed.',
  verified: formatVerified,
  'healing-back': ({ thresholdS }) => `cluster.healing_threshold is ${thresholdS} s again.`,
  'instances-started': ({ started }) => formatAutoStarted(started),
  'not-in-step': ({ title, next, command }) =>
    richText`The cluster is not in step yet: ${title}. ${command === undefined ? next : richText`${next}: ${lxdCommand(formatNextCommand(command))}`}.`,
  vouched: ({ by, steps }) =>
    `Done on the word of ${by}, not seen by Lockstep: ${steps.map(({ id, member }) => `${id} on ${member}`).join(', ')}.`,
  found: ({ findings, more }) => {
    if (findings.length === 0) return 'A look finds no trouble on the cluster now.';
    const titles = findings.map(({ title, severity }) => `${title} (${severity})`).join('; ');
    return `Found on the cluster now: ${titles}${more === 0 ? '' : `; and ${more} more`}.`;
  },

  'draft-again': ({ cluster, strategy }) =>
    richText`Draft it again: ${lxdCommand(`${strategy === 'upgrade' ? 'upgrade' : 'recover'} ${cluster}`)}`,
  reason: ({ text }) => text,
  text: ({ text }) => text,
};

function formatPartialUpgrade({
  cluster,
  have,
  lack,
  revision,
  to,
  hasEnded,
}: RunEventFields['upgrade-split']): RichText {
  const split = `The new LXD is on ${have.join(', ')} and not on ${lack.join(', ')}.`;
  const back = lxdCommand(`upgrade ${cluster} --to ${revision ?? 'REVISION'}`);
  const limit = 'Decide within half an hour: then LXD may refresh itself.';
  return hasEnded === true
    ? richText`${split} Within 30 min, finish with ${lxdCommand(`upgrade ${cluster}${typeof to === 'string' ? ` --to ${to}` : ''}`)} or roll back with ${back}, or LXD may refresh itself.`
    : richText`${split} Retry to upgrade the rest, or abort this run and roll back with ${back}. ${limit}`;
}

function formatRequiredApprovals(needs: number | 'glass'): string {
  if (needs === 'glass') return 'a break-glass approval';
  return needs === 1 ? 'the approval' : `${needs} approvals`;
}

/** What a person gave as a reason. */
function formatReasonSuffix(why: string | null): string {
  return why === null ? '' : `: ${why}`;
}

function quoteTitles(titles: readonly string[]): string {
  return titles.map((title) => `"${title}"`).join(', ');
}

/** A run that corrects some rows leaves the others' question open. */
function formatVerified({ ready, all, without, holdsRefreshes }: RunEventFields['verified']): string {
  const rest = `and nothing of this run is left${holdsRefreshes ? ' but its hold' : ''}.`;
  if (without !== null) {
    return `${ready} of ${all} members are ready and in step without ${without}; their heartbeats have advanced since, ${rest}`;
  }
  const who =
    ready === all
      ? `All ${ready} members are ready and in step`
      : `${ready} of ${all} members are ready with the rows that they should have`;
  return `${who}; every heartbeat has advanced since, ${rest}`;
}
