/**
 * Receives Discord interactions and dispatches them to Lockstep's command handling. Acknowledges each interaction
 * before any work starts, and shows the confirmation or input prompt that a button requires. Drops duplicate deliveries
 * within this process; Lockstep's database does the same across processes.
 */
import {
  MessageFlags,
  type ButtonInteraction,
  type ChatInputCommandInteraction,
  type Interaction,
  type ModalSubmitInteraction,
} from 'discord.js';
import type { Inbound } from '../../app/inbound/inbound.ts';
import type { ChatApi } from '../../app/inbound/chat-api.ts';
import type { Action } from '../../chat/message.ts';
import type { Log, Timers } from '../../ports/system.ts';
import { createBoundedMap, type BoundedMap } from '../chat-common/bounded-map.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { createPendingTasks } from '../chat-common/pending-tasks.ts';
import { createResponder, readModalFields, readCommandOptions, type RepliableInteraction } from './interactions.ts';
import { buildConfirmRow, parseConfirmation, parseCustomId, type ButtonStep } from './buttons.ts';
import { getErrorCode } from './errors.ts';
import { escapeLine } from './escape.ts';
import {
  readPromptText,
  buildPromptForm,
  buildCommandForm,
  buildTextForm,
  toFormArgs,
  toFormValues,
  parseFormSubmission,
  shouldOpenForm,
  withOptionalCluster,
} from './forms.ts';
import { toNote } from './note.ts';
import { toAddress, toPerson, type ChannelLocation } from './people.ts';
import { ERROR_CODES } from './error-codes.ts';
import type { Replies, Reply } from './replies.ts';
import { toAutocompleteChoices, fetchFormChoices, fetchSuggestions } from './suggestions.ts';
import { ASK } from './slash-commands.ts';
import type { Address } from '../../ports/chat.ts';

export interface ListenerDeps {
  readonly chatApi: ChatApi;
  readonly replies: Replies;
  readonly actions: BoundedMap<Action>;
  readonly log: Log;
  readonly timers: Timers;
  /** Aborted on shutdown, so that commands stop waiting for their results. */
  readonly stopping: AbortSignal;
  /** Whether commands from this server are accepted. */
  acceptsGuild(guildId: string): boolean;
  /** Resolves a channel ID to the channel and, for a thread, its parent. */
  resolveChannel(channelId: string): Promise<ChannelLocation>;
}

const OTHER_SERVER_MESSAGE =
  'Lockstep accepts commands only in the channels of its configured server. If this is the right server, set DISCORD_GUILD_ID to its ID.';

/** The work that remains after an interaction has been acknowledged. */
type Job = () => Promise<void>;

export interface Listener {
  receive(interaction: Interaction): void;
  /** Resolves when every acknowledged interaction has been answered. */
  drain(): Promise<void>;
}

export function createListener(deps: ListenerDeps): Listener {
  const seenIds = createBoundedMap<true>(1000);
  const pendingTasks = createPendingTasks();
  const handleInteraction = async (interaction: Interaction): Promise<void> => {
    try {
      const job = await acknowledge(deps, interaction);
      await job?.();
    } catch (error) {
      logFailure(deps.log, error);
    }
  };
  return {
    receive(interaction) {
      // Discord can deliver an interaction twice, for example after a resumed session.
      if (seenIds.has(interaction.id)) return;
      seenIds.set(interaction.id, true);
      pendingTasks.add(handleInteraction(interaction));
    },
    drain: () => pendingTasks.drain(),
  };
}

function logFailure(log: Log, error: unknown): void {
  const code = getErrorCode(error);
  if (code === ERROR_CODES.unknownInteraction) log.warn('interaction expired before it was acknowledged; ignoring it');
  else if (code === ERROR_CODES.acknowledged) log.info('interaction was already acknowledged; ignoring it');
  else log.error('failed to handle an interaction', { code }, error);
}

async function acknowledge(deps: ListenerDeps, interaction: Interaction): Promise<Job | null> {
  if (!isFromAcceptedGuild(deps, interaction)) return rejectOtherGuild(interaction);
  if (interaction.isAutocomplete()) {
    const command = interaction.options.getSubcommand(false) ?? '';
    const { name, value } = interaction.options.getFocused(true);
    const address = getCachedAddress(interaction);
    const request = { person: getSender(interaction), command, param: name, typed: value, address };
    await interaction.respond(toAutocompleteChoices(await fetchSuggestions(deps, request)));
    return null;
  }
  if (interaction.isChatInputCommand()) return handleCommand(deps, interaction);
  if (interaction.isMessageContextMenuCommand()) {
    return prepareDispatch(deps, interaction, { kind: 'note', note: toNote(interaction) }, 'defer');
  }
  if (interaction.isButton()) return handleButtonClick(deps, interaction);
  if (interaction.isModalSubmit()) return handleFormSubmit(deps, interaction);
  return null;
}

/** Choices and forms are due within 3 s, so the parent of a thread is taken only from the cache. */
function getCachedAddress({ channel, channelId }: Pick<ButtonInteraction, 'channel' | 'channelId'>): Address {
  return toAddress({ id: channelId, parentId: channel?.isThread() === true ? channel.parentId : null });
}

function isFromAcceptedGuild(deps: ListenerDeps, interaction: Interaction): boolean {
  return interaction.guildId !== null && interaction.member !== null && deps.acceptsGuild(interaction.guildId);
}

async function rejectOtherGuild(interaction: Interaction): Promise<null> {
  if (interaction.isAutocomplete()) await interaction.respond([]);
  else if (interaction.isRepliable())
    await interaction.reply({ content: OTHER_SERVER_MESSAGE, flags: MessageFlags.Ephemeral });
  return null;
}

function getSender(interaction: Pick<Interaction, 'user' | 'member' | 'guildId'>): ReturnType<typeof toPerson> {
  const { user, member, guildId } = interaction;
  const roles = member === null ? [] : member.roles;
  return toPerson({ userId: user.id, displayName: user.username, roles, guildId: guildId ?? '' });
}

async function handleCommand(deps: ListenerDeps, interaction: ChatInputCommandInteraction): Promise<Job | null> {
  const name = interaction.options.getSubcommand(false) ?? '';
  const command = deps.chatApi.commands.find((each) => each.name === name);
  const args = readCommandOptions(interaction.options.data);
  if (name === ASK.subcommand)
    return prepareDispatch(deps, interaction, { kind: 'line', text: String(args[ASK.option] ?? '') }, 'defer');
  if (command !== undefined && shouldOpenForm(command, args)) {
    // A modal must open within 3 s, so the parent of a thread is not looked up. The submission resolves it.
    const address = toAddress({ id: interaction.channelId, parentId: null });
    const choices = await fetchFormChoices(deps, command, { person: getSender(interaction), address });
    const shown = interaction.channel?.isThread() === true ? withOptionalCluster(command) : command;
    await interaction.showModal(buildCommandForm(shown, choices));
    return null;
  }
  // Dispatch unknown commands too. If Discord still offers a command that Lockstep does not have, the command parser
  // reports that and suggests a similar one.
  return prepareDispatch(deps, interaction, { kind: 'fields', command: name, fields: args }, 'defer');
}

async function handleButtonClick(deps: ListenerDeps, interaction: ButtonInteraction): Promise<Job | null> {
  const confirmation = parseConfirmation(interaction.customId);
  if (confirmation !== null && confirmation.user !== interaction.user.id) {
    await interaction.reply({ content: 'This confirmation is for another user.', flags: MessageFlags.Ephemeral });
    return null;
  }
  const step = confirmation?.next ?? parseCustomId(interaction.customId);
  const action = deps.actions.get(step.token);
  if (step.kind === 'confirm') return promptForConfirmation(interaction, step, action);
  if (step.kind === 'ask') {
    const label = getButtonLabel(interaction) ?? 'Lockstep';
    await interaction.showModal(
      buildPromptForm(step, action?.ask ?? { title: label, label: 'Reason', required: step.required }),
    );
    return null;
  }
  if (step.kind === 'form') {
    const request = { person: getSender(interaction), address: getCachedAddress(interaction), token: step.token };
    const form = await deps.chatApi.loadForm(request);
    if (form !== null) {
      await interaction.showModal(buildTextForm(form));
      return null;
    }
  }
  const message = interaction.message.flags.has(MessageFlags.Ephemeral) ? null : interaction.message.id;
  const body = { kind: 'press', token: step.token, message } as const;
  return prepareDispatch(deps, interaction, body, confirmation === null ? 'silent' : 'replace');
}

/**
 * Shows an ephemeral confirmation prompt. Its button also includes the user's ID, so that no other user can confirm.
 */
async function promptForConfirmation(
  interaction: ButtonInteraction,
  step: Extract<ButtonStep, { kind: 'confirm' }>,
  action: Action | undefined,
): Promise<null> {
  const label = action?.label ?? getButtonLabel(interaction) ?? 'Yes';
  const title = action?.confirm?.title ?? `${label}: are you sure?`;
  const lines = [`**${escapeLine(truncate(title, 200))}**`, escapeLine(truncate(action?.confirm?.text ?? '', 800))];
  await interaction.reply({
    content: lines.filter((line) => line !== '').join('\n'),
    components: [buildConfirmRow(interaction.user.id, step, label)],
    flags: MessageFlags.Ephemeral,
    allowedMentions: { parse: [] },
  });
  return null;
}

function getButtonLabel({ component }: ButtonInteraction): string | null {
  return 'label' in component ? (component.label ?? null) : null;
}

async function handleFormSubmit(deps: ListenerDeps, interaction: ModalSubmitInteraction): Promise<Job> {
  const submission = parseFormSubmission(interaction.customId);
  const fields = readModalFields(interaction);
  if (submission.kind === 'command') {
    const command = deps.chatApi.commands.find((each) => each.name === submission.name);
    const args = command === undefined ? {} : toFormArgs(command, fields);
    return prepareDispatch(deps, interaction, { kind: 'fields', command: submission.name, fields: args }, 'defer');
  }
  if (submission.kind === 'form')
    return prepareDispatch(deps, interaction, { ...submission, values: toFormValues(fields) }, 'defer');
  const token = submission.kind === 'press' ? submission.token : interaction.customId;
  // If the form was opened from a confirmation prompt, acknowledge by updating that prompt, which removes its button.
  const isFromConfirmation = interaction.isFromMessage() && interaction.message.flags.has(MessageFlags.Ephemeral);
  const body = { kind: 'press', token, text: readPromptText(fields) } as const;
  return prepareDispatch(deps, interaction, body, isFromConfirmation ? 'replace' : 'defer');
}

/**
 * How an interaction is acknowledged. `defer` shows an ephemeral placeholder message. `silent` shows nothing and is
 * used for clicks on a card. `replace` turns the confirmation prompt that the user just accepted into that placeholder.
 */
type AckMode = 'defer' | 'silent' | 'replace';

async function prepareDispatch(
  deps: ListenerDeps,
  interaction: RepliableInteraction,
  body: Inbound['body'],
  ackMode: AckMode,
): Promise<Job> {
  await sendAck(interaction, ackMode);
  const location = await deps.resolveChannel(interaction.channelId ?? '');
  const reply = deps.replies.open(
    { user: interaction.user.id, channel: location.id },
    createResponder(interaction),
    ackMode !== 'silent',
  );
  const inbound: Inbound = {
    deliveryId: interaction.id,
    person: getSender(interaction),
    address: toAddress(location),
    isChannelUnknown: location.isUnknown === true,
    body,
    detached: deps.stopping,
  };
  return async () => {
    const outcome = await deps.replies.within(reply, () => deps.chatApi.handle(inbound));
    if (outcome.kind !== 'duplicate') await finishReply(reply, body);
  };
}

async function sendAck(interaction: RepliableInteraction, ackMode: AckMode): Promise<void> {
  if (ackMode === 'silent' && 'deferUpdate' in interaction) {
    await interaction.deferUpdate();
    return;
  }
  if (ackMode === 'replace' && 'update' in interaction) {
    await interaction.update({ content: 'Confirmed.', components: [] });
    return;
  }
  await interaction.deferReply({ flags: MessageFlags.Ephemeral });
}

/**
 * Finishes the reply to an interaction. Adding a note to the timeline posts no card, so the user gets an explicit
 * confirmation.
 */
async function finishReply(reply: Reply, body: Inbound['body']): Promise<void> {
  if (body.kind !== 'note' || reply.hasReplied || !reply.isLive()) return reply.done();
  await reply.sendPrivately({ content: 'Added to the timeline.', embeds: [], components: [], files: [], omitted: [] });
}
