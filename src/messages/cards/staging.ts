/** Text of the cards shown while an upgrade or a host update is staged, and of the upgrade dry run. */

export const STAGING_CARD = {
  title: (cluster: string, target: string, ready: number, all: number) =>
    `${cluster}: downloading ${target}, ${ready} of ${all} members done`,
  downloaded: (doneMb: number, totalMb: number) => `${doneMb} of about ${totalMb} MB downloaded`,
  harmless: () => 'Each member downloads the new version. That does not affect the running daemons.',
  ready: (cluster: string, target: string, members: string) =>
    `${cluster}: ${target} is downloaded on ${members}. The next card shows the plan.`,
  updates: () => 'the host updates',
  downloadsUpdates: () => 'Each host fetches its package lists and downloads its updates. Nothing is installed yet.',
  previewsUpdates: () => 'For a dry run, each host fetches only its package lists, into a temporary directory.',
  updatesReady: (cluster: string, done: 'downloaded' | 'read', ready: number, members: string) =>
    `${cluster}: the pending updates were ${done} on ${ready} of ${members}.`,
  interrupted: (cluster: string) => `${cluster}: the download was interrupted. Nothing was installed.`,
  already: (cluster: string) =>
    `Files are already being downloaded on ${cluster}. That request's card shows the progress.`,
  none: (cluster: string) => `Nothing is being downloaded on ${cluster}.`,
  several: (clusters: string) =>
    `Files are being downloaded on ${clusters}, and another operation is also in progress.`,
  aborting: (cluster: string) => `${cluster}: stopping the download.`,
  aborted: (cluster: string, by: string) =>
    `${cluster}: the download was aborted by ${by}. Nothing was installed, and the downloaded files are being removed.`,
} as const;

export const PREVIEW_CARD = {
  title: (cluster: string, direction: string, target: string) => `${cluster}: dry run of the ${direction} to ${target}`,
  revision: () => 'Revision',
  channel: () => 'Channel',
  download: () => 'Download',
  downloadOn: (members: string) => `needed on ${members}`,
  noDownload: () => 'not needed, every member already has the snap',
  afterStaging: () => 'determined after the download, from the version in the snap',
  tracking: (channel: string | null, hold: boolean) =>
    `${channel === null ? 'unchanged' : `switches to ${channel}`}${hold ? '; refreshes will be held because this is not the latest revision in the channel' : ''}`,
  uncheckedPackages: () =>
    "Nothing was downloaded or changed. The version is from apt's package lists, which the upgrade updates first. The database schema is checked after the download.",
  unchecked: () =>
    'Nothing was downloaded or changed. Schema, API extensions, ZFS tools, kernel and base snap are checked after the download.',
} as const;
