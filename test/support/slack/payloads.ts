/**
 * Builds the payloads that Slack sends to an app. Sources:
 * docs.slack.dev/interactivity/implementing-slash-commands#app_command_handling,
 * docs.slack.dev/reference/interaction-payloads/{block_actions,view,shortcuts},
 * docs.slack.dev/reference/events/{app_mention,app_home_opened}, and the types `SlashCommand`, `BlockAction`,
 * `ViewSubmitAction` and `MessageShortcut` in `@slack/bolt`.
 */
import { asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { serializeView } from './other-methods.ts';
import type { SlackMessage, SlackView } from './types.ts';
import { APP_ID, BOT, TEAM, serializeSlackMessage } from './world.ts';
import type { World } from './world.ts';

/** The verification token, which Slack has deprecated but still sends. */
const TOKEN = 'verification-token';

function responseUrl(world: World, origin: string, at: { channel: string; user: string; ts: string | null }): string {
  return `${origin}/response/${world.newResponseUrl(at)}`;
}

function getTeamId(world: World, id: string): string {
  return world.users.get(id)?.team ?? TEAM.id;
}

function serializeUserRef(world: World, id: string): Json {
  const name = world.users.get(id)?.name ?? id;
  return { id, username: name, name, team_id: getTeamId(world, id) };
}

function serializeChannelRef(world: World, id: string): Json {
  return { id, name: world.channels.get(id)?.name ?? 'directmessage' };
}

interface UserContext {
  readonly world: World;
  readonly origin: string;
  readonly user: string;
}

export function slashCommand(context: UserContext, channel: string, command: string, text: string): Json {
  const { world, origin, user } = context;
  return {
    token: TOKEN,
    team_id: getTeamId(world, user),
    team_domain: TEAM.domain,
    channel_id: channel,
    channel_name: world.channels.get(channel)?.name ?? 'directmessage',
    user_id: user,
    user_name: world.users.get(user)?.name ?? user,
    command,
    text,
    api_app_id: APP_ID,
    is_enterprise_install: 'false',
    response_url: responseUrl(world, origin, { channel, user, ts: null }),
    trigger_id: world.newTrigger(user),
  };
}

export interface FoundButton {
  readonly blockId: string;
  readonly element: Json;
}

/** Finds a button in the blocks by its visible label. */
export function findButton(blocks: readonly Json[], label: string): FoundButton | undefined {
  for (const block of blocks) {
    const elements = [...asList(block['elements']), block['accessory']].map(asJson);
    for (const element of elements) {
      const isButton = element['type'] === 'button' && asJson(element['text'])['text'] === label;
      if (isButton) return { blockId: asText(block['block_id']), element };
    }
  }
  return undefined;
}

export function listButtons(blocks: readonly Json[]): readonly string[] {
  return blocks
    .flatMap((block) => [...asList(block['elements']), block['accessory']].map(asJson))
    .filter((element) => element['type'] === 'button')
    .map((element) => String(asJson(element['text'])['text']));
}

function serializeAction(world: World, button: FoundButton): Json {
  const { element, blockId } = button;
  const { type, text, value, style, confirm } = element;
  const action_id = element['action_id'] ?? world.nextId('a');
  return { type, action_id, block_id: blockId, text, value, style, confirm, action_ts: world.nextTs() };
}

export function blockActions(context: UserContext, message: SlackMessage, button: FoundButton): Json {
  const { world, origin, user } = context;
  const isEphemeral = message.ephemeralTo !== null;
  const { channel, ts, thread } = message;
  return {
    type: 'block_actions',
    user: serializeUserRef(world, user),
    api_app_id: APP_ID,
    token: TOKEN,
    container: {
      type: 'message',
      message_ts: ts,
      channel_id: channel,
      is_ephemeral: isEphemeral,
      ...(thread === null ? {} : { thread_ts: thread }),
    },
    trigger_id: world.newTrigger(user),
    team: { id: TEAM.id, domain: TEAM.domain },
    enterprise: null,
    is_enterprise_install: false,
    channel: serializeChannelRef(world, channel),
    // Slack does not store ephemeral messages, so their payload has a container but no message.
    ...(isEphemeral ? {} : { message: serializeSlackMessage(message) }),
    state: { values: {} },
    response_url: responseUrl(world, origin, { channel, user, ts }),
    actions: [serializeAction(world, button)],
  };
}

/** Builds the payload for a button click in the App Home, which has no channel, message or response URL. */
export function homeActions(context: UserContext, view: SlackView, button: FoundButton): Json {
  return {
    type: 'block_actions',
    user: serializeUserRef(context.world, context.user),
    api_app_id: APP_ID,
    token: TOKEN,
    container: { type: 'view', view_id: view.id },
    trigger_id: context.world.newTrigger(context.user),
    team: { id: TEAM.id, domain: TEAM.domain },
    enterprise: null,
    is_enterprise_install: false,
    view: serializeView(view),
    actions: [serializeAction(context.world, button)],
  };
}

export function messageShortcut(context: UserContext, message: SlackMessage, callbackId: string): Json {
  const { world, origin, user } = context;
  const { channel, ts } = message;
  return {
    type: 'message_action',
    token: TOKEN,
    action_ts: world.nextTs(),
    team: { id: TEAM.id, domain: TEAM.domain },
    user: serializeUserRef(world, user),
    channel: serializeChannelRef(world, channel),
    is_enterprise_install: false,
    enterprise: null,
    callback_id: callbackId,
    trigger_id: world.newTrigger(user),
    response_url: responseUrl(world, origin, { channel, user, ts }),
    message_ts: ts,
    message: serializeSlackMessage(message),
  };
}

export function viewSubmission(context: UserContext, view: SlackView, values: Json): Json {
  return {
    type: 'view_submission',
    team: { id: TEAM.id, domain: TEAM.domain },
    user: serializeUserRef(context.world, context.user),
    api_app_id: APP_ID,
    token: TOKEN,
    trigger_id: context.world.newTrigger(context.user),
    view: { ...serializeView(view), state: { values } },
    response_urls: [],
    is_enterprise_install: false,
    enterprise: null,
  };
}

function eventCallback(world: World, event: Json): Json {
  return {
    token: TOKEN,
    team_id: TEAM.id,
    api_app_id: APP_ID,
    event,
    type: 'event_callback',
    event_id: world.nextId('Ev'),
    event_time: Math.floor(world.nowMs() / 1000),
    authorizations: [
      { enterprise_id: null, team_id: TEAM.id, user_id: BOT.user, is_bot: true, is_enterprise_install: false },
    ],
    is_ext_shared_channel: false,
    event_context: world.nextId('EC'),
  };
}

export function appMention(world: World, message: SlackMessage): Json {
  return eventCallback(world, {
    type: 'app_mention',
    user: message.user,
    text: message.text,
    ts: message.ts,
    team: getTeamId(world, message.user),
    user_team: getTeamId(world, message.user),
    channel: message.channel,
    event_ts: message.ts,
    ...(message.thread === null ? {} : { thread_ts: message.thread, parent_user_id: BOT.user }),
  });
}

export function appHomeOpened(world: World, user: string, channel: string): Json {
  const view = world.views.find((one) => one.kind === 'home' && one.user === user && one.open);
  return eventCallback(world, {
    type: 'app_home_opened',
    user,
    channel,
    tab: 'home',
    event_ts: world.nextTs(),
    ...(view === undefined ? {} : { view: serializeView(view) }),
  });
}

export function appUninstalled(world: World): Json {
  return eventCallback(world, { type: 'app_uninstalled', event_ts: world.nextTs() });
}
