/**
 * One private line to whoever asked for something, or decided it: where its card is, with the link; or why the channel doesn't have it
 * yet, in words that somebody can act on. Silent where the person looks at the card anyway.
 */
import { message, text, type Part } from '../../chat/build.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Card, CardSubject } from '../../ports/store.ts';
import { waitsForApprovalWords, whereWords } from '../../messages/answers/where.ts';
import type { Call } from './command-context.ts';

/** How long a card may take to be there before it is spoken of without a link, in ms. */
const PATIENCE_MS = 5_000;
const STEP_MS = 250;

/** Null where the card stands in front of the person, and at the console, which shows all of them. */
export async function findPlaceWords(call: Call, subject: CardSubject): Promise<readonly Part[] | null> {
  const card = await findShown(call, subject);
  return card === null || (await isInView(call, card)) ? null : placeWords(call, card);
}

/** After a recovery was asked for. */
export async function tellWhere(call: Call, run: RunId): Promise<void> {
  const place = await findPlaceWords(call, { kind: 'run', run });
  if (place !== null) await tell(call, waitsForApprovalWords(run), place);
}

/** After a typed decision, which leaves no trace where it was typed. */
export async function confirmDecision(call: Call, run: RunId, words: string): Promise<void> {
  const card = await findShown(call, { kind: 'run', run });
  if (card !== null) await tell(call, words, await placeWords(call, card));
}

/** A run that was asked for elsewhere has no card at the console: from the moment that somebody there decides over it, it has one. */
export async function showAtConsole({ deps, address }: Call, run: RunId): Promise<void> {
  if (address.platform !== 'console') return;
  const subject = { kind: 'run', run } as const;
  const cards = await deps.store.listCards(subject);
  if (cards.some((card) => card.address.platform === 'console' && card.address.channel === address.channel)) return;
  await deps.store.addCard({ id: deps.ids.messageId(), subject, address: { ...address, user: null }, parent: null });
}

function tell(call: Call, words: string, place: readonly Part[]): Promise<void> {
  return call.tell({ message: message(words, 'neutral', [text(words, ' ', ...place)]), data: null });
}

async function placeWords({ deps }: Call, card: Card): Promise<readonly Part[]> {
  const { address, externalId, lastFailure } = card;
  if (externalId === null) {
    return [whereWords(lastFailure === null ? { at: 'on-its-way' } : { at: 'stuck', failure: lastFailure })];
  }
  const url = (await deps.chats.get(address.platform)?.linkTo?.(address, externalId)) ?? null;
  return [url === null ? whereWords({ at: 'channel' }) : { kind: 'link', text: whereWords({ at: 'link' }), url }];
}

/** The card on the person's own platform, once it is there, or could not be posted. Null at the console, which shows all of it. */
async function findShown({ deps, address, detached }: Call, subject: CardSubject): Promise<Card | null> {
  if (address.platform === 'console') return null;
  for (let waited = 0; ; waited += STEP_MS) {
    const cards = await deps.store.listCards(subject);
    const card = cards.find((one) => one.address.platform === address.platform && one.address.user === null) ?? null;
    const isSettled = card === null || card.externalId !== null || card.lastFailure !== null;
    if (isSettled || waited >= PATIENCE_MS) return card;
    if ((await deps.timers.sleep(STEP_MS, detached)) === 'aborted') return card;
  }
}

/** In the same channel, and there at its root or in the thread where one asked. */
async function isInView({ deps, address }: Call, card: Card): Promise<boolean> {
  if (card.externalId === null || card.address.channel !== address.channel) return false;
  if (address.thread === null) return true;
  const root = card.parent === null ? null : await deps.store.findCard(card.parent);
  return root?.externalId === address.thread;
}
