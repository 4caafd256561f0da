/**
 * What the guided tour shows of each answer, so that a step fits on one screen: the card that it is about, without evidence and buttons.
 * Nothing is reworded. Pure.
 */
import type { Rendered } from '../ports/chat.ts';

/** What happened, why, and what to do; then come the details. */
const WHY = 3;

interface Place {
  readonly thread: string | null;
  readonly isEdit: boolean;
  /** What changes can be drawn in its place; else each change takes a line. */
  readonly isScreen: boolean;
}

/** Null for what another card says. */
export function onStage(rendered: Rendered, { thread, isEdit, isScreen }: Place): Rendered | null {
  const { message, data, interim } = rendered;
  if (message.blocks.length === 0) return isScreen ? rendered : null;
  const isIncident = data === null && thread === null;
  const isAside = thread !== null && data?.kind === 'explanation';
  if (isIncident || isAside || (interim === true && !isEdit)) return null;
  const isUnderWay =
    data?.kind === 'run' && (data.state === 'running' || (data.state === 'approved' && data.startsAt === null));
  const blocks = message.blocks
    .filter(({ kind }) => kind !== 'code')
    .slice(0, data?.kind === 'explanation' ? WHY : undefined);
  return { ...rendered, message: { ...message, blocks, actions: [] }, data: isUnderWay && !isScreen ? null : data };
}
