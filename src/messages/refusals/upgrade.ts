/** Reasons against an upgrade. */
import type { UpgradeRefusals } from '../../domain/message-params/refusals/upgrade.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const UPGRADE_REFUSALS: RefusalMessages<keyof UpgradeRefusals> = {
  'not-staged': ({ members }) => `The new LXD is not staged on ${listAll(members)} yet.`,
  'staged-differs': ({ members }) =>
    `What is staged on ${listAll(members)} is not the same: members of one architecture must have one file.`,
  'base-missing': ({ members, base }) =>
    `The new LXD needs ${base}, which is not installed on ${listAll(members)}: sudo snap install ${base} there.`,
  'snapd-too-old': ({ members, wanted }) =>
    `The new LXD needs snapd ${wanted}, and snapd on ${listAll(members)} is older: sudo snap refresh snapd there.`,
  'local-buckets': ({ buckets, version }) =>
    `The cluster has ${buckets} storage ${inflect(buckets, 'bucket', 'buckets')} on its members' disks, and LXD ${version} does not start with any: move ${inflect(buckets, 'it', 'them')} first.`,
  'zfs-unsupported': ({ members, module, tools }) =>
    `The cluster has a ZFS pool, and ${listAll(members)} ${inflect(members.length, 'has', 'have')} ${module === null ? 'no ZFS module loaded' : `ZFS module ${module}`}, but the new snap has ${tools.length === 0 ? 'no ZFS tools' : `tools only for ZFS ${listAll(tools)}`}. LXD might not start again. Boot a kernel with a supported ZFS, or use the host's tools where the new LXD can (sudo snap set lxd zfs.external=true).`,
  'zfs-unread': ({ members }) =>
    `The new snap has no tools for the ZFS module on ${listAll(members)}, and no member could say whether the cluster has a ZFS pool.`,
  'certificate-expired': ({ members }) =>
    `The cluster's certificate has expired, as ${listAll(members)} ${inflect(members.length, 'has', 'have')} it: after a restart no member would reach another.`,
  'not-up': ({ members }) =>
    `LXD on ${listAll(members)} neither serves nor waits for the others: an upgrade begins with a cluster that is up.`,
  'tracks-skipped': ({ from, to, between }) =>
    `From ${from} to ${to} leads the way by ${listAll(between)}: LXD is upgraded one track at a time.`,
  'cannot-go-lower': ({ from, to }) =>
    `${to} is lower than ${from}, and LXD supports going lower only inside one LTS track.`,
};
