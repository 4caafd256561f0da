/**
 * The steps that resolve each kind of finding. The table is total, so a new kind does not compile until it names its
 * action, and with it the needs in `step-needs.ts`. A rule never looks at the order: `remediation-list.ts` decides it.
 */
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { MemberFence, Inspection, ShellCommand } from '../../domain/message-params/shell-command.ts';
import type { FindingData, MisplacedCopy } from '../../domain/message-params/finding-params.ts';
import { type PlannerContext } from '../../procedures/shared/planner-context.ts';
import { draftCertificateCopy, draftLinkRepair, draftQuorumRepair, withoutUnsafeStart } from './connection-steps.ts';
import {
  draftDaemonDown,
  draftDatabaseReset,
  draftHungDaemon,
  draftStartupRepair,
  draftStoppingDaemon,
  draftUnitRepair,
} from './daemon-steps.ts';
import { draftRecovery, suggestsRecovery } from './recovery-steps.ts';
import {
  draftAbortChanges,
  draftFix,
  draftManual,
  draftRestart,
  draftStart,
  draftSymptom,
  type StepDraft,
  withOwnInstructions,
  draftUnlock,
} from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';

type StepRule<K extends FindingKind = FindingKind> = (
  data: FindingData<K>,
  context: PlannerContext,
  finding: Finding,
) => readonly StepDraft[];

type AnyRule = (data: Pick<FindingData, 'members'>, context: PlannerContext, finding: Finding) => readonly StepDraft[];

function manual(action: RemediationAction, what?: Inspection): AnyRule {
  return ({ members }) => [draftManual(action, members, what)];
}

function fix(action: RemediationAction, command: ShellCommand): AnyRule {
  return ({ members }) => [draftFix(action, members, runOn(members, command))];
}

const nothing: AnyRule = () => [];
const wait: AnyRule = ({ members }) => [draftFix('wait', members, [])];
const restart: AnyRule = ({ members }, context) => [draftRestart(context, members)];
const symptom: AnyRule = ({ members }) => [draftSymptom(members)];
const recover: AnyRule = (_data, context, finding) => draftRecovery(context, finding);

/** For a finding that suggests a recovery only in some of its forms. */
function recoverOr(otherwise: AnyRule): AnyRule {
  return (data, context, finding) => (suggestsRecovery(finding) ? recover : otherwise)(data, context, finding);
}

const STEP_RULES: { readonly [K in FindingKind]: StepRule<K> } = {
  'in-step': nothing,
  'newer-in-channel': nothing,

  'member-unreachable': manual('reach-host'),
  'auth-failed': manual('fix-access'),
  'host-key-changed': manual('fix-access'),
  'sudo-refused': manual('fix-access'),
  'not-root': manual('fix-access'),
  'program-missing': manual('fix-access'),
  'program-refused': manual('fix-access'),
  'program-outdated': manual('fix-access'),
  'probe-incomplete': ({ members, says }) => [
    says.of === 'nobody' ? draftManual('edit-configuration', members) : draftFix('wait', members, []),
  ],
  'check-incomplete': wait,

  'disk-low': manual('free-disk-space', 'disk'),
  'clock-skew': manual('sync-clocks', 'clock'),
  'address-missing': ({ members, says }) => [
    says.of === 'missing'
      ? draftManual('restore-address', members, 'addresses')
      : draftManual('fix-name-resolution', members),
  ],
  'lxcfs-dead': manual('restart-containers'),

  'lxd-missing': ({ members, says }) => [draftManual(says.isListed ? 'fix-membership' : 'edit-configuration', members)],
  'not-a-snap': manual('investigate'),
  'packaging-differs': manual('investigate'),
  'shutdown-unit-inactive': fix('enable-service', { of: 'start-shutdown-unit' }),
  'package-upgrade-unfinished': ({ members, says: { version, packages, dumpOn } }) => [
    {
      ...draftManual('change-version', members),
      commands: [
        ...runOn(dumpOn === null ? [] : [dumpOn], { of: 'dump' }),
        ...runOn(members, { of: 'apt-install', version, packages }),
      ],
    },
  ],
  'refresh-in-progress': ({ members, says }, context) => [
    says.of === 'stuck' ? draftAbortChanges(context, members) : draftManual('wait-for-snapd', members, 'snap-changes'),
  ],
  'refresh-blocked-by-lxd': symptom,
  'refresh-failed': symptom,
  'reboot-due': manual('reboot-host'),
  'channel-differs': ({ members, says }) => [draftChannelSwitch(members, says.home)],
  'channel-mismatch': ({ members, says }) => [draftChannelSwitch(members, `${says.track}/stable`)],
  'store-closed': ({ members, says }) => [
    says.isOverdue
      ? draftFix('unblock-store', members, runOn(members, { of: 'unblock-store' }))
      : draftManual('investigate', members),
  ],
  'auto-refresh-not-held': fix('hold-refreshes', { of: 'hold-refreshes' }),

  'daemon-down': draftDaemonDown,
  'unit-failed-or-disabled': draftUnitRepair,
  'socket-missing': fix('reload-daemon', { of: 'reload' }),
  'crash-loop-other-cause': ({ members, says }, context) => [draftStartupRepair(context, members, says.line)],
  'raft-damaged': draftDatabaseReset,
  'running-differs-from-installed': ({ members, says }) => [
    says.of === 'replaced' ? draftManual('investigate', members) : draftManual('stop-other-lxd', members, 'processes'),
  ],
  'patch-left-over': manual('remove-leftover'),
  'recovery-tarball': manual('remove-leftover'),
  'lxd-debug': manual('remove-leftover'),
  'extension-bump-env': manual('remove-leftover'),
  'held-elsewhere': ({ members }, context) => [draftUnlock(context, members) ?? draftManual('release-lock', members)],
  'marker-unreadable': manual('release-lock'),

  'inventory-mismatch': manual('edit-configuration'),
  'not-clustered': ({ members, says }) => [
    draftManual(says.of === 'alone' ? 'edit-configuration' : 'fix-membership', members),
  ],
  'member-pending': ({ members, says: { failed } }) => {
    if (failed === undefined) return [draftManual('fix-membership', members)];
    const commands = failed.rows.map(({ id }) => ({ of: 'delete-pending-row', id }) as const);
    return [draftFix('fix-membership', members, runOn([failed.via], ...commands))];
  },
  'own-row-missing': manual('fix-startup-failure', 'addresses'),
  'name-outdated': restart,
  'raft-node-left-over': ({ members, says: { addresses } }) => {
    const commands = addresses.map((address) => ({ of: 'remove-raft-node', address }) as const);
    return [draftFix('fix-membership', members, runOn(members.slice(0, 1), ...commands))];
  },
  'member-evacuated': ({ members }, { input }) => {
    // That finding's step is required, and must not make the restore of other members so.
    const occupied = input.diagnosis.findings.flatMap((one) =>
      one.kind === 'instance-stray' && one.says.of === 'evacuated' ? one.members : [],
    );
    const empty = members.filter((member) => !occupied.includes(member));
    return [draftRestore(empty.length === 0 ? members : empty)];
  },
  'instance-duplicated': ({ members, says }) => [
    says.of === 'decided'
      ? draftFix('stop-instance-copy', members, listKillCommands(says.copies))
      : draftManual('stop-instance-copy', members),
  ],
  'instance-stray': ({ members, says }) => {
    if (says.of === 'evacuated') return [draftRestore(members)];
    if (says.of === 'unrecorded') return [draftManual('investigate', members)];
    return [{ ...draftManual('stop-instance-copy', members), commands: listKillCommands(says.copies) }];
  },
  'instance-unverified': wait,
  'instance-left-stopped': ({ members, says: { instances, paused } }) => {
    if (paused?.canStart === false) return [draftManual('follow-run', members)];
    const commands = instances.flatMap(({ member, name }) => runOn([member], { of: 'start-instance', name }));
    return [draftFix('start-instance', members, commands)];
  },
  'units-missing': fix('repair-snap', { of: 'rewrite-units' }),
  'daemon-stopping': draftStoppingDaemon,
  'daemon-hung': draftHungDaemon,
  'release-fails': manual('change-version'),
  'member-removed': ({ members, says: { running, fences = [] } }) => [
    running.length === 0
      ? draftManual('edit-configuration', members)
      : { ...draftManual('retire-member', running), commands: listFenceCommands(fences) },
  ],
  'certificate-mismatch': draftCertificateCopy,
  'certificate-expiring': manual('renew-certificate'),
  'certificate-expired': manual('replace-certificate'),
  'peer-unreachable': ({ members, says }, context) => [draftLinkRepair(context, members, says.trouble)],
  // If one side was declared dead, `dead-member-running` has the step.
  'cluster-split': ({ members, says }) => [
    says.dead === undefined ? draftManual('resolve-split', members) : draftSymptom(members),
  ],
  'dead-member-running': ({ members, says: { unreachable, fences = [] } }) => [
    { ...draftFix('fence-member', members, listFenceCommands(fences)), isManual: unreachable.length > 0 },
  ],
  'recovery-unfinished': ({ members, says: { run, isReachable, running } }) => {
    if (!isReachable) return [{ ...draftManual('reach-host', members), isPreferred: true }];
    const commands = [...runOn(running, { of: 'stop' }), ...runOn(members, { of: 'restore-backup', run })];
    return [draftFix('restore-backup', members, commands)];
  },
  'declared-dead': ({ members, says }) => [
    ...(says.host === 'stopped' ? [draftFence(members)] : []),
    draftManual('remove-member', members),
  ],
  'stale-entry': ({ members, says }) => [
    {
      ...(says.host === 'stopped' ? draftFence(members) : draftManual('edit-configuration', members)),
      isOptional: true,
    },
  ],
  'member-unresponsive': ({ members, says }, context) => [
    says.diskError === null ? draftRestart(context, members) : draftManual('investigate', members, 'disk'),
  ],
  'pool-unavailable': manual('fix-storage-pool', 'storage'),
  'network-unavailable': manual('fix-network', 'networks'),
  'lxd-warning': manual('investigate'),

  'quorum-lost': draftQuorumRepair,
  'database-silent': restart,
  'heartbeat-stale': ({ members, says }) => [
    says.isStart ? draftFix('wait', members, []) : draftManual('investigate', members),
  ],
  'healing-on': symptom,
  'healing-stopped-networks': manual('fix-network', 'networks'),
  'database-slow': manual('investigate', 'disk'),

  'stale-counter': recoverOr(symptom),
  'stale-counter-while-serving': recover,
  'mixed-binaries': recover,
  'latent-skew': recover,
  'dead-row-blocks': draftDeadRow,
  'upgrade-waiting': recoverOr(symptom),
  'self-healing-version': (data, context, finding) =>
    data.says.of === 'all' && data.says.stopped.length > 0
      ? [draftStart(context, data.says.stopped)]
      : recoverOr(wait)(data, context, finding),
  'same-count-different-version': manual('investigate'),
  'unknown-version': manual('investigate'),
  'schema-newer': manual('change-version'),
  'schema-inconsistent': manual('change-version'),
  'local-schema-newer': manual('change-version'),
};

export function draftFindingSteps(context: PlannerContext, finding: Finding): readonly StepDraft[] {
  return applyRule(finding, context, finding).map((draft) => withoutUnsafeStart(context, draft));
}

function applyRule<K extends FindingKind>(data: FindingData<K>, context: PlannerContext, finding: Finding) {
  return STEP_RULES[data.kind](data, context, finding);
}

function draftRestore(members: FindingData['members']): StepDraft {
  return draftFix(
    'restore-member',
    members,
    members.flatMap((member) => runOn([member], { of: 'restore', member })),
  );
}

function listKillCommands(copies: readonly MisplacedCopy[]): StepDraft['commands'] {
  return copies.flatMap(({ member, name, pid, isVm }) => runOn([member], { of: 'kill-instance', name, pid, isVm }));
}

function draftFence(members: FindingData['members']): StepDraft {
  return draftFix('fence-member', members, runOn(members, { of: 'fence', kills: false, reboots: false }));
}

function listFenceCommands(fences: readonly MemberFence[]): StepDraft['commands'] {
  return fences.flatMap(({ member, fence }) => (fence === null ? [] : runOn([member], { of: 'fence', ...fence })));
}

/** A channel name is member output, so it goes into a command only if it is well-formed. */
function draftChannelSwitch(members: FindingData['members'], channel: string): StepDraft {
  return /^\w[\w./-]*$/.test(channel)
    ? draftFix('switch-channel', members, runOn(members, { of: 'switch-channel', channel }))
    : draftManual('switch-channel', members);
}

/**
 * The step is to bring the member back, unless it was declared dead. Its instructions name the last resort, if that is
 * available now.
 */
function draftDeadRow(
  { members, says }: FindingData<'dead-row-blocks'>,
  context: PlannerContext,
  finding: Finding,
): readonly StepDraft[] {
  if (says.isDeclaredDead === true) {
    return suggestsRecovery(finding) ? draftRecovery(context, finding) : [draftManual('remove-member', members)];
  }
  const bringBack = { ...draftManual('reach-host', members), isPreferred: true } as const;
  if (!suggestsRecovery(finding)) return [bringBack];
  const [recovery] = draftRecovery(context, finding);
  const isAvailable = recovery?.action === 'recover' && recovery.blockedBy === undefined && recovery.way === undefined;
  return [
    isAvailable ? bringBack : { ...withOwnInstructions(context, draftManual('reach-host', members)), isSymptom: true },
  ];
}
