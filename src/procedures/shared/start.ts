/** The guards, targets and verification of the procedures that start daemons. */
import { toleratesExpiry } from '../../domain/cluster/certificate.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import type { CertificateFacts } from '../../domain/observation/observation.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { guardLeftovers, guardUnreadChanges } from './guard-health.ts';
import { guardCertificates, guardHosts } from './guard-members.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import { dedupeReasons, type Reason, refuseMembersIf, refuseIf } from './reasons.ts';
import { listLiving, isDeclaredDead } from '../../domain/cluster/history.ts';
import { getFindingTraits, type FindingKind } from '../../domain/finding/finding-kinds.ts';
import { hasUnknownPatch } from '../../domain/cluster/start-patch.ts';
import { type PlannedTargets, withCurrentSchema } from './targets.ts';
import { type UnmetCondition, type VerificationInput, verifyFinalState } from '../../domain/verification/index.ts';
import { isLive } from '../../domain/cluster/freshness.ts';

/**
 * A request that names its members does not need the others to be reachable, so that it can restore the quorum. A member
 * that was declared dead is never needed.
 */
export function listSkippedMembers(context: PlannerContext, { members }: OperationRequest): readonly MemberName[] {
  const isSkipped = (member: MemberName): boolean =>
    members.length > 0 && !members.includes(member) && hasFinding(context, member, 'member-unreachable');
  return memberNames(
    context.members.filter((one) =>
      isDeclaredDead(one) ? !members.includes(one.member) : one.facts === null && isSkipped(one.member),
    ),
  );
}

export function guardRequestedHosts(context: PlannerContext, request: OperationRequest): readonly Reason[] {
  const skipped = listSkippedMembers(context, request);
  const isNeeded = ({ member }: { readonly member: MemberName }): boolean => !skipped.includes(member);
  return guardHosts({
    ...context,
    members: context.members.filter(isNeeded),
    reached: context.reached.filter(isNeeded),
  });
}

/** Refuses if starting LXD on these members would set off a problem. */
export function guardStart(context: PlannerContext, members: readonly MemberName[]): readonly Reason[] {
  const findings = context.input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    const own = members.filter((member) => finding.members.includes(member));
    const applies = { any: true, own: own.length > 0, others: own.length < members.length };
    const hazard = getFindingTraits(finding.kind).startHazard;
    if (hazard === null || !applies[hazard.on]) return [];
    return [{ code: hazard.refusal, says: { of: 'finding', finding, as: 'sentence' } }];
  });
  const living = { ...context, reached: listLiving(context.reached) };
  const hasExpired = (certificate: CertificateFacts | null | undefined): boolean =>
    (certificate?.notAfter ?? Infinity) < context.input.observation.endedAt;
  return dedupeReasons([
    ...findings,
    ...guardLeftovers(living, hasUnknownPatch),
    ...guardUnreadChanges(living),
    ...guardUnreadTable(living),
    ...refuseMembersIf(
      living.reached.filter(({ member }) => members.includes(member)),
      ({ facts }) => facts.failedParts.some(({ part }) => part === 'snap' || part === 'binaries'),
      'probe-incomplete',
      'binary-unread',
    ),
    ...guardCertificates(living),
    ...refuseMembersIf(
      living.reached,
      ({ facts }) => facts.certificates === undefined && facts.clusterCertificate === null && facts.clustered === true,
      'probe-incomplete',
      'certificate-unread',
    ),
    ...refuseMembersIf(
      living.reached,
      ({ facts: { certificates } }) =>
        hasExpired(certificates?.server) || (hasExpired(certificates?.cluster) && !toleratesExpiry(living.reached)),
      'certificate-expired',
      'restart-certificate-expired',
    ),
  ]);
}

/**
 * Without the nodes table, a version skew does not show. A member may have no dump at all, which must not prevent its
 * start, so only a timeout refuses.
 */
function guardUnreadTable({ rows, reached }: PlannerContext): readonly Reason[] {
  const failures = reached.flatMap(({ facts }) => facts.failedParts);
  const hasTimedOut = failures.some(({ part, reason }) => part === 'nodes' && reason === 'timed-out');
  return refuseIf(rows === null && hasTimedOut, 'probe-incomplete', { of: 'no-table' });
}

export function listRequestedMembers(context: PlannerContext, { members }: OperationRequest): readonly ReachedMember[] {
  return members.length === 0
    ? listLiving(context.reached)
    : context.reached.filter(({ member }) => members.includes(member));
}

export function hasFinding({ input }: PlannerContext, member: MemberName, ...kinds: readonly FindingKind[]): boolean {
  return input.diagnosis.findings.some((finding) => kinds.includes(finding.kind) && finding.members.includes(member));
}

/** A dump can predate a member's rejoining or an upgrade. Without live rows, `verifyDaemons` reads them at the end. */
export function buildStartTargets(context: PlannerContext, members: readonly ReachedMember[]): PlannedTargets {
  return withCurrentSchema(
    isLive(context.rows) ? context : { ...context, rows: null },
    members.map(({ member, row, installed }) => ({
      member,
      rowId: isLive(context.rows) ? (row?.id ?? 0) : 0,
      extensions: installed?.extensions ?? row?.apiExtensions ?? 0,
      schema: installed?.schema ?? row?.schema ?? 0,
    })),
  );
}

/** Verifies the restarted members as after a recovery. */
export function verifyDaemons(input: VerificationInput): readonly UnmetCondition[] {
  const { baseline } = input.plan;
  const { rows } = input.diagnosis;
  const targets = baseline.targets.map((target) => {
    const row = rows?.rows.find(({ name }) => name === target.member);
    return { ...target, rowId: target.rowId || (row?.id ?? 0), schema: target.schema || (row?.schema ?? 0) };
  });
  const databaseSchema = baseline.databaseSchema || (rows?.databaseSchema ?? 0);
  return verifyFinalState({ ...input, plan: { ...input.plan, baseline: { ...baseline, targets, databaseSchema } } })
    .unmet;
}
