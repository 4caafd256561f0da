/** Params of a finding whose messages need only its member list. */
export type NoParams = Readonly<Record<string, never>>;
