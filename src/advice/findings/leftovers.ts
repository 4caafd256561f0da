/** What Lockstep says and advises about files and locks that earlier work has left on a member. */
import type { LeftoversParams } from '../../domain/finding/kinds/leftovers.ts';
import { buildPart, draftManual } from '../shared/step-drafts.ts';
import { joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatLockHolders } from '../../text/lock-holders.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { draftUnlock } from '../shared/locks.ts';

export const LEFTOVERS_ADVICE: AdviceTable<keyof LeftoversParams> = {
  'patch-left-over': {
    describe: ({ members }, pkg) => ({
      name: `Leftover database patch file on ${listTruncated(members)}`,
      details: `it will run when ${pkg.product} next starts`,
      cause:
        `${pkg.product} runs the SQL in a patch file once at its next start, whenever that is, and then deletes the file. ` +
        `A patch that was correct when it was written can break the cluster later, and one whose SQL fails prevents ${pkg.product} from starting. ` +
        `Lockstep never overwrites the file and makes no changes while it exists, so find out who created it and remove it.`,
    }),
    steps: ({ members, names }, { pkg }) =>
      draftManual(
        'remove-leftover',
        members,
        `Review the patch file in ${pkg.dataDir}/database on ${names}, and remove it if it is no longer needed`,
      ),
  },
  'recovery-tarball': {
    describe: ({ members, says: { edited } }, pkg) => ({
      name: `${pkg.product}'s own cluster recovery is pending on ${listTruncated(members)}`,
      details: 'it applies at the next start',
      cause: joinSentences(
        `A recovery was started with "${pkg.daemon} cluster edit"${edited.length > 0 ? ` on ${listTruncated(edited)}` : ''}.`,
        `That command creates a tarball that replaces the database on the other members, and a patch.global.sql on the first member that writes the new addresses to the nodes table.`,
        `These files belong together: if one is removed, the members start with diverging copies of the database.`,
        `Lockstep makes no changes while they exist.`,
      ),
    }),
    steps: ({ members, product, says }) => ({
      ...draftManual(
        'remove-leftover',
        members,
        'Find out who started the recovery, and finish or undo it as a whole, never by removing just one file',
      ),
      choices: [
        says.isIdle
          ? buildPart(
              `To finish it, check that every other member has the tarball, and start ${product} on all members at the same time`,
              members,
              { of: 'start', isReset: false },
            )
          : buildPart('To finish it, check that every other member has the tarball, and restart them', []),
        buildPart(
          `To undo it, stop ${product} on all members, and restore each database directory from the db_backup archive that ${product} created`,
          [],
        ),
      ],
    }),
  },
  'lxd-debug': {
    describe: ({ members }) => ({
      name: `A custom lxd.debug binary overrides LXD on ${listTruncated(members)}`,
      cause:
        `An executable named "lxd.debug" next to LXD's data directory is started instead of the snap's binary. ` +
        `The snap version on ${listTruncated(members)} therefore does not show what is running, and a refresh has no effect. ` +
        `Lockstep does not plan a recovery while the file exists.`,
    }),
    steps: ({ members, names }, { pkg }) =>
      draftManual(
        'remove-leftover',
        members,
        `Remove ${pkg.commonDir}/lxd.debug on ${names} if it is no longer needed`,
      ),
  },
  'extension-bump-env': {
    describe: ({ members }, pkg) => ({
      name: `A test setting overrides the API extension count on ${listTruncated(members)}`,
      cause:
        `LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS is set for the daemon on ${listTruncated(members)}. ` +
        `This variable is meant for ${pkg.product}'s own tests: it changes the count that ${pkg.product} records and compares, but not what the binary supports. ` +
        `The counts are unreliable while it is set, so Lockstep does not plan a recovery.`,
    }),
    steps: ({ members, names }) =>
      draftManual(
        'remove-leftover',
        members,
        `Remove LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS from the service's environment on ${names}`,
      ),
  },
  'held-elsewhere': {
    describe: ({ members, says: { markers } }) => ({
      name: `Another Lockstep has locked ${listTruncated(members)}`,
      details: formatLockHolders(markers),
      cause:
        `Two recoveries at the same time would undo each other, so this Lockstep does not plan or start a run while the other holds an unexpired lock on any member. ` +
        `The other run may change the state shown here at any time.`,
    }),
    steps: ({ members }, context) => draftUnlock(context, members),
  },
  'marker-unreadable': {
    describe: ({ members }) => ({
      name: `Invalid lock file on ${listTruncated(members)}`,
      cause:
        `Lockstep cannot parse the file at its lock path and never overwrites it, because it may belong to a newer Lockstep version or may have been created by hand. ` +
        `No run can be planned or started while the file exists.`,
    }),
    steps: ({ members, names }) => ({
      ...draftManual('release-lock', members, `Find out who created the lock file on ${names}`),
      choices: [buildPart('If nothing uses it, remove it', members, { of: 'remove-lock' })],
    }),
  },
};
