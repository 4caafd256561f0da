/** Messages for findings about hosts that are not working members: uninstalled, standalone, joining or evacuated. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { formatReported, inflect, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { formatDifference } from './startup-errors.ts';
import type { FindingMessages, FindingText } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

type MembershipFindingKind = 'lxd-missing' | 'not-a-snap' | 'not-clustered' | 'member-evacuated' | 'member-pending';

export const MEMBERSHIP_FINDING_MESSAGES: FindingMessages<MembershipFindingKind> = {
  'lxd-missing': ({ members }, pkg) => ({
    title: `${pkg.product} is not installed on ${listTruncated(members)}`,
    cause:
      `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} reachable, but neither LXD nor Incus is installed there. ` +
      `Either it was removed, or the configuration points to the wrong host.`,
  }),

  'not-a-snap': ({ members }, pkg) => ({
    title: `${pkg.product} on ${listTruncated(members)} is not installed from a package that Lockstep knows`,
    cause:
      `Lockstep knows only the file paths and services of the LXD snap and of Debian's and Zabbly's packages, and this ${pkg.product} was installed another way. ` +
      `Lockstep reports what it can read there but makes no changes.`,
  }),

  'not-clustered': ({ members, says }, pkg) => {
    const names = listTruncated(members);
    if (says.of === 'standalone') {
      return {
        title: `${pkg.product} on ${names} is not clustered`,
        cause: 'Lockstep needs a cluster, and one member is enough. It cannot check or change a standalone server.',
      };
    }
    if (says.of === 'alone') {
      return {
        title: `${pkg.product} on ${names} is not part of a cluster`,
        cause:
          `${names} ${inflect(members.length, 'runs', 'run')} ${pkg.product} in standalone mode. ` +
          `Lockstep needs a cluster, and one member is enough. ` +
          `Either clustering was never enabled, the member was removed or reinstalled, or the configuration points to the wrong host.`,
      };
    }
    if (says.of === 'not-joined') {
      return {
        title: `${names} ${inflect(members.length, 'has', 'have')} not joined the cluster`,
        cause:
          `${pkg.product} on ${names} is not clustered, and the cluster does not list it. ` +
          (says.differs === undefined
            ? ''
            : `It cannot join until it has the cluster's version: ${formatDifference(names, says.differs)} `) +
          (says.said === undefined ? '' : `Its last error about the cluster was ${quoteOutput(says.said)}. `) +
          `Either it has never joined, its join failed, or it was removed. Joining erases the instances and settings of the ${pkg.product} that joins. ${LEFTOVER_CERTIFICATE}`,
      };
    }
    return {
      title: `${pkg.product} on ${names} is a fresh install, but the cluster still lists the old member`,
      cause:
        `${pkg.product} was reinstalled on ${names} or lost its database, so it is no longer part of the cluster. ` +
        `The cluster still counts on the old member, and other members wait for it when they start. ${says.isIdentified === true ? 'The Lockstep configuration is correct.' : 'A wrong host in the configuration would look the same.'} ` +
        `Anything that only the old ${pkg.product} on ${names} knew about, especially its local instances, is lost to the cluster. Look for those instances before you remove the member.`,
    };
  },

  'member-evacuated': ({ members, says: { stuck, silentMs, healed, stopped } }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title:
        stuck.length > 0
          ? `${listTruncated(stuck)} ${inflect(stuck.length, 'is', 'are')} evacuated and ${silentMs === null ? 'not online' : `${inflect(stuck.length, 'has', 'have')} been offline for ${formatDuration(silentMs)}`}`
          : `${names} ${inflect(count, 'is', 'are')} evacuated${stopped === undefined ? '' : `, and ${listTruncated(stopped)} ${inflect(stopped.length, 'stays', 'stay')} stopped until the restore`}`,
      cause:
        `${formatEvacuationCause(members, healed)} Until ${inflect(count, 'it is', 'they are')} restored, ` +
        `${pkg.product} starts no instance there and places no new ones there. ` +
        `Other members ignore an evacuated member when they compare versions, and ${pkg.product} lists it as evacuated even if it is stuck. ` +
        `An evacuated member still compares its version with all others when it starts.` +
        (stuck.length === 0
          ? ''
          : ` While it is offline, changes that need every member fail, such as creating a network or a storage pool.`),
    };
  },

  'member-pending': formatPending,
};

function formatEvacuationCause(members: readonly string[], healed: readonly string[] | undefined): string {
  const subject = `${listTruncated(members)} ${inflect(members.length, 'was', 'were')} evacuated`;
  if (healed === undefined) return `${subject} for maintenance.`;
  if (healed.length === 0) return `${subject}, either by an administrator or by automatic healing.`;
  return `Automatic healing probably evacuated ${listTruncated(healed)}, because the cluster had no heartbeat for longer than cluster.healing_threshold. Healing starts the instances on shared storage elsewhere, even if they are still running there.`;
}

const LEFTOVER_CERTIFICATE =
  "A failed join can leave the host's server certificate in the trust store, and every later join fails until it is removed.";

function formatPending({ members, says: { failed } }: FindingData<'member-pending'>, pkg: Packaging): FindingText {
  const effects =
    `${pkg.product} ignores that row when it compares versions, and Lockstep does not change the table while the row is pending. ` +
    `${pkg.product} does not list a pending member, and rejects another join with the same name or address.`;
  if (failed === undefined) {
    return {
      title: `${members.length > 0 ? listTruncated(members) : 'A member that is not in the configuration'} ${inflect(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
      cause: `A row in the nodes table is marked as pending, which means that a join is in progress or was interrupted. ${effects}`,
    };
  }
  const { rows } = failed;
  const names = listTruncated(rows.map(({ name }) => formatReported(name)));
  return {
    title: `The join of ${names} has failed: ${inflect(rows.length, 'its row has', 'their rows have')} been pending for ${formatDuration(Math.min(...rows.map(({ ageMs }) => ageMs)))}`,
    cause: `The nodes table still has a row for ${names}, from a join that never finished. ${effects} ${LEFTOVER_CERTIFICATE}`,
  };
}
