/**
 * Posting and editing: where a message goes (channel, thread, one person), and what Discord's answer means. Owns that what stands
 * there is what was sent, and the other ways to tell people. Resolves, never rejects.
 */
import type { Action } from '../../chat/message.ts';
import type { Address, Delivery, Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBounded, type Bounded } from '../chat-common/bounded.ts';
import type { Api } from './api.ts';
import { bodyOf, referenceOf, saysTheSame, uniqueOf } from './body.ts';
import { codeOf, failureOf, isRefused, wayRound } from './errors.ts';
import type { Attempt } from '../../messages/discord/refusals.ts';
import { sendFitting } from './fitting.ts';
import { CODES } from './refusals.ts';
import { renderPayload } from './render.ts';
import type { Replies } from './replies.ts';
import { createThreads, type Spot, type Threads } from './threads.ts';
import { createWaysRound, type WaysRound } from './fallback.ts';

export interface Delivering {
  post(address: Address, rendered: Rendered, nonce: string): Promise<Delivery>;
  edit(address: Address, externalId: string, rendered: Rendered): Promise<Delivery>;
  linkTo(address: Address, externalId: string): Promise<string | null>;
}

export interface DeliverDeps {
  readonly api: Api;
  readonly replies: Replies;
  readonly log: Log;
  /** The buttons shown lately, by token: their questions are asked at the click. */
  readonly actions: Bounded<Action>;
}

const MOST_KNOWN = 2000;

export function createDelivering(deps: DeliverDeps): Delivering {
  const spots = createBounded<Spot>(MOST_KNOWN);
  const threads = createThreads({ api: deps.api, log: deps.log, spots });
  const state: State = { ...deps, spots, threads, round: createWaysRound({ ...deps, spots }) };
  return {
    post: (address, rendered, nonce) => post(state, address, rendered, nonce),
    edit: (address, id, rendered) => edit(state, address, id, rendered),
    async linkTo(address, id) {
      const channel = spots.get(id)?.channel ?? address.thread ?? address.channel;
      const home = await deps.api.getChannel(address.channel).catch(() => null);
      const guild = home !== null && 'guild_id' in home ? home.guild_id : undefined;
      return guild === undefined ? null : `https://discord.com/channels/${guild}/${channel}/${id}`;
    },
  };
}

interface State extends DeliverDeps {
  readonly spots: Bounded<Spot>;
  readonly threads: Threads;
  readonly round: WaysRound;
}

async function post(state: State, address: Address, rendered: Rendered, nonce: string): Promise<Delivery> {
  remember(state, rendered);
  const said = address.user === null ? null : await state.round.whisper(address, rendered);
  const calls = address.user === null ? (rendered.calls ?? []) : [`discord:${address.user}`];
  return said ?? postOpen(state, address, rendered, { nonce, calls });
}

interface Manner {
  readonly nonce: string;
  /** Principals who are called by it. */
  readonly calls: readonly string[];
}

async function postOpen(state: State, address: Address, rendered: Rendered, manner: Manner): Promise<Delivery> {
  const attempt = { what: 'post', channel: address.channel, thread: address.thread } as const;
  try {
    const id = await sendFitting({ log: state.log, attempt }, rendered, (less) =>
      state.threads.into(address, less.message.summary, (channel, under) =>
        send(state, less, { channel, under, manner }),
      ),
    );
    state.replies.current()?.published();
    return { kind: 'delivered', externalId: id };
  } catch (error) {
    return otherwise(state, error, { address, rendered, attempt });
  }
}

interface Spotted {
  readonly channel: string;
  readonly under: string | null;
  readonly manner: Manner;
}

async function send(state: State, rendered: Rendered, { channel, under, manner }: Spotted): Promise<string> {
  const payload = renderPayload(rendered);
  const body = bodyOf(payload, manner.calls);
  const sent = await state.api.createMessage(
    channel,
    { ...body, ...uniqueOf(manner.nonce), ...referenceOf(under) },
    payload.files,
  );
  state.spots.set(sent.id, { channel, summary: rendered.message.summary });
  // The answer to an earlier attempt was lost, and the card has changed since.
  if (!saysTheSame(sent, { ...body, embeds: payload.embeds })) {
    await state.api.editMessage(channel, sent.id, body, payload.files);
  }
  return sent.id;
}

async function edit(state: State, address: Address, id: string, rendered: Rendered): Promise<Delivery> {
  remember(state, rendered);
  const changed = await state.round.edit(id, rendered);
  if (changed !== null) return changed;
  // When the token has died, a new message in the channel takes the place of the private one.
  const person = state.round.personOf(id);
  if (person !== null)
    return postOpen(state, address, rendered, { nonce: `${id}:again`, calls: [`discord:${person}`] });
  const attempt = { what: 'edit', channel: address.channel, thread: address.thread } as const;
  const known = state.spots.get(id)?.channel;
  const places = known === undefined ? [...new Set([address.thread ?? address.channel, address.channel])] : [known];
  let last: unknown = null;
  for (const channel of places) {
    try {
      await sendFitting({ log: state.log, attempt }, rendered, (less) => editAt(state, channel, id, less));
      state.spots.set(id, { channel, summary: rendered.message.summary });
      return { kind: 'delivered', externalId: id };
    } catch (error) {
      last = error;
      if (channel !== address.channel && isClosedThread(error)) return moveOut(state, address, id, rendered);
      const code = codeOf(error);
      // It may stand in the channel: a thread that could not be used is answered there.
      if (code !== CODES.unknownMessage && code !== CODES.unknownChannel) break;
    }
  }
  return otherwise(state, last, { address, rendered, attempt });
}

/** Without Manage Threads nobody may change anything there: https://discord.com/developers/docs/topics/threads#locked-threads */
function isClosedThread(error: unknown): boolean {
  const code = codeOf(error);
  return code === CODES.missingPermissions || (wayRound(error) === 'channel' && failureKind(error) === 'blocked');
}

function failureKind(error: unknown): Delivery['kind'] {
  return failureOf(error, { what: 'edit', channel: '', thread: null }).kind;
}

/** The card goes on in the channel. */
function moveOut(state: State, address: Address, id: string, rendered: Rendered): Promise<Delivery> {
  state.log.warn('a thread takes no changes any more; its card goes on in the channel', { thread: address.thread });
  return postOpen(state, { ...address, thread: null }, rendered, { nonce: `${id}:moved`, calls: [] });
}

function editAt(state: State, channel: string, id: string, rendered: Rendered): Promise<unknown> {
  const payload = renderPayload(rendered);
  return state.threads.awake(channel, () => state.api.editMessage(channel, id, bodyOf(payload), payload.files));
}

interface Refused {
  readonly address: Address;
  readonly rendered: Rendered;
  readonly attempt: Attempt;
}

/** What the refusal means, unless people can be told another way. */
async function otherwise(state: State, error: unknown, { address, rendered, attempt }: Refused): Promise<Delivery> {
  const failure = failureOf(error, attempt);
  const { log } = state;
  if (codeOf(error) === CODES.badForm)
    log.error('Discord refused the form of a message', { channel: attempt.channel }, error);
  if (wayRound(error) !== 'answer' && (attempt.what === 'edit' || !isRefused(error))) return failure;
  try {
    return (await state.round.answer(address, rendered, failure.reason)) ?? failure;
  } catch (second) {
    log.warn('nobody could be told of it directly', { code: codeOf(second) });
    return failure;
  }
}

function remember(state: State, { message }: Rendered): void {
  for (const action of message.actions) {
    if (action.confirm !== null || action.ask !== undefined) state.actions.set(action.token, action);
  }
}
