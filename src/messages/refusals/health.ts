/** Messages for refusals caused by the state of the members. */
import type { HealthRefusals } from '../../domain/plan/refusal-params.ts';
import { listAll, inflect } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';

export const HEALTH_REFUSALS: RefusalMessages<keyof HealthRefusals> = {
  'patch-unread': ({ members }) => `Lockstep could not check for an existing patch file on ${listAll(members)}.`,
  'patch-there': ({ members }) =>
    `A patch file already exists on ${listAll(members)}. Lockstep never overwrites one, and a second patch could be applied during the same start.`,
  'tarball-there': ({ members }, pkg) =>
    `A recovery tarball exists on ${listAll(members)} and would replace the database when ${pkg.product} next starts.`,
  'not-behind': ({ members }) =>
    `Lockstep cannot confirm that ${listAll(members)} ${inflect(members.length, 'is failing because its version is behind', 'are failing because their versions are behind')}: the latest fatal log line shows a different error, or none was found.`,
  'snapd-at-work': ({ members }) => `A snap change of LXD is in progress on ${listAll(members)}.`,
  'store-needed': ({ members }) =>
    `The target revision is not on the disk of ${listAll(members)}, and snapd cannot download it there, because store.access is set to offline.`,
  'voters-unreached': () => 'Lockstep cannot reach a majority of the database voters, or they cannot reach each other.',
  'voters-unread': () => 'The list of database voters could not be read on any member, so the quorum is unknown.',
  'voters-stopped': ({ stopped, voters }, pkg) =>
    `${pkg.product} is stopped on ${stopped} of ${voters} database voters, so there is no quorum and no leader.`,
  healing: ({ thresholdS, waiting }, pkg) =>
    `cluster.healing_threshold is ${thresholdS} s, so ${pkg.product} may start a second copy of an instance elsewhere while its member appears offline. ` +
    (waiting.length === 0
      ? 'Lockstep cannot change the setting, because the live database could not be read through an online member.'
      : `${pkg.product} cannot change the setting while ${listAll(waiting)} ${inflect(waiting.length, 'is', 'are')} waiting, because a waiting member never responds.`),
  clocks: ({ spreadMs, limitMs }) =>
    `The members' clocks differ by ${(spreadMs / 1000).toFixed(1)} s. Clock skew of more than ${limitMs / 1000} s makes heartbeats and the patch deadline unreliable.`,
  'disk-low': ({ members, factor }) =>
    `Not enough disk space on ${listAll(members)}: the backup requires more than ${factor} times the database size.`,
  'address-unread': ({ members }) =>
    `The cluster address of ${listAll(members)} could not be read, so the quorum is unknown.`,
  'identity-unread': ({ members }) =>
    `The name, raft configuration or cluster certificate of ${listAll(members)} could not be read, so Lockstep cannot confirm that all hosts form one cluster.`,
  'binary-unread': ({ members }) =>
    `The installed or the running version on ${listAll(members)} could not be read, so a start may change the version.`,
  'stop-script-unread': ({ members }) =>
    `The snap's stop script on ${listAll(members)} could not be read, so a stop may also kill LXCFS.`,
  'log-unread': ({ members }) =>
    `The log on ${listAll(members)} could not be read, so the cause of the crash loop is unknown.`,
  'disk-unread': ({ members }) => `The free disk space on ${listAll(members)} could not be read.`,
  'changes-unread': ({ members }) =>
    `The snap changes on ${listAll(members)} could not be read, so a refresh may be in progress.`,
  'processes-unread': ({ members }) =>
    `The processes on ${listAll(members)} could not be listed, so Lockstep could not verify that instances keep running.`,
  'records-unread': ({ members }) =>
    `The instance records could not be read on ${listAll(members)}, so a lost disk or a second copy cannot be ruled out.`,
  'buckets-unread': () =>
    'The storage buckets could not be counted. The new LXD version does not start if any bucket is on local storage.',
  'heartbeat-unread': ({ members }) =>
    `The last heartbeat of ${listAll(members)} could not be read, so it may still be running.`,
  'daemon-unclear': ({ members }, pkg) =>
    `The state of ${pkg.product} on ${listAll(members)} could not be determined from two samples.`,
};
