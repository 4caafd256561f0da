/** Messages that explain why a recovery strategy, including a rollback or excluding a dead member, does not apply. */
import type {
  StrategyRefusals,
  DeadRowRefusals,
  RollbackRefusals,
} from '../../domain/message-params/refusal-params.ts';
import { listAll, inflect } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';

export const STRATEGY_REFUSALS: RefusalMessages<keyof StrategyRefusals> = {
  'target-not-taken': () => '--to requires --strategy planned-downgrade or --strategy align-revision.',
  'nobody-serves': () => 'No member is online, so there is no live database to write to.',
  'live-unread': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, but the live database could not be read through ${inflect(members.length, 'it', 'them')}.`,
  'no-row-wrong': () => 'All API extension counts in the nodes table are correct.',
  'row-schemas-differ': ({ members }) =>
    `The schema recorded for ${listAll(members)}, the schema of the LXD installed there and the database schema do not all match.`,
  'nothing-to-patch': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} waiting, but no recorded API extension count is too high, so there is nothing to patch.`,
  'nothing-to-repair': ({ stopped }) =>
    stopped.length === 0
      ? 'No recorded API extension count is too high, so there is nothing to recover.'
      : `No recorded API extension count is too high. LXD is just stopped on ${listAll(stopped)}.`,
  'live-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, so the recorded counts can be corrected in the live database without a patch file.`,
  'has-fix': () =>
    'No patch is needed, because this LXD version has the upstream fix: each member updates its own row and waits for the others.',
  'nobody-loops': ({ waiting }) =>
    waiting.length === 0
      ? 'No member is crash-looping, so none would restart and apply a patch file.'
      : `No member is crash-looping, and ${listAll(waiting)} ${inflect(waiting.length, 'is', 'are')} waiting. Before LXD 5.21.4, a patch file has no effect on a waiting member, because the daemon rewrites its own row.`,
  'one-file-not-enough': ({ members }) =>
    `LXD is stopped on ${listAll(members)}. Patching in place works only while every member keeps restarting.`,
  'stop-ends-lxcfs': ({ members }) =>
    `The snap on ${listAll(members)} cannot stop a daemon that is not ready without also killing LXCFS, which its running containers depend on.`,
  'instances-uncounted': () => 'The running instances on an online member could not be counted.',
  'confirm-stop': ({ members, instances }) =>
    `This would stop ${instances} ${inflect(instances, 'instance', 'instances')} on ${listAll(members)}. To confirm, add --confirm-stop ${instances}.`,
};

export const DEAD_ROW_REFUSALS: RefusalMessages<keyof DeadRowRefusals> = {
  'all-answer': () => 'All configured members are reachable, so there is no dead member to exclude.',
  'several-silent': ({ members }) =>
    `${listAll(members)} are unreachable. Only one member can be excluded, and it must be clear which one.`,
  'host-answers': ({ members }) =>
    `The host of ${listAll(members)} responds but could not be probed. It is not dead, and LXD may be running there.`,
  'heard-of': ({ members }) =>
    `The cluster had a heartbeat from ${listAll(members)} within the last minute. It is not dead, only unreachable from Lockstep.`,
  'remove-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, so remove the dead member there with LXD itself, and correct the recorded counts with sql-live.`,
  'stopped-beside': ({ members }) =>
    `LXD is stopped on ${listAll(members)}. It must be running before Lockstep can tell whether the dead member's row blocks it.`,
  'anything-newer': ({ schema, known }) =>
    `The database or a row in the nodes table has schema ${schema}, but this LXD supports only schema ${known}. The only fix is to upgrade.`,
  'schemas-differ': ({ schema }) =>
    `The database or a row in the nodes table does not have schema ${schema}, which all reachable members have. Lockstep corrects only API extension counts.`,
  'other-rows-odd': ({ members }) =>
    `The nodes table does not match the installed LXD on ${listAll(members)} either, so the dead member's row is not the only problem.`,
  'not-held-back': ({ members }) =>
    `Lockstep cannot confirm that ${listAll(members)} ${inflect(members.length, 'is', 'are')} blocked by the dead member's row.`,
  'row-fits': ({ member }) =>
    `The version recorded for ${member} matches all other members, so its row blocks nothing.`,
  'row-not-compared': ({ member, state }) => `${member} is ${state}, so LXD ignores its row when it compares versions.`,
};

export const ROLLBACK_REFUSALS: RefusalMessages<keyof RollbackRefusals> = {
  'no-run-named': () =>
    `A rollback undoes one run that wrote a patch. Specify the run with --of (/lxd runs lists them). Lockstep never restores backups: LXD itself undoes a restore on a single member, and restoring all members is a manual emergency procedure.`,
  'given-up': ({ member }) =>
    `LXD has already applied the patch, and restoring the old API extension count would block the cluster again. Put ${member} on the same LXD version as the others, or remove it from the cluster.`,
  'undone-already': () => 'All members already have the LXD version that they had before that run.',
  'rows-above-undo': () =>
    'The nodes table records more API extensions than the version from before that run has, so a refresh alone would not be enough.',
};
