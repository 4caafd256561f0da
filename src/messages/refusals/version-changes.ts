/** Messages for refusals to upgrade or downgrade members. */
import type { VersionChangeRefusals } from '../../domain/plan/refusal-params.ts';
import { listAll } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';

export const VERSION_CHANGE_REFUSALS: RefusalMessages<keyof VersionChangeRefusals> = {
  'no-revision-kept': () => 'No member has a readable binary of this revision, so its API extension count is unknown.',
  'no-version': () => 'The target is neither a known LXD release nor a snap revision.',
  'nobody-has': ({ version }) =>
    `No member has ${version} installed or retained, so its snap revision is unknown. Specify the revision instead.`,
  'several-highest': () => 'Two versions share the highest API extension count. Choose one with --to.',
  'nobody-measured': () => 'The API extension count could not be read on any member.',
  'nobody-keeps': ({ extensions }) => `No member retains an LXD revision with ${extensions} API extensions.`,
  'no-build': () => 'No matching build was found.',
  'several-binaries': () => 'The target refers to different binaries on different members.',
  'several-revisions': () => 'Several revisions match. Specify the revision.',
  'no-patch-written': () => 'That run did not write a patch.',

  'same-already': () => 'All members already have the same LXD version.',
  'rows-above': ({ rows, extensions }) =>
    `The nodes table records more than ${extensions} API extensions for ${listAll(rows)}, so aligning the versions alone would leave every member crash-looping. Use planned-downgrade to downgrade all members to that version.`,
  'no-target-named': ({ cluster }) =>
    `This strategy downgrades the whole cluster within its LTS track and requires --to. To preview the effect, run: /lxd check ${cluster} --to VERSION`,
  'fix-unknown': () => 'It is unknown whether the target build waits for the other members or fails after a downgrade.',
  'rows-stuck': () =>
    'A member that would keep its version is online, but the live database could not be read through it.',
  'build-already': () => 'All members already have the target build.',
  'rows-only': () => 'All members already have the target build. Only the recorded API extension counts are wrong.',
  'not-lower': ({ extensions }) =>
    `This is not a downgrade: the target build has ${extensions} API extensions, and no member has more.`,
  'revision-unknown': ({ members, version }) =>
    `The snap revision of ${version ?? 'the target build'} for the architecture of ${listAll(members)} is unknown.`,
  'start-first': ({ members }) =>
    `LXD is stopped on ${listAll(members)}. Start it first, because all members must come back online together.`,
  'target-schema-older': ({ schema, known }) =>
    `The cluster database has schema ${schema}, but the target version supports only schema ${known}. A schema cannot be downgraded, so you can only upgrade.`,
  'target-local-schema-older': ({ schema, known }) =>
    `The members' local databases have schema ${schema}, but the target version supports only schema ${known}.`,
  'target-contradicts': () =>
    'The target version has a newer schema but fewer API extensions. LXD treats this as inconsistent, so no member would start.',
  'tracks-unknown': ({ members }) => `The track of LXD on ${listAll(members)} cannot be determined from its version.`,
  'tracks-crossed': ({ tracks }) =>
    `This change would cross the tracks ${listAll(tracks)}, which LXD does not support.`,
  'target-track-unknown': () =>
    'The track of the target build cannot be determined from its schema and API extension count.',
  'track-no-lts': ({ track }) => `${track} is not an LTS track, and LXD supports downgrades only within an LTS track.`,
};
