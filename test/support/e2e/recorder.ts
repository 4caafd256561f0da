/** Records the messages sent through a chat port in posting order, each with all of its revisions. */
import type { ChatAdapter } from '../../../src/app/inbound/chat-api.ts';
import type { JsonOutput } from '../../../src/json/data.ts';
import type { Message } from '../../../src/chat/message.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../../src/ports/chat.ts';

export interface RecordedMessage {
  readonly id: string;
  readonly address: Address;
  /** Every revision of the message, oldest first. */
  readonly states: RenderedMessage[];
}

export interface Recorder {
  readonly messages: readonly RecordedMessage[];
  /** Returns the number of inbound events that have been fully handled. */
  readonly handled: () => number;
  port<T extends ChatPort>(chat: T): T;
  adapter(chat: ChatAdapter): ChatAdapter;
  /** Resolves once `count` inbound events have been fully handled. */
  untilHandled(count: number): Promise<void>;
}

export function createRecorder(): Recorder {
  const messages: RecordedMessage[] = [];
  const waiting = new Map<() => void, number>();
  let handled = 0;
  const record = (address: Address, rendered: RenderedMessage, delivery: DeliveryResult): DeliveryResult => {
    if (delivery.kind !== 'delivered') return delivery;
    const existing = messages.find(({ id }) => id === delivery.externalId);
    if (existing === undefined) messages.push({ id: delivery.externalId, address, states: [rendered] });
    else existing.states.push(rendered);
    return delivery;
  };
  const port = <T extends ChatPort>(chat: T): T => ({
    ...chat,
    post: async (address, rendered, nonce) => record(address, rendered, await chat.post(address, rendered, nonce)),
    edit: async (address, id, rendered) => record(address, rendered, await chat.edit(address, id, rendered)),
  });
  return {
    messages,
    handled: () => handled,
    port,
    adapter(chat) {
      return {
        ...port(chat),
        start: (api) =>
          chat.start({
            ...api,
            async handle(inbound) {
              try {
                return await api.handle(inbound);
              } finally {
                handled += 1;
                for (const [wake, count] of waiting) if (handled >= count) wake();
              }
            },
          }),
      };
    },
    untilHandled: (count) =>
      new Promise((resolve) => {
        if (handled >= count) resolve();
        else waiting.set(resolve, count);
      }),
  };
}

export function getLatestRevision({ states }: RecordedMessage): RenderedMessage {
  const last = states.at(-1);
  if (last === undefined) throw new Error('recorded message has no revisions');
  return last;
}

export function listRecordedData({ states }: RecordedMessage): readonly JsonOutput[] {
  return states.flatMap(({ data }) => (data === null ? [] : [data]));
}

/** Returns the newest message that has a button with this label. Throws if there is none. */
export function requireMessageWithButton(messages: readonly RecordedMessage[], label: string): RecordedMessage {
  const hasButton = (message: Message): boolean => message.actions.some((action) => action.label === label);
  const found = messages.findLast((each) => hasButton(getLatestRevision(each).message));
  if (found === undefined) throw new Error(`no message has the button ${label}`);
  return found;
}
