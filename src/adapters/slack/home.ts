/**
 * Publishes a user's App Home tab, which shows cluster status and pending approvals, each time it is opened. Never
 * rejects.
 */
import type { ChatApi } from '../../app/inbound/chat-api.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Log } from '../../ports/system.ts';
import type { SlackApi } from './api.ts';
import { toDeliveryFailure } from './errors.ts';
import type { Json } from './json.ts';
import { HOME_LIMITS } from './limits.ts';
import { renderMessage } from './render.ts';
import { withMentionCommands } from './mention-commands.ts';
import type { Message } from '../../chat/message.ts';

function buildHomeView(message: Message): Json {
  return {
    type: 'home',
    blocks: renderMessage(withMentionCommands(message), null, { ...HOME_LIMITS, allowsTableBlock: false }).blocks,
  };
}

export async function publishHome(
  { api, log, chatApi }: { readonly api: SlackApi; readonly log: Log; readonly chatApi: ChatApi },
  person: Person,
): Promise<void> {
  try {
    const message = await chatApi.home(person);
    await api.call('views.publish', { user_id: person.id, view: buildHomeView(message) });
  } catch (error) {
    const { reason } = toDeliveryFailure(error);
    log.warn('failed to publish the Slack Home tab', { user: person.id, reason });
  }
}
