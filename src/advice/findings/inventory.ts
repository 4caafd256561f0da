/** What Lockstep says and advises about differences between the configuration, the nodes table and raft. */
import { MEMBER_NAME_PATTERN, requireMemberName } from '../../domain/common/ids.ts';
import { isOrdinaryChange } from '../../domain/diagnosis/shared/cluster-identity.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { InventoryParams } from '../../domain/finding/kinds/inventory.ts';
import { draftManual, draftRestart, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import { listOrphans, nameOrphan } from '../../procedures/remove/subject.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatReported, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { formatRecordedAddresses } from '../shared/broken-links.ts';
import { formatMismatches, listUnconfigured } from '../shared/inventory-mismatches.ts';
import { buildRemoval } from '../shared/membership-steps.ts';

const THEN_RELOAD = 'in clusters.yaml, and have a running service read it with "lockstep config reload"';

export const INVENTORY_ADVICE: AdviceTable<keyof InventoryParams> = {
  'inventory-mismatch': {
    describe: formatInventoryMismatch,
    steps: draftInventoryFix,
  },
  'own-row-missing': {
    describe: ({ members }) => ({
      name: `${listTruncated(members)} cannot find ${inflect(members.length, 'its own row', 'their own rows')} in the nodes table`,
      cause:
        `At startup, a member writes its version to the row that has its cluster address, and no such row exists for ${listTruncated(members)}. ` +
        `Either the address changed, or the row was removed while the member was offline. ` +
        `Every restart fails at this point, before versions are compared, so changing the recorded versions would not help.`,
    }),
    steps: ({ members, names, product }, context) =>
      draftManual(
        'fix-startup-failure',
        members,
        `Give ${names} the address in the nodes table${formatRecordedAddresses(context, members)} back, or follow ${product}'s procedure for changing a member's address`,
        'addresses',
      ),
  },
  'raft-node-left-over': {
    describe: ({ says: { addresses, hasVote } }) => ({
      name: `The database still lists ${inflect(addresses.length, 'the raft node of a removed member', 'the raft nodes of removed members')}`,
      details: listTruncated(addresses.map(formatReported)),
      cause: joinSentences(
        `A member was removed from the cluster, but its entry in the database's raft configuration remains.`,
        hasVote
          ? `The stale node is a voter, so the cluster will lose quorum sooner than it should.`
          : `The stale node is not a voter, but it could be promoted to one.`,
        `The Lockstep configuration and the nodes table match and are correct. Lockstep makes no changes to this cluster until the entry is removed.`,
      ),
    }),
    steps: ({ members, says: { addresses } }, context) => {
      const entries = listOrphans(context.reached).filter(({ address }) => addresses.includes(address));
      const names = entries.map(nameOrphan).filter((name) => MEMBER_NAME_PATTERN.test(name));
      const text = `Remove the stale raft ${addresses.length > 1 ? 'nodes, one at a time' : 'node'}`;
      const operations = names.slice(0, 1).map((name) => buildRemoval([requireMemberName(name)]));
      return { ...draftManual('remove-member', members, text), operations };
    },
  },
  'name-outdated': {
    describe: ({ members, says: { oldNames } }, pkg) => {
      const names = listTruncated(members);
      const count = members.length;
      return {
        name: `${names} ${inflect(count, 'was', 'were')} renamed, but ${pkg.product} there still uses the old ${inflect(count, 'name', 'names')}`,
        cause:
          `The nodes table and the Lockstep configuration both correctly have the new ${inflect(count, 'name', 'names')}. ` +
          `The running ${inflect(count, 'daemon keeps the old name', 'daemons keep the old names')} until restarted, so members look each other up by names that no longer exist. ` +
          `Creating an instance then fails with "Missing event connection with target cluster member". Do not change the configuration back to ${listTruncated(oldNames)}.`,
      };
    },
    steps: ({ members }, context) => draftRestart(context, members),
  },
};

function formatInventoryMismatch({ members, says }: FindingData<'inventory-mismatch'>): FindingText {
  const unconfigured = listUnconfigured(says.misfits);
  const noChanges = 'Lockstep makes no changes to this cluster until the mismatch is resolved.';
  const offline = unconfigured.flatMap(({ name, isOffline }) => (isOffline ? formatReported(name) : []));
  if (offline.length > 0) {
    return {
      name: `${listTruncated(offline)} ${inflect(offline.length, 'is', 'are')} offline, and not in the configuration`,
      cause: joinSentences(`Instances on ${listTruncated(offline)} may be down.`, formatMismatches(says), noChanges),
    };
  }
  if (members.length === 0 && unconfigured.length > 0) {
    const count = unconfigured.length;
    return {
      name: `${listTruncated(unconfigured.map(({ name }) => formatReported(name)))} ${inflect(count, 'is', 'are')} in the cluster but not in the configuration`,
      cause: joinSentences(formatMismatches(says), noChanges),
    };
  }
  const renames = says.misfits.flatMap((one) =>
    one.of === 'other-name' && one.isRenamed === true
      ? [`${listTruncated(one.members)} is named ${formatReported(one.name)}`]
      : [],
  );
  if (renames.length === says.misfits.length) {
    return {
      name: `${listTruncated(renames)} in the cluster`,
      cause: joinSentences('The address is the same, so only the name in the configuration has to change.', noChanges),
    };
  }
  return {
    name: `The configured members do not match the cluster's member list`,
    details: members.length === 0 ? undefined : `check ${listTruncated(members)}`,
    cause: joinSentences(
      `Lockstep cannot tell for certain which host is which cluster member.`,
      formatMismatches(says),
      noChanges,
    ),
  };
}

function draftInventoryFix(
  { members, says: { misfits } }: Subject<'inventory-mismatch'>,
  context: PlannerContext,
): StepDraft {
  const renames = misfits.flatMap((one) =>
    one.of === 'other-name' ? [`${listTruncated(one.members)} to ${formatReported(one.name)}`] : [],
  );
  const draft = (text: string): StepDraft => draftManual('edit-configuration', members, `${text} ${THEN_RELOAD}`);
  const unconfigured = misfits.flatMap((one) => (one.of === 'unknown-rows' ? one.rows : []));
  const offline = unconfigured.flatMap(({ name, isOffline }) => (isOffline ? formatReported(name) : []));
  if (offline.length > 0)
    return draft(`Check the host and network of ${listTruncated(offline)} first. Then correct the members`);
  if (!misfits.every(isOrdinaryChange)) {
    return draft(
      renames.length === misfits.length
        ? `Unless the entry points to the wrong host, rename ${listTruncated(renames)}`
        : 'Correct the members',
    );
  }
  if (renames.length > 0) return draft(`Rename ${listTruncated(renames)}`);
  const added = unconfigured.map(({ name }) => formatReported(name));
  const add = `add ${inflect(added.length, 'it', 'them')} to the members`;
  if (!context.reached.some(({ facts }) => facts.program?.groups != null))
    return draft(`Give Lockstep the same SSH access to ${listTruncated(added)} as to the others, ${add}`);
  const text = `Set up ${listTruncated(added)} and ${add} in clusters.yaml, with your own SSH login`;
  return {
    ...draftManual('edit-configuration', members, text),
    commands: [{ member: null, run: { of: 'update-members', cluster: context.cluster } }],
  };
}
