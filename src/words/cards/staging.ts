/** While the snap of an upgrade is laid ready. */

export const STAGING_CARD = {
  title: (cluster: string, what: string, ready: number, all: number) =>
    `${cluster}: getting ${what} ready, ${ready} of ${all} staged`,
  harmless: () => 'Nothing that runs is changed.',
  ready: (cluster: string, what: string, members: string) =>
    `${cluster}: ${what} lies ready on ${members}. What it changes is on the next card.`,
  brokenOff: (cluster: string) =>
    `${cluster}: getting the upgrade ready was broken off. Nothing that runs was changed.`,
  already: (cluster: string) => `An upgrade of ${cluster} is being prepared already; its card shows how far it is.`,
} as const;
