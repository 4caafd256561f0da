/** Formats the effects of a plan in full, for an approver to read in the Details view. */
import type { ExcludedMember } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { FollowUpParams, IrreversibleParams, RollbackParams } from '../../domain/message-params/plan.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { buildRefreshCommand } from '../manual-fixes.ts';
import { listAll } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatTargetBuild } from './target-build.ts';
import { formatPlanInstances } from './instances.ts';
import { formatPlanDowntime } from './downtime.ts';
import { formatPlanWarning } from './warnings.ts';
import { getOperationMessages } from '../operations/index.ts';
import type { RichText } from '../../domain/common/rich-text.ts';

export interface PlanText {
  readonly outage: string;
  readonly instances: string;
  readonly irreversible: readonly string[];
  readonly rollback: RichText;
  readonly warnings: readonly string[];
  /** Notes on locking and backup retention, which apply to every run. Empty for plans that were stored without them. */
  readonly around: readonly string[];
}

/**
 * Formats the effects of a plan. Plans from older Lockstep versions store finished text, which is returned unchanged.
 */
export function formatPlan(plan: Plan): PlanText {
  const { outage, instances, irreversible, rollback, warnings, operation } = plan;
  const planWarnings = warnings.map((one) => (typeof one === 'string' ? one : formatPlanWarning(plan, one)));
  if (operation !== undefined) {
    const impact = getOperationMessages(operation).describe(plan, operation);
    return {
      outage: impact.downtime,
      instances: impact.instances,
      irreversible: [],
      rollback: impact.rollback,
      warnings: [...(impact.warnings ?? []), ...(impact.details ?? []), ...planWarnings],
      around: formatLockAndBackupNotes(plan),
    };
  }
  return {
    outage: typeof outage === 'string' ? outage : formatPlanDowntime(outage),
    instances: typeof instances === 'string' ? instances : formatPlanInstances(instances),
    irreversible: irreversible.map((one) => (typeof one === 'string' ? one : formatIrreversible(plan, one))),
    rollback: typeof rollback === 'string' ? rollback : formatRollback(plan, rollback),
    warnings: planWarnings,
    around: formatLockAndBackupNotes(plan),
  };
}

/** Formats the manual follow-up for a dead member that the plan excluded. */
export function formatExcludedFollowUp({ member, followUp }: ExcludedMember): string {
  return typeof followUp === 'string' ? followUp : formatFollowUp(member, followUp);
}

function formatFollowUp(member: string, followUp: FollowUpParams): string {
  switch (followUp.code) {
    case 'not-looked-at':
      return `${member} did not respond and was not checked.`;
    case 'remove-or-match': {
      const { living, version, records } = followUp;
      const otherwise =
        records === null
          ? 'its LXD fails at every start, because it is older than the cluster database expects'
          : `it records ${records} API extensions again, and LXD on ${listAll(living)} then refreshes itself to the latest revision in its channel or fails at its next restart`;
      return `${member} was not verified and must not rejoin unchanged. If it is permanently gone, take it out of the cluster with the remove command, which first rescues its instances on shared storage. If it returns, install LXD ${version} on it before it rejoins. Otherwise ${otherwise}.`;
    }
    default:
      return formatUnknownCode(followUp);
  }
}

function formatIrreversible({ givenUp }: Plan, effect: IrreversibleParams): string {
  switch (effect.code) {
    case 'rows':
      return `The recorded API extension count of ${listAll(effect.rows)} changes from ${effect.from.join(' and ')} to ${effect.to}. Restoring the old count would block the cluster again.`;
    case 'moved-rows':
      return `The recorded API extension count of ${listAll(effect.rows)} changes to ${effect.to}. Restoring the old count would block the cluster.`;
    case 'live-rows': {
      const rows = effect.rows.map(({ member, from, to }) => `${member} from ${from} to ${to}`);
      return `The recorded API extension count changes for ${listAll(rows)}, to match the installed LXD. The old counts were wrong, and restoring them would block the cluster.`;
    }
    case 'dead-row':
      return `${effect.member} is excluded as dead. Its recorded API extension count changes from ${effect.from} to ${effect.to}, although its LXD version is unknown. Restoring the old count would block the cluster again.`;
    case 'follow-up':
      return givenUp === undefined ? '' : formatExcludedFollowUp(givenUp);
    case 'data':
      return `Downgrading to ${formatTargetBuild(effect.to)} does not undo the data changes that the newer LXD made during its upgrade.`;
    case 'schema':
      return `The cluster database is migrated to schema version ${effect.schema}, which older LXD versions cannot use.`;
    case 'healing-removed':
      return 'The new LXD has no automatic healing: instances of an offline member no longer fail over. cluster.healing_threshold is turned off before the upgrade and is not restored.';
    case 'nvidia-removed':
      return `The new LXD does not support nvidia.runtime, which ${effect.uses === null ? 'may be set on instances or profiles' : `is set on ${effect.uses} of the instances and profiles`}.`;
    case 'extensions-removed':
      return `The new LXD lacks these API extensions: ${listAll(effect.names)}.`;
    case 'local-schema':
      return `Each member's local database is migrated to schema version ${effect.schema} when the new LXD first starts. After that, the member cannot return to the previous LXD.`;
    default:
      return formatUnknownCode(effect);
  }
}

const FAILED_REFRESH_NOTE = 'If a refresh fails, that member stays unchanged, and the run pauses and names it.';

function formatRollback({ cluster }: Plan, rollback: RollbackParams): string {
  switch (rollback.code) {
    case 'draft-again':
      return `To plan the same patch again: /lxd recover ${cluster}`;
    case 'forward':
      return `Before LXD applies the patch, Lockstep can delete its patch file. Afterward, refresh all members to the newer LXD at the same time (${buildRefreshCommand(rollback.revision, rollback.isDevmode)}). No SQL is needed.`;
    case 'dead-row':
      return `Before LXD applies the patch, Lockstep can delete its patch file. Afterward, there is nothing to undo with SQL: the row for ${rollback.dead} is correct again once that member returns with the same version as the others.`;
    case 'live':
      return 'Not needed. Only these rows change, and only if they still have the values that Lockstep read. Afterward they match the LXD on each member.';
    case 'higher':
      return `${FAILED_REFRESH_NOTE} Returning to an older version requires a separate plan: --strategy planned-downgrade.`;
    case 'back-up': {
      const before = rollback.before.map(({ member, revision }) => `${member}: ${revision ?? '?'}`).join(', ');
      const file = rollback.isPatched ? ' Before LXD applies the patch, Lockstep can delete its patch file.' : '';
      return `${FAILED_REFRESH_NOTE}${file} To roll back, refresh all members to their previous revision (${before}) at the same time. No SQL is needed.`;
    }
    case 'old-file': {
      const until = rollback.isSchemaRaised ? ', but only until the last member is upgraded' : '';
      const before = rollback.before.find(({ revision }) => revision !== null)?.revision ?? 'REVISION';
      return `Every member keeps the previous snap and can roll back to it${until}: /lxd upgrade ${cluster} --to ${before}`;
    }
    default:
      return formatUnknownCode(rollback);
  }
}

function formatLockAndBackupNotes({ around = [] }: Plan): readonly string[] {
  if (!('keep' in around)) return around;
  return [
    'During the run, a lock file on each member keeps other Lockstep installations out. The lock is removed when the run ends. If the run pauses, the lock stays until it expires.',
    `After a successful run, this installation removes its backups of finished runs that are older than ${Math.round(around.olderThanMs / DAY_MS)} days, but always keeps the newest ${around.keep}.`,
  ];
}
