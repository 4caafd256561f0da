/** Somebody who types in Slack, over the app alone: what would be posted comes back. */
import { setImmediate } from 'node:timers/promises';
import { COMMANDS } from '../../commands/index.ts';
import type { AppDeps } from '../../src/app/context/deps.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import type { ChatPort, RenderedMessage } from '../../src/ports/chat.ts';

export function createAsker(deps: AppDeps): (line: string) => Promise<readonly RenderedMessage[]> {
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
  const handle = createInbound({ ...deps, timers, chats: new Map([['slack', chat]]) }, COMMANDS);
  let asked = 0;
  return async (text) => {
    asked += 1;
    await handle({
      deliveryId: `asked-${asked}`,
      person: { platform: 'slack', id: 'U1', displayName: 'ada', groups: [], osUser: null },
      address: { platform: 'slack', channel: 'C1', user: null, thread: null },
      body: { kind: 'line', text },
      detached: new AbortController().signal,
    });
    return posted.splice(0);
  };
}
