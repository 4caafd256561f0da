/** Formats run events. Each event becomes a sentence or two, and a list of events reads as one paragraph. */
import { formatRolloutHeld } from '../rollout.ts';
import { formatUnplanned } from '../update-schedule.ts';
import {
  type RichText,
  lxdCommand,
  unprefixedCommand,
  joinRichText,
  richTextToString,
  richText,
} from '../../domain/common/rich-text.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import type {
  EntryPayload,
  RunEventFields,
  RunEvent,
  RemediationCode,
  WatchEvent,
} from '../../domain/timeline/event-payloads.ts';
import type { Run } from '../../domain/run/run.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import { BREAK_GLASS_PREFIX, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatAccessDenied, formatValidApprovalCount } from '../access.ts';
import { formatStrategyName } from '../cards/values.ts';
import { clockTime, formatDuration } from '../../text/time.ts';
import { formatUnfinishedRecovery } from '../../procedures/recover-quorum/messages.ts';
import { formatPlanChange, formatPlanMismatch } from '../plan-changes.ts';
import { capitalize, listTruncated, plural, quoteOutput, joinSentences, toSentence } from '../../text/grammar.ts';
import { formatUnknownCode } from '../../text/unknown-code.ts';
import {
  formatAutoStarted,
  formatInstanceChanges,
  formatInstanceRepairs,
  formatMoveCopies,
  formatMoves,
  formatInstanceOutcome,
  formatVerificationFailure,
} from './verification.ts';
import { formatPartialUpgrade, formatPartialUpgradeAdvice } from './partial-upgrade.ts';
import { findStepRemedy, formatRemedy } from './remedies.ts';
import { findStepReason, formatRejection, formatStepSummary, formatStepNote } from './step.ts';
import { isOperation } from '../../domain/common/operation-names.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import { formatLeftChange } from './changes.ts';
import { formatTransferLeftovers } from './transfer.ts';
import { formatLockPath, formatShellCommand, formatSnapCommand } from '../../text/shell-commands.ts';
import { SNAP_LXD, type Packaging } from '../../domain/observation/packaging.ts';
import { formatUnusedKernels } from '../../text/kernels.ts';
import { formatRebootedFor, formatRebootLeft, formatReversion, formatSuspicion } from './updated-hosts.ts';

export function formatRunEvents(payload: readonly RunEvent[], pkg: Packaging): string {
  return payload
    .map((one) => richTextToString(isNextStep(one) ? richText`Next: ${formatNextStep(one)}` : formatSentence(one, pkg)))
    .join(' ');
}

/** Formats events about users and about Lockstep itself, which read the same for every packaging. */
export function formatOwnEvents(payload: readonly RunEvent[]): string {
  return formatRunEvents(payload, SNAP_LXD);
}

/** Formats the next steps for a run, without the `Next:` prefix. */
export function formatRunNextSteps({ explanation }: Pick<Run, 'explanation'>): RichText {
  return joinRichText((explanation ?? []).filter(isNextStep).map(formatNextStep), ' ');
}

/** Explains why a run is in its current state, followed by the next steps. */
export function formatRunExplanation({ explanation }: Pick<Run, 'explanation'>, pkg: Packaging): string | null {
  return explanation === null ? null : formatRunEvents(explanation, pkg);
}

interface EntryText {
  readonly sentences: RichText;
  /** The next steps, without the `Next:` prefix. */
  readonly next: RichText | null;
}

/**
 * Formats what happened, for a card or a reply that says separately what to do. Raw step output is in Details. Members
 * on which a step had the same result share one sentence.
 */
export function formatRunFacts(payload: readonly RunEvent[], pkg: Packaging): RichText {
  return formatBriefly(payload, pkg, () => null);
}

/** Like `formatRunFacts`, but each fact is followed by its advice. */
export function formatRunFactsWithAdvice(payload: readonly RunEvent[], pkg: Packaging): RichText {
  return formatBriefly(payload, pkg, formatAdvice);
}

function formatBriefly(payload: readonly RunEvent[], pkg: Packaging, advise: typeof formatAdvice): RichText {
  const open = payload.filter((one) => one.code === 'step-open');
  const sentences = payload.flatMap((one): readonly RichText[] => {
    if (isNextStep(one)) return [];
    if (one.code !== 'step-open') return [addAdvice(formatFact(withDisplayName(one), pkg), advise(one, pkg))];
    const sameResult = open.filter((other) => buildResultKey(other, pkg) === buildResultKey(one, pkg));
    if (sameResult[0] !== one) return [];
    const outcome = formatStepOutcome(one, listTruncated(sameResult.map(({ member }) => member)));
    return [addAdvice(`${outcome}: ${formatNote(one, pkg, formatStepSummary)}.`, advise(one, pkg))];
  });
  return joinRichText(sentences, ' ');
}

function withDisplayName<Event extends RunEvent>(event: Event): Event {
  return 'by' in event && typeof event.by === 'string' ? { ...event, by: toDisplayName(event.by) } : event;
}

function buildResultKey(step: RunEventFields['step-open'], pkg: Packaging): string {
  return JSON.stringify([step.id, step.state, formatNote(step, pkg, formatStepSummary)]);
}

function formatStepOutcome({ title, state }: RunEventFields['step-open'], where: string): string {
  const place = title.endsWith(` on ${where}`) ? '' : ` on ${where}`;
  if (state === 'failed') return `"${title}" failed${place}`;
  return state === 'unknown'
    ? `The result of "${title}"${place} is unknown`
    : `"${title}"${place} is ${state === 'started' ? 'running' : state}`;
}

function formatNote({ note }: RunEventFields['step-open'], pkg: Packaging, format = formatStepNote): string {
  return note === null ? 'no reason was recorded' : format(note, pkg);
}

/**
 * Returns the text of a timeline entry and, separately, its next steps. An entry without next steps keeps its stored
 * text, and an alert has its short form.
 */
export function formatTimelineEntry(entry: TimelineEntry, pkg: Packaging): EntryText {
  const payload = getEntryPayloads(entry).filter(isRunEvent);
  const nextSteps = payload.filter(isNextStep).map(formatNextStep);
  if (nextSteps.length > 0)
    return {
      sentences: formatRunEvents(
        payload.filter((one) => !isNextStep(one)),
        pkg,
      ),
      next: joinRichText(nextSteps, ' '),
    };
  const { advises, brief } =
    getEntryPayloads(entry).find((one): one is WatchEvent => 'advises' in one || 'brief' in one) ?? {};
  const withCommand = (text: string): RichText =>
    advises === undefined ? text : joinRichText([text.slice(0, -advises.length), unprefixedCommand(advises)]);
  return brief === undefined
    ? { sentences: withCommand(entry.text), next: null }
    : { sentences: brief.problem, next: withCommand(brief.next) };
}

const NON_RUN_CODES: Readonly<Record<Exclude<EntryPayload, RunEvent>['code'], true>> = {
  'incident-opened': true,
  'incident-acknowledged': true,
  'incident-unacknowledged': true,
  'incident-mitigated': true,
  'incident-resolved': true,
  'incident-reopened': true,
  'incident-lead': true,
  'incident-title': true,
  'incident-summary': true,
  'incident-report': true,
  'incident-report-reminder': true,
  'incident-worsened': true,
  'incident-deescalated': true,
  'log-excerpt': true,
  trouble: true,
  warning: true,
  offer: true,
  over: true,
  relapse: true,
  reachable: true,
  reminder: true,
  'more-of-kind': true,
  'watch-changed': true,
  'taken-back': true,
  impact: true,
  'problem-closed': true,
};

export function isRunEvent(payload: EntryPayload): payload is RunEvent {
  return !Object.hasOwn(NON_RUN_CODES, payload.code);
}

function isNextStep(payload: RunEvent): payload is RunEvent<RemediationCode> {
  return Object.hasOwn(NEXT_STEP_MESSAGES, payload.code);
}

function formatEvent(payload: RunEvent, pkg: Packaging): RichText {
  return isNextStep(payload) ? formatNextStep(payload) : formatSentence(payload, pkg);
}

function formatNextStep<C extends RemediationCode>(payload: RunEvent<C>): RichText {
  return NEXT_STEP_MESSAGES[payload.code](payload);
}

function formatSentence(payload: Exclude<RunEvent, RunEvent<RemediationCode>>, pkg: Packaging): RichText {
  return addAdvice(formatFact(payload, pkg), formatAdvice(payload, pkg));
}

function addAdvice(fact: RichText, advice: RichText | null): RichText {
  return advice === null ? fact : richText`${fact} ${advice}`;
}

const ADVICE: { readonly [C in RunEvent['code']]?: (event: RunEvent<C>, pkg: Packaging) => RichText | null } = {
  'step-open'({ note }, pkg) {
    const remedy = findStepRemedy(findStepReason(note), pkg);
    return remedy === undefined ? null : `${capitalize(formatRemedy(remedy, { retry: 'retry', abort: 'abort' }))}.`;
  },
  'patch-spent': ({ run, cluster }) =>
    richText`For a new plan, run ${lxdCommand(`abort ${run}`)} and then ${lxdCommand(`recover ${cluster}`)}.`,
  'host-not-back': ({ isEnding }) =>
    `Check the host's console${isEnding ? '' : ', then retry: that only waits again and never repeats the reboot'}.`,
  'upgrade-split': formatPartialUpgradeAdvice,
  'not-in-step': ({ next, command }) =>
    command === undefined
      ? `${next}.`
      : richText`${next === '' ? 'Run' : `${next}:`} ${lxdCommand(formatNextCommand(command))}.`,
};

/** Says what to do about an event, for text that has no Now line. */
function formatAdvice<C extends RunEvent['code']>(event: RunEvent<C>, pkg: Packaging): RichText | null {
  return Object.hasOwn(ADVICE, event.code) ? (ADVICE[event.code]?.(event, pkg) ?? null) : null;
}

function formatFact<C extends SentenceCode>(payload: RunEvent<C>, pkg: Packaging): RichText {
  return Object.hasOwn(EVENT_MESSAGES, payload.code)
    ? EVENT_MESSAGES[payload.code](payload, pkg)
    : formatUnknownCode(payload);
}

type SentenceCode = Exclude<keyof RunEventFields, RemediationCode>;
type EventFormatters<Code extends keyof RunEventFields> = {
  readonly [C in Code]: (payload: RunEvent<C>, pkg: Packaging) => RichText;
};

const STATE_MESSAGES: Readonly<Record<RunEventFields['stands']['as'], string>> = {
  paused: 'is paused.',
  stale: 'is stale.',
  failed: 'failed.',
  aborted: 'was aborted.',
  'aborted-before-start': 'was aborted before its first step.',
  'never-started': 'was approved but never started.',
  accepted: 'was marked as complete (not verified).',
  'rolled-back': 'was rolled back.',
};

const ENDED: Readonly<Record<RunEventFields['ended']['as'], string>> = {
  succeeded: 'succeeded',
  accepted: 'was marked as complete',
};

const ABORTED: Readonly<Record<RunEventFields['aborted']['when'], string>> = {
  'before-start': 'aborted the run before it started.',
  'under-way': 'aborted the run. Completed steps were not undone.',
  'at-rest': 'aborted the run.',
};

const RESTORED_NOTICE = "Lockstep's database was restored from a backup.";

const RESTORED: Readonly<Record<RunEventFields['restored']['was'], string>> = {
  'awaiting-approval': 'This plan may have been rejected or run since the backup.',
  approved: 'This run may have been started or aborted since the backup.',
  running: 'This run may have continued or ended since the backup, so check the members first.',
  paused: 'This run may have continued or ended since the backup, so check the members first.',
};

function formatApprovedRun({ run, digest, dead }: RunEventFields['approved']): string {
  return `run ${run}, plan digest ${digest}${dead === undefined ? '' : `, confirming ${dead.join(', ')} as dead`}`;
}

const NEXT_STEP_MESSAGES: { readonly [C in RemediationCode]: (payload: RunEvent<C>) => RichText } = {
  decide: ({ run, canBeDone }) => {
    const [retry, done, abort] = [
      lxdCommand(`resume ${run} retry`),
      lxdCommand(`resume ${run} done`),
      lxdCommand(`abort ${run}`),
    ];
    if (canBeDone === null) return richText`${retry}, or ${abort}`;
    return canBeDone ? richText`${retry}, ${done}, or ${abort}` : richText`${retry} or ${abort}`;
  },
  'approve-again': ({ run }) =>
    richText`${lxdCommand(`runs ${run}`)} shows how to approve it, or ${lxdCommand(`abort ${run}`)}`,
  'abort-and-plan': ({ run, cluster }) =>
    richText`${lxdCommand(`abort ${run}`)}, then ${lxdCommand(`status ${cluster}`)}`,
  explain: ({ cluster }) => lxdCommand(`explain ${cluster}`),
  look: ({ cluster }) => lxdCommand(`status ${cluster}`),
  'go-first': ({ cluster, request }) => lxdCommand(formatRequestCommand(cluster, request)),
  'plan-again': ({ command, after }) =>
    after === undefined ? lxdCommand(command) : richText`${toSentence(after)} To plan it again: ${lxdCommand(command)}`,
  recover: ({ cluster }) => lxdCommand(`recover ${cluster}`),
  'way-text': ({ text }) => text,
};

const EVENT_MESSAGES: EventFormatters<SentenceCode> = {
  about: ({ run }) => `Run ${run}:`,
  stands: ({ run, as }) => `Run ${run} ${STATE_MESSAGES[as]}`,
  ended: ({ run, as, seconds }) => `Run ${run} ${ENDED[as]} after ${formatDuration(seconds * 1000)}.`,
  approved: (approval) =>
    approval.glass === null
      ? `Approved ${formatApprovedRun(approval)}.`
      : `${BREAK_GLASS_PREFIX} approval of ${formatApprovedRun(approval)}: ${approval.glass}`,
  reapproved: (approval) =>
    approval.glass === null
      ? `Approved continuing ${formatApprovedRun(approval)}.`
      : `${BREAK_GLASS_PREFIX} approval to continue ${formatApprovedRun(approval)}: ${approval.glass}`,
  refused: ({ run, act, reasons }) => {
    const what = act === 'vouch' ? `mark the unfinished steps of run ${run} as done` : `${act} run ${run}`;
    return `Request to ${what} was refused: ${reasons.join(', ')}.`;
  },
  scheduled: ({ run, at }) => `Run ${run} is scheduled for ${clockTime(at)}.`,
  'starts-soon': ({ run, at }) => `Run ${run} starts within the hour, at ${clockTime(at, at)}.`,
  'start-blocked': ({ at }) => `As things stand, the run will not start at ${clockTime(at)}.`,
  'start-possible': ({ at }) => `The obstacle is gone, so the run can start at ${clockTime(at)} after all.`,
  'abort-asked': ({ run }) => `Requested an abort of run ${run}.`,
  'ended-at-rest': ({ run, was }) => `Run ${run} was aborted (previous state: ${was}).`,
  rejected: ({ run, why }) => `Rejected run ${run}${formatReasonSuffix(why)}.`,
  expired: ({ run }) => `Run ${run} expired without approval. Nothing was changed.`,
  'plan-refused': ({ reasons, strategy }) => `${formatRequestSubject(strategy)} was refused: ${reasons.join(', ')}.`,
  unplanned: formatUnplanned,
  drafted: ({ run, strategy, digest }) => `Planned run ${run}: ${formatStrategyName(strategy)}, plan digest ${digest}.`,
  'approval-asked': ({ run, needs, why }) =>
    `Requested ${formatRequiredApprovals(needs)} for run ${run}${why === null ? '' : `. Reason${formatReasonSuffix(why)}`}.`,
  'still-waits': ({ run, leftMs }) => `Run ${run} still needs approval and expires in ${formatDuration(leftMs)}.`,
  'lockstep-started': ({ version, run }) =>
    `Lockstep ${version} started${run === null ? '' : `; run ${run.id} is ${run.state}`}.`,
  starts: ({ run, strategy, stages }) =>
    `Run ${run} started: ${formatStrategyName(strategy)}, ${plural(stages, 'step')}. The cluster still matches the approved plan.`,
  'taken-up': ({ run, open }) =>
    joinSentences(
      `Run ${run} was in progress when Lockstep stopped.`,
      open === 0 ? null : `Checking ${plural(open, 'step')} with an unknown result first.`,
    ),
  resumed: ({ run, by, verdict, steps }) => {
    if (steps.length === 0) return `${by} resumed run ${run}.`;
    const about = steps.map(({ id, member }) => `${id}@${member}`).join(', ');
    return `${by} resumed run ${run}: ${verdict === 'done' ? 'marked as done' : 'retrying'} ${about}.`;
  },
  'step-sent': ({ id, member }) => `Started step ${id} on ${member}.`,
  'step-settled': ({ id, member, note }, pkg) => `Step ${id} on ${member}: ${formatStepNote(note, pkg)}`,
  'step-vouched': ({ id, member, by }) => `Step ${id} on ${member}: marked as done by ${by}.`,
  'stage-done': ({ stage, of, title, members }) =>
    `Step ${stage} of ${of} done: ${title}${members.every((member) => title.split(/,? /).includes(member)) ? '' : ` (${members.join(', ')})`}.`,
  'patch-again': (_, pkg) =>
    `${pkg.product} rolled back the patch: the file is gone and the cluster database is unchanged. Writing the patch again.`,
  'wait-again': ({ members }, pkg) =>
    `${pkg.product} on ${listTruncated(members)} may have failed before the cluster database was corrected. Waiting for it again.`,
  archived: ({ first, last, file, sha256 }) =>
    `Archived entries ${first} to ${last}, with their runs and incidents, to ${file}. SHA-256 of that file: ${sha256}.`,
  pruned: ({ runs, left }) =>
    left.length === 0
      ? `Removed the backups of finished runs from all members: ${runs.join(', ')}.`
      : `The backups of finished runs (${runs.join(', ')}) could not be removed from ${left.join(', ')}. The next run will retry.`,

  'digest-differs': () => 'The digest of the stored plan does not match the approved plan.',
  changed: ({ changed }, pkg) => formatPlanChange(changed, pkg),
  misfit: ({ misfit }, pkg) => formatPlanMismatch(misfit, pkg),
  'not-resumed': ({ why }, pkg) =>
    joinRichText(['The run was not resumed.', ...why.map((one) => formatEvent(one, pkg))], ' '),
  'needs-approval': () => 'The run needs a new approval to continue.',
  'ready-to-resume': () => 'The run has a new approval and can be resumed.',
  'no-change-recorded': () => 'Lockstep has no record of any change by this run.',
  'other-version': ({ did, by, now }) =>
    `The run was ${did === 'drafted' ? 'planned' : 'started'} by Lockstep ${by}, but this is Lockstep ${now}.`,
  'other-code': ({ by, now }) =>
    `The approval covers the member scripts of Lockstep ${by}, but ${by === now ? 'this build' : `Lockstep ${now}`} has different ones, so the run needs a new plan.`,
  'needs-shell': ({ by, access }) =>
    `The run was planned by Lockstep ${by} as shell scripts, which cannot run with ssh.access: ${access}, so it needs a new plan.`,
  'upgrade-not-done': ({ run }) => `The run was to follow upgrade ${run}, which did not succeed.`,
  'rollout-held': ({ after, obstacle, strategy = 'upgrade' }) => formatRolloutHeld(after, obstacle, strategy),
  'other-run-open': ({ run }) =>
    `Run ${run} had not ended at the scheduled start, and only one run may change a cluster at a time.`,
  'not-configured': ({ cluster }) => `Cluster ${cluster} is no longer configured.`,
  'worker-lost': ({ problem, wasRunning }) =>
    `${wasRunning ? 'The run was interrupted. ' : ''}${problem ?? 'Lockstep had an internal error; see its log for details.'}`,
  'approval-expired': () => 'The approval expired while Lockstep was not running.',
  'start-missed': ({ at }) =>
    `Lockstep was not running at the scheduled start time, ${clockTime(at)}. The run will not start late.`,
  'approvals-lapsed': formatValidApprovalCount,
  'outside-window': ({ cluster, window }) => formatAccessDenied({ of: 'window', cluster, window }),
  'often-stopped': ({ times }) =>
    `Lockstep stopped ${times} times during this run and will not resume it automatically again.`,
  'long-down': ({ until }) =>
    `Lockstep was down for too long. The run's lock expired at ${clockTime(until)}, and the members may have changed since.`,
  'unknown-traces': ({ id, member }) =>
    `Step ${id} has run on ${member}, but Lockstep has no record of sending it, so Lockstep's data directory is an outdated copy.`,
  'earlier-copy': ({ problem }) => `Lockstep's data directory may be an outdated copy. ${problem}`,
  restored: ({ was }) => `${RESTORED_NOTICE} ${RESTORED[was]}`,
  progress: ({ done, ahead }) => {
    const first = done.length === 0 ? 'No step was completed.' : `Completed: ${quoteTitles(done)}.`;
    return ahead.length === 0 ? first : `${first} Not started: ${quoteTitles(ahead)}.`;
  },
  // The title comes first for the reader. The step ID follows because commands refer to a step by its ID.
  'step-open': (step, pkg) => `${formatStepOutcome(step, step.member)} (step ${step.id}): ${formatNote(step, pkg)}.`,
  'gate-closed': ({ title, reasons }) =>
    joinSentences(`"${title}" was not started.`, ...reasons.map(({ text }) => text)),
  'gate-waits': ({ title, reasons, waitS }) =>
    joinSentences(
      `Waiting up to ${formatDuration(waitS * 1000)} before "${title}".`,
      ...reasons.map(({ text }) => text),
    ),
  'patch-spent': () =>
    'The patch file is gone, but the cluster database is still unchanged. This run will not write the patch again, so a retry only repeats the wait.',
  'update-reverted': formatReversion,
  'packages-unread': ({ member, error }) =>
    `The packages on ${member} could not be read, so it is unknown whether it still has its updates: ${quoteOutput(error)}.`,
  'update-suspected': formatSuspicion,
  'end-missed': () => 'All steps completed, but the final verification failed.',
  unmet: ({ unmet }, pkg) => formatVerificationFailure(unmet, pkg),
  more: ({ count }) => `${plural(count, 'more problem')} not shown.`,
  aborted: ({ by, when }) => `${by ?? 'An unknown user'} ${ABORTED[when]}`,
  'end-accepted': ({ by }) => `${by} marked the run as complete. The timeline lists the failed verification checks.`,
  undone: ({ by }) => `The changes were undone by rollback run ${by}.`,
  'nothing-changed': () => 'Nothing was changed.',

  'held-by': ({ member, installation, run, by, until }, pkg) =>
    `${member} is locked by Lockstep installation ${installation ?? '?'} for its run ${run ?? '?'} ` +
    `(requested by ${by ?? '?'}) until ${until === null ? 'an unknown time' : clockTime(until)}, according to ${formatLockPath(pkg)}. ` +
    'Finish or abort that run, or wait for the lock to expire. If that host is permanently gone, use "recover" with --take-over.',
  'no-marker': ({ member }, pkg) =>
    `${member} has an invalid lock file. Find out who created it, then remove it with "${formatShellCommand({ of: 'remove-lock' }, pkg)}".`,
  'not-marked': ({ member, why, error }) =>
    `The lock for this run could not be acquired on ${member}${error === undefined ? ` (${why})` : `: ${quoteOutput(error)}`}.`,
  'lock-rejected': ({ members, rejection }) =>
    `The lock for this run could not be acquired on ${listTruncated(members)}, because ${formatRejection(rejection)}.`,
  silent: ({ member }) => `${member} did not respond.`,
  'marker-gone': ({ members }) =>
    `The lock file of this run is missing on ${members.join(', ')}. Either the run was ended elsewhere or the file was removed.`,
  'marker-left': ({ run, members }) =>
    `The lock of run ${run} could not be released on ${members.join(', ')}. It stops blocking other runs when it expires.`,
  'taken-over': ({ members, wasApproved }) =>
    `Took over ${wasApproved ? 'the locks' : 'the expired locks'} of another Lockstep installation on ${members.join(', ')}${wasApproved ? ', as approved' : ''}.`,
  'lease-expired': ({ until }) =>
    `The run's lock on the members expired at ${clockTime(until)}, so the cluster may have been changed since.`,
  'lease-lost': () => 'The run has lost its lock on the members, so the cluster may have been changed since.',
  'others-kept-out': ({ until }) =>
    `The run's lock keeps other Lockstep installations out until ${clockTime(until)}. Resuming after that requires a new approval.`,

  'patch-gone': ({ run, member }) => `No patch file of run ${run} remains on ${member}.`,
  'patch-unsure': ({ run, member, why }, pkg) =>
    `A patch file of run ${run} may remain on ${member} (${formatStepNote(why, pkg)}). If so, it expires within 15 minutes.`,
  'refreshes-held': ({ members, isSure }) =>
    isSure
      ? `This run still holds snap refreshes on ${members.join(', ')}. To release the hold, run "${formatSnapCommand({ of: 'release-hold' })}".`
      : `This run may still hold snap refreshes on ${members.join(', ')}. Check with "snap list lxd". To release the hold, run "${formatSnapCommand({ of: 'release-hold' })}".`,
  'host-not-back': ({ member }) => `${member} has not come back from its reboot.`,
  'still-evacuated': ({ cluster, member, isPartial, isEnding, movesDisks }, pkg) => {
    const restore = `restore ${cluster} ${member}${movesDisks === true ? ' --move-instances' : ''}`;
    const state = `${member} ${isPartial ? 'may be partly evacuated' : 'is still evacuated'}.`;
    // A failed evacuation can reset the member's state, and `status` then cannot tell that instances have moved.
    return isPartial && isEnding
      ? richText`${state} ${pkg.product} finishes a request that it has begun. After that, and once all members are online, return any moved instances with ${lxdCommand(restore)}.`
      : state;
  },
  'copies-left': ({ run, members }, pkg) => formatTransferLeftovers(run, members, pkg),
  'left-changed': formatLeftChange,
  'quorum-unfinished': formatUnfinishedRecovery,
  'noout-left': ({ member, osds }, pkg) =>
    `Ceph's noout flag is still set for ${member}. To clear it, run "${formatShellCommand({ of: 'unset-noout', osds }, pkg)}".`,
  'healing-left-off': ({ thresholdS }, pkg) =>
    `This run changed cluster.healing_threshold from ${thresholdS} s to 0. Once all members are online, restore it on any member: ${formatShellCommand({ of: 'set-healing', thresholdS }, pkg)} (a resumed run does this itself after verification).`,
  'apt-unfinished': formatUnfinishedApt,
  'upgrade-split': formatPartialUpgrade,
  'settings-left': ({ cohort, branch }) =>
    [
      ...(cohort.length === 0
        ? []
        : [
            `Lockstep restores the snap cohort on ${listTruncated(cohort)} once LXD is up there. To do it manually, run "${formatSnapCommand({ of: 'restore-cohort' })}".`,
          ]),
      ...(branch.length === 0
        ? []
        : [
            `The channel's branch could not be read on ${listTruncated(branch)}, so only its track and risk were restored.`,
          ]),
    ].join(' '),
  'store-closed': ({ members }) =>
    `Snap store access stays blocked on ${members.join(', ')} until the upgrade is finished or rolled back, so that LXD does not refresh itself.`,
  'upgrade-left': ({ members }, pkg) =>
    `The upgrade preparation could not be reverted on ${members.join(', ')}.${pkg.hasSnapd ? ' Snap store access may still be blocked there.' : ''} Lockstep tries again later.`,
  'timer-left': ({ members }, pkg) =>
    `Lockstep could not stop ${pkg.hasSnapd ? 'lockstep-store.timer' : 'lockstep-upgrade.timer'} on ${members.join(', ')}, which can continue the upgrade there. Its service keeps trying, and a reboot of the host also stops the timer.`,
  'timer-stopped': ({ members }) => `The upgrade's timer on ${members.join(', ')} is now stopped.`,

  'only-file-gone': () => 'The patch file was removed from all members. Nothing else was changed.',
  verified: formatVerified,
  'healing-back': ({ thresholdS }) => `cluster.healing_threshold was restored to ${thresholdS} s.`,
  'instances-started': ({ started }, pkg) => formatAutoStarted(started, pkg),
  'instances-repaired': formatInstanceRepairs,
  'instances-moved': ({ moved }) => `Moved, and not back yet: ${formatMoves(moved)}.`,
  'instances-changed': ({ changes }) => formatInstanceChanges(changes),
  'move-copies': formatMoveCopies,
  instances: formatInstanceOutcome,
  'kernel-unused': ({ hosts }) => formatUnusedKernels(hosts),
  'rebooted-for': formatRebootedFor,
  'reboot-left': formatRebootLeft,
  'window-closed': ({ members }) =>
    `The maintenance window closed before the run had finished ${listTruncated(members)}. The Lockstep service requests the rest for the next window.`,
  'not-in-step': ({ title, isHealthy }) => `${isHealthy ? '' : 'The cluster is not healthy yet. '}${title}.`,
  vouched: ({ by, steps }) =>
    `Marked as done by ${by}, not verified by Lockstep: ${steps.map(({ id, member }) => `${id} on ${member}`).join(', ')}.`,
  found: ({ findings, more }) => {
    if (findings.length === 0) return 'The latest probe found no problems.';
    const titles = findings.map(({ title, severity }) => `${title} (${severity}).`);
    return joinSentences(`The latest probe found ${plural(findings.length + more, 'problem')}.`, ...titles);
  },

  'draft-again': (advice) => richText`Create a new plan: ${lxdCommand(formatReplanCommand(advice))}`,
  reason: ({ text }) => text,
  text: ({ text }) => text,
};

function formatRequestSubject(strategy: string = ''): string {
  if (isOperation(strategy)) return `The request "${strategy}"`;
  return strategy === 'upgrade' ? 'An upgrade request' : 'A recovery request';
}

function formatReplanCommand({ cluster, strategy, request, isScheduled }: RunEventFields['draft-again']): string {
  const plain = `${strategy === 'upgrade' ? 'upgrade' : 'recover'} ${cluster}`;
  const command = request === undefined ? plain : formatRequestCommand(cluster, request);
  return isScheduled === true ? `${command} --at <time>` : command;
}

function formatUnfinishedApt({ run, member, daemon }: RunEventFields['apt-unfinished'], pkg: Packaging): string {
  const states = {
    old: `${pkg.product} on ${member} still runs the previous version.`,
    new: `${pkg.product} on ${member} runs the new version.`,
    replaced: `Do not stop or restart instances or ${pkg.product} on ${member}: the running daemon's files were replaced, so they may not start again.`,
    unknown: `Do not stop or restart instances on ${member} until the installation is complete, because they may not start again.`,
  };
  return `${states[daemon]} The log of apt is ${pkg.commonDir}/lockstep/${run}/apt.log.`;
}

function formatRequiredApprovals(needs: number | 'glass'): string {
  if (needs === 'glass') return 'a break-glass approval';
  return needs === 1 ? 'approval' : `${needs} approvals`;
}

/** Formats a user's optional reason as a suffix that starts with a colon. */
function formatReasonSuffix(why: string | null): string {
  return why === null ? '' : `: ${why}`;
}

function quoteTitles(titles: readonly string[]): string {
  return titles.map((title) => `"${title}"`).join(', ');
}

/**
 * Describes a successful verification. A run that corrects only some members' rows makes no claim about the other
 * members.
 */
function formatVerified({ ready, all, without, holdsRefreshes }: RunEventFields['verified']): string {
  const rest = `and the run left nothing behind${holdsRefreshes ? ' except its snap refresh hold' : ''}.`;
  if (without !== null) {
    return `${ready} of ${all} members are ready with consistent versions (${without} is excluded). Each has sent new heartbeats, ${rest}`;
  }
  const who =
    ready === all
      ? `All ${ready} members are ready with consistent versions`
      : `${ready} of ${all} members are ready and have the correct recorded API extension count`;
  return `${who}. Each has sent new heartbeats, ${rest}`;
}

export function formatRepairWithdrawn(): string {
  return 'The outage is over, so the plan is no longer needed. Nothing was changed.';
}
