/** A timeline in the chat, and what stands beside its export. */

export const TIMELINE_CARD = {
  empty: (about: string) => `Nothing is recorded for ${about} yet.`,
  omitted: (entries: number) => `${entries} earlier left out.`,
  endsAt: (sequence: number, hash: string) =>
    `Each entry carries the hash of the one before; this list ends at ${sequence}, ${hash}.`,
  picture: (about: string) => `What each member of ${about} did over time`,
  exported: (about: string, format: string, entries: string) => `Timeline of ${about} as ${format}: ${entries}`,
  head: (sequence: number, hash: string) =>
    `The chain ends at entry ${sequence}: keep ${hash} elsewhere, to check the record with it later.`,
  newest: (entries: number, all: number) =>
    `These are the newest ${entries} of ${all}. The console on Lockstep’s own host writes all of them.`,
  notSoYet: (span: string) => `not so yet ${span} before`,
  ledTo: (entries: string) => `${entries} led to it`,
  mitigated: (incident: string, lasted: string) => `${incident} was mitigated after ${lasted}`,
  stepsHidden: (entries: string) => `${entries} of single steps not shown here; exports and /lxd runs have them.`,
} as const;
