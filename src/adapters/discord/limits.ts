/**
 * Discord's limits, each with a link to its documentation. Used by the renderer, forms, command registration and the
 * tests that validate payloads. Lengths are measured in UTF-16 code units, which is never less than the code point
 * count that Discord uses.
 */

/** https://discord.com/developers/docs/resources/message#create-message and #embed-object-embed-limits */
export const MESSAGE_LIMITS = {
  content: 2000,
  embeds: 10,
  embedTitle: 256,
  embedDescription: 4096,
  embedFields: 25,
  embedFieldName: 256,
  embedFieldValue: 1024,
  embedFooter: 2048,
  /** Combined length of the titles, descriptions, fields, footers and authors of all embeds in a message. */
  embedsTotal: 6000,
  files: 10,
  nonce: 25,
} as const;

/** https://discord.com/developers/docs/components/reference */
export const COMPONENT_LIMITS = {
  rows: 5,
  buttonsPerRow: 5,
  buttonLabel: 80,
  customId: 100,
  modalTitle: 45,
  modalParts: 5,
  label: 45,
  labelDescription: 100,
  textInput: 4000,
  placeholder: 100,
  selectOptions: 25,
  selectOptionLabel: 100,
  selectOptionValue: 100,
} as const;

/** https://discord.com/developers/docs/interactions/application-commands#application-command-object */
export const COMMAND_LIMITS = {
  name: 32,
  description: 100,
  /** Maximum number of subcommands per command, and of options per subcommand. */
  options: 25,
  choices: 25,
  choiceName: 100,
  choiceValue: 100,
} as const;

/** Maximum file size on a server without boosts: https://discord.com/developers/docs/reference#uploading-files */
export const MAX_FILE_BYTES = 10 * 1024 * 1024;

/** https://discord.com/developers/docs/topics/threads and https://discord.com/developers/docs/resources/channel#start-thread-from-message */
export const THREAD_LIMITS = { name: 100, archiveMinutes: 1440 } as const;

/**
 * An interaction must be acknowledged within 3 s, and its token is valid for 15 min:
 * https://discord.com/developers/docs/interactions/receiving-and-responding
 */
export const INTERACTION_LIMITS = { ackTimeoutMs: 3000, tokenTtlMs: 15 * 60_000 } as const;

/**
 * Width in characters of a code block in an embed that fits on a phone without wrapping. Wider tables are split, or
 * rendered as lists. This limit is Lockstep's, not Discord's.
 */
export const MAX_TABLE_WIDTH = 30;
