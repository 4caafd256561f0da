/**
 * Simulates user actions in Slack: running a command, mentioning the bot, clicking a button and answering its
 * confirmation dialog, submitting a modal, using a shortcut and opening the App Home. Actions work only on what the
 * user can currently see.
 */
import { asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { checkMessage } from './check-message.ts';
import {
  appHomeOpened,
  appMention,
  appUninstalled,
  blockActions,
  findButton,
  homeActions,
  listButtons,
  messageShortcut,
  slashCommand,
  viewSubmission,
} from './payloads.ts';
import type { FoundButton } from './payloads.ts';
import type { Delivery, MessageRef, SlackView } from './types.ts';
import { BOT, addMessage, findMessage } from './world.ts';
import type { World } from './world.ts';

interface ShownConfirm {
  readonly title: string;
  readonly text: string;
  readonly confirm: string;
  readonly deny: string;
}

interface Click {
  /** The confirmation dialog that Slack showed, or null if the button has none. */
  readonly confirm: ShownConfirm | null;
  /** Null if the user chose "deny" in the confirmation dialog. */
  readonly delivery: Delivery | null;
}

export interface SlackControls {
  command(user: string, channel: string, text: string): Delivery;
  /** Posts `@bot text` as the given user. `thread` is the ts of a root message. */
  mention(user: string, channel: string, text: string, thread?: string): Delivery & { readonly ts: string };
  click(user: string, message: MessageRef, label: string, answer?: 'confirm' | 'deny'): Click;
  clickHome(user: string, label: string, answer?: 'confirm' | 'deny'): Click;
  /** Submits the modal that is open for the user. `values` is keyed by block id or by visible label. */
  submitView(user: string, values: Readonly<Record<string, string>>): Delivery;
  shortcut(user: string, message: MessageRef, callbackId: string): Delivery;
  openHome(user: string): Delivery;
  /** Simulates an admin removing the app from the workspace, by sending the `app_uninstalled` event. */
  uninstall(): Delivery;
  /** Posts a message as the given user. No event is sent, because the bot has no history scope. */
  say(user: string, channel: string, text: string, thread?: string): MessageRef;
}

export interface ControlOptions {
  readonly commandName: string;
  origin(): string;
  deliver(kind: Delivery['kind'], payload: Json): Delivery;
}

function readConfirm(element: Json): ShownConfirm | null {
  if (element['confirm'] === undefined) return null;
  const dialog = asJson(element['confirm']);
  const read = (key: string): string => asText(asJson(dialog[key])['text']);
  return { title: read('title'), text: read('text'), confirm: read('confirm'), deny: read('deny') };
}

/** Builds the `ViewStateValue` of one input. */
function buildInputState(element: Json, value: string): Json {
  if (element['type'] === 'plain_text_input') return { type: 'plain_text_input', value: value === '' ? null : value };
  const options = asList(element['options']).map(asJson);
  const chosen = options.find((option) => option['value'] === value || asJson(option['text'])['text'] === value);
  if (chosen === undefined) throw new Error(`no option ${value}`);
  return { type: element['type'], selected_option: chosen };
}

function fillView(view: SlackView, values: Readonly<Record<string, string>>): Json {
  const inputs = asList(view.view['blocks'])
    .map(asJson)
    .filter((block) => block['type'] === 'input');
  const unused = new Set(Object.keys(values));
  const filled: Record<string, Json> = {};
  for (const input of inputs) {
    const blockId = asText(input['block_id']);
    const label = asText(asJson(input['label'])['text']);
    const element = asJson(input['element']);
    const key = blockId in values ? blockId : label;
    const value = values[key];
    unused.delete(key);
    const initial = asText(asJson(element['initial_option'])['value']) || asText(element['initial_value']);
    if (value === undefined && input['optional'] !== true && initial === '') {
      throw new Error(`Slack would not submit: "${label}" is required`);
    }
    const empty = {
      type: element['type'],
      ...(element['type'] === 'plain_text_input' ? { value: null } : { selected_option: null }),
    };
    const text = value ?? initial;
    filled[blockId] = { [asText(element['action_id'])]: text === '' ? empty : buildInputState(element, text) };
  }
  if (unused.size > 0) throw new Error(`no input ${[...unused].join(', ')}`);
  return filled;
}

export function createControls(world: World, options: ControlOptions): SlackControls {
  const requireUserContext = (user: string): { world: World; origin: string; user: string } => {
    if (!world.users.has(user)) throw new Error(`no user ${user}`);
    return { world, origin: options.origin(), user };
  };

  function requireVisible(user: string, ref: MessageRef): NonNullable<ReturnType<typeof findMessage>> {
    const message = findMessage(world, ref.channel, ref.ts);
    const hidden = message !== undefined && message.ephemeralTo !== null && message.ephemeralTo !== user;
    if (message === undefined || message.deleted || hidden) throw new Error(`${user} sees no message ${ref.ts}`);
    return message;
  }

  function clickButton(
    found: FoundButton | undefined,
    labels: readonly string[],
    answer: string,
    send: (b: FoundButton) => Json,
  ): Click {
    if (found === undefined) throw new Error(`no such button; there are: ${labels.join(', ') || 'none'}`);
    const confirm = readConfirm(found.element);
    if (confirm !== null && answer === 'deny') return { confirm, delivery: null };
    return { confirm, delivery: options.deliver('interactive', send(found)) };
  }

  /** Posts the message contained in a command's acknowledgment, if there is one. */
  async function showAck(delivery: Delivery, user: string, channel: string): Promise<void> {
    const ack = await delivery.ack;
    if (ack.kind !== 'acked' || ack.body['text'] === undefined) return;
    for (const { kind, detail } of checkMessage(ack.body, world.policy)) world.violate(kind, 'ack', detail);
    const ephemeralTo = ack.body['response_type'] === 'in_channel' ? null : user;
    const blocks = asList(ack.body['blocks']).map(asJson);
    addMessage(world, { channel, user: BOT.user, text: asText(ack.body['text']), blocks, ephemeralTo });
  }

  /**
   * Closes the modal after the acknowledgment, unless it has `response_action: errors`. Error keys must be block ids of
   * the modal.
   */
  async function closeAfter(delivery: Delivery, view: SlackView): Promise<void> {
    const ack = await delivery.ack;
    if (ack.kind !== 'acked') return;
    if (ack.body['response_action'] !== 'errors') view.open = false;
    const ids = asList(view.view['blocks']).map((block) => asJson(block)['block_id']);
    for (const key of Object.keys(asJson(ack.body['errors']))) {
      if (!ids.includes(key)) world.violate('view', 'ack', `errors for an unknown block ${key}`);
    }
    world.signal.changed();
  }

  function say(user: string, channel: string, text: string, thread?: string): MessageRef {
    if (!world.channels.has(channel)) throw new Error(`no channel ${channel}`);
    return addMessage(world, { channel, user, text, thread: thread ?? null });
  }

  return {
    command(user, channel, text) {
      const delivery = options.deliver(
        'slash_commands',
        slashCommand(requireUserContext(user), channel, options.commandName, text),
      );
      void showAck(delivery, user, channel);
      return delivery;
    },
    mention(user, channel, text, thread) {
      requireUserContext(user);
      const { ts } = say(user, channel, `<@${BOT.user}> ${text}`, thread);
      return { ...options.deliver('events_api', appMention(world, requireVisible(user, { channel, ts }))), ts };
    },
    click(user, ref, label, answer = 'confirm') {
      const message = requireVisible(user, ref);
      const found = findButton(message.blocks, label);
      return clickButton(found, listButtons(message.blocks), answer, (button) =>
        blockActions(requireUserContext(user), message, button),
      );
    },
    clickHome(user, label, answer = 'confirm') {
      const view = world.views.find((one) => one.kind === 'home' && one.user === user && one.open);
      if (view === undefined) throw new Error(`${user} has no App Home`);
      const blocks = asList(view.view['blocks']).map(asJson);
      return clickButton(findButton(blocks, label), listButtons(blocks), answer, (button) =>
        homeActions(requireUserContext(user), view, button),
      );
    },
    submitView(user, values) {
      const view = world.views.findLast((one) => one.kind === 'modal' && one.user === user && one.open);
      if (view === undefined) throw new Error(`${user} has no open form`);
      const delivery = options.deliver(
        'interactive',
        viewSubmission(requireUserContext(user), view, fillView(view, values)),
      );
      void closeAfter(delivery, view);
      return delivery;
    },
    shortcut(user, ref, callbackId) {
      return options.deliver(
        'interactive',
        messageShortcut(requireUserContext(user), requireVisible(user, ref), callbackId),
      );
    },
    openHome(user) {
      requireUserContext(user);
      return options.deliver('events_api', appHomeOpened(world, user, `D${user}`));
    },
    uninstall: () => options.deliver('events_api', appUninstalled(world)),
    say,
  };
}
