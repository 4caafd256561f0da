/** Of a finding whose words need no more than its members. */
export type Nothing = Readonly<Record<string, never>>;
