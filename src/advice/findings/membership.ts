/** What Lockstep says and advises about hosts that are outside the cluster, or that form a second one. */
import { MEMBER_NAME_PATTERN, requireMemberName } from '../../domain/common/ids.ts';
import { listFences } from '../../domain/diagnosis/shared/fence.ts';
import { isClusterOperational } from '../../domain/diagnosis/shared/version-skew.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { MembershipParams } from '../../domain/finding/kinds/membership.ts';
import { findHostLife } from '../../domain/maintenance/signs-of-life.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import {
  buildPart,
  draftFix,
  draftManual,
  draftSymptom,
  type Members,
  type StepDraft,
  type Subject,
} from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatReported, inflect, joinSentences, listTruncated, plural, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { buildErasure, CHECK_HOST, draftFence, draftRemoval, listJoinParts } from '../shared/membership-steps.ts';
import { formatDifference } from '../shared/startup-errors.ts';

const LEFTOVER_CERTIFICATE =
  "A failed join can leave the host's server certificate in the trust store, and every later join fails until it is removed.";

export const MEMBERSHIP_ADVICE: AdviceTable<keyof MembershipParams> = {
  'not-clustered': {
    describe: ({ members, says }, pkg) => {
      const names = listTruncated(members);
      if (says.of === 'standalone') {
        return {
          name: `${pkg.product} on ${names} is not clustered`,
          cause: 'Lockstep needs a cluster, and one member is enough. It cannot check or change a standalone server.',
        };
      }
      if (says.of === 'alone') {
        return {
          name: `${pkg.product} on ${names} is not part of a cluster`,
          cause:
            `${names} ${inflect(members.length, 'runs', 'run')} ${pkg.product} in standalone mode. ` +
            `Lockstep needs a cluster, and one member is enough. ` +
            `Either clustering was never enabled, the member was removed or reinstalled, or the configuration points to the wrong host.`,
        };
      }
      if (says.of === 'not-joined') {
        return {
          name: `${names} ${inflect(members.length, 'has', 'have')} not joined the cluster`,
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
        name: `${pkg.product} on ${names} is a fresh install`,
        details: 'the cluster still lists the old member',
        cause:
          `${pkg.product} was reinstalled on ${names} or lost its database, so it is no longer part of the cluster. ` +
          `The cluster still counts on the old member, and other members wait for it when they start. ${says.isIdentified === true ? 'The Lockstep configuration is correct.' : 'A wrong host in the configuration would look the same.'} ` +
          `Anything that only the old ${pkg.product} on ${names} knew about, especially its local instances, is lost to the cluster. Look for those instances before you remove the member.`,
      };
    },
    steps: ({ members, names, says }, context) => {
      if (says.of === 'standalone')
        return draftManual(
          'fix-membership',
          members,
          `Enable clustering on ${names}, as ${context.pkg.product}'s manual describes, or delete it from clusters.yaml`,
        );
      if (says.of === 'alone') return draftManual('edit-configuration', members, CHECK_HOST);
      if (says.of === 'not-joined') {
        const join =
          says.differs === undefined
            ? `Join ${names} to the cluster`
            : `Install the cluster's version on ${names} and join it`;
        const text = `${join}, or delete ${inflect(members.length, 'it', 'them')} from clusters.yaml`;
        return {
          ...draftManual('fix-membership', members, text),
          choices: [
            buildPart(
              'If an earlier join failed, look for its certificate in the trust store, and remove it',
              says.serving.slice(0, 1),
              { of: 'inspect', what: 'trust-store' },
            ),
            ...listJoinParts(context, members),
          ],
        };
      }
      return draftReplacement(context, members, says.isIdentified === true);
    },
  },
  'member-pending': {
    describe: formatPending,
    steps: draftPendingRepair,
  },
  'member-removed': {
    describe: ({ members }, pkg) => {
      const names = listTruncated(members);
      const them = inflect(members.length, 'it', 'them');
      return {
        name: `${names} ${inflect(members.length, 'is', 'are')} no longer in the cluster`,
        details: `${inflect(members.length, 'it was removed but still has', 'they were removed but still have')} the old cluster state`,
        cause:
          `The cluster no longer lists ${names} and rejects ${them}, so ${pkg.product} there cannot come back as a member by itself. ` +
          `The cluster has also forgotten the instances there, but their data is still on disk. Removed members that reach each other can form a second cluster.`,
      };
    },
    steps: ({ members, names, product, says: { running, fences } }, context) => {
      const leave = `Leave ${product} stopped on ${names}, and either delete ${inflect(members.length, 'it', 'them')} from clusters.yaml or rejoin`;
      return {
        ...(running.length === 0
          ? draftManual('edit-configuration', members, leave)
          : { ...draftFence(context, running, fences), action: 'retire-member', isManual: true }),
        choices: [buildErasure(context, members), ...listJoinParts(context, members)],
      };
    },
  },
  'cluster-split': {
    describe: ({ says: { groups } }) => {
      const sizes = groups.map(
        ({ members, instances }) => `${listTruncated(members)}: ${plural(instances, 'instance')}`,
      );
      return {
        name: 'The cluster is split',
        details: `${groups.length} groups each have a leader (${sizes.join('; ')})`,
        cause: joinSentences(
          `Each group accepts changes that the other never sees, and both can run the same instance, which corrupts it on shared storage.`,
          ...groups.map(
            ({ members, leader }) =>
              `The leader of ${listTruncated(members)} is ${leader === null ? 'unknown' : formatReported(leader)}.`,
          ),
          `This happens when members return after a quorum loss recovery that gave them up. The databases cannot be merged. The Lockstep configuration is not the cause.`,
        ),
      };
    },
    steps: ({ members, product, says: { groups, removed, dead } }) => {
      // If one side was declared dead, `dead-member-running` has the step.
      if (dead !== undefined) return draftSymptom(members, `Stop ${product} now on ${listTruncated(dead)}`);
      const usual = removed.length === 0 ? '' : `, normally on ${listTruncated(removed)}, which the first has removed`;
      const choices = groups.map((group) =>
        buildPart(
          `Only to give up ${listTruncated(group.members)}, which shuts down the instances there and needs a reinstall to rejoin`,
          group.members,
          { of: 'fence' },
        ),
      );
      return {
        ...draftManual(
          'resolve-split',
          members,
          `Decide which group to keep, and stop ${product} now on the other${usual}`,
        ),
        choices,
      };
    },
  },
};

/** `remove` and `recover-quorum` give a member up only once its host is fenced. */
function draftReplacement(context: PlannerContext, members: Members, isIdentified: boolean): StepDraft {
  const names = listTruncated(members);
  const hosts = context.reached.filter(({ member }) => members.includes(member));
  const isFenced = hosts.every(({ observation }) => findHostLife(observation) === null);
  const fence = draftFence(context, members, listFences(hosts));
  const choices = [{ text: `To give up the old member: ${fence.text}`, commands: fence.commands }];
  if (isClusterOperational(context)) {
    if (isFenced) return draftRemoval(members);
    const text = `Look for the instances that ${names} had, and then replace the old member`;
    return { ...draftManual('fix-membership', members, text), choices };
  }
  const needsRecovery = context.input.diagnosis.findings.some(
    ({ kind, says }) =>
      kind === 'quorum-lost' && says.of === 'missing' && says.survivor !== null && says.unseen.length === 0,
  );
  if (isFenced || !needsRecovery) return draftSymptom(members, 'Get the quorum back first');
  return isIdentified ? fence : { ...draftManual('edit-configuration', members, CHECK_HOST), choices };
}

function draftPendingRepair(
  { members, product, says: { failed } }: Subject<'member-pending'>,
  context: PlannerContext,
): StepDraft {
  if (failed === undefined) {
    const text = 'Wait for the join to finish, which takes a few minutes at most';
    return { ...draftManual('fix-membership', members, text), limit: {} };
  }
  const { rows, via } = failed;
  const names = rows
    .filter(({ name }) => formatReported(name) === name && MEMBER_NAME_PATTERN.test(name))
    .map(({ name }) => requireMemberName(name));
  const groups = context.reached.find(({ member }) => member === via)?.facts.program?.groups;
  if (names.length === rows.length && groups?.includes('disaster') !== false) {
    const text = `Remove the pending ${inflect(rows.length, 'row', 'rows')} of ${listTruncated(names)}${rows.length > 1 ? ', one at a time' : ''}`;
    return { ...draftRemoval(names), text };
  }
  // The name is no plain word that a suggested command can hold, or the member does not allow `remove`.
  const commands = rows.map(({ id }) => ({ of: 'delete-pending-row', id }) as const);
  const text = `Delete the pending ${inflect(rows.length, 'row', 'rows')} on ${via}`;
  return {
    ...draftFix('fix-membership', members, text, runOn([via], ...commands)),
    choices: [buildPart(`To join again, reinstall ${product} on that host and use a new token`, [])],
  };
}

function formatPending({ members, says: { failed } }: FindingData<'member-pending'>, pkg: Packaging): FindingText {
  const effects =
    `${pkg.product} ignores that row when it compares versions, and Lockstep changes no version while the row is pending. ` +
    `${pkg.product} does not list a pending member, and rejects another join with the same name or address.`;
  if (failed === undefined) {
    return {
      name: `${members.length > 0 ? listTruncated(members) : 'An unconfigured member'} ${inflect(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
      cause: `A row in the nodes table is marked as pending, which means that a join is in progress or was interrupted. ${effects}`,
    };
  }
  const { rows } = failed;
  const names = listTruncated(rows.map(({ name }) => formatReported(name)));
  return {
    name: `The join of ${names} has failed`,
    details: `${inflect(rows.length, 'its row has', 'their rows have')} been pending for ${formatDuration(Math.min(...rows.map(({ ageMs }) => ageMs)))}`,
    cause: `The nodes table still has a row for ${names}, from a join that never finished. ${effects} ${LEFTOVER_CERTIFICATE}`,
  };
}
