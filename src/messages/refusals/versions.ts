/** Reasons that lie in what runs and what is recorded. */
import { richTextToString } from '../../domain/common/rich-text.ts';
import type { VersionRefusals } from '../../domain/message-params/refusal-params.ts';
import { formatManualFix } from '../manual-fixes.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const VERSION_REFUSALS: RefusalMessages<keyof VersionRefusals> = {
  'count-unmeasured': ({ members }) =>
    `The number of API extensions of LXD on ${listAll(members)} could not be measured, and Lockstep does not guess it.`,
  'counts-disagree': ({ members }) => `Two measurements of the API extensions of LXD on ${listAll(members)} disagree.`,
  'count-bumped': ({ members }) =>
    `LXD on ${listAll(members)} runs with LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS: its row and its binary differ by design.`,
  'lxd-debug': ({ members }) =>
    `An lxd.debug on ${listAll(members)} replaces the snap's binary, so the installed revision says nothing.`,
  'binaries-differ': ({ builds }) => {
    const labels = builds.map(
      ({ version, extensions, members }) =>
        `${version ?? 'an unknown version'} (${extensions ?? '?'} API extensions) on ${members.join(', ')}`,
    );
    return `The members run different LXD: ${labels.join('; ')}.`;
  },
  'rows-latent': ({ members }) =>
    `The row of ${listAll(members)} does not hold what the daemon there runs: green today, stuck at its next restart.`,
  'wait-for-others': ({ members, areOthersHigher }) =>
    `${listAll(members)} ${inflect(members.length, 'waits', 'wait')} for the others: ${areOthersHigher ? 'they have a higher LXD' : 'an upgrade was begun and not finished'}.`,
  'roll-forward': ({ byHand }) => `${richTextToString(formatManualFix(byHand))}.`,
  'another-runs': ({ members }) =>
    `The daemon on ${listAll(members)} still runs another binary than the one installed.`,
  'database-newer': ({ schema, known }) =>
    `The database's schema is ${schema}, and this LXD knows ${known}: a lower LXD can't use it. Only forward.`,
  'rows-contradict': ({ schema }) =>
    `Rows have a higher number of API extensions but a lower schema than ${schema}: the versions contradict each other.`,
  'schema-unread': () => "The database's own schema version could not be read.",
  'track-unknown': ({ version }) => `Which track ${version} belongs to can't be told from its version.`,
  'no-lts': ({ version }) => `LXD ${version} is no LTS release, and LXD supports going lower only inside an LTS track.`,
  'another-track': ({ extensions, track, isShared }) =>
    isShared
      ? `A row holds ${extensions} API extensions, as a release of another track than ${track} does which a snap here follows: the cluster was on another track.`
      : `A row holds ${extensions} API extensions, which no release of track ${track} has: the cluster was on another track.`,
};
