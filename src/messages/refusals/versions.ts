/** Messages for refusals caused by the installed, running or recorded LXD versions. */
import type { VersionRefusals } from '../../domain/plan/refusal-params.ts';
import { formatVersionMove, listAll, inflect } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';

export const VERSION_REFUSALS: RefusalMessages<keyof VersionRefusals> = {
  'count-unmeasured': ({ members }, pkg) =>
    `The API extension count of ${pkg.product} on ${listAll(members)} could not be read, and Lockstep does not guess it.`,
  'counts-disagree': ({ members }, pkg) =>
    `Two sources report different API extension counts for ${pkg.product} on ${listAll(members)}.`,
  'count-bumped': ({ members }, pkg) =>
    `${pkg.product} on ${listAll(members)} runs with LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS, so its recorded count deliberately differs from its binary.`,
  'lxd-debug': ({ members }) =>
    `An lxd.debug file on ${listAll(members)} overrides the snap's binary, so the installed revision does not show what is running.`,
  'release-unread': ({ members }, pkg) =>
    `The installed ${pkg.product} version on ${listAll(members)} could not be read, so Lockstep cannot confirm that all members have the same one.`,
  'binaries-differ': ({ builds }, pkg) => {
    const labels = builds.map(
      ({ version, extensions, members }) =>
        `${version ?? 'an unknown version'} (${extensions ?? '?'} API extensions) on ${members.join(', ')}`,
    );
    return `The members have different ${pkg.product} versions: ${labels.join('; ')}.`;
  },
  'rows-latent': ({ members }, pkg) =>
    `The API extension count recorded for ${listAll(members)} does not match the running daemon. ${pkg.product} looks healthy now but will get stuck on its next restart.`,
  'wait-for-others': ({ members, areOthersHigher }, pkg) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} waiting for the other members, because ${areOthersHigher ? `those have a newer ${pkg.product} version` : 'an upgrade was started but not finished'}.`,
  'roll-forward': ({ byHand }) => `${formatVersionMove(byHand)}.`,
  'another-runs': ({ members }, pkg) =>
    `The running ${pkg.product} binary on ${listAll(members)} differs from the installed one.`,
  'database-newer': ({ schema, known }, pkg) =>
    `The cluster database has schema ${schema}, but this ${pkg.product} supports only schema ${known} and cannot use it. The only fix is to upgrade.`,
  'rows-contradict': ({ schema }) =>
    `The nodes table has rows with more API extensions but an older schema than ${schema}, so the recorded versions are inconsistent.`,
  'schema-unread': () => 'The schema version of the cluster database could not be read.',
  'track-unknown': ({ version }) => `The track of ${version} cannot be determined from its version number.`,
  'no-lts': ({ version }, pkg) =>
    `${pkg.product} ${version} is not an LTS release, and ${pkg.product} supports downgrades only within an LTS track.`,
  'another-track': ({ extensions, track, isShared }) =>
    isShared
      ? `The nodes table records ${extensions} API extensions, which matches a release outside track ${track}, on a track that a member's snap follows. The cluster was previously on another track.`
      : `The nodes table records ${extensions} API extensions, which matches no release on track ${track}. The cluster was previously on another track.`,
};
