/**
 * The console's chat adapter, which prints posts and edits as text or JSON lines and remembers the buttons of the last
 * card. An edit of an active run does not reprint the whole card: an interactive terminal redraws it in place, and
 * other outputs get one line per step from its thread.
 */
import type { Action } from '../../chat/message.ts';
import type { JsonOutput } from '../../json/data.ts';
import { isEnded } from '../../domain/run/run.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import type { Clock } from '../../ports/system.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { saveAttachments, saveStreamedFile } from './attachments.ts';
import { formatJsonLine } from './json-lines.ts';
import { createLiveCards, type LiveScreen } from './live-cards.ts';
import { renderCard, renderMessage, type Layout } from './render.ts';

export interface Output {
  /** Prints complete lines. `text` has no trailing newline. */
  print(text: string): void;
  /** Prints a line that the next output replaces. Falls back to `print` if the output cannot be redrawn. */
  progress(text: string): void;
  /** Absent if the output cannot be redrawn, as with a pipe. */
  readonly screen?: LiveScreen;
}

export interface ConsoleChat extends ChatPort {
  /** Returns button `n` (1-based) of the last printed card that has buttons. */
  button(n: number): Action | null;
}

export interface ConsoleChatOptions {
  readonly output: Output;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly json: boolean;
  /** Called for every message, because the terminal can be resized. */
  readonly layout: () => Layout;
  /** Directory for message attachments. If absent, attachments are listed by name but not saved. */
  readonly filesDirectory?: string;
}

interface PrintedCard {
  readonly thread: string | null;
  readonly rendered: RenderedMessage;
}

/** Number of recent cards kept for comparison with their edits. An edit of an older card prints the whole card. */
const MAX_REMEMBERED_CARDS = 200;

export function createConsoleChat(options: ConsoleChatOptions): ConsoleChat {
  const shown = new Map<string, PrintedCard>();
  const { screen } = options.output;
  const screenCards = screen === undefined ? null : createLiveCards({ ...options, screen });
  let last: { readonly id: string; readonly actions: readonly Action[] } | null = null;

  const remember = (id: string, thread: string | null, rendered: RenderedMessage): void => {
    shown.delete(id);
    shown.set(id, { thread, rendered });
    const oldest = shown.keys().next().value;
    if (shown.size > MAX_REMEMBERED_CARDS && oldest !== undefined) shown.delete(oldest);
  };

  const summaries: PrintedSummaries = { goodNews: new Set(), lastSummary: null };

  /** A number must press the button that the user sees, so a card that was not printed does not count. */
  const offerButtons = (id: string, actions: readonly Action[]): void => {
    if (actions.length > 0) last = { id, actions };
    else if (last?.id === id) last = null;
  };

  const deliver = (kind: 'post' | 'edit', address: Address, id: string, original: RenderedMessage): DeliveryResult => {
    const message = saveAttachments(original.message, original.files ?? [], options.filesDirectory ?? null);
    const rendered: RenderedMessage = { ...original, message };
    const before = shown.get(id) ?? null;
    const thread = kind === 'edit' ? (before?.thread ?? address.thread) : address.thread;
    remember(id, thread, rendered);
    if (options.json) {
      const to = { channel: address.channel, user: address.user };
      options.output.print(formatJsonLine({ at: options.clock.nowMs(), kind, id, thread, to, rendered }));
      offerButtons(id, message.actions);
    } else {
      const isEdit = kind === 'edit';
      const printed = { id, thread, rendered, before: isEdit ? before : null, isEdit };
      const isPrinted =
        screenCards?.isRedundant(printed) !== true &&
        (screenCards?.tryShow(printed) === true || printText(options, printed, summaries));
      if (isPrinted || message.actions.length === 0) offerButtons(id, message.actions);
    }
    return { kind: 'delivered', externalId: id };
  };

  return {
    platform: 'console',
    async post(address, rendered, nonce) {
      const isStreamed = rendered.streamedFile !== undefined;
      const saved = isStreamed ? await saveStreamedFile(rendered, options.filesDirectory ?? null) : rendered;
      return deliver('post', address, nonce, saved);
    },
    edit: (address, id, rendered) => Promise.resolve(deliver('edit', address, id, rendered)),
    button: (n) => last?.actions[n - 1] ?? null,
  };
}

interface CardUpdate extends PrintedCard {
  readonly before: PrintedCard | null;
  readonly isEdit: boolean;
}

interface PrintedSummaries {
  readonly goodNews: Set<string>;
  lastSummary: string | null;
}

/** Returns whether it printed the whole card. */
function printText(
  options: ConsoleChatOptions,
  { thread, rendered, before, isEdit }: CardUpdate,
  printed: PrintedSummaries,
): boolean {
  const { output } = options;
  const { goodNews } = printed;
  const layout = options.layout();
  // A run's card and its incident's card have the same summary.
  const printSummary = (summary: string): void => {
    if (printed.lastSummary !== summary) output.print(`  ${toVisibleLine(summary)}`);
    printed.lastSummary = summary;
  };
  if (rendered.message.blocks.length === 0) {
    output.progress(renderMessage(rendered.message, layout).join('\n'));
    return false;
  }
  if (isEdit && rendered.data === null) {
    if (rendered.interim === true) return false;
    const { summary } = rendered.message;
    // An incident's card returns to its all-clear after every later fault, where that would read as news.
    const isRepeated = rendered.message.tone === 'good' && goodNews.has(summary);
    if (rendered.message.tone === 'good') goodNews.add(summary);
    if (summary !== before?.rendered.message.summary && !isRepeated) printSummary(summary);
    return false;
  }
  if (before !== null && isProgress(before.rendered.data, rendered.data)) {
    const { isMilestone, summary } = rendered.message;
    if (isMilestone === true && summary !== before.rendered.message.summary) printSummary(summary);
    return false;
  }
  output.print(renderCard(rendered.message, thread, layout));
  return true;
}

/** Whether an edit only shows the progress of a run, and not that it has just ended, paused or been scheduled. */
function isProgress(before: JsonOutput | null, after: JsonOutput | null): boolean {
  if (after?.kind !== 'run') return false;
  if (before?.kind === 'run' && before.state === after.state) return true;
  return !isEnded(after.state) && after.state !== 'paused' && !(after.state === 'approved' && after.startsAt !== null);
}
