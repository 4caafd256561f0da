/** Says what a run has changed before it paused or ended early. */
import type { LeftChange } from '../../domain/timeline/run-details.ts';
import { listTruncated } from '../../text/grammar.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

interface Words {
  readonly names: string;
  readonly was: string;
  readonly were: string;
  readonly detail: string;
}

const SENTENCES: Readonly<Record<LeftChange['change'], (words: Words, pkg: Packaging) => string>> = {
  stopped: ({ names, was }, pkg) => `${pkg.product} ${was} stopped on ${names}.`,
  'instances-stopped': ({ names, were }, pkg) => `${pkg.product} and its instances ${were} stopped on ${names}.`,
  started: ({ names, was }, pkg) => `A new ${pkg.product} process ${was} started on ${names}.`,
  'snapd-restarted': ({ names, was }) => `snapd ${was} restarted on ${names}.`,
  rebooted: ({ names }) => `Already rebooted: ${names}.`,
  hold: ({ names, was }) => `The refresh hold ${was} changed on ${names}.`,
  'change-ended': ({ names, was }) => `Any stuck snap change ${was} ended on ${names}.`,
  installed: ({ names, was }, pkg) =>
    `The planned ${pkg.product} ${pkg.hasSnapd ? 'revision' : 'version'} ${was} installed on ${names}.`,
  updated: ({ names }) => `The updates were installed on ${names}.`,
  'updates-unfinished': ({ names, detail }, pkg) =>
    `Do not reboot ${names} until "dpkg --audit" lists nothing: its updates may be partly installed. apt's log is ${pkg.commonDir}/lockstep/${detail}/apt.log.`,
  'site-check': ({ names }) => `The site check before-stop has run on ${names}, and nothing has undone its changes.`,
  counts: ({ were }) => `The recorded API extension counts ${were} changed.`,
  'database-discarded': ({ names, were }) => `The database files on ${names} ${were} discarded; the backup has them.`,
  dump: ({ names, was, detail }, pkg) =>
    `A database dump with secrets ${was} saved in ${pkg.commonDir}/lockstep/${detail} on ${names}.`,
  rescued: ({ names, were }) => `Instances ${were} moved to ${names}, and stay there.`,
  removed: ({ names, was }) => `${names} ${was} removed from the cluster.`,
  certificate: ({ names, was, detail }) =>
    `The cluster certificate ${was} replaced on ${names}. Clients must trust the new one${/^[\da-f]{64}$/.test(detail) ? `, with fingerprint ${detail}` : ''}.`,
  copies: ({ names, were, detail }, pkg) =>
    `Secrets ${were} copied to ${pkg.commonDir}/lockstep/${detail}/transfer-* on ${names}.`,
  'healing-patch': ({ names }, pkg) =>
    `A patch file may remain on ${names}. It only delays automatic healing at ${pkg.product}'s next start.`,
};

export function formatLeftChange({ change, members, isSure, detail = '' }: LeftChange, pkg: Packaging): string {
  const verbs = isSure ? { was: 'was', were: 'were' } : { was: 'may have been', were: 'may have been' };
  return SENTENCES[change]({ names: listTruncated(members), detail, ...verbs }, pkg);
}
