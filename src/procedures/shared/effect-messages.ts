/** Formats the effects that the plans of `recover` and `upgrade` store: downtime, instances, what is lost, and rollback. */
import type {
  DowngradeWarning,
  DowntimeCause,
  DowntimeParams,
  InstanceImpactParams,
  PlanBuild,
  FollowUpParams,
  IrreversibleParams,
  RollbackParams,
} from '../../domain/plan/plan-params.ts';
import { listAll, inflect, listTruncated } from '../../text/grammar.ts';
import { clockTime } from '../../text/time.ts';
import { formatUnknownCode } from '../../text/unknown-code.ts';
import type { ExcludedMember } from '../../domain/plan/effects.ts';
import { findPreviousRevision, type Plan } from '../../domain/plan/plan.ts';
import { buildRefreshCommand } from '../../text/shell-commands.ts';
import type { EffectsText } from '../procedure.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

/** Downtime estimates for a cluster that has no comparable upgrade on record. */
export const USUAL_DOWNTIME = 'up to 1 min';
export const PATCHED_DOWNTIME = '1 to 2 min';

export const NO_PREVIOUS_PACKAGE = 'None, because apt offers no usable previous version.';

const LAST_RESTART = `Each upgraded member is unavailable until the last member is upgraded. While the last member restarts, the whole API is unavailable for ${USUAL_DOWNTIME}.`;

const DOWNTIME: Readonly<Record<DowntimeCause, string>> = {
  none: 'Each member is down only while it restarts. The others stay online.',
  restart: LAST_RESTART,
  partial: LAST_RESTART,
  down: 'The API is already down on all members, and comes back if the new LXD starts.',
  patch: `The whole API is unavailable until the cluster database is patched, which takes ${PATCHED_DOWNTIME}.`,
};

/** Plans from older Lockstep versions store finished text, which is returned unchanged. */
export function formatStoredEffects(plan: Plan): EffectsText {
  const { outage, instances, irreversible, rollback } = plan;
  const { product } = getPackaging(plan);
  return {
    outage: typeof outage === 'string' ? outage : formatPlanDowntime(outage, product),
    instances: typeof instances === 'string' ? instances : formatPlanInstances(instances, product),
    irreversible: irreversible.map((one) => (typeof one === 'string' ? one : formatIrreversible(plan, one))),
    rollback: typeof rollback === 'string' ? rollback : formatRollback(plan, rollback),
    warnings: [],
  };
}

function formatPlanDowntime(outage: DowntimeParams, product: string): string {
  switch (outage.code) {
    case 'none':
      return 'No service is stopped or started. Only the patch file of the earlier run is removed.';
    case 'patched':
      return `No service is stopped. The API is already down on ${listAll(outage.down)}. All members are usually back within 30 s after the patch is written on ${outage.by ?? listAll(outage.on ?? [])}.`;
    case 'without-dead':
      return `No service is stopped. The API is already down on ${listAll(outage.down)} and should be back about a minute after the patch. ${outage.dead} stays offline.`;
    case 'restarted': {
      const running = `The API on ${listAll(outage.all)} should be back about 10 s after all members are started together.`;
      if (outage.serving.length === 0) return `No member is online now. ${running}`;
      return `The API on ${listAll(outage.serving)} is online now and will be down for about a minute. ${running}`;
    }
    case 'live': {
      const stays = `No service is stopped. ${formatStaysOnline(outage.serving)}, and the SQL statement runs on ${outage.writer}.`;
      if (outage.back.length === 0) return stays;
      return `${stays} The API on ${listAll(outage.back)} should be back within a minute after that.`;
    }
    case 'moved':
      return formatVersionChangeDowntime(outage);
    case 'upgraded': {
      const { members, to } = outage;
      const batches = outage.order?.map(listAll).join(', then ') ?? 'one member, then all others at once';
      const downtime = DOWNTIME[outage.downtime ?? 'restart'];
      return `${product} on ${listAll(members)} is replaced by ${formatTargetBuild(to)}. Order: ${batches}. ${downtime}`;
    }
    default:
      return formatUnknownCode(outage);
  }
}

function formatVersionChangeDowntime({
  members,
  to,
  isPatched,
  serving,
}: Extract<DowntimeParams, { readonly code: 'moved' }>): string {
  const together = members.length === 1 ? '' : ', all at the same time';
  const back = isPatched
    ? 'usually within 30 s after the database patch that follows'
    : 'a few seconds after the last member is refreshed';
  const others = serving.length === 0 ? '' : ` ${formatStaysOnline(serving)}.`;
  return `LXD on ${listAll(members)} is replaced by ${formatTargetBuild(to)}${together}. ${serving.length === 0 ? 'The whole API' : 'The API there'} is down during the snap refresh (less than a minute, or up to 6 minutes if the daemon does not exit by itself). It comes back ${back}.${others}`;
}

function formatStaysOnline(members: readonly string[]): string {
  return `${listAll(members)} ${inflect(members.length, 'stays', 'stay')} online`;
}

function formatPlanInstances(instances: InstanceImpactParams, product: string): string {
  switch (instances.code) {
    case 'none':
      return 'No instances are affected.';
    case 'untouched': {
      const text = `No instances are affected: ${formatRunningInstances(instances.running)}`;
      if (instances.dead === null) return text;
      return `${text} The state of the instances on ${instances.dead} is unknown, and this plan does not handle them.`;
    }
    case 'kept':
      return `Instances keep running while ${product} is down: ${formatRunningInstances(instances.running)}`;
    case 'shut-down': {
      const { stopped, on } = instances;
      return `${stopped} ${inflect(stopped, 'instance', 'instances')} on ${listAll(on)} will be shut down. Currently: ${formatRunningInstances(instances.running)}`;
    }
    default:
      return formatUnknownCode(instances);
  }
}

/** Formats instance counts, such as `3 running instances on m1 (2), m2 (1).` */
function formatRunningInstances(running: Extract<InstanceImpactParams, { readonly code: 'kept' }>['running']): string {
  const total = running.reduce((sum, { count }) => sum + (count ?? 0), 0);
  const uncounted = running.filter(({ count }) => count === null).map(({ member }) => member);
  if (total === 0 && uncounted.length === 0) return 'none are running.';
  const perMember = running.map(({ member, count }) => `${member} (${count ?? '?'})`).join(', ');
  const uncountedNote = uncounted.length === 0 ? '' : ` The instances on ${listAll(uncounted)} could not be counted.`;
  return `${total}${uncounted.length === 0 ? '' : ' known'} running ${inflect(total, 'instance', 'instances')} on ${perMember}.${uncountedNote}`;
}

/** Names a build by its version if that is known, otherwise by its API extension count. */
function formatTargetBuild({ version, extensions }: PlanBuild): string {
  return version ?? `the build with ${extensions} API extensions`;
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
      return `${member} was not verified and must not rejoin unchanged. If it is permanently gone, use the remove command. If it returns, install LXD ${version} on it before it rejoins. Otherwise ${otherwise}.`;
    }
    default:
      return formatUnknownCode(followUp);
  }
}

function formatIrreversible(plan: Plan, effect: IrreversibleParams): string {
  const [{ givenUp }, { product }] = [plan, getPackaging(plan)];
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
      return `Downgrading to ${formatTargetBuild(effect.to)} does not undo the data changes that the newer ${product} made during its upgrade.`;
    case 'schema':
      return `The cluster database is migrated to schema version ${effect.schema}, which older ${product} versions cannot use.`;
    case 'healing-removed':
      return 'The new LXD has no automatic healing: instances of an offline member no longer fail over. cluster.healing_threshold is turned off before the upgrade and is not restored.';
    case 'nvidia-removed':
      return `The new LXD does not support nvidia.runtime, which ${effect.uses === null ? 'may be set on instances or profiles' : `is set on ${effect.uses} of the instances and profiles`}.`;
    case 'extensions-removed':
      return `The new ${product} lacks these API extensions: ${listAll(effect.names)}.`;
    case 'local-schema':
      return `Each member's local database is migrated to schema version ${effect.schema} when the new ${product} first starts. After that, the member cannot return to the previous ${product}.`;
    default:
      return formatUnknownCode(effect);
  }
}

const FAILED_REFRESH_NOTE = 'If a refresh fails, that member stays unchanged, and the run pauses and names it.';

function formatRollback(plan: Plan, rollback: RollbackParams): string {
  const { cluster } = plan;
  switch (rollback.code) {
    case 'draft-again':
      return `To plan the same patch again: /lxd recover ${cluster}`;
    case 'forward':
      if (!getPackaging(plan).hasSnapd)
        return 'Before LXD applies the patch, Lockstep can delete its patch file. Afterward, install the newer LXD on all members at the same time. No SQL is needed.';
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
      const before = findPreviousRevision(plan);
      const back = `${until}: /lxd upgrade ${cluster} --to ${before ?? 'REVISION'}`;
      if (getPackaging(plan).hasSnapd) return `Every member keeps the previous snap and can roll back to it${back}`;
      return before === null
        ? NO_PREVIOUS_PACKAGE
        : `You can roll back as long as apt offers the previous version${back}`;
    }
    default:
      return formatUnknownCode(rollback);
  }
}

export const HOLD_STEP_TITLE = 'Hold refreshes to keep this version';

export function formatDowngradeRisk(members: readonly string[], at: number | null): string {
  const when = at === null ? 'can come at any time' : `is due at ${clockTime(at)}`;
  return `snapd's next refresh ${when}, and may undo the downgrade on ${listTruncated(members)}`;
}

export function formatHoldAdvice(cluster: string, { members, at }: DowngradeWarning): string {
  return `${formatDowngradeRisk(members, at)}. After this run: /lxd hold ${cluster}`;
}
