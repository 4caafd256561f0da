/**
 * Simulates user actions in Discord: running a slash command, requesting autocomplete suggestions, clicking a button,
 * submitting a modal and using a message's context menu. Actions work only on what is currently registered and visible.
 * Payload sources: docs.discord.com/developers/interactions/receiving-and-responding and `APIInteraction` in
 * discord-api-types v10.
 */
import { asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { listInputs } from './check-forms.ts';
import { findCommand, findSlashCommand, buildCommandOptions } from './options.ts';
import type { OptionValues } from './options.ts';
import { toApiChannel, toApiMember, toApiMessage } from './shapes.ts';
import type {
  DiscordChannel,
  DiscordMessage,
  InitialResponse,
  Interaction,
  MessageRef,
  SentInteraction,
} from './types.ts';
import { APP_ID, GUILD_ID, addMessage, findMessage, permissionBits } from './world.ts';
import type { World } from './world.ts';

export interface DiscordControls {
  slash(user: string, channel: string, sub: string, options?: OptionValues): SentInteraction;
  /**
   * Requests suggestions for the partial text `typed` in `option`. `others` holds the options that are already filled
   * in.
   */
  autocomplete(
    user: string,
    channel: string,
    sub: string,
    option: string,
    typed: string,
    others?: OptionValues,
  ): SentInteraction;
  click(user: string, message: MessageRef, label: string): SentInteraction;
  /** Submits the modal most recently opened for this user. `values` is keyed by custom_id or by label. */
  submitModal(user: string, values: Readonly<Record<string, string>>): SentInteraction;
  contextMenu(user: string, message: MessageRef, name: string): SentInteraction;
  /** Posts a message as the given user. */
  say(user: string, channel: string, content: string): MessageRef;
}

export interface ControlOptions {
  readonly commandName: string;
  copies(): number;
}

/** Builds the `APIBaseInteraction` fields and those common to all guild interactions. */
function buildBaseInteraction(world: World, interaction: Interaction, channel: DiscordChannel): Json {
  const parent =
    channel.type === 1 ? {} : { guild_id: GUILD_ID, guild: { id: GUILD_ID, locale: 'en-US', features: [] } };
  return {
    id: interaction.id,
    application_id: APP_ID,
    type: interaction.type,
    token: interaction.token,
    version: 1,
    channel_id: channel.id,
    channel: { ...toApiChannel(world, channel), permissions: String(permissionBits(world, channel)) },
    member: { ...toApiMember(world, interaction.user), permissions: String(permissionBits(world, channel)) },
    app_permissions: String(permissionBits(world, channel)),
    locale: 'en-US',
    guild_locale: 'en-US',
    entitlements: [],
    authorizing_integration_owners: { 0: GUILD_ID },
    context: 0,
    attachment_size_limit: 10_485_760,
    ...parent,
  };
}

function findButton(message: DiscordMessage, label: string): Json {
  const buttons = message.components
    .flatMap((row) => asList(row['components']).map(asJson))
    .filter((one) => one['type'] === 2);
  const match = buttons.find((button) => button['label'] === label);
  const all = buttons.map((button) => asText(button['label'])).join(', ');
  if (match === undefined) throw new Error(`no such button; there are: ${all || 'none'}`);
  if (match['disabled'] === true) throw new Error(`${label} is disabled`);
  return match;
}

/** Builds the components of a modal submission, which mirror the modal's components and add the values. */
function fillModal(modal: Json, values: Readonly<Record<string, string>>): readonly Json[] {
  const unused = new Set(Object.keys(values));
  const filled = listInputs(modal).map(({ label, input, holder }, index) => {
    const id = asText(input['custom_id']);
    const key = id in values ? id : label;
    const preselected = (input['options'] as readonly Json[] | undefined)?.find((option) => option['default'] === true);
    const value = values[key] ?? asText((preselected ?? input)['value']);
    unused.delete(key);
    if (value === '' && input['required'] !== false)
      throw new Error(`Discord would not submit: "${label}" is required`);
    const min = Number(input['min_length'] ?? 0);
    const max = Number(input['max_length'] ?? 4000);
    if (input['type'] === 4 && value !== '' && (value.length < min || value.length > max))
      throw new Error(`"${label}": length`);
    const content = input['type'] === 3 ? { values: value === '' ? [] : [value] } : { value };
    const component = { type: input['type'], id: index + 1, custom_id: id, ...content };
    return holder === 18
      ? { type: 18, id: index + 10, component }
      : { type: 1, id: index + 10, components: [component] };
  });
  if (unused.size > 0) throw new Error(`no input ${[...unused].join(', ')}`);
  return filled;
}

export function createControls(world: World, options: ControlOptions): DiscordControls {
  function requireChannel(id: string): DiscordChannel {
    const channel = world.channels.get(id);
    if (channel === undefined) throw new Error(`no channel ${id}`);
    return channel;
  }

  function requireVisible(user: string, ref: MessageRef): DiscordMessage {
    const message = findMessage(world, ref.channel, ref.id);
    const hidden = message !== undefined && message.ephemeralTo !== null && message.ephemeralTo !== user;
    if (message === undefined || hidden) throw new Error(`${user} sees no message ${ref.id}`);
    return message;
  }

  function send(
    type: Interaction['type'],
    user: string,
    channelId: string,
    data: Json,
    source: DiscordMessage | null,
  ): SentInteraction {
    if (!world.users.has(user)) throw new Error(`no user ${user}`);
    const channel = requireChannel(channelId);
    const id = world.nextId();
    const token = `token-${id}`;
    const response = new Promise<InitialResponse>((answer) => {
      const interaction: Interaction = {
        id,
        token,
        type,
        user,
        channel: channelId,
        createdAtMs: world.nowMs(),
        source: source?.id ?? null,
        answer,
        answered: null,
        original: null,
        pending: false,
        modal: null,
      };
      world.interactions.set(id, interaction);
      const message = source !== null && type !== 2 ? { message: toApiMessage(world, source) } : {};
      const payload = { ...buildBaseInteraction(world, interaction, channel), data, ...message };
      for (let copy = 0; copy < options.copies(); copy += 1) world.dispatch('INTERACTION_CREATE', payload);
    });
    return { id, token, response };
  }

  function commandData(command: Json, inner: readonly Json[]): Json {
    return {
      id: command['id'],
      name: command['name'],
      type: command['type'],
      guild_id: command['guild_id'],
      options: inner,
    };
  }

  return {
    slash(user, channel, sub, values = {}) {
      const command = findSlashCommand(world, options.commandName, sub);
      return send(
        2,
        user,
        channel,
        commandData(command, buildCommandOptions(command, sub, { values, focused: null })),
        null,
      );
    },
    autocomplete(user, channel, sub, option, typed, others = {}) {
      const command = findSlashCommand(world, options.commandName, sub);
      const values = { ...others, [option]: typed };
      return send(
        4,
        user,
        channel,
        commandData(command, buildCommandOptions(command, sub, { values, focused: option })),
        null,
      );
    },
    click(user, ref, label) {
      const message = requireVisible(user, ref);
      const button = findButton(message, label);
      return send(3, user, ref.channel, { component_type: 2, custom_id: button['custom_id'], id: 1 }, message);
    },
    submitModal(user, values) {
      const opener = [...world.interactions.values()].findLast((one) => one.user === user && one.answered === 'modal');
      if (opener?.modal === undefined || opener.modal === null) throw new Error(`${user} has no open form`);
      const { modal } = opener;
      const data = { custom_id: modal['custom_id'], components: fillModal(modal, values) };
      opener.modal = null;
      const source = world.messages.find((message) => message.id === opener.source && !message.deleted) ?? null;
      return send(5, user, opener.channel, data, source);
    },
    contextMenu(user, ref, name) {
      const message = requireVisible(user, ref);
      const { id, type, guild_id } = findCommand(world, 3, name);
      const resolved = { messages: { [message.id]: toApiMessage(world, message) } };
      return send(2, user, ref.channel, { id, name, type, guild_id, target_id: message.id, resolved }, message);
    },
    say(user, channel, content) {
      requireChannel(channel);
      const message = addMessage(world, { channel, author: user, content });
      world.dispatch('MESSAGE_CREATE', { ...toApiMessage(world, message), guild_id: GUILD_ID });
      return { channel, id: message.id };
    },
  };
}
