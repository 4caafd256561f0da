/**
 * The context of one command: its user, its reply address and its dependencies. It posts and edits direct replies
 * (stored cards go through the outbox instead), and lets a handler wait for a run until the user detaches. A failed
 * delivery never fails the command.
 */
import type { RunId } from '../../domain/common/ids.ts';
import type { Person } from '../../domain/common/person.ts';
import { computeBackoffMs } from '../../domain/time/backoff.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import { recordCopies } from '../../ports/record-copies.ts';
import type { AppDeps } from './deps.ts';
import { UNBOUND, type Place } from './place.ts';

export interface CommandContext {
  readonly deps: AppDeps;
  readonly person: Person;
  /** The channel and thread that the command came from. */
  readonly address: Address;
  /** What that channel or thread belongs to. */
  readonly place: Place;
  /** The principals whom the command's text @-mentions. */
  readonly mentioned?: readonly string[];
  /** Fires when the user stops waiting (Ctrl-C at the console). The command's work continues in the background. */
  readonly detached: AbortSignal;
  /** Posts a reply, publicly unless `limitReplies` forbids it. Returns its ID, or null if it is private or has failed. */
  post(rendered: RenderedMessage, thread?: string | null): Promise<string | null>;
  /** Sends a reply that only the user can see, such as a permission error, an input error or a confirmation. */
  replyPrivately(rendered: RenderedMessage): Promise<void>;
  edit(id: string, rendered: RenderedMessage): Promise<void>;
  /** Records that this command acted on the run, so that the run's outcome affects the console's exit code. */
  trackRun(run: RunId): void;
  /** Records that the text of a report is stored. Otherwise it is returned to the user when the command ends. */
  confirmSaved?(): void;
  /** Records the packages for which a host update was refused, because the first cluster lacks their versions. */
  noteUntested?(names: readonly string[]): void;
}

export interface CommandContextOptions {
  readonly deps: AppDeps;
  readonly person: Person;
  readonly address: Address;
  readonly detached: AbortSignal;
  /** Fires when Lockstep begins to shut down. */
  readonly stopping?: AbortSignal;
  readonly trackRun: (run: RunId) => void;
  /** The message under which public replies are threaded if the command did not come from a thread. */
  readonly parentMessage?: string | null;
}

/** Total time for which the delivery of a reply is retried. */
const DELIVERY_TIMEOUT_MS = 60_000;
const INITIAL_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 8_000;

export function createCommandContext({
  deps,
  person,
  address,
  detached,
  stopping = new AbortController().signal,
  trackRun,
  parentMessage = null,
}: CommandContextOptions): CommandContext {
  const chat = requireChat(deps, address);
  const replyAddress = { ...address, thread: address.thread ?? parentMessage };
  async function replyPrivately(rendered: RenderedMessage): Promise<void> {
    const nonce = deps.ids.messageId();
    await deliverWithRetry(deps, [detached], () => chat.post({ ...address, user: person.id }, rendered, nonce));
  }
  /** A shutdown cannot wait out the rate limit of a channel, which does not apply to a private reply. */
  async function deliverPublicly(
    rendered: RenderedMessage,
    deliver: () => Promise<DeliveryResult>,
  ): Promise<DeliveryResult> {
    const delivery = await deliverWithRetry(deps, [detached, stopping], deliver);
    if (delivery.kind === 'retry' && stopping.aborted && rendered.interim !== true) await replyPrivately(rendered);
    return delivery;
  }
  async function post(rendered: RenderedMessage, thread: string | null): Promise<string | null> {
    const nonce = deps.ids.messageId();
    const delivery = await deliverPublicly(rendered, () => chat.post({ ...address, thread }, rendered, nonce));
    if (delivery.kind !== 'delivered') return null;
    await recordCopies(deps, rendered, { ...address, thread }, [delivery.externalId, ...(delivery.fileIds ?? [])]);
    return delivery.externalId;
  }
  return {
    deps,
    person,
    address: replyAddress,
    place: UNBOUND,
    detached,
    trackRun,
    post: (rendered, thread = replyAddress.thread) => post(rendered, thread),
    replyPrivately,
    async edit(id, rendered) {
      const delivery = await deliverPublicly(rendered, () => chat.edit(address, id, rendered));
      // The message to edit was deleted, so post the reply as a new message.
      if (delivery.kind === 'gone' && rendered.interim !== true) await post(rendered, address.thread);
    },
  };
}

function requireChat(deps: AppDeps, address: Address): ChatPort {
  const chat = deps.chats.get(address.platform);
  if (chat === undefined) throw new Error(`no chat adapter for ${address.platform}`);
  return chat;
}

/**
 * Retries a delivery with backoff for up to a minute, because platforms rate-limit busy channels. Replies are not
 * persisted, since the user can repeat the command.
 */
async function deliverWithRetry(
  deps: AppDeps,
  endsRetries: AbortSignal[],
  deliver: () => Promise<DeliveryResult>,
): Promise<DeliveryResult> {
  const deadline = deps.clock.monotonicMs() + DELIVERY_TIMEOUT_MS;
  let delivery = await deliver();
  for (let attempt = 0; delivery.kind === 'retry'; attempt += 1) {
    const delayMs = Math.max(delivery.afterMs, computeBackoffMs(attempt, INITIAL_BACKOFF_MS, MAX_BACKOFF_MS));
    if (deps.clock.monotonicMs() + delayMs > deadline) break;
    if ((await deps.timers.sleep(delayMs, AbortSignal.any(endsRetries))) === 'aborted') break;
    delivery = await deliver();
  }
  if (delivery.kind !== 'delivered') deps.log.warn('reply delivery failed', { reason: delivery.reason });
  return delivery;
}

export async function waitForRun(ctx: CommandContext, run: RunId): Promise<void> {
  if (ctx.detached.aborted) return;
  await raceWithAbort(ctx.deps.runs.settled(run), ctx.detached);
}
