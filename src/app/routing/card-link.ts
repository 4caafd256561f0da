/**
 * Sends the user who made a request or decision a private link to its card, or the reason why the card has not been
 * posted yet. After a request, nothing is sent if the user can already see the card.
 */
import { message, text, type Part } from '../../chat/build.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { formatRunIdentity } from '../../messages/answers/decisions.ts';
import type { Card, CardSubject } from '../../ports/store.ts';
import { formatCardLocation } from '../../messages/answers/card-location.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { Run } from '../../domain/run/run.ts';

/** How long to wait for the card to be posted before replying without a link. */
const CARD_TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 250;

/**
 * Returns text that points the user to the card. Returns null if the card is already in view, and always at the
 * console, which prints every card.
 */
export async function findCardLink(ctx: CommandContext, subject: CardSubject): Promise<readonly Part[] | null> {
  const card = await waitForCard(ctx, subject);
  return card === null || isInView(ctx, card) ? null : fetchCardLink(ctx, card);
}

/** Tells the requester where to find the approval card of a new plan. */
export async function replyWithCardLink(ctx: CommandContext, run: Run): Promise<void> {
  const summary = `Planned ${formatRunIdentity(run)}. It is awaiting approval.`;
  const cards = ctx.deps.store.listCards({ kind: 'run', run: run.id });
  if (!cards.some(({ address }) => address.platform === ctx.address.platform))
    return replyWithLink(ctx, summary, [formatCardLocation({ at: 'no-channel', run: run.id })]);
  const link = await findCardLink(ctx, { kind: 'run', run: run.id });
  if (link !== null) await replyWithLink(ctx, summary, link);
}

/** Privately confirms a decision typed in a chat, which would otherwise get no visible reply where it was typed. */
export async function confirmDecision(ctx: CommandContext, run: RunId, summary: string): Promise<void> {
  if (ctx.address.platform === 'console') return;
  const card = await waitForCard(ctx, { kind: 'run', run });
  await replyWithLink(ctx, summary, card === null ? [] : await fetchCardLink(ctx, card));
}

/**
 * Adds a console card for a run that was requested elsewhere, so that a console user who acts on the run can follow it.
 */
export async function ensureConsoleCard(
  { deps, address }: Pick<CommandContext, 'deps' | 'address'>,
  run: RunId,
): Promise<void> {
  if (address.platform !== 'console') return;
  const subject = { kind: 'run', run } as const;
  const cards = deps.store.listCards(subject);
  if (cards.some((card) => card.address.platform === 'console' && card.address.channel === address.channel)) return;
  await deps.store.addCard({ id: deps.ids.messageId(), subject, address: { ...address, user: null }, parent: null });
}

function replyWithLink(ctx: CommandContext, summary: string, link: readonly Part[]): Promise<void> {
  return ctx.replyPrivately({ message: message(summary, 'neutral', [text(summary, ' ', ...link)]), data: null });
}

async function fetchCardLink({ deps }: CommandContext, card: Card): Promise<readonly Part[]> {
  const { address, externalId, lastFailure } = card;
  if (externalId === null) {
    return [formatCardLocation(lastFailure === null ? { at: 'on-its-way' } : { at: 'stuck', failure: lastFailure })];
  }
  const url = (await deps.chats.get(address.platform)?.linkTo?.(address, externalId)) ?? null;
  return [
    url === null
      ? formatCardLocation({ at: 'channel' })
      : { kind: 'link', text: formatCardLocation({ at: 'link' }), url },
  ];
}

/**
 * Waits until the public card on the user's platform is posted, fails to post or times out, and returns it. Returns
 * null if there is no such card, and always at the console.
 */
async function waitForCard({ deps, address, detached }: CommandContext, subject: CardSubject): Promise<Card | null> {
  if (address.platform === 'console') return null;
  for (let waited = 0; ; waited += POLL_INTERVAL_MS) {
    const cards = deps.store.listCards(subject);
    const card = cards.find((one) => one.address.platform === address.platform && one.address.user === null) ?? null;
    const isSettled = card === null || card.externalId !== null || card.lastFailure !== null;
    if (isSettled || waited >= CARD_TIMEOUT_MS) return card;
    if ((await deps.timers.sleep(POLL_INTERVAL_MS, detached)) === 'aborted') return card;
  }
}

/**
 * Whether the card is in the channel that the command came from and, if the command came from a thread, in that thread.
 */
function isInView({ deps, address }: CommandContext, card: Card): boolean {
  if (card.externalId === null || card.address.channel !== address.channel) return false;
  if (address.thread === null) return true;
  const root = card.parent === null ? null : deps.store.findCard(card.parent);
  return root?.externalId === address.thread;
}
