/** What is told of a run: each thing a sentence or two, read one after the other. */
import { MARKER_PATH } from '../../domain/diagnosis/held.ts';
import { describeDuration, momentWords } from '../spans.ts';
import { saysOf } from '../../domain/timeline/older-texts.ts';
import { healingByHand } from '../by-hand.ts';
import type { Run } from '../../domain/run/run.ts';
import type { EntrySays } from '../../domain/message-params/entry.ts';
import type { RunFacts, RunSays, WayCode } from '../../domain/message-params/run.ts';
import { BREAK_GLASS_MARK, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { accessWords, countWords } from '../access.ts';
import { changedWords, misfitWords } from '../changed.ts';
import { laterWords } from '../later.ts';
import { startedWords, unmetWords } from './end.ts';
import { stepWords } from './step.ts';
import { shortTime } from '../cards/values.ts';
import { listOf } from '../grammar.ts';
import { commandWords } from '../../domain/finding/remediation.ts';
import { type Phrase, lxd, bare, joined, phraseText, phrase } from '../../domain/common/rich-text.ts';

export function runWords(says: readonly RunSays[]): string {
  return says.map((one) => phraseText(isWay(one) ? phrase`Next: ${wayWords(one)}` : sentenceWords(one))).join(' ');
}

/** What to do next about the run, without `Next:`. */
export function nextStepWords({ explanation }: Pick<Run, 'explanation'>): Phrase {
  return joined((explanation ?? []).filter(isWay).map(wayWords), ' ');
}

/** Why the run stands where it does, with what to do next. */
export function explanationWords({ explanation }: Pick<Run, 'explanation'>): string | null {
  return explanation === null ? null : runWords(explanation);
}

interface Told {
  readonly told: Phrase;
  /** What to do next, without `Next:`. */
  readonly next: Phrase | null;
}

/** On a run's card, where buttons say what to do next: a step by its title, and once for all members on which it went the same way. */
export function cardWords(says: readonly RunSays[]): Phrase {
  const open = says.filter((one) => one.code === 'step-open');
  const sentences = says.flatMap((one): readonly Phrase[] => {
    if (isWay(one)) return [];
    if (one.code !== 'step-open') return [sentenceWords(one)];
    const alike = open.filter((other) => endKeyOf(other) === endKeyOf(one));
    return alike[0] === one
      ? [`${stepEndWords(one, listOf(alike.map(({ member }) => member)))}: ${noteWords(one)}.`]
      : [];
  });
  return joined(sentences, ' ');
}

function endKeyOf({ id, state, note }: RunFacts['step-open']): string {
  return JSON.stringify([id, state, note]);
}

function stepEndWords({ title, state }: RunFacts['step-open'], where: string): string {
  return state === 'failed' ? `"${title}" failed on ${where}` : `"${title}" on ${where} is ${state}`;
}

function noteWords({ note }: RunFacts['step-open']): string {
  return note === null ? 'no reason given' : stepWords(note);
}

/** An entry is shown as it was written, but for what to do next. */
export function entryWords(entry: TimelineEntry): Told {
  const says = saysOf(entry).filter(isOfRun);
  const ways = says.filter(isWay).map(wayWords);
  if (ways.length > 0) return { told: runWords(says.filter((one) => !isWay(one))), next: joined(ways, ' ') };
  const [advised] = saysOf(entry).flatMap((one) => ('advises' in one ? [one.advises] : []));
  const told = advised === undefined ? entry.text : joined([entry.text.slice(0, -advised.length), bare(advised)]);
  return { told, next: null };
}

const OF_OTHERS: Readonly<Record<Exclude<EntrySays, RunSays>['code'], true>> = {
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

function isOfRun(says: EntrySays): says is RunSays {
  return !Object.hasOwn(OF_OTHERS, says.code);
}

function isWay(says: RunSays): says is RunSays<WayCode> {
  return Object.hasOwn(WAYS, says.code);
}

function sentenceOf(says: RunSays): Phrase {
  return isWay(says) ? wayWords(says) : sentenceWords(says);
}

function wayWords<C extends WayCode>(says: RunSays<C>): Phrase {
  return WAYS[says.code](says);
}

function sentenceWords<C extends SentenceCode>(says: RunSays<C>): Phrase {
  return Object.hasOwn(WORDS, says.code) ? WORDS[says.code](says) : laterWords(says);
}

type SentenceCode = Exclude<keyof RunFacts, WayCode>;
type WordsFor<Code extends keyof RunFacts> = { readonly [C in Code]: (says: RunSays<C>) => Phrase };

const STANDS: Readonly<Record<RunFacts['stands']['as'], string>> = {
  paused: 'is paused.',
  stale: 'is stale.',
  failed: 'failed.',
  aborted: 'is aborted.',
  'aborted-before-start': 'is aborted before its first step.',
  'never-started': 'was approved and never started.',
  accepted: 'is accepted, not verified.',
  'rolled-back': 'is rolled back:',
};

const ENDED: Readonly<Record<RunFacts['ended']['as'], string>> = { succeeded: 'succeeded', accepted: 'is accepted' };

const ABORTED: Readonly<Record<RunFacts['aborted']['when'], string>> = {
  'before-start': 'aborted it before it started.',
  'under-way': 'aborted it; what was done stays done.',
  'at-rest': 'aborted it.',
};

const COPY = "Lockstep's data was restored from a backup.";

const RESTORED: Readonly<Record<RunFacts['restored']['was'], string>> = {
  'awaiting-approval': 'This plan may have been rejected or carried out since.',
  approved: 'This run may have been started or aborted since.',
  running: 'This run may have continued or ended since: check the members first.',
  paused: 'This run may have continued or ended since: check the members first.',
};

const WAYS: WordsFor<WayCode> = {
  decide: ({ run, canBeDone }) => {
    const [retry, done, abort] = [lxd(`resume ${run} retry`), lxd(`resume ${run} done`), lxd(`abort ${run}`)];
    if (canBeDone === null) return phrase`${retry}, or ${abort}`;
    return canBeDone ? phrase`${retry}, ${done}, or ${abort}` : phrase`${retry} or ${abort}`;
  },
  'approve-again': ({ run }) => phrase`${lxd(`approve ${run}`)} or ${lxd(`abort ${run}`)}`,
  'abort-and-plan': ({ run, cluster }) => phrase`${lxd(`abort ${run}`)}, then ${lxd(`status ${cluster}`)}`,
  look: ({ cluster }) => lxd(`status ${cluster}`),
  recover: ({ cluster }) => lxd(`recover ${cluster}`),
  'way-text': ({ text }) => text,
};

const WORDS: WordsFor<SentenceCode> = {
  about: ({ run }) => `${run}:`,
  stands: ({ run, as }) => `${run} ${STANDS[as]}`,
  ended: ({ run, as, seconds }) => `${run} ${ENDED[as]} after ${seconds} s.`,
  approved: ({ run, digest, glass }) =>
    glass === null
      ? `Approved ${run}, digest ${digest}.`
      : `${BREAK_GLASS_MARK} approval of ${run}, digest ${digest}: ${glass}`,
  reapproved: ({ run, digest, glass }) =>
    glass === null
      ? `Approved continuing ${run}, digest ${digest}.`
      : `${BREAK_GLASS_MARK} approval to continue ${run}, digest ${digest}: ${glass}`,
  refused: ({ run, act, reasons }) => {
    const what = act === 'vouch' ? `take what is open in ${run} as done` : `${act} ${run}`;
    return `Tried to ${what} and was refused: ${reasons.join(', ')}.`;
  },
  'starts-soon': ({ run, at }) => `${run} starts at ${momentWords(at).slice(-6)}, within the hour.`,
  'abort-asked': ({ run }) => `Asked to abort ${run}.`,
  'ended-at-rest': ({ run, was }) => `${run} is aborted; it was ${was}.`,
  rejected: ({ run, why }) => `Rejected ${run}${behindColon(why)}.`,
  expired: ({ run }) => `${run} expired: nobody approved it in time. Nothing was changed.`,
  'plan-refused': ({ reasons, strategy }) =>
    `${strategy === 'upgrade' ? 'An upgrade' : 'A recovery'} was asked for and refused: ${reasons.join(', ')}.`,
  drafted: ({ run, strategy, digest }) => `Drafted ${run}: ${strategy}, digest ${digest}.`,
  'approval-asked': ({ run, needs, why }) => `Asked for ${neededWords(needs)} of ${run}${behindColon(why)}.`,
  'still-waits': ({ run, leftMs }) => `${run} still waits for approval, for ${describeDuration(leftMs)} more.`,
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
  'step-settled': ({ id, member, note }) => `${id} on ${member}: ${stepWords(note)}`,
  'step-vouched': ({ id, member, by }) => `${id} on ${member}: taken as done by ${by}.`,
  'stage-done': ({ stage, of, title, members }) => `${stage} of ${of}, done: ${title} (${members.join(', ')}).`,
  'patch-again': () => 'The patch file is gone and the rows are unchanged: LXD rolled it back. Writing it again.',
  'wait-again': ({ members }) =>
    `LXD on ${listOf(members)} may have failed before the rows were corrected. Waiting for it again.`,
  archived: ({ first, last, file, sha256 }) =>
    `Entries ${first} to ${last} stand in ${file} from now on, with the runs and incidents that they tell of. SHA-256 of that file: ${sha256}.`,
  pruned: ({ runs, left }) =>
    left.length === 0
      ? `Removed the backups of ended runs from every member: ${runs.join(', ')}.`
      : `Backups of ended runs (${runs.join(', ')}) could not be removed on ${left.join(', ')}; the next run tries again.`,

  'digest-differs': () => 'What is stored is not what was approved: its digest differs.',
  changed: ({ changed }) => changedWords(changed),
  misfit: ({ misfit }) => misfitWords(misfit),
  'not-resumed': ({ why }) => joined(['Not resumed.', ...why.map(sentenceOf)], ' '),
  'needs-approval': () => 'It needs a new approval to continue.',
  'ready-to-resume': () => 'The run has a new approval and can be resumed.',
  'no-change-recorded': () => 'No change by this run is on record.',
  'other-version': ({ did, by, now }) => `It was ${did} by version ${by} of Lockstep; this is ${now}.`,
  'not-configured': ({ cluster }) => `Cluster ${cluster} is not configured any more.`,
  'worker-lost': ({ problem, wasRunning }) =>
    `${wasRunning ? 'Lockstep stopped working on it: ' : ''}${problem ?? 'Something in it went wrong; its log has the details.'}`,
  'approval-expired': () => 'Its approval expired while Lockstep was not running.',
  'start-missed': ({ at }) =>
    `It was to start at ${momentWords(at)}, and Lockstep did not run then. It does not start late.`,
  'approvals-lapsed': countWords,
  'outside-window': ({ cluster, window }) => accessWords({ of: 'window', cluster, window }),
  'often-stopped': ({ times }) =>
    `Lockstep stopped ${times} times in the middle of it and does not take it up by itself again.`,
  'long-down': ({ until }) =>
    `Lockstep was down for too long: the members were this run's until ${shortTime(until)}, and may have changed since.`,
  'unknown-traces': ({ id, member }) =>
    `${member} has the traces of ${id}, which was never sent as far as this data directory knows: it is an earlier copy.`,
  'earlier-copy': ({ problem }) => `This data directory may be an earlier copy. ${problem}`,
  restored: ({ was }) => `${COPY} ${RESTORED[was]}`,
  progress: ({ done, ahead }) => {
    const first = done.length === 0 ? 'No stage is done.' : `Done: ${quoted(done)}.`;
    return ahead.length === 0 ? first : `${first} Not begun: ${quoted(ahead)}.`;
  },
  // The step in words first; its id is what the table and the commands call it.
  'step-open': (step) => `${stepEndWords(step, step.member)} (${step.id}): ${noteWords(step)}.`,
  'patch-spent': ({ run, cluster }) =>
    phrase`The patch file is gone and the rows are still unchanged. This run writes it no more, so a retry only waits again. Use ${lxd(`abort ${run}`)} and then ${lxd(`recover ${cluster}`)} for a new plan.`,
  'end-missed': () => 'Every step was done, and the end is not what was planned.',
  unmet: ({ unmet }) => unmetWords(unmet),
  more: ({ count }) => `And ${count} more.`,
  aborted: ({ by, when }) => `${by ?? 'Somebody'} ${ABORTED[when]}`,
  'end-accepted': ({ by }) => `${by} accepted the end as it is; what the verification missed stands in the timeline.`,
  undone: ({ by }) => `${by} undid it.`,
  'nothing-changed': () => 'Nothing was changed.',

  'held-by': ({ member, installation, run, by, until }) =>
    `${member} is held by the Lockstep installation ${installation ?? '?'} for its run ${run ?? '?'} ` +
    `(asked for by ${by ?? '?'}) until ${until === null ? 'an unknown time' : shortTime(until)}: the file ${MARKER_PATH} there says so. ` +
    'Finish or abort that run, or wait until then; if that host is gone for good, "recover" with --take-over.',
  'no-marker': ({ member }) =>
    `On ${member} something lies in the marker's place that is no marker. Find out who put it there, then: sudo rm ${MARKER_PATH}`,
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
    `Whether a patch file of ${run} is left on ${member} is not known (${stepWords(why)}); it expires by itself within 15 minutes.`,
  'refreshes-held': ({ members, isSure }) =>
    isSure
      ? `Refreshes are still held by this run on ${members.join(', ')}: sudo snap refresh --unhold lxd releases them.`
      : `Whether refreshes are held by this run on ${members.join(', ')} is not known: snap list lxd says so, sudo snap refresh --unhold lxd releases them.`,
  'healing-left-off': ({ thresholdS }) =>
    `cluster.healing_threshold was ${thresholdS} s and is 0 since this run; once every member serves, on one of them: ${healingByHand(thresholdS)} (a resumed run does so itself after its verification).`,
  'upgrade-split': splitWords,
  'settings-left': ({ cohort, branch }) =>
    [
      ...(cohort.length === 0
        ? []
        : [
            `Lockstep restores the cohort on ${listOf(cohort)} once LXD is up there; by hand: sudo snap switch lxd --cohort=+`,
          ]),
      ...(branch.length === 0
        ? []
        : [`The channel's branch could not be read on ${listOf(branch)}, so only its track and risk were restored.`]),
    ].join(' '),
  'store-closed': ({ members }) =>
    `The snap store stays closed on ${members.join(', ')} for 30 min, so that LXD does not refresh itself there.`,
  'upgrade-left': ({ members }) =>
    `What the upgrade had prepared could not be put back on ${members.join(', ')}. The store opens there by itself within half an hour; at once with: sudo snap unset system store.access`,

  'only-file-gone': () => 'The patch file is gone from every member; nothing else was changed.',
  verified: verifiedWords,
  'healing-back': ({ thresholdS }) => `cluster.healing_threshold is ${thresholdS} s again.`,
  'instances-started': ({ started }) => startedWords(started),
  'not-in-step': ({ title, next, command }) =>
    phrase`The cluster is not in step yet: ${title}. ${command === undefined ? next : phrase`${next}: ${lxd(commandWords(command))}`}.`,
  vouched: ({ by, steps }) =>
    `Done on the word of ${by}, not seen by Lockstep: ${steps.map(({ id, member }) => `${id} on ${member}`).join(', ')}.`,
  found: ({ findings, more }) => {
    if (findings.length === 0) return 'A look finds no trouble on the cluster now.';
    const titles = findings.map(({ title, severity }) => `${title} (${severity})`).join('; ');
    return `Found on the cluster now: ${titles}${more === 0 ? '' : `; and ${more} more`}.`;
  },

  'draft-again': ({ cluster, strategy }) =>
    phrase`Draft it again: ${lxd(`${strategy === 'upgrade' ? 'upgrade' : 'recover'} ${cluster}`)}`,
  reason: ({ text }) => text,
  text: ({ text }) => text,
};

function splitWords({ cluster, have, lack, revision, to, hasEnded }: RunFacts['upgrade-split']): Phrase {
  const split = `The new LXD is on ${have.join(', ')} and not on ${lack.join(', ')}.`;
  const back = lxd(`upgrade ${cluster} --to ${revision ?? 'REVISION'}`);
  const limit = 'Decide within half an hour: then LXD may refresh itself.';
  return hasEnded === true
    ? phrase`${split} Within 30 min, finish with ${lxd(`upgrade ${cluster}${typeof to === 'string' ? ` --to ${to}` : ''}`)} or roll back with ${back}, or LXD may refresh itself.`
    : phrase`${split} Retry to upgrade the rest, or abort this run and roll back with ${back}. ${limit}`;
}

function neededWords(needs: number | 'glass'): string {
  if (needs === 'glass') return 'a break-glass approval';
  return needs === 1 ? 'the approval' : `${needs} approvals`;
}

/** What a person gave as a reason. */
function behindColon(why: string | null): string {
  return why === null ? '' : `: ${why}`;
}

function quoted(titles: readonly string[]): string {
  return titles.map((title) => `"${title}"`).join(', ');
}

/** A run that corrects some rows leaves the others' question open. */
function verifiedWords({ ready, all, without, holdsRefreshes }: RunFacts['verified']): string {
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
