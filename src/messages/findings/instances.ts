/** Messages for findings about instances that run twice, in the wrong place, or not at all. */
import type { FindingMessages } from './types.ts';
import { inflect, listTruncated, formatReported } from '../../text/grammar.ts';
import { formatInstances } from '../../text/stop-gate.ts';

export const INSTANCE_FINDING_MESSAGES: FindingMessages<
  'instance-duplicated' | 'instance-stray' | 'instance-unverified' | 'instance-left-stopped' | 'instance-down'
> = {
  'instance-duplicated': ({ members, says: { copies, count } }) => {
    const hosts = listTruncated([...new Set([...copies.flatMap(({ other }) => other ?? []), ...members])]);
    return {
      title: `${formatInstances(copies, count)} ${inflect(count, 'runs', 'run')} on more than one member: ${hosts}`,
      cause:
        `On shared storage, both copies write to the same volume, which corrupts it. ` +
        `This happens when an instance is moved off a member that is only cut off, for example by automatic healing. Check the file system of each affected instance afterward.`,
    };
  },
  'instance-stray': ({ members, says: { of, copies, count } }, pkg) => {
    const names = listTruncated(members);
    const subject = `${formatInstances(copies, count)} ${inflect(count, 'runs', 'run')} on ${names}`;
    const them = inflect(count, 'it', 'them');
    if (of === 'evacuated') {
      return {
        title: `${subject}, which ${inflect(members.length, 'is', 'are')} evacuated`,
        cause: `Whatever runs on an evacuated member stops with its host, and ${pkg.product} cannot evacuate a member twice. The evacuation failed halfway, or an instance arrived during it.`,
      };
    }
    if (of === 'unrecorded') {
      return {
        title: `${subject}, but the cluster has no record of ${them}`,
        cause: `${pkg.product} cannot stop, move or back up an instance that is not in its database, and does not start it again. The record is lost if a member is removed by force or the database goes back to an earlier state.`,
      };
    }
    const homes = listTruncated([...new Set(copies.map(({ other }) => formatReported(other ?? '')))]);
    return {
      title: `${subject}, but the cluster records ${them} on ${homes}`,
      cause: `${pkg.product} does not know about ${inflect(count, 'this copy', 'these copies')}. A start on ${homes} would run a second one on the same volume, which corrupts it.`,
    };
  },
  'instance-unverified': ({ members, says: { of, instances, count } }) => ({
    title: `${formatInstances(instances, count)} ${inflect(count, 'runs', 'run')} on ${listTruncated(members)}, and may be migrating`,
    cause:
      `${of === 'moving' ? 'A move is in progress there, but the cluster database does not say of which instance' : 'The instance records and running operations could not be read'}. ` +
      'Lockstep therefore cannot rule out a second copy, which would corrupt a shared volume. It refuses evacuations, restores and reboots until it can.',
  }),
  'instance-down': ({ members, says: { instances, count, obstacle, isUnconfirmed } }, pkg) => {
    const subject = `${formatInstances(instances, count)} ${inflect(count, 'is', 'are')}`;
    const record = `${pkg.product} last recorded ${inflect(count, 'it as running, but it has', 'them as running, but they have')} no process.`;
    if (isUnconfirmed === true && obstacle !== 'evacuated') {
      return {
        title: `${subject} stopped on ${listTruncated(members)}, although recorded as running`,
        cause:
          `${record} Lockstep has not seen ${inflect(count, 'it', 'them')} run. An instance that was killed or not started after a boot looks like this, ` +
          `but so does one that was imported from a backup or restored from a snapshot. An imported copy has the MAC address of its original.`,
      };
    }
    return {
      title: `${subject} down on ${listTruncated(members)}`,
      cause: `${record} This happens if an instance is killed, or is not started after its host returns. To keep one stopped, set its volatile.last_state.power to STOPPED.`,
    };
  },
  'instance-left-stopped': ({ says: { run, instances, count, paused } }, pkg) => {
    const them = inflect(count, 'it', 'them');
    return {
      title: `${formatInstances(instances, count)} ${inflect(count, 'was', 'were')} left stopped by run ${run}`,
      cause:
        `${inflect(count, 'It was', 'They were')} running before that run, which ${paused === undefined ? 'ended early' : 'is paused'}, and ${pkg.product} will not start ${them} by itself. ` +
        `This warning ends once an instance has been seen running or is deleted${paused === undefined ? ', and otherwise after 7 days' : ''}.`,
    };
  },
};
