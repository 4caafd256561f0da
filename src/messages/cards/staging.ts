/** While the snap of an upgrade is laid ready. */

export const STAGING_CARD = {
  title: (cluster: string, target: string, ready: number, all: number) =>
    `${cluster}: getting ${target} ready, ${ready} of ${all} staged`,
  harmless: () => 'Nothing that runs is changed.',
  ready: (cluster: string, target: string, members: string) =>
    `${cluster}: ${target} lies ready on ${members}. What it changes is on the next card.`,
  brokenOff: (cluster: string) =>
    `${cluster}: getting the upgrade ready was broken off. Nothing that runs was changed.`,
  already: (cluster: string) => `An upgrade of ${cluster} is being prepared already; its card shows how far it is.`,
  none: (cluster: string) => `No upgrade of ${cluster} is being staged.`,
  several: (clusters: string) => `An upgrade is being staged on ${clusters}, and something else is in progress too.`,
  aborting: (cluster: string) => `${cluster}: stopping the download.`,
  aborted: (cluster: string, by: string) =>
    `${cluster}: staging aborted by ${by}. LXD was not changed, and the downloaded files are being removed.`,
} as const;

export const PREVIEW_CARD = {
  title: (cluster: string, target: string) => `${cluster}: dry run of the upgrade to ${target}`,
  keeps: () => 'none; every member has the file',
  afterStaging: () => 'decided after the download, from the version in the snap',
  tracking: (channel: string | null, hold: boolean) =>
    `${channel === null ? 'unchanged' : `switches to ${channel}`}${hold ? '; refreshes are held, because its head is not this revision' : ''}`,
  unchecked: () =>
    'Nothing was downloaded or changed. Schema, API extensions, ZFS tools, kernel and base snap are checked after the download.',
} as const;
