/** Messages for findings about leftover files and overridden binaries. */
import { listTruncated, joinSentences } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

type LeftoverFindingKind = 'patch-left-over' | 'recovery-tarball' | 'lxd-debug' | 'extension-bump-env';

export const LEFTOVER_FINDING_MESSAGES: FindingMessages<LeftoverFindingKind> = {
  'patch-left-over': ({ members }, pkg) => ({
    title: `Leftover database patch file on ${listTruncated(members)} will run when ${pkg.product} next starts`,
    cause:
      `${pkg.product} runs the SQL in a patch file once at its next start, whenever that is, and then deletes the file. ` +
      `A patch that was correct when it was written can break the cluster later, and one whose SQL fails prevents ${pkg.product} from starting. ` +
      `Lockstep never overwrites the file and makes no changes while it exists, so find out who created it and remove it.`,
  }),

  'recovery-tarball': ({ members, says: { edited } }, pkg) => ({
    title: `${pkg.product}'s own cluster recovery is pending on ${listTruncated(members)} and applies at the next start`,
    cause: joinSentences(
      `A recovery was started with "${pkg.daemon} cluster edit"${edited.length > 0 ? ` on ${listTruncated(edited)}` : ''}.`,
      `That command creates a tarball that replaces the database on the other members, and a patch.global.sql on the first member that writes the new addresses to the nodes table.`,
      `These files belong together: if one is removed, the members start with diverging copies of the database.`,
      `Lockstep makes no changes while they exist.`,
    ),
  }),

  'lxd-debug': ({ members }) => ({
    title: `A custom lxd.debug binary overrides the snap's LXD on ${listTruncated(members)}`,
    cause:
      `An executable named "lxd.debug" next to LXD's data directory is started instead of the snap's binary. ` +
      `The snap version on ${listTruncated(members)} therefore does not show what is running, and a refresh has no effect. ` +
      `Lockstep does not plan a recovery while the file exists.`,
  }),

  'extension-bump-env': ({ members }, pkg) => ({
    title: `A test setting overrides the API extension count on ${listTruncated(members)}`,
    cause:
      `LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS is set for the daemon on ${listTruncated(members)}. ` +
      `This variable is meant for ${pkg.product}'s own tests: it changes the count that ${pkg.product} records and compares, but not what the binary supports. ` +
      `The counts are unreliable while it is set, so Lockstep does not plan a recovery.`,
  }),
};
