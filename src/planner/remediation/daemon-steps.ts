/** The steps for a daemon that is stopped, hung or fails to start. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { FailureLine, FindingData } from '../../domain/message-params/finding-params.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import { draftRecovery, isRecoveryPlannable, suggestsRecovery } from './recovery-steps.ts';
import {
  buildStartCommands,
  draftFix,
  draftManual,
  draftStart,
  draftSymptom,
  type StepDraft,
  withOwnInstructions,
} from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';

export function draftDaemonDown(
  data: FindingData<'daemon-down'>,
  context: PlannerContext,
  finding: Finding,
): readonly StepDraft[] {
  const { members, says } = data;
  switch (says.of) {
    case 'stopped':
      return draftStartUnlessSkewed(context, finding);
    case 'starting':
      return [{ ...draftFix('wait', members, []), ...(says.isLeaderless ? { isSymptom: true } : {}) }];
    case 'hanging':
      return [
        says.at === 'storage'
          ? draftManual('fix-storage-pool', members, 'storage')
          : draftManual('fix-network', members, 'networks'),
      ];
    default:
      return assertNever(says);
  }
}

/** During version skew, the recovery decides whether and when a stopped daemon is started. */
function draftStartUnlessSkewed(context: PlannerContext, finding: Finding): readonly StepDraft[] {
  if (isRecoveryPlannable(context)) return draftRecovery(context, finding);
  const start = withOwnInstructions(context, draftStart(context, finding.members));
  const isSkewed = context.input.diagnosis.findings.some(
    (other) => suggestsRecovery(other) && other.kind !== 'daemon-down' && other.kind !== 'healing-on',
  );
  return [isSkewed ? { ...start, isSymptom: true } : start];
}

/** The probe measures the disk, so if no finding reports that it is full, this cause is gone. */
function isFullDiskError({ pattern, said }: FailureLine): boolean {
  return pattern === 'no_space' || /disk is full/.test(said);
}

export function draftUnitRepair(
  data: FindingData<'unit-failed-or-disabled'>,
  context: PlannerContext,
  finding: Finding,
): readonly StepDraft[] {
  const { members, says } = data;
  switch (says.of) {
    case 'given-up': {
      if (says.why === 'versions') return draftRecovery(context, finding);
      if (says.why === 'elsewhere') return [draftSymptom(members)];
      const start = withOwnInstructions(context, draftStart(context, members));
      // A start that fails again leaves a log line with the cause.
      if (says.line === null || isFullDiskError(says.line)) return [start];
      return [
        hasKnownCause(context, members) ? draftSymptom(members) : draftManual('fix-startup-failure', members, 'log'),
        start,
      ];
    }
    case 'switched-off': {
      if (says.by === null) return [draftManual('enable-service', members)];
      const commands =
        says.by === 'snap'
          ? runOn(members, { of: 'enable-snap' })
          : [...runOn(members, { of: 'enable-sockets' }), ...buildStartCommands(context, members)];
      return [draftFix('enable-service', members, commands)];
    }
    case 'not-after-reboot':
      return [draftFix('enable-service', members, runOn(members, { of: 'enable-sockets' }))];
    case 'broken':
      return [draftFix('repair-snap', members, runOn(members, { of: 'remount', revision: says.revision }))];
    default:
      return assertNever(says);
  }
}

export function draftStartupRepair(
  context: PlannerContext,
  members: readonly MemberName[],
  line: FailureLine | null,
): StepDraft {
  if (hasKnownCause(context, members)) return draftSymptom(members);
  if (line?.pattern === 'no_space') return draftManual('free-disk-space', members, 'disk');
  return line?.pools === undefined
    ? draftManual('fix-startup-failure', members, 'log')
    : draftManual('fix-storage-pool', members);
}

/** Whether another finding says why LXD fails to start on all of these members. */
function hasKnownCause({ input }: PlannerContext, members: readonly MemberName[]): boolean {
  const explained = input.diagnosis.findings
    .filter(({ kind }) => kind === 'release-fails' || kind === 'address-missing')
    .flatMap((finding) => finding.members);
  return members.every((member) => explained.includes(member));
}

export function draftStoppingDaemon({ members, says }: FindingData<'daemon-stopping'>): readonly StepDraft[] {
  if (!says.isStuck) return [draftFix('wait', members, [])];
  return [
    says.hasExited
      ? draftManual('investigate', members)
      : draftFix('restart-daemon', members, runOn(members, { of: 'kill' })),
  ];
}

export function draftHungDaemon({ members, says }: FindingData<'daemon-hung'>): readonly StepDraft[] {
  switch (says.of) {
    case 'suspended':
      return [draftFix('resume-daemon', members, runOn(members, { of: 'resume', pid: says.pid }))];
    case 'uninterruptible':
      return [draftManual('investigate', members)];
    case 'unresponsive':
      return [draftFix('restart-daemon', members, runOn(members, { of: 'kill' }))];
    default:
      return assertNever(says.of);
  }
}

/** A member gets a new copy of the database from the leader, except for the first one, which would found a new cluster. */
export function draftDatabaseReset(
  { members, says }: FindingData<'raft-damaged'>,
  context: PlannerContext,
): readonly StepDraft[] {
  if (says.majority.length === 0) {
    // While a member is still up, repairing the others first may bring back the majority that a reset needs.
    const repair = draftManual('fix-startup-failure', members, 'log');
    return [inPhase(context, 'serving').length > 0 ? { ...repair, isSymptom: true } : repair];
  }
  if (says.isFirstNode) return [draftManual('reset-database-copy', members)];
  const stopped = inPhase(context, 'stopped').map(({ member }) => member);
  return [
    draftFix('reset-database-copy', members, [
      ...runOn(
        members.filter((member) => !stopped.includes(member)),
        { of: 'stop' },
      ),
      ...runOn(members, { of: 'move-database' }, { of: 'start', isReset: true }),
    ]),
  ];
}
