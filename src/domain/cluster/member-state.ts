/** The states of a member that the timeline, the cards and the metrics show. They are stored with timeline entries. */

/**
 * The observed states of a member. `serving` means online. `patched` means that a patch file is in place and LXD has
 * not started since.
 */
export const MEMBER_STATES = [
  'serving',
  'waiting',
  'crash-looping',
  'stopped',
  'patched',
  'unreachable',
  'unknown',
] as const;
export type MemberState = (typeof MEMBER_STATES)[number];
