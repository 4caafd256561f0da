/** What somebody left on a member, or does there now: files that its next start takes, other binaries, another Lockstep. */
import { LOCK_FILE_PATH } from '../../domain/diagnosis/lock-files.ts';
import { formatLockHolders } from '../lock-holders.ts';
import { listTruncated, joinSentences, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

type LeftoverFindingKind =
  | 'patch-left-over'
  | 'recovery-tarball'
  | 'lxd-debug'
  | 'extension-bump-env'
  | 'held-elsewhere'
  | 'marker-unreadable';

export const LEFTOVER_FINDING_MESSAGES: FindingMessages<LeftoverFindingKind> = {
  'patch-left-over': ({ members }) => ({
    title: `A database patch file lies on ${listTruncated(members)} and runs at the next start of LXD`,
    cause:
      `LXD runs the SQL in such a file once, at its next start, whenever that is, and then deletes it. ` +
      `A file that was right for one moment can break the cluster at a later one; one whose SQL fails keeps LXD from starting at all. ` +
      `Lockstep never overwrites it and makes no change while it is there: find out whose it is, and remove it.`,
    act: 'Read it, remove it on the host when nobody needs it, then',
  }),

  'recovery-tarball': ({ members, says: { edited, isIdle } }) => ({
    title: `A recovery that LXD itself prepared is under way on ${listTruncated(members)}: each takes its part at its next start`,
    cause: joinSentences(
      `Somebody has run "lxd cluster edit"${edited.length > 0 ? ` on ${listTruncated(edited)}` : ''}.`,
      `It leaves a tarball that replaces the database of the other members, and a patch.global.sql on the first one that gives the rows their new addresses.`,
      `These files belong together: with one of them taken away the members come up with two histories of one database.`,
      `Lockstep makes no change while they are there.`,
    ),
    act:
      `Ask who began it. To finish it, see that every other member has the tarball${isIdle ? `, then start LXD on all members at the same time: sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon` : ' and restart them'}. ` +
      `To undo it, stop all and put the database directory of every member back from the db_backup archive that it made; never remove one file alone. Then`,
  }),

  'lxd-debug': ({ members }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'starts', 'start')} a private LXD binary instead of the snap's`,
    cause:
      `An executable "lxd.debug" beside LXD's directory takes the place of the snap's own binary at every start. ` +
      `What the snap's version says about ${listTruncated(members)} is then not what runs, and a refresh changes nothing. ` +
      `No repair is planned while it is there.`,
    act: 'Remove lxd.debug when nobody needs it, then',
  }),

  'extension-bump-env': ({ members }) => ({
    title: `A test setting falsifies the number of API extensions on ${listTruncated(members)}`,
    cause:
      `LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS is set for the daemon on ${listTruncated(members)}. ` +
      `It is made for LXD's own tests and changes the number that is recorded and compared, but not what the binary can do. ` +
      `Numbers read here do not mean what they say, so no repair is planned with it.`,
    act: `Remove the setting from the service's environment, then`,
  }),

  'held-elsewhere': ({ members, says: { cluster, markers } }) => ({
    title: `Another Lockstep works on ${listTruncated(members)}: ${formatLockHolders(markers)}`,
    cause:
      `Two repairs at the same time would undo each other. While its marker lies on a member and its deadline has not passed, ` +
      `nothing is planned or started here. What is read may change under its hands. ` +
      `If the host of that Lockstep is gone for good, "recover ${cluster} --take-over" goes on without it.`,
    act: 'Finish or abort that run there, or wait for its deadline, then',
  }),

  'marker-unreadable': ({ members }) => ({
    title: `Something lies on ${listTruncated(members)} where the marker of a run would, and is none`,
    cause:
      `Lockstep never overwrites it: it may be the marker of a newer version, or somebody's own. ` +
      `Nothing is planned or started while it is there.`,
    act: `Find out who put it there, remove it on the host (sudo rm ${LOCK_FILE_PATH}), then`,
  }),
};
