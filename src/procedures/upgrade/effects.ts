/** The impact of an upgrade, as shown to approvers. */
import { isReady } from '../../domain/cluster/liveness.ts';
import { isBinaryReplaced } from '../../domain/diagnosis/facts/installed-binary.ts';
import type { PlanEffects, UpgradeFacts } from '../../domain/plan/effects.ts';
import type { DowntimeCause, IrreversibleParams, PlanWarningParams } from '../../domain/plan/plan-params.ts';
import { buildCommonWarnings, listRunningInstanceCounts } from '../shared/effects.ts';
import { getLocalSchema, includesDowngrade, listStuckMembers, type VersionChange } from '../shared/version-change.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { causesOutage } from '../shared/plan-stops.ts';
import { planBatches } from './order.ts';
import {
  buildHostWarnings,
  leavesHealingOn,
  losesHealing,
  listRemovedExtensions,
  listRemovedFeatures,
} from './preflight.ts';
import { buildUpgradeStages } from './stages.ts';
import { isReleaseBroken, needsHold, requireStaged, requireStagedChange, listMembersToHold } from './target.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';

export function buildUpgradeEffects(context: PlannerContext): PlanEffects {
  const change = requireStagedChange(context);
  const { version, extensions } = change.target;
  const held = listStuckMembers(change.changing);
  const unheld = listMembersToHold(context);
  const isOutdated = ({ code }: PlanWarningParams): boolean =>
    code === 'lower-refreshes' || (code === 'healing' && (losesHealing(context) || leavesHealingOn(context, change)));
  return {
    outage: {
      code: 'upgraded',
      members: memberNames(change.changing.map(({ member }) => member)),
      to: { version, extensions },
      order: planBatches(context, change).map(memberNames),
      downtime: classifyDowntime(context, change),
    },
    instances: { code: 'kept', running: listRunningInstanceCounts(context) },
    instancesStopped: 0,
    irreversible: listIrreversibleChanges(context, change),
    rollback: {
      code: 'old-file',
      isSchemaRaised: raisesSchema(context, change),
      before: listPreviousRevisions(context, change),
    },
    warnings: [
      ...(isReleaseBroken(context) ? [{ code: 'fix-unverified' } as const] : []),
      ...buildHostWarnings(context),
      ...warnExpiringHolds(context),
      { code: 'store-closed' },
      ...(held.length === 0 ? [] : [{ code: 'change-hangs', members: memberNames(held) } as const]),
      ...(unheld.length === 0 ? [] : [{ code: 'hold-stays', members: memberNames(unheld) } as const]),
      ...buildCommonWarnings(context, { heldFromNow: unheld }).filter((warning) => !isOutdated(warning)),
    ],
  };
}

export function buildUpgradeFacts(context: PlannerContext): UpgradeFacts {
  const { target } = requireStagedChange(context);
  const builds = context.reached.map((member) => {
    const { revision, sha256 } = requireStaged(member);
    return { architecture: member.architecture ?? '', revision, sha256 };
  });
  const channel = context.input.channel ?? null;
  return {
    from: [...new Set(context.reached.flatMap(({ version }) => version ?? []))],
    version: target.version ?? '',
    builds: builds.filter(
      (one, at) =>
        builds.findIndex(
          ({ architecture, revision }) => architecture === one.architecture && revision === one.revision,
        ) === at,
    ),
    extensions: {
      before: Math.max(0, ...context.reached.map(({ installed }) => installed?.extensions ?? 0)),
      after: target.extensions,
    },
    schema: {
      before: context.rows?.databaseSchema ?? 0,
      after: Math.max(context.rows?.databaseSchema ?? 0, target.schema),
    },
    ...(channel === null ? {} : { channel }),
    hold: needsHold(context),
    ...(context.pkg.hasSnapd ? { afterwards: predictSnapSettings(context) } : summarizePackages(context)),
  };
}

function summarizePackages({ reached }: PlannerContext): Pick<UpgradeFacts, 'packages' | 'failedSourcesOn'> {
  const failed = reached.filter((member) => requireStaged(member).apt?.hasFailedSource === true);
  return {
    packages: Math.max(...reached.map((member) => requireStaged(member).apt?.packages ?? 0)),
    ...(failed.length > 0 && { failedSourcesOn: memberNames(failed) }),
  };
}

function predictSnapSettings(context: PlannerContext): NonNullable<UpgradeFacts['afterwards']> {
  const held = listMembersToHold(context);
  return context.reached.map((member) => ({
    member: member.member,
    channel: context.input.channel ?? member.facts.snap?.tracking ?? null,
    inCohort: member.facts.snap?.inCohort === true || member.facts.isCohortDue === true,
    held: member.facts.snap?.held === true || held.includes(member),
  }));
}

/**
 * Warns about an existing refresh hold that will expire. Lockstep never replaces an operator's own hold, even if it
 * ends too early.
 */
function warnExpiringHolds(context: PlannerContext): readonly PlanWarningParams[] {
  const expiring = context.reached.filter(
    (one) => !listMembersToHold(context).includes(one) && typeof one.facts.snap?.heldUntil === 'number',
  );
  if (expiring.length === 0 || !needsHold(context)) return [];
  const until = Math.min(...expiring.map(({ facts }) => facts.snap?.heldUntil ?? Infinity));
  return [{ code: 'hold-ends', members: memberNames(expiring), until }];
}

/**
 * Classifies the expected downtime. LXD makes members wait for each other only if their schema or API extension count
 * differs.
 */
function classifyDowntime(context: PlannerContext, { target, changing, rowFix }: VersionChange): DowntimeCause {
  if (isReleaseBroken(context)) return 'down';
  if (rowFix === 'patch') return 'patch';
  const staysOnline = context.reached.filter(isReady).some(({ facts, installed, running }) => {
    const daemon = isBinaryReplaced(facts) ? running : installed;
    return (
      daemon?.schema === target.schema &&
      (daemon.extensions === target.extensions || !context.pkg.comparesExtensionCount)
    );
  });
  if (staysOnline && !causesOutage(context, buildUpgradeStages(context))) return 'none';
  return changing.length === context.reached.length ? 'restart' : 'partial';
}

function listIrreversibleChanges(context: PlannerContext, change: VersionChange): readonly IrreversibleParams[] {
  const { target, rowsAhead, rowFix } = change;
  const to = { version: target.version, extensions: target.extensions };
  const local = getLocalSchema(context);
  const removedExtensions = includesDowngrade(change) ? [] : listRemovedExtensions(context);
  return [
    ...listRemovedFeatures(context),
    ...(includesDowngrade(change) ? [{ code: 'data', to } as const] : []),
    ...(raisesSchema(context, change) ? [{ code: 'schema', schema: target.schema } as const] : []),
    ...(local > 0 && (target.localSchema ?? 0) > local
      ? [{ code: 'local-schema', schema: target.localSchema ?? 0 } as const]
      : []),
    ...(removedExtensions.length === 0 ? [] : [{ code: 'extensions-removed', names: removedExtensions } as const]),
    ...(rowFix === 'none'
      ? []
      : [{ code: 'moved-rows', rows: rowsAhead.map(({ name }) => name), to: target.extensions } as const]),
  ];
}

function raisesSchema({ rows }: PlannerContext, { target }: VersionChange): boolean {
  return target.schema > (rows?.databaseSchema ?? 0);
}

/** A package's version is listed only if apt can still install it, and if it supports the database's schema. */
function listPreviousRevisions(
  { rows }: PlannerContext,
  { changing }: VersionChange,
): readonly { member: MemberName; revision: string | null }[] {
  return changing.map(({ member: { member, revision, version, installed, facts } }) => {
    const isOffered = facts.staged?.apt?.offersInstalled === true && version !== facts.staged.version;
    const isUsable = (installed?.schema ?? 0) >= (rows?.databaseSchema ?? 0);
    return { member, revision: isOffered && isUsable ? version : revision };
  });
}
