/**
 * Shows cards on a terminal that can redraw, so that each problem has a single card. The plan replaces the incident
 * card, and the run card is redrawn in place until it is printed a final time. Messages that repeat the card, or that
 * one of its buttons would show, are suppressed.
 */
import type { Message } from '../../chat/message.ts';
import type { JsonOutput } from '../../json/data.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Clock } from '../../ports/system.ts';
import { renderCard, renderMessage, type Layout } from './render.ts';
import type { Screen } from './screen.ts';
import { formatElapsed } from '../../text/time.ts';

export type LiveScreen = Pick<Screen, 'hold' | 'live' | 'print'>;

interface CardMessage {
  readonly id: string;
  readonly thread: string | null;
  readonly rendered: RenderedMessage;
  readonly isEdit: boolean;
}

/**
 * Maximum width, in columns, of a card that is redrawn in place. It is narrower than most windows, so that shrinking
 * the window does not break redrawing.
 */
const LIVE_WIDTH = 64;
/** Redraw interval, which keeps the elapsed time on a run's card counting while nothing else changes. */
const TICK_MS = 1_000;

export interface LiveCards {
  /** Whether the message must be suppressed. */
  isRedundant(card: CardMessage): boolean;
  /** Displays the message. Returns false if the caller should print it normally. */
  tryShow(card: CardMessage): boolean;
}

interface LiveCardsOptions {
  readonly screen: LiveScreen;
  readonly layout: () => Layout;
  readonly clock: Pick<Clock, 'nowMs'>;
}

export function createLiveCards(options: LiveCardsOptions): LiveCards {
  const { screen, layout } = options;
  /**
   * IDs of cards with an `explain` button. An explanation posted in such a card's thread is not printed, because the
   * button shows it on request.
   */
  const explained = new Set<string>();
  /** Threads that contain a plan awaiting approval. */
  const planned = new Set<string | null>();
  const runs = createRunningCards(options);

  function isRedundant({ id, thread, rendered: { data, interim }, isEdit }: CardMessage): boolean {
    if (isEdit) return data === null && (planned.has(id) || runs.has(id));
    if (data?.kind === 'explanation') return thread !== null && explained.has(thread);
    return interim === true && runs.has(thread);
  }

  return {
    isRedundant,
    tryShow(card) {
      const { id, thread, rendered, isEdit } = card;
      const { message, data } = rendered;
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
      return runs.tryShow(card);
    },
  };
}

interface RunningCards extends Pick<LiveCards, 'tryShow'> {
  /** Whether the run in this thread is active, or its final card was the last message printed. */
  has(thread: string | null): boolean;
}

function createRunningCards({ screen, layout, clock }: LiveCardsOptions): RunningCards {
  const running = new Map<string, { readonly thread: string | null; readonly draw: () => readonly string[] }>();
  let lastEndedThread: string | null | undefined;
  let ticker: NodeJS.Timeout | undefined;

  function tick(): void {
    for (const [id, { draw }] of running) screen.live(id, draw);
  }

  return {
    has: (thread) => thread === lastEndedThread || [...running.values()].some((one) => one.thread === thread),
    tryShow({ id, thread, rendered: { message, data }, isEdit }) {
      if (isEdit && isInProgress(data)) {
        const draw = (): readonly string[] => {
          const window = layout();
          const width = Math.min(window.width, LIVE_WIDTH);
          return ['', ...renderMessage(withElapsedTimes(message, clock.nowMs()), { ...window, width })];
        };
        running.set(id, { thread, draw });
        ticker ??= setInterval(tick, TICK_MS).unref();
        screen.live(id, draw);
        return true;
      }
      lastEndedThread = undefined;
      if (!running.delete(id)) return false;
      if (running.size === 0) {
        clearInterval(ticker);
        ticker = undefined;
      }
      screen.print(renderCard(message, null, layout()), id);
      lastEndedThread = thread;
      return true;
    },
  };
}

/** Returns the message with its elapsed-time parts updated to `now`. */
function withElapsedTimes(message: Message, now: number): Message {
  const blocks = message.blocks.map((block) => {
    if (block.kind !== 'text') return block;
    const parts = block.parts.map((part) =>
      part.kind === 'plain' && part.since !== undefined ? { ...part, text: formatElapsed(now - part.since) } : part,
    );
    return { ...block, parts };
  });
  return { ...message, blocks };
}

function isInProgress(data: JsonOutput | null): boolean {
  return data?.kind === 'run' && (data.state === 'running' || (data.state === 'approved' && data.startsAt === null));
}
