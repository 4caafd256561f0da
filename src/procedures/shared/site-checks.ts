/** The stages that call a site's own checks around a member's instances, and the guard for their files. */
import type { MemberName } from '../../domain/common/ids.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import type { SiteCheck, SiteCheckName } from '../../domain/observation/maintenance-facts.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import type { Reason } from './reasons.ts';
import { getPlanRunId, type StageDraft } from './stage-drafts.ts';

const SITE_CHECK_LIMIT_S = 600;

function listSiteChecks({ input }: PlannerContext, member: MemberName): readonly SiteCheck[] {
  return findMaintenanceFacts(input.maintenance ?? [], member)?.siteChecks ?? [];
}

/** Returns no stage if the member has no such check. */
export function buildSiteCheckStages(
  context: PlannerContext,
  host: ReachedMember,
  name: SiteCheckName,
): readonly StageDraft[] {
  if (!listSiteChecks(context, host.member).some((check) => check.name === name)) return [];
  const params = { kind: 'site-check', run: getPlanRunId(context), name, waitS: SITE_CHECK_LIMIT_S } as const;
  return [{ members: [host], paramsFor: () => params }];
}

/** A check that cannot be called refuses the plan, because the site relies on it. */
export function guardSiteChecks(context: PlannerContext, member: MemberName): readonly Reason[] {
  return listSiteChecks(context, member).flatMap(({ name, state }): readonly Reason[] =>
    state === 'ready'
      ? []
      : [{ code: 'site-check-unusable', says: { of: 'site-check-unusable', member, name, state } }],
  );
}
