/** The checks of a member, in dependency order. The ids are public: they appear in the JSON output. */
export const CHECK_IDS = [
  'ssh',
  'host',
  'snap',
  'daemon',
  'membership',
  'certificates',
  'peers',
  'quorum',
  'versions',
  'database',
  'storage',
  'networks',
  'heartbeat',
] as const;
export type CheckId = (typeof CHECK_IDS)[number];
