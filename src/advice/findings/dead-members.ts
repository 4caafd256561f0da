/** What Lockstep says and advises about members that the cluster has given up. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { DeadHostState, DeadMembersParams } from '../../domain/finding/kinds/dead-members.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { buildPart, draftFix, draftManual, type Members, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { inflect, joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { buildErasure, draftFence, draftRemoval, listJoinParts } from '../shared/membership-steps.ts';

const RETURN_RISK =
  'A member that returns with its old database can form a second cluster, and start instances that already run elsewhere.';

export const DEAD_MEMBERS_ADVICE: AdviceTable<keyof DeadMembersParams> = {
  'declared-dead': {
    describe: ({ members, says: { host, run } }, pkg) => {
      const names = listTruncated(members);
      const them = inflect(members.length, 'it', 'them');
      return {
        name: `${names} ${inflect(members.length, 'was', 'were')} declared dead and must not return`,
        cause: joinSentences(
          `${run === null ? 'A quorum recovery' : `Run ${run}`} gave up ${names}, but the cluster still lists ${them}.`,
          getHostStates(pkg)[host](names),
          RETURN_RISK,
          `Lockstep keeps probing ${them}. The remove command takes a dead member out of the cluster.`,
        ),
      };
    },
    steps: ({ members, says }, context) => [
      ...(says.host === 'stopped' ? [draftDisable(context, members)] : []),
      draftRemoval(members),
    ],
  },
  'stale-entry': {
    describe: ({ members, says: { host, run } }, pkg) => {
      const names = listTruncated(members);
      const them = inflect(members.length, 'it', 'them');
      const isWiped = host === 'uninstalled' || host === 'reinstalled';
      return {
        name: `${names} ${inflect(members.length, 'is', 'are')} not in the cluster but still in clusters.yaml`,
        cause: joinSentences(
          run === null
            ? `The cluster does not list ${names}, as after a removal.`
            : `${names} ${inflect(members.length, 'was', 'were')} declared dead by run ${run} and removed.`,
          getHostStates(pkg)[host](names),
          `Plans ignore ${them}.`,
          isWiped
            ? null
            : `Lockstep can warn that ${pkg.product} is running there again only while clusters.yaml lists ${them}.`,
        ),
      };
    },
    steps: (finding, context) => ({ ...draftWayBack(finding, context), isOptional: true }),
  },
  'dead-member-running': {
    describe: ({ members, says: { runs, instances, unreachable, isOnlyInstances, overwritten } }, pkg) => {
      const names = listTruncated(members);
      const { members: confirmed = [], unconfirmed = [] } = overwritten ?? {};
      const survivors = listTruncated(confirmed);
      return {
        name: `${isOnlyInstances ? 'Instances are' : `${pkg.product} is`} running on ${names}, which ${inflect(members.length, 'was', 'were')} declared dead`,
        details:
          confirmed.length === 0
            ? undefined
            : `${survivors} now ${inflect(confirmed.length, 'serves', 'serve')} the old database`,
        cause: joinSentences(
          `${runs.length === 0 ? 'A quorum recovery' : `${inflect(runs.length, 'Run', 'Runs')} ${listAll(runs)}`} gave up ${names}, and the cluster has continued without ${inflect(members.length, 'it', 'them')}.`,
          instances === 0
            ? null
            : `There ${inflect(instances, 'is', 'are')} ${plural(instances, 'running instance')} there.`,
          confirmed.length === 0
            ? `${RETURN_RISK} This also applies to an ${pkg.product} that is still waiting for a leader.`
            : `The changes since the recovery are missing on ${survivors}, but may still be in the raft log there.`,
          unconfirmed.length === 0
            ? null
            : `The database does not respond on ${listTruncated(unconfirmed)}, so ${pkg.product} there may have switched to the old one.`,
          unreachable.length === 0
            ? null
            : `Lockstep cannot probe ${listTruncated(unreachable)}, but the other members reach ${pkg.product} there.`,
        ),
      };
    },
    steps: ({ members, product, says: { unreachable, fences, overwritten } }, context) => {
      const fence = { ...draftFence(context, members, fences), isManual: unreachable.length > 0 };
      if (overwritten === undefined) return fence;
      const { members: confirmed, unconfirmed = [], dead } = overwritten;
      const survivors = listTruncated([...confirmed, ...unconfirmed]);
      const text = `${fence.text}. Do not restart ${product} on ${survivors}, which can erase the newer changes that a second quorum recovery gets back`;
      if (confirmed.length === 0) return { ...fence, text: `${text} if they are missing` };
      const command = { ...buildNextCommand('recover-quorum', context.cluster), members: dead };
      return { ...fence, text, lockstep: { role: 'follows', command } };
    },
  },
  'recovery-unfinished': {
    describe: ({ members, says: { run, isReachable } }, pkg) => {
      const names = listTruncated(members);
      return {
        name: `A quorum recovery is unfinished on ${names}`,
        details: 'members that it left out are back',
        cause: joinSentences(
          isReachable
            ? `Run ${run} has rewritten the raft log on ${names}, but ${pkg.product} has not used it yet, so undoing that loses nothing.`
            : `Run ${run} may have rewritten the raft log on ${names}, which Lockstep cannot probe.`,
          isReachable
            ? `A start of ${pkg.product} there can form a second cluster. The members that are back have the newest data.`
            : `If ${pkg.product} has started there, it is a second cluster and may have newer data than the members that are back.`,
        ),
      };
    },
    steps: ({ members, names, product, says: { run, isReachable, running } }) => {
      if (!isReachable) {
        const giveUp =
          'If the host is gone for good, delete it from clusters.yaml, which ends the recovery and gives up any changes made there';
        const reach = draftManual('reach-host', members, `Restore access to ${names} without starting ${product}`);
        return { ...reach, choices: [buildPart(giveUp, [])], isPreferred: true };
      }
      const stop = running.length === 0 ? '' : ` stop ${product} on ${listTruncated(running)},`;
      const commands = [...runOn(running, { of: 'stop' }), ...runOn(members, { of: 'restore-backup', run })];
      return draftFix(
        'restore-backup',
        members,
        `Abort run ${run} if it is paused,${stop} and restore the backup on ${names}`,
        commands,
      );
    },
  },
};

function getHostStates(pkg: Packaging): Readonly<Record<DeadHostState, (names: string) => string>> {
  return {
    silent: (names) => `There is no response from ${names}.`,
    unreadable: (names) =>
      `Lockstep reached ${names} but could not probe it, so it cannot tell whether ${pkg.product} runs there.`,
    stopped: (names) =>
      `${pkg.product} on ${names} is not running, but it is not disabled, so a reboot or an ${pkg.client} command starts it.`,
    fenced: (names) => `${pkg.product} on ${names} is stopped and disabled.`,
    uninstalled: (names) => `${pkg.product} has been uninstalled on ${names}.`,
    reinstalled: (names) => `${pkg.product} on ${names} has been reinstalled and no longer has the old database.`,
  };
}

function draftDisable({ pkg }: PlannerContext, members: Members): StepDraft {
  const commands = runOn(members, { of: 'fence' });
  return draftFix('fence-member', members, `Disable ${pkg.product} on ${listTruncated(members)}`, commands);
}

/** Drafts the next step from a removed host to a working member. */
function draftWayBack(
  { members, names, says: { host, join } }: Subject<'stale-entry'>,
  context: PlannerContext,
): StepDraft {
  const them = inflect(members.length, 'it', 'them');
  const edit = draftManual(
    'edit-configuration',
    members,
    `Delete ${names} from clusters.yaml, or add ${them} to the cluster again`,
  );
  switch (host) {
    case 'stopped':
      return draftDisable(context, members);
    case 'silent':
    case 'unreadable':
      return {
        ...edit,
        text: `Delete ${names} from clusters.yaml once the ${inflect(members.length, 'host is', 'hosts are')} disposed of, or boot one host at a time to use ${them} again`,
      };
    case 'fenced':
      return { ...edit, choices: [buildErasure(context, members)] };
    case 'uninstalled': {
      const isKnown = join !== undefined && context.pkg.hasSnapd && /^\d+$/.test(join.revision);
      const install = isKnown ? [{ of: 'install-snap', revision: join.revision } as const] : [];
      return {
        ...edit,
        choices: [buildPart(`To rejoin, install the members' ${context.pkg.product} version`, members, ...install)],
      };
    }
    case 'reinstalled':
      return { ...edit, choices: listJoinParts(context, members, join?.via) };
    default:
      return assertNever(host);
  }
}
