/** Reasons that lie in the state of the members. */
import type { HealthRefusals } from '../../domain/message-params/refusal-params.ts';
import { listAll, inflect } from '../grammar.ts';
import type { RefusalMessages } from './types.ts';

export const HEALTH_REFUSALS: RefusalMessages<keyof HealthRefusals> = {
  'patch-unread': ({ members }) => `Whether a patch file lies on ${listAll(members)} could not be read.`,
  'patch-there': ({ members }) =>
    `A patch file already lies on ${listAll(members)}. Lockstep never overwrites one, and another could act at the same start.`,
  'tarball-there': ({ members }) =>
    `A recovery tarball lies on ${listAll(members)}: the next start would replace the database with it.`,
  'not-behind': ({ members }) =>
    `It is not proven that ${listAll(members)} ${inflect(members.length, 'fails because its version is behind', 'fail because their versions are behind')}: the newest fatal line says something else, or none was found.`,
  'snapd-at-work': ({ members }) => `snapd is changing LXD on ${listAll(members)} at this moment.`,
  'voters-unreached': () => 'No majority of the database voters can be reached.',
  'voters-stopped': ({ stopped, voters }) =>
    `LXD is stopped on ${stopped} of ${voters} database voters, so there is no majority and no leader.`,
  healing: ({ thresholdS, waiting }) =>
    `cluster.healing_threshold is ${thresholdS} s: while members look offline LXD may start their instances a second time elsewhere. ` +
    (waiting.length === 0
      ? 'The live database could not be read through a serving member, so it is not changed.'
      : `LXD can't change it while ${listAll(waiting)} ${inflect(waiting.length, 'waits', 'wait')}, since a waiting member never answers.`),
  clocks: ({ spreadMs, limitMs }) =>
    `The members' clocks differ by ${(spreadMs / 1000).toFixed(1)} s; more than ${limitMs / 1000} s makes heartbeats and the patch's deadline unreliable.`,
  'disk-low': ({ members, factor }) =>
    `Too little free space on ${listAll(members)}: a backup needs more than ${factor} times the size of the database.`,
  'disk-unread': ({ members }) => `The free space on ${listAll(members)} could not be read.`,
  'changes-unread': ({ members }) =>
    `The snap changes on ${listAll(members)} could not be read, so a refresh may be in progress.`,
  'processes-unread': ({ members }) =>
    `The processes on ${listAll(members)} could not be listed, so it could not be verified that instances keep running.`,
  'buckets-unread': () =>
    'The storage buckets could not be counted. The new LXD does not start if any is on a local disk.',
  'heartbeat-unread': ({ members }) =>
    `The last heartbeat of ${listAll(members)} could not be read, so it may be alive.`,
  'daemon-unclear': ({ members }) =>
    `What the daemon on ${listAll(members)} is doing could not be told from two samples.`,
};
