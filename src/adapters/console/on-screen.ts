/**
 * Cards on a screen, where one can take another's place: a trouble has one card. That of its incident gives way to the plan, the plan's
 * run is drawn where it stands as often as it changes, and printed once at its end. What is said of it besides is not shown, since the
 * card says it, and neither is what a button of the card would show.
 */
import type { Message } from '../../chat/message.ts';
import { describeSoFar } from '../../messages/cards/values.ts';
import type { Data } from '../../domain/json-output.ts';
import type { Rendered } from '../../ports/chat.ts';
import type { Clock } from '../../ports/system.ts';
import { renderCard, renderMessage, type Layout } from './render.ts';
import type { Screen } from './screen.ts';

export type LiveScreen = Pick<Screen, 'hold' | 'live' | 'print'>;

interface Said {
  readonly id: string;
  readonly thread: string | null;
  readonly rendered: Rendered;
  readonly isEdit: boolean;
}

/** Narrower than most windows, so that one may be made smaller while a card is drawn again and again. */
const LIVE_WIDTH = 64;
/** So that a run is seen to go on while nothing else changes: its time counts on. */
const TICK_MS = 1_000;

export interface ScreenCards {
  /** False for what is to be printed like anywhere else. */
  shows(said: Said): boolean;
}

interface ScreenCardsOptions {
  readonly screen: LiveScreen;
  readonly layout: () => Layout;
  readonly clock: Pick<Clock, 'nowMs'>;
}

export function createScreenCards(options: ScreenCardsOptions): ScreenCards {
  const { screen, layout } = options;
  /** Cards that have a button for what hangs in their thread. */
  const explained = new Set<string>();
  /** Threads with a plan that waits for approval. */
  const planned = new Set<string | null>();
  const runs = createRunningCards(options);

  function isSaidAlready({ id, thread, rendered: { data, interim }, isEdit }: Said): boolean {
    if (isEdit) return data === null && (planned.has(id) || runs.has(id));
    if (data?.kind === 'explanation') return thread !== null && explained.has(thread);
    return interim === true && runs.has(thread);
  }

  return {
    shows(said) {
      const { id, thread, rendered, isEdit } = said;
      const { message, data } = rendered;
      if (isSaidAlready(said)) return true;
      if (message.actions.some(({ command }) => command?.startsWith('explain '))) explained.add(id);
      if (data?.kind === 'plan') planned.add(thread);
      else if (isEdit) planned.delete(thread);

      if (data?.kind === 'plan') {
        screen.print(renderCard(message, null, layout()), thread ?? id);
        return true;
      }
      if (!isEdit && data === null && thread === null && message.blocks.length > 0) {
        screen.hold(id, renderCard(message, null, layout()));
        return true;
      }
      return runs.shows(said);
    },
  };
}

interface RunningCards extends ScreenCards {
  /** Whether the run in that thread goes on, or its end is what was said last. */
  has(thread: string | null): boolean;
}

function createRunningCards({ screen, layout, clock }: ScreenCardsOptions): RunningCards {
  const running = new Map<string, { readonly thread: string | null; readonly draw: () => readonly string[] }>();
  let ended: string | null | undefined;
  let ticking: NodeJS.Timeout | undefined;

  function tick(): void {
    for (const [id, { draw }] of running) screen.live(id, draw);
  }

  return {
    has: (thread) => thread === ended || [...running.values()].some((one) => one.thread === thread),
    shows({ id, thread, rendered: { message, data }, isEdit }) {
      if (isEdit && isUnderWay(data)) {
        const draw = (): readonly string[] => {
          const window = layout();
          const width = Math.min(window.width, LIVE_WIDTH);
          return ['', ...renderMessage(asOf(message, clock.nowMs()), { ...window, width })];
        };
        running.set(id, { thread, draw });
        ticking ??= setInterval(tick, TICK_MS).unref();
        screen.live(id, draw);
        return true;
      }
      ended = undefined;
      if (!running.delete(id)) return false;
      if (running.size === 0) {
        clearInterval(ticking);
        ticking = undefined;
      }
      screen.print(renderCard(message, null, layout()), id);
      ended = thread;
      return true;
    },
  };
}

/** Its spans that go on, as long as they are now. */
function asOf(message: Message, now: number): Message {
  const blocks = message.blocks.map((block) => {
    if (block.kind !== 'text') return block;
    const parts = block.parts.map((part) =>
      part.kind === 'plain' && part.since !== undefined ? { ...part, text: describeSoFar(now - part.since) } : part,
    );
    return { ...block, parts };
  });
  return { ...message, blocks };
}

function isUnderWay(data: Data | null): boolean {
  return data?.kind === 'run' && (data.state === 'running' || (data.state === 'approved' && data.startsAt === null));
}
