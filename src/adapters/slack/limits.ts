/**
 * Slack's limits, each with a link to its documentation. Used by the renderer, forms and the tests that validate
 * payloads. Lengths are measured in UTF-16 code units, which is never less than the character count that Slack uses.
 */

/** https://docs.slack.dev/reference/methods/chat.postMessage and https://docs.slack.dev/reference/block-kit/blocks */
export const MESSAGE_LIMITS = {
  text: 4000,
  blocks: 50,
  header: 150,
  sectionText: 3000,
  sectionFields: 10,
  contextText: 2000,
  /** Total length of a message's blocks as JSON. `msg_blocks_too_long` has been observed at about 13,200 characters. */
  totalJson: 12_800,
  files: 10,
} as const;

/** https://docs.slack.dev/reference/block-kit/blocks/table-block. A message can have only one table block. */
export const TABLE_LIMITS = { rows: 100, columns: 20, characters: 10_000 } as const;

/** https://docs.slack.dev/reference/block-kit/block-elements/button-element, …/blocks/actions-block, …/confirmation-dialog-object */
export const BUTTON_LIMITS = {
  perBlock: 25,
  text: 75,
  actionId: 255,
  value: 2000,
  confirmTitle: 100,
  confirmText: 300,
  confirmButton: 30,
} as const;

/** https://docs.slack.dev/reference/views/modal-views, …/blocks/input-block, …/block-elements/select-menu-element */
export const MODAL_LIMITS = {
  title: 24,
  submit: 24,
  blocks: 100,
  privateMetadata: 3000,
  callbackId: 255,
  label: 2000,
  hint: 2000,
  input: 3000,
  options: 100,
  optionText: 75,
  optionValue: 150,
} as const;

/**
 * https://docs.slack.dev/reference/views/home-tab-views. `totalJson` stays within Slack's 250 kB even with multi-byte
 * characters.
 */
export const HOME_LIMITS = { blocks: 100, totalJson: 80_000 } as const;

/** https://docs.slack.dev/interactivity/handling-user-interaction#message_responses */
export const RESPONSE_URL_LIMITS = { uses: 5, ttlMs: 30 * 60_000 } as const;

/**
 * Width in characters of a code block that fits on a phone without wrapping. Wider tables are rendered as lists. This
 * limit is Lockstep's, not Slack's.
 */
export const MAX_TABLE_WIDTH = 36;
