/** Explains the state of a run: briefly on its card, and in full in its Details view. */
import { type RichText, richTextToString, truncateRichText } from '../../domain/common/rich-text.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { listHostProgress } from '../../domain/run/host-progress.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { formatPausedStep } from '../../messages/cards/run.ts';
import { formatRunFacts, formatRunFactsWithAdvice } from '../../messages/runs/run.ts';
import { listStepEvidence, listsLeftovers } from '../../messages/runs/step.ts';
import { findPauseCause, listPauseEvents } from '../../messages/runs/stop-cause.ts';
import { splitSentences } from '../../text/grammar.ts';
import { takeFitting } from '../budget.ts';
import { richTextParts, text } from '../build.ts';
import type { Block } from '../message.ts';
import { findLeadingSuspicion } from '../../messages/cards/run-now.ts';

/** What a run has changed or left behind. No card cuts it, because no button does what is left to do. */
const LEFTOVERS: ReadonlySet<RunEvent['code']> = new Set([
  'instances',
  'instances-moved',
  'left-changed',
  'update-reverted',
  'update-suspected',
  'kernel-unused',
  'reboot-left',
  'window-closed',
  'copies-left',
  'move-copies',
  'quorum-unfinished',
  'host-not-back',
  'still-evacuated',
  'noout-left',
  'refreshes-held',
  'healing-left-off',
  'apt-unfinished',
  'upgrade-split',
  'upgrade-left',
  'timer-left',
  'store-closed',
  'settings-left',
  'patch-unsure',
]);

function isLeftover(event: RunEvent): boolean {
  return LEFTOVERS.has(event.code) || (event.code === 'step-open' && listsLeftovers(event.note));
}

export function fullExplanationBlocks(run: Run): readonly Block[] {
  const events = (run.explanation ?? []).filter((event) => !isShownElsewhere(run, event));
  return toBlocks(formatRunFactsWithAdvice(events, getPackaging(run.plan)));
}

/** Says what the heading leaves out, in as many whole sentences as fit in `lines`, and then what the run has left. */
export function cardExplanationBlocks(run: Run, lines: number): readonly Block[] {
  const pkg = getPackaging(run.plan);
  const explanation = run.explanation ?? [];
  const covered = (run.state === 'paused' ? findPauseCause(explanation, pkg)?.covers : undefined) ?? [];
  const events = listPauseEvents(explanation).filter(
    (event) => !covered.includes(event) && !isShownElsewhere(run, event) && belongsOnCard(run, event),
  );
  const causes = events.filter((event) => !isLeftover(event));
  return [
    ...pausedStepBlocks(run, covered),
    ...toBlocks(fitSentences(formatRunFacts(causes, pkg), lines)),
    ...toBlocks(formatRunFacts(events.filter(isLeftover), pkg)),
  ];
}

/** A rejection's reason is next to the user who gave it, and a failed run's heading says that nothing was changed. */
function isShownElsewhere({ state }: Run, { code }: RunEvent): boolean {
  return code === 'reason' || (state === 'failed' && code === 'nothing-changed');
}

/**
 * The Now line says how to plan again, the table of hosts which were rebooted, and Details when the lock expires. A card
 * that leads with the way back has already said what its host has.
 */
function belongsOnCard(run: Run, event: RunEvent): boolean {
  if (event.code === 'draft-again' || event.code === 'others-kept-out') return false;
  const suspicion = findLeadingSuspicion(run);
  if (event === suspicion || (event.code === 'update-reverted' && event.member === suspicion?.member)) return false;
  if (event.code !== 'left-changed' || event.change !== 'rebooted') return true;
  const finished = listHostProgress(run).filter(({ state }) => state === 'done');
  return !event.members.every((name) => name === suspicion?.member || finished.some(({ member }) => member === name));
}

/** `covered` are the events whose cause is in the heading. The table of a rolling reboot already shows their step. */
function pausedStepBlocks(run: Run, covered: readonly RunEvent[]): readonly Block[] {
  const steps = covered.filter((event) => event.code === 'step-open');
  const [first] = steps;
  if (first === undefined) return [];
  const position = listHostProgress(run).length > 0 ? [] : [formatPausedStep(run, first.state)];
  const evidence = [...new Set(steps.flatMap(listStepEvidence))];
  return [...position, evidence.join(' ')].flatMap(toBlocks);
}

function fitSentences(content: RichText, lines: number): RichText {
  const sentences = splitSentences(richTextToString(content));
  const shown = takeFitting(sentences, lines);
  return shown.length === sentences.length ? content : truncateRichText(content, shown.join(' ').length);
}

function toBlocks(content: RichText): readonly Block[] {
  return richTextToString(content) === '' ? [] : [text(...richTextParts(content))];
}
