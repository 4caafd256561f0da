/** What a person reads of a plan before approving it. */
import type { ExcludedMember } from '../../domain/plan/effects.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { FollowUpParams, IrreversibleParams, RollbackParams } from '../../domain/message-params/plan.ts';
import { buildRefreshCommand } from '../manual-fixes.ts';
import { listAll } from '../grammar.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatTargetBuild } from './target-build.ts';
import { formatPlanInstances } from './instances.ts';
import { formatPlanDowntime } from './downtime.ts';
import { formatPlanWarning } from './warnings.ts';

export interface PlanText {
  readonly outage: string;
  readonly instances: string;
  readonly irreversible: readonly string[];
  readonly rollback: string;
  readonly warnings: readonly string[];
  /** What every run does around its steps. Empty for plans that were stored without it. */
  readonly around: readonly string[];
}

/** Of a plan from before, what was stored with it. */
export function formatPlan(plan: Plan): PlanText {
  const { outage, instances, irreversible, rollback, warnings } = plan;
  return {
    outage: typeof outage === 'string' ? outage : formatPlanDowntime(outage),
    instances: typeof instances === 'string' ? instances : formatPlanInstances(instances),
    irreversible: irreversible.map((one) => (typeof one === 'string' ? one : formatIrreversible(plan, one))),
    rollback: typeof rollback === 'string' ? rollback : formatRollback(plan, rollback),
    warnings: warnings.map((one) => (typeof one === 'string' ? one : formatPlanWarning(plan, one))),
    around: formatLockAndBackupNotes(plan),
  };
}

/** What has to become of a member that was given up. */
export function formatExcludedFollowUp({ member, followUp }: ExcludedMember): string {
  return typeof followUp === 'string' ? followUp : formatFollowUp(member, followUp);
}

function formatFollowUp(member: string, followUp: FollowUpParams): string {
  switch (followUp.code) {
    case 'not-looked-at':
      return `${member} did not answer and was not looked at.`;
    case 'remove-or-match': {
      const { living, version, records } = followUp;
      const otherwise =
        records === null
          ? `as it is, its LXD fails at every start, since it is lower than all rows`
          : `as it is, it records ${records} again: LXD on ${listAll(living)} then refreshes itself to the head of its channel, or fails at its next restart`;
      return `${member} is not verified and must not come back as it is. If it is gone for good, on a member that serves: lxc cluster remove --force ${member}. If it returns, bring its LXD to ${version} before it starts beside the others; ${otherwise}.`;
    }
    default:
      return formatUnknownCode(followUp);
  }
}

function formatIrreversible({ givenUp }: Plan, effect: IrreversibleParams): string {
  switch (effect.code) {
    case 'rows':
      return `The API extension count of ${listAll(effect.rows)} goes from ${effect.from.join(' and ')} to ${effect.to}. Writing it back would block the cluster again.`;
    case 'moved-rows':
      return `The API extension count of ${listAll(effect.rows)} goes to ${effect.to}. Writing it back would block the cluster.`;
    case 'live-rows': {
      const rows = effect.rows.map(({ member, from, to }) => `${member} from ${from} to ${to}`);
      return `The recorded API extension counts: ${listAll(rows)}. Each is then what that LXD has; the old ones were wrong, and writing them back would block the cluster.`;
    }
    case 'dead-row':
      return `${effect.member} is given up: its recorded API extension count goes from ${effect.from} to ${effect.to}, although nobody knows what LXD there has. Writing it back would block the cluster again.`;
    case 'follow-up':
      return givenUp === undefined ? '' : formatExcludedFollowUp(givenUp);
    case 'data':
      return `Data changes that the higher LXD made at its upgrade stay: going down to ${formatTargetBuild(effect.to)} does not undo them.`;
    case 'schema':
      return `The database goes to schema ${effect.schema}, and no lower LXD can use it afterwards.`;
    case 'healing-removed':
      return 'The new LXD has no automatic healing: instances of an offline member no longer fail over. cluster.healing_threshold is turned off before the upgrade and is not restored.';
    case 'nvidia-removed':
      return `The new LXD does not support nvidia.runtime, which ${effect.uses === null ? 'may be set on instances or profiles' : `is set on ${effect.uses} of the instances and profiles`}.`;
    case 'extensions-removed':
      return `The new LXD lacks these API extensions: ${listAll(effect.names)}.`;
    case 'local-schema':
      return `Each member's own database goes to schema ${effect.schema} at its first start: from then on that member can't go back to the LXD of before.`;
    default:
      return formatUnknownCode(effect);
  }
}

const FAILED_REFRESH_NOTE =
  'A refresh that does not happen leaves that member as it was; the run pauses and says which.';

function formatRollback({ cluster }: Plan, rollback: RollbackParams): string {
  switch (rollback.code) {
    case 'draft-again':
      return `The same patch can be drafted again: /lxd recover ${cluster}`;
    case 'forward':
      return `Before LXD takes the patch: Lockstep deletes its own file. After: refresh every member forward at the same time (${buildRefreshCommand(rollback.revision, rollback.isDevmode)}); no SQL is needed.`;
    case 'dead-row':
      return `Before LXD takes the patch: Lockstep deletes its own file. After: there is nothing to undo by SQL; bringing ${rollback.dead} back with the version of the others makes its row true again.`;
    case 'live':
      return 'It changes nothing but these rows, and only while each holds what was read. There is nothing to undo afterwards: the rows record what each LXD has.';
    case 'higher':
      return `${FAILED_REFRESH_NOTE} Going back to a lower version is a change of its own: --strategy planned-downgrade.`;
    case 'back-up': {
      const before = rollback.before.map(({ member, revision }) => `${member} ${revision ?? '?'}`).join(', ');
      const file = rollback.isPatched ? ' Before LXD takes the patch Lockstep deletes its own file.' : '';
      return `${FAILED_REFRESH_NOTE}${file} Back up again: refresh every member to its revision of before (${before}), all at the same time; no SQL is needed.`;
    }
    case 'old-file': {
      const until = rollback.isSchemaRaised ? ' until the last one has the new LXD; after that only forward' : '';
      const before = rollback.before.find(({ revision }) => revision !== null)?.revision ?? 'REVISION';
      return `Every member keeps the snap of before and can go back to it${until}: /lxd upgrade ${cluster} --to ${before}`;
    }
    default:
      return formatUnknownCode(rollback);
  }
}

const DAY_MS = 86_400_000;

function formatLockAndBackupNotes({ around = [] }: Plan): readonly string[] {
  if (!('keep' in around)) return around;
  return [
    'While it runs every member carries a marker that keeps other Lockstep installations out; it is gone at the end, and on a pause it stays until its deadline.',
    `After success backups of ended runs of this installation go that are both older than ${Math.round(around.olderThanMs / DAY_MS)} days and not among the newest ${around.keep}.`,
  ];
}
