/** What Lockstep says and advises about evacuations, automatic healing and operations that never end. */
import { MAX_OPERATION_MS } from '../../domain/cluster/operations.ts';
import type { EvacuationParams } from '../../domain/finding/kinds/evacuation.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { buildPart, draftFix, draftManual, draftRestart, draftSymptom, draftWait } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { inflect, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable, FindingText } from '../shared/advice-table.ts';
import { draftRestore, listLeftEvacuated } from '../shared/membership-steps.ts';
import { formatStoppedUntilRestore } from '../shared/phrases.ts';
import { draftHealingOff } from '../shared/restarts.ts';

export const EVACUATION_ADVICE: AdviceTable<keyof EvacuationParams> = {
  'member-evacuated': {
    describe: ({ members, says }, pkg) => {
      const { stuck, healed, ongoing } = says;
      const count = members.length;
      return {
        ...nameEvacuation(members, says),
        cause:
          `${formatEvacuationCause(members, healed, ongoing?.members)} Until ${inflect(count, 'it is', 'they are')} restored, ` +
          `${pkg.product} starts no instance there and places no new ones there. ` +
          `Other members ignore an evacuated member when they compare versions, and ${pkg.product} lists it as evacuated even if it is stuck. ` +
          `An evacuated member still compares its version with all others when it starts.` +
          (stuck.length === 0
            ? ''
            : ` While it is offline, changes that need every member fail, such as creating a network or a storage pool.`),
      };
    },
    steps: ({ members: all, says: { ongoing } }, { input }) => {
      const free = all.filter((member) => !listLeftEvacuated(input.diagnosis.findings).includes(member));
      if (free.length === 0) return [];
      const members = free.filter((member) => ongoing?.members.includes(member) !== true);
      if (members.length === 0) {
        const text = `Wait until the evacuation of ${listTruncated(all)} has finished`;
        return draftWait(all, text, { afterMs: MAX_OPERATION_MS });
      }
      // That finding's step is required, and must not make the restore of other members so.
      const occupied = input.diagnosis.findings.flatMap((one) =>
        one.kind === 'instance-stray' && one.says.of === 'evacuated' ? one.members : [],
      );
      const empty = members.filter((member) => !occupied.includes(member));
      const restored = empty.length === 0 ? members : empty;
      return draftRestore(restored, `Restore ${listTruncated(restored)} when ready to run instances`);
    },
  },
  'evacuation-unfinished': {
    describe: ({ members, says: { of, status } }, pkg) => {
      const names = listTruncated(members);
      return {
        name:
          of === 'unknown'
            ? `${names} is in a state that Lockstep does not know`
            : `The ${of} of ${names} did not finish`,
        cause:
          `${pkg.product} lists ${names} as ${quoteOutput(status)}, but no evacuation or restore is running there. ` +
          `That state stays if the daemon ends halfway. Until ${names} is restored, ${pkg.product} starts no instance there.`,
      };
    },
    steps: ({ members, names, product, says }, context) => {
      if (says.of === 'evacuation') return draftRestore(members, `Restore ${names}`);
      if (says.of === 'unknown')
        return draftManual('investigate', members, `Look up the state of ${names} in ${product}'s manual`, 'log');
      // Incus rejects a restore of a member that is already restoring. After a failed restore, it makes this change itself.
      const commands = context.members.flatMap(({ member, row }) =>
        members.includes(member) && row !== null ? runOn([member], { of: 'mark-evacuated', id: row.id }) : [],
      );
      const restore = { ...buildNextCommand('restore', context.cluster), members };
      return {
        ...draftFix(
          'fix-membership',
          members,
          `Mark ${names} as evacuated again, so that it can be restored`,
          commands,
        ),
        lockstep: { role: 'follows', command: restore },
      };
    },
  },
  'operation-stuck': {
    describe: ({ members, says: { id, ageMs } }, pkg) => ({
      name: `An operation on ${listTruncated(members)} may be stuck`,
      details: `it has been running for at least ${formatDuration(ageMs)}`,
      cause:
        `Operation ${id} moves, creates, deletes, starts or stops an instance. ` +
        `It is probably stuck, unless it copies a very large volume. ${pkg.product} has no timeout for it, and it blocks evacuations and reboots of that member.`,
    }),
    steps: ({ members }, context) => {
      const restart = draftRestart(context, members);
      return { ...restart, text: `Unless the operation is still making progress, end it. ${restart.text}` };
    },
  },
  'healing-on': {
    describe: ({ members, says: { thresholdS } }, pkg) => ({
      name: `Automatic healing is enabled while ${listTruncated(members)} may be offline`,
      cause:
        `Because cluster.healing_threshold is set, ${pkg.product} evacuates a member after ${thresholdS} s without a heartbeat and starts its instances elsewhere. ` +
        `Containers keep running when their member's daemon is down or cut off, so an instance could run twice on the same volume and corrupt its data. ` +
        `Set the threshold to 0 before any recovery, and restore it afterward.`,
    }),
    steps: ({ members, says }, context) => [
      draftSymptom(members, 'Resolve the other findings first'),
      ...draftHealingOff(context, says.thresholdS),
    ],
  },
  'healing-stopped-networks': {
    describe: ({ members, says: { release, healed } }, pkg) => ({
      name: `Automatic healing may have stopped the networks on ${listTruncated(members)}`,
      cause:
        `When ${pkg.product} ${release} heals a member, here ${listTruncated(healed)}, the leader stops its own networks and still lists them as created. ` +
        `The instances on the leader then lose their connection. This is fixed in 5.21.5 and 6.6.`,
    }),
    steps: ({ members, names, product }) => ({
      ...draftManual('fix-network', members, `Check whether the networks on ${names} are up`, 'networks'),
      choices: [
        buildPart(`If any is down, restart ${product} there, which starts it (instances keep running)`, members, {
          of: 'reload',
        }),
      ],
    }),
  },
};

function nameEvacuation(
  members: readonly string[],
  { stuck, silentMs, stopped, ongoing }: EvacuationParams['member-evacuated'],
): Omit<FindingText, 'cause'> {
  const named = stuck.length > 0 ? stuck : members;
  const name = `${listTruncated(named)} ${inflect(named.length, 'is', 'are')} evacuated`;
  if (stuck.length > 0) {
    if (silentMs === null) return { name: `${name} and not online` };
    return { name: `${name} and offline`, details: `no heartbeat for ${formatDuration(silentMs)}` };
  }
  if (ongoing !== undefined) {
    const { members: busy, running } = ongoing;
    return {
      name: `${listTruncated(busy)} ${inflect(busy.length, 'is', 'are')} being evacuated`,
      ...(running.length > 0 && {
        details: `${listTruncated(running)} still ${inflect(running.length, 'runs', 'run')} there`,
      }),
    };
  }
  return stopped === undefined ? { name } : { name, details: formatStoppedUntilRestore(stopped) };
}

function formatEvacuationCause(
  members: readonly string[],
  healed: readonly string[] | undefined,
  ongoing: readonly string[] = [],
): string {
  if (ongoing.length > 0)
    return `A move of instances away from ${listTruncated(ongoing)} is in progress. A member counts as evacuated from the moment its evacuation begins.`;
  const subject = `${listTruncated(members)} ${inflect(members.length, 'was', 'were')} evacuated`;
  if (healed === undefined) return `${subject} for maintenance.`;
  if (healed.length === 0) return `${subject}, either by an administrator or by automatic healing.`;
  return `Automatic healing probably evacuated ${listTruncated(healed)}, because the cluster had no heartbeat for longer than cluster.healing_threshold. Healing starts the instances on shared storage elsewhere, even if they are still running there.`;
}
