/**
 * Wraps discord.js interactions in the small interfaces that the rest of this adapter uses: reading command options and
 * form fields, and responding with the interaction token. Also converts Lockstep's payloads to the discord.js format.
 */
import {
  ApplicationCommandOptionType,
  MessageFlags,
  type ChatInputCommandInteraction,
  type CommandInteractionOption,
  type InteractionEditReplyOptions,
  type MessageComponentInteraction,
  type MessageContextMenuCommandInteraction,
  type ModalSubmitInteraction,
} from 'discord.js';
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { DiscordPayload } from './render.ts';
import type { InteractionResponder } from './replies.ts';

export type RepliableInteraction =
  | ChatInputCommandInteraction
  | MessageContextMenuCommandInteraction
  | MessageComponentInteraction
  | ModalSubmitInteraction;

const EPHEMERAL = MessageFlags.Ephemeral;

export function createResponder(interaction: RepliableInteraction): InteractionResponder {
  return {
    editReply: async (payload) => (await interaction.editReply(toReplyOptions(payload))).id,
    async followUp(payload, seenBy) {
      const options = toReplyOptions(payload);
      const sent = interaction.followUp(seenBy === 'person' ? { ...options, flags: EPHEMERAL } : options);
      return (await sent).id;
    },
    async editMessage(id, payload) {
      await interaction.webhook.editMessage(id, toReplyOptions(payload));
    },
    async deleteReply() {
      await interaction.deleteReply();
    },
  };
}

function toReplyOptions(
  payload: DiscordPayload,
): Pick<
  InteractionEditReplyOptions & { content: string },
  'content' | 'embeds' | 'components' | 'files' | 'allowedMentions'
> {
  return {
    content: payload.content,
    embeds: [...payload.embeds],
    components: [...payload.components],
    files: payload.files.map(({ name, bytes }) => ({ name, attachment: Buffer.from(bytes) })),
    allowedMentions: { parse: [] },
  };
}

/** Converts the subcommand's options, as parsed by discord.js, to command arguments. */
export function readCommandOptions(options: readonly CommandInteractionOption[]): Given {
  const [first] = options;
  const list = first?.type === ApplicationCommandOptionType.Subcommand ? (first.options ?? []) : options;
  return Object.fromEntries(
    list.flatMap(({ name, value }) => (value === undefined || value === null ? [] : [[name, value] as const])),
  );
}

type ModalFields = ReadonlyMap<string, string | readonly string[]>;

/** Reads the text inputs and selections of a submitted modal, keyed by field ID. */
export function readModalFields({ fields }: Pick<ModalSubmitInteraction, 'fields'>): ModalFields {
  const values = new Map<string, string | readonly string[]>();
  for (const [id, field] of fields.fields) {
    if ('value' in field && typeof field.value === 'string') values.set(id, field.value);
    else if ('values' in field) values.set(id, [...field.values]);
  }
  return values;
}
