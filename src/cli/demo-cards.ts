/**
 * Trims the replies in the demo so that each step fits on one screen. Only the main card is shown, without evidence or
 * buttons, and its wording is unchanged.
 */
import type { RenderedMessage } from '../ports/chat.ts';

/** Number of blocks to keep from an `explain` card: what happened, why and what to do. The later blocks are details. */
const EXPLANATION_BLOCKS = 3;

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
  const isIncident = data === null && thread === null;
  const isThreadExplanation = thread !== null && data?.kind === 'explanation';
  if (isIncident || isThreadExplanation || (interim === true && !isEdit)) return null;
  const isInProgress =
    data?.kind === 'run' && (data.state === 'running' || (data.state === 'approved' && data.startsAt === null));
  const blocks = message.blocks
    .filter(({ kind }) => kind !== 'code')
    .slice(0, data?.kind === 'explanation' ? EXPLANATION_BLOCKS : undefined);
  return { ...rendered, message: { ...message, blocks, actions: [] }, data: isInProgress && !isScreen ? null : data };
}
