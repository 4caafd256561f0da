/**
 * Slack's API limits. Sources: the pages under docs.slack.dev/reference/block-kit (blocks, block-elements,
 * composition-objects), docs.slack.dev/reference/views, docs.slack.dev/apis/web-api/rate-limits, and the comments in
 * `@slack/types` 2.x, which repeat them.
 */
export const LIMITS = {
  /** chat.postMessage: "text should be kept under 4,000 characters". */
  text: 4000,
  /**
   * An undocumented limit, observed at about 13,200 characters (slackapi/bolt-js#2509). The fake applies it to the JSON
   * of the blocks.
   */
  blocksTotal: 13_200,
  blocksPerMessage: 50,
  /** docs.slack.dev/reference/views */
  blocksPerView: 100,
  blockId: 255,
  sectionText: 3000,
  sectionFields: 10,
  sectionField: 2000,
  header: 150,
  contextElements: 10,
  actionsElements: 25,
  buttonText: 75,
  buttonValue: 2000,
  buttonUrl: 3000,
  accessibilityLabel: 75,
  actionId: 255,
  confirmTitle: 100,
  confirmText: 300,
  confirmButton: 30,
  options: 100,
  optionText: 75,
  optionValue: 150,
  optionDescription: 75,
  checkboxOptions: 10,
  overflowOptions: 5,
  placeholder: 150,
  inputLabel: 2000,
  inputHint: 2000,
  inputValue: 3000,
  imageAlt: 2000,
  imageTitle: 2000,
  imageUrl: 3000,
  markdown: 12_000,
  tableRows: 100,
  tableColumns: 20,
  tableCharacters: 10_000,
  viewTitle: 24,
  viewButton: 24,
  privateMetadata: 3000,
  callbackId: 255,
  externalId: 255,
  /**
   * An acknowledgment is due within 3 s, and a trigger_id expires after 3 s:
   * docs.slack.dev/interactivity/handling-user-interaction.
   */
  ackMs: 3000,
  triggerMs: 3000,
  responseUrlUses: 5,
  responseUrlMs: 30 * 60_000,
  /** docs.slack.dev/apis/events-api/using-socket-mode: up to 10 open connections. */
  sockets: 10,
  /**
   * The token bucket size for chat.postMessage, which allows about one post per second per channel, with short bursts.
   */
  postBurst: 20,
  /** chat.update is in rate limit Tier 3, which allows 50 calls per minute. */
  updatesPerMinute: 50,
} as const;
