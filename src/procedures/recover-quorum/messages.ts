/** Text of the operation `recover-quorum`. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { joinRichText, lxdCommand, type RichText, richText } from '../../domain/common/rich-text.ts';
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type {
  DeadMemberSign,
  RecoverQuorumDetails,
  RecoverQuorumRefusals,
  UnfinishedQuorumRecovery,
} from '../../domain/plan/operations/recover-quorum.ts';
import type { RaftDamage } from '../../domain/observation/raft-log.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { inflect, listAll, listTruncated, plural, quoteOutput } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { formatFenceChoice } from '../../text/dead-host-commands.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';
import { formatUnaffectedInstances } from '../shared/messages.ts';
import type { Impact, ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type Recovery = PlannedOperation<'recover-quorum'>;

export const RECOVER_QUORUM_MESSAGES: ProcedureMessages<'recover-quorum'> = {
  summary: 'restore the quorum without the dead members, from the newest raft log of the survivors',
  refusalTitle: (cluster) => `Cannot recover the quorum of ${cluster}`,
  noun: () => 'quorum recovery',
  action: () => ({ verb: 'recover', object: 'quorum' }),
  success: ({ members }) => `quorum recovered without ${listTruncated(members)}`,
  describe,
  verified: ({ members, details }, pkg) =>
    `${pkg.product} is online on ${listTruncated(listSurvivors(details))}, with one leader and new heartbeats. The instances that were running there are still running. ${listTruncated(members)} no longer ${inflect(members.length, 'votes', 'vote')}.`,
  stageTitle: (_operation, stage, pkg) => formatStageTitle(stage, pkg),
  followUp(cluster, { members }, pkg) {
    const commands = members.map((member) => `remove ${cluster} ${member}`);
    const them = inflect(members.length, 'it', 'them');
    return {
      commands,
      text: richText`keep ${listTruncated(members)} off: this cluster has locked ${them} out, but ${pkg.product} there can still start instances. Remove ${them} from the cluster with ${joinRichText(commands.map(lxdCommand), ', then ')}.`,
    };
  },
};

function listSurvivors({ survivors }: RecoverQuorumDetails): readonly string[] {
  return survivors.map(({ member }) => member);
}

function describe(plan: Plan, { members, details }: Recovery): Impact {
  const pkg = getPackaging(plan);
  const { source, isHealingEnabled } = details;
  const dead = listTruncated(members);
  const others = listSurvivors(details).filter((member) => member !== source);
  const healing = `${pkg.product} restarts the instances of ${dead} that are on shared storage`;
  return {
    consequences: {
      lost: `Changes that only ${dead} recorded. Cannot be undone.`,
      check: `Make sure that ${listAll(members)} ${inflect(members.length, 'is', 'are')} off. A host that is only cut off becomes a second cluster.`,
    },
    action: `Restart the cluster from ${source}'s database, and lock ${dead} out.`,
    warnings: [...(isHealingEnabled === true ? [`Automatic healing is enabled, so ${healing}.`] : [])],
    downtime: 'None added.',
    instances: formatUnaffectedInstances(plan, pkg),
    rollback: `None once ${pkg.product} has started. Until then, the backups can be restored by hand.`,
    details: [
      `The run stops ${pkg.product} on ${listTruncated(listSurvivors(details))} and backs up the database. ${source} has the newest raft log${others.length === 0 ? '' : `, which is copied to ${listTruncated(others)}`}, and becomes the only voter. The API is usually back within two minutes, and the records of the instances on ${dead} are kept.`,
      ...(isHealingEnabled === null ? [`If automatic healing is enabled, ${healing}.`] : []),
      `Last raft log entries: ${details.survivors.map(formatPosition).join('; ')}. The logs are read again after the stop.`,
      `After the start, ${pkg.product} adds the other members as spares and promotes those that are online. It does not remove ${dead}.`,
      `To lock ${dead} out, the survivors stop trusting the server certificates and record the addresses with port 1. A locked-out host can join again only after its ${pkg.product} has been wiped.`,
      'On a MicroCloud, the databases of MicroCloud, MicroCeph and MicroOVN each need their own quorum recovery.',
      `cluster.healing_threshold cannot be read without a leader. If it is set, a patch.global.sql on ${source} dates the survivors' heartbeats five minutes ahead, so that ${pkg.product} does not evacuate them.`,
    ],
  };
}

function formatPosition({ member, position }: RecoverQuorumDetails['survivors'][number]): string {
  return position === null ? `${member} none in use` : `${member} term ${position.term}, index ${position.index}`;
}

function formatStageTitle({ steps }: PlanStage, pkg: Packaging): string | null {
  const kind = steps[0]?.call.kind;
  const where = listTruncated(steps.map(({ member }) => member));
  if (kind === 'back-up') return 'Back up the database directory';
  if (kind === 'rewrite-raft') return `Make ${where} the only voter and lock out the dead`;
  if (kind === 'start') return `Start ${pkg.product} on ${where}`;
  return kind === 'await-ready' ? `Wait for ${pkg.product} on ${where} to be ready` : null;
}

/** Says in which state the survivors are and, once the run has ended, how to finish or undo the recovery. */
export function formatUnfinishedRecovery(state: UnfinishedQuorumRecovery, pkg: Packaging): RichText {
  const { dead, phase, stopped, changed } = state;
  switch (phase) {
    case 'stop':
      return `No database was changed, but this run has stopped ${pkg.product} on ${listTruncated(stopped)}, or tried to.`;
    case 'rewrite':
      return `This run stopped ${pkg.product} on ${listTruncated(stopped)}, and the raft log on ${listTruncated(changed)} may already be rewritten. Do not start ${pkg.product} by hand.`;
    case 'start':
      return `The rewritten database may be in use, so do not restore a backup unless status says so. ${listTruncated(dead)} must stay switched off or fenced.`;
    default:
      return assertNever(phase);
  }
}

function getSigns(pkg: Packaging): Readonly<Record<DeadMemberSign, string>> {
  return {
    'ssh-answers': `its host accepts SSH connections, and the state of ${pkg.product} there could not be read`,
    'lxd-running': `${pkg.product} is running there`,
    'lxd-enabled': `its host responds, and ${pkg.product} can start there at any time`,
    instances: 'instances are running there',
    unread: `its host responds, and the state of ${pkg.product} there could not be read`,
  };
}

const DAMAGE: Readonly<Record<RaftDamage, string>> = {
  corrupt: 'is truncated or does not match its checksums',
  'entry-count': 'has a different number of entries than its name says',
  gap: 'follows entries that are missing',
};

export const RECOVER_QUORUM_REFUSALS: RefusalMessages<keyof RecoverQuorumRefusals> = {
  'quorum-no-survivor': () => 'All members are named as dead. At least one must survive.',
  'quorum-unnamed': ({ members }) =>
    `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} unreachable but not named as dead, and may have the newest data. Restore access, or name ${inflect(members.length, 'it', 'them')} too.`,
  'quorum-unconfigured': ({ names }) =>
    `The raft configuration includes ${listTruncated(names)}, which clusters.yaml does not. Add every member there, so that each can be checked.`,
  'quorum-has-leader': ({ members }) =>
    `The quorum is not lost: the cluster database responds on ${listTruncated(members)}.`,
  'quorum-restart-suffices': ({ reachable, voters }) =>
    `${reachable.length} of ${plural(voters, 'voter')} can be reached (${listTruncated(reachable)}), which is a majority. A restart can restore the quorum without losing data.`,
  'quorum-host-answers': ({ member, sign, fence }, pkg) =>
    `${member} is not dead: ${getSigns(pkg)[sign]}. If it is back for good, abort any paused run and follow status. ${formatFenceChoice(fence, pkg)}`,
  'quorum-address-answers': ({ member, address, from, isListening }, pkg) =>
    isListening
      ? `${member} is not dead: ${from} can connect to its cluster address ${address}. If it is back for good, abort any paused run and follow status. ${formatFenceChoice(null, pkg)}`
      : `${member} may not be dead: its cluster address ${address} refuses connections from ${from}, so its host seems to be up. Switch the host off, or restore SSH access so that its ${pkg.product} can be checked.`,
  'quorum-identity-unread': ({ members }, pkg) =>
    `The server certificate or ${pkg.product}'s schema version could not be read on ${listTruncated(members)}, so the dead members could not be locked out.`,
  'quorum-untested': ({ members }) =>
    `${listTruncated(members)} could not test whether the dead members' cluster addresses respond. That needs curl.`,
  'quorum-raft-nodes-unread': ({ members }) =>
    `The raft configuration in local.db could not be read on ${listTruncated(members)}, or does not include that member.`,
  'quorum-raft-nodes-differ': ({ members }, pkg) =>
    `${listTruncated(members)} list different raft members. Compare "${formatShellCommand({ of: 'inspect', what: 'raft-members' }, pkg)}" on each.`,
  'quorum-raft-ids-differ': ({ members }, pkg) =>
    `The raft ID of ${listTruncated(members)} differs from its ID in the nodes table, so ${pkg.product} would not add it back correctly. Use ${pkg.product}'s manual cluster recovery.`,
  'quorum-only-spares': ({ members }) =>
    `No survivor is a voter or a stand-by. As ${inflect(members.length, 'a spare', 'spares')}, ${listTruncated(members)} ${inflect(members.length, 'has', 'have')} no current copy of the database. Bring one of the other members back, or restore a backup.`,
  'quorum-builds-differ': ({ members }, pkg) =>
    `${listTruncated(members)} are not known to have the same ${pkg.product} version.`,
  'quorum-log-unread': ({ member, error }) =>
    `The raft log on ${member} could not be read${error === null ? '' : `: ${quoteOutput(error)}`}.`,
  'quorum-log-damaged': ({ member, file, damage, fence }, pkg) =>
    `The raft log on ${member} is damaged: database/global/${file} ${DAMAGE[damage]}. It may hold the newest data. To recover without it, name ${member} as dead too. ${formatFenceChoice(fence, pkg)}`,
  'quorum-logs-empty': ({ members }) => `The raft log is empty on ${listTruncated(members)}. Restore a backup.`,
  'quorum-source-outdated': ({ source, newest, isRewritten }) =>
    `${newest} has a newer raft log than ${source}, so a recovery from ${source} would lose data. ${isRewritten ? `An earlier recovery has rewritten ${source}. Restore its backup first.` : 'Abort this run and plan again.'}`,
  'quorum-not-rejoined': ({ member }) =>
    `The raft configuration on ${member} lacks a survivor, or has a dead member that is not locked out.`,
  'quorum-leader-unclear': () => 'The survivors do not report the same survivor as their leader.',
};

/** Explains each `reason=CODE` of a quorum recovery's steps, and of the guards that they share with a resync. */
export function getRecoverQuorumReasons(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    'changed-since-backup': 'the database files have changed since the backup',
    'has-leader': `the cluster database responds again, so ${pkg.product} was left running`,
    'lxd-started': `${pkg.product} has started again since this run stopped it`,
    'not-a-raft-log': 'the copied archive is not a raft log',
    'not-locked-out': `${pkg.product} did not apply patch.local.sql, which locks the dead members out`,
    'not-rewritten': 'the member is not the only voter of its raft configuration',
    'raft-log-differs': 'the raft log differs from the copied one',
    'raft-nodes-unread': `"${pkg.daemon} cluster show" failed`,
    'rewrite-failed': `${pkg.product} could not rewrite the raft configuration`,
    'socket-active': `${pkg.product}'s socket is active, so any client could start ${pkg.product}`,
  };
}
