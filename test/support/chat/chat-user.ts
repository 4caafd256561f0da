/**
 * Simulates a Slack user without the Slack adapter: sends a command to the app and returns the messages that it would
 * post.
 */
import { setImmediate } from 'node:timers/promises';
import { COMMANDS } from '../../../commands/index.ts';
import type { AppDeps } from '../../../src/app/context/deps.ts';
import { createInbound } from '../../../src/app/inbound/inbound.ts';
import type { ChatPort, RenderedMessage } from '../../../src/ports/chat.ts';

export function createChatUser(deps: AppDeps): (line: string) => Promise<readonly RenderedMessage[]> {
  const posted: RenderedMessage[] = [];
  const chat: ChatPort = {
    platform: 'slack',
    post(_address, rendered) {
      posted.push(rendered);
      return Promise.resolve({ kind: 'delivered', externalId: String(posted.length) });
    },
    edit: (_address, externalId) => Promise.resolve({ kind: 'delivered', externalId }),
  };
  const timers = { sleep: () => setImmediate('elapsed' as const) };
  const clusters = deps.clusters.map((one) => ({
    ...one,
    channels: { ...one.channels, slack: one.channels.slack ?? 'C1' },
  }));
  const handle = createInbound({ ...deps, clusters, timers, chats: new Map([['slack', chat]]) }, COMMANDS);
  let deliveryCount = 0;
  return async (text) => {
    deliveryCount += 1;
    await handle({
      deliveryId: `asked-${deliveryCount}`,
      person: { platform: 'slack', id: 'U1', displayName: 'ada', groups: [], osUser: null },
      address: { platform: 'slack', channel: 'C1', user: null, thread: null },
      body: { kind: 'line', text },
      detached: new AbortController().signal,
    });
    return posted.splice(0);
  };
}
