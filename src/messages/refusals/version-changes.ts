/** Reasons against bringing members to one build. */
import type { VersionChangeRefusals, UpgradeRefusals } from '../../domain/message-params/refusal-params.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const VERSION_CHANGE_REFUSALS: RefusalMessages<keyof VersionChangeRefusals> = {
  'no-revision-kept': () =>
    'No member keeps this revision with a binary that could be read, so its API extensions are not known.',
  'no-version': () => 'This is neither a version of the release table nor a snap revision.',
  'nobody-has': ({ version }) =>
    `No member has or keeps ${version}, so its snap revision is not known: name the revision.`,
  'several-highest': () => 'Two versions share the highest number of API extensions: say which one with --to.',
  'nobody-measured': () => 'No member could be measured.',
  'nobody-keeps': ({ extensions }) => `No member keeps an LXD with ${extensions} API extensions.`,
  'no-build': () => 'No such build.',
  'several-binaries': () => 'Members have different binaries under this name.',
  'several-revisions': () => 'Several revisions fit: name the revision.',
  'no-patch-written': () => 'That run wrote no patch.',

  'same-already': () => 'Every member has the same LXD already.',
  'rows-above': ({ rows, extensions }) =>
    `${listAll(rows)} ${inflect(rows.length, 'has a row', 'have rows')} above ${extensions}: equal binaries alone would leave every member in its crash loop. Taking all of them there is what planned-downgrade does.`,
  'no-target-named': ({ cluster }) =>
    `It takes the whole cluster to a lower version of its LTS track, named with --to. What that would do: /lxd check ${cluster} --to VERSION`,
  'fix-unknown': () => 'Whether that build waits for the others or fails is not known.',
  'rows-stuck': () => 'A member that stays as it is serves, and the live database could not be read through it.',
  'build-already': () => 'Every member has that build already.',
  'rows-only': () => 'Every member has that build already; only the rows are wrong.',
  'not-lower': ({ extensions }) =>
    `That build has ${extensions} API extensions and no member has more: it is not lower.`,
  'revision-unknown': ({ members, version }) =>
    `The snap revision of ${version ?? 'that build'} for the architecture of ${listAll(members)} is not known.`,
  'start-first': ({ members }) =>
    `LXD on ${listAll(members)} is stopped: start it first, since all members have to come back together.`,
  'target-schema-older': ({ schema, known }) =>
    `The database's schema is ${schema}, and that LXD knows ${known}: a schema never goes back. Only forward.`,
  'target-local-schema-older': ({ schema, known }) =>
    `The members' local databases have schema ${schema}, and that LXD knows ${known}.`,
  'target-contradicts': () =>
    'That LXD has the newer schema and fewer API extensions: LXD calls this inconsistent and no member would start.',
  'tracks-unknown': ({ members }) =>
    `Which track LXD on ${listAll(members)} belongs to can't be told from its version.`,
  'tracks-crossed': ({ tracks }) => `The tracks ${listAll(tracks)} would be crossed, which LXD does not support.`,
  'target-track-unknown': () => 'The track of that build could not be told from its numbers.',
  'track-no-lts': ({ track }) => `${track} is no LTS track, and LXD supports going lower only inside one.`,
};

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
