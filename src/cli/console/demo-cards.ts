/**
 * Trims the replies in the demo so that each step fits on one screen. Only the main card is shown, without details,
 * files or buttons, and its wording is unchanged.
 */
import type { JsonOutput } from '../../json/data.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Block } from '../../chat/message.ts';

interface MessagePosition {
  readonly thread: string | null;
  readonly isEdit: boolean;
  /** Whether cards can be redrawn in place. Otherwise each change is printed as a new line. */
  readonly isScreen: boolean;
}

/** Returns the trimmed message, or null if another card already covers it. */
export function trimForDemo(
  rendered: RenderedMessage,
  { thread, isEdit, isScreen }: MessagePosition,
): RenderedMessage | null {
  const { message, data, interim } = rendered;
  if (message.blocks.length === 0) return isScreen ? rendered : null;
  // The incident's card and the lines of its thread have no data. The timeline shows their content at the end.
  const isIncident = data === null;
  const isThreadExplanation = thread !== null && data?.kind === 'explanation';
  if (isIncident || isThreadExplanation || (interim === true && !isEdit)) return null;
  const isInProgress =
    data.kind === 'run' && (data.state === 'running' || (data.state === 'approved' && data.startsAt === null));
  const shown = { ...message, blocks: trimBlocks(message.blocks, data), actions: [] };
  return { message: shown, data: isInProgress && !isScreen ? null : data };
}

function trimBlocks(blocks: readonly Block[], data: JsonOutput): readonly Block[] {
  if (data.kind === 'explanation') return trimExplanation(blocks);
  const end = data.kind === 'timeline' ? blocks.findLastIndex(({ kind }) => kind === 'fields') + 1 : blocks.length;
  return blocks.slice(0, end).filter(({ kind }) => kind !== 'code' && kind !== 'image');
}

const EVIDENCE_LINES = 2;

/** Keeps the answer up to the command that the demo types next, and the start of the evidence. */
function trimExplanation(blocks: readonly Block[]): readonly Block[] {
  const evidence = blocks.find((block) => block.kind === 'code' && block.isVerbatim !== true);
  if (evidence?.kind !== 'code') return blocks;
  const text = evidence.text.split('\n').slice(0, EVIDENCE_LINES).join('\n');
  const answer = blocks.slice(0, blocks.indexOf(evidence));
  const step = answer.findIndex((block) => block.kind === 'text' && block.parts.some(({ kind }) => kind === 'mono'));
  return [...(step === -1 ? answer : answer.slice(0, step + 1)), { ...evidence, text }];
}
