/** The reasons against replacing the cluster certificate, at planning and again before each change. */
import { findAcmeDomain } from '../../domain/cluster/certificate.ts';
import type { SuppliedPairProblem } from '../../domain/plan/operations/certificate.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { guardUnasked } from '../shared/guard-health.ts';
import { guardHosts, guardMembers } from '../shared/guard-members.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseIf, refuseMembersIf } from '../shared/reasons.ts';
import { guardOnline } from '../shared/evacuation.ts';
import { isValidNow, listSuppliers, type Renewal, selectRenewal } from './selection.ts';
import { guardStart } from '../shared/start.ts';
import { memberNames } from '../../domain/common/ids.ts';

/** With a larger offset from Lockstep's clock, a member may disagree about whether a certificate is valid. */
const MAX_CLOCK_OFFSET_MS = 300_000;

export function findCertificateBlockers(context: PlannerContext, request: OperationRequest): readonly Reason[] {
  const inaccessible = guardHosts(context);
  if (inaccessible.length > 0) return inaccessible;
  const otherFaults = guardOtherFaults(context);
  if (otherFaults.length > 0) return otherFaults;
  const renewal = selectRenewal(context, request);
  const misdirected = guardNamedMember(renewal, request);
  if (misdirected.length > 0) return misdirected;
  return [
    ...(renewal.method === 'api' ? guardUpdate(context) : guardRestart(context, renewal)),
    ...(renewal.method === 'repair' ? [] : guardNewPair(context, renewal)),
    ...refuseMembersIf(
      context.reached.filter((one) => one === renewal.source || renewal.members.includes(one)),
      ({ facts }) => facts.lacks?.includes('openssl') === true,
      'strategy-not-available',
      'certificate-no-openssl',
    ),
  ];
}

/** Refuses on what a new cluster certificate would not fix. */
function guardOtherFaults(context: PlannerContext): readonly Reason[] {
  const wrongClocks = refuseMembersIf(
    context.reached,
    ({ facts }) => Math.abs(facts.clockOffsetMs ?? 0) > MAX_CLOCK_OFFSET_MS,
    'clock-skew',
    (members) => ({ of: 'certificate-clock', members, limitMs: MAX_CLOCK_OFFSET_MS }),
  );
  if (wrongClocks.length > 0) return wrongClocks;
  return [
    ...guardUnasked(context.reached),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.certificates === undefined || facts.lacks === null,
      'probe-incomplete',
      'certificate-unread',
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => (facts.certificates?.server?.notAfter ?? Infinity) < context.input.observation.endedAt,
      'certificate-expired',
      'certificate-server-expired',
    ),
  ];
}

function guardNamedMember({ method, members }: Renewal, request: OperationRequest): readonly Reason[] {
  const [member] = request.members;
  if (member === undefined) return [];
  const others = method === 'repair' ? memberNames(members).filter((name) => name !== member) : [];
  if (method === 'files' || others.length > 0)
    return [{ code: 'strategy-not-available', says: { of: 'certificate-not-only', member, members: others } }];
  return refuseIf(method === 'api', 'nothing-to-do', { of: 'certificate-in-place', member });
}

/** LXD must be able to reach every member, including evacuated ones. */
function guardUpdate(context: PlannerContext): readonly Reason[] {
  const listedOffline = context.reached
    .flatMap(({ facts }) => facts.clusterList ?? [])
    .flatMap(({ name, status }) => (status.toLowerCase() === 'offline' ? [name] : []));
  const checks = [
    guardOnline(context.reached),
    guardMembers(context),
    refuseMembersIf(
      context.reached,
      ({ member }) => listedOffline.includes(member),
      'recover-first',
      'members-offline',
    ),
  ];
  return checks.find((reasons) => reasons.length > 0) ?? [];
}

function guardRestart(context: PlannerContext, { source, members }: Renewal): readonly Reason[] {
  const hazards = guardStartHazards(context, members);
  if (hazards.length > 0) return hazards;
  const unmatched = members.filter((one) => !isSameCluster(source, one));
  const unread = refuseMembersIf(
    unmatched.length === 0 ? [] : [source, ...unmatched],
    ({ facts }) => facts.raft === null || facts.clusterAddress === null,
    'probe-incomplete',
    'address-unread',
  );
  if (unread.length > 0) return unread;
  return [
    ...refuseMembersIf(
      members,
      (one) => !isSameCluster(source, one),
      'inventory-mismatch',
      (names) => ({ of: 'certificate-stranger', members: names, source: source.member }),
    ),
    ...refuseMembersIf(
      members,
      ({ facts }) => (facts.unitLoad?.service ?? 'loaded') !== 'loaded' || facts.unitLoad?.socket === 'masked',
      'strategy-not-available',
      'restart-unit-unusable',
    ),
    ...refuseMembersIf(members, (one) => !hasKnownDaemon(one), 'probe-incomplete', 'daemon-unclear'),
    ...refuseMembersIf(members, ({ facts }) => facts.instances === null, 'probe-incomplete', 'processes-unread'),
  ];
}

function hasKnownDaemon({ phase, facts }: ReachedMember): boolean {
  if (phase === 'stopped' || phase === 'crash-looping') return true;
  return facts.unit?.activeState === 'active' && facts.process !== null;
}

/** The guards of a restart, except those about the faults that this operation fixes. */
function guardStartHazards(context: PlannerContext, members: readonly ReachedMember[]): readonly Reason[] {
  return guardStart(context, memberNames(members)).filter(
    ({ says }) => says.of !== 'certificates-differ' && says.of !== 'restart-certificate-expired',
  );
}

/** The private key goes only to a host that has the source's certificate, or that knows the source and is known to it. */
function isSameCluster(source: ReachedMember, other: ReachedMember): boolean {
  const knows = ({ facts }: ReachedMember, peer: ReachedMember): boolean =>
    (facts.raft ?? []).some(({ address }) => address === peer.facts.clusterAddress);
  const { clusterCertificate } = source.facts;
  const hasSameCertificate = clusterCertificate !== null && clusterCertificate === other.facts.clusterCertificate;
  return other === source || hasSameCertificate || (knows(source, other) && knows(other, source));
}

/** Refuses to replace a certificate that something else manages, or to install a supplied pair that cannot work. */
function guardNewPair(context: PlannerContext, { method }: Renewal): readonly Reason[] {
  const suppliers = listSuppliers(context);
  const unusable = suppliers.flatMap((one): readonly Reason[] => {
    const problem = findSuppliedProblem(context, one);
    if (problem === null) return [];
    return [{ code: 'strategy-not-available', says: { of: 'certificate-supplied', member: one.member, problem } }];
  });
  const supplied = new Set(suppliers.map(({ facts }) => facts.certificates?.supplied?.certificate?.fingerprint));
  return [
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.certificates?.hasAuthority === true,
      'strategy-not-available',
      'certificate-authority',
    ),
    ...(method === 'api' ? guardAcme(context) : []),
    ...unusable,
    ...refuseIf(unusable.length === 0 && supplied.size > 1, 'strategy-not-available', {
      of: 'certificate-supplied-differ',
      members: memberNames(suppliers),
    }),
  ];
}

function findSuppliedProblem(context: PlannerContext, { facts }: ReachedMember): SuppliedPairProblem | null {
  const { certificate = null, hasKey = false } = facts.certificates?.supplied ?? {};
  if (certificate === null) return 'no-certificate';
  if (certificate.fingerprint === facts.clusterCertificate) return 'in-use';
  if (!hasKey) return 'no-key';
  if (!isValidNow(context, certificate)) return 'dates';
  if (!certificate.hasDnsName) return 'no-dns-name';
  return certificate.allowsServerAuth ? null : 'no-server-auth';
}

function guardAcme({ reached }: PlannerContext): readonly Reason[] {
  const domain = findAcmeDomain(reached);
  if (domain === null) return [];
  const warning = reached
    .flatMap(({ facts }) => facts.warnings ?? [])
    .find(({ type }) => type === 'certificate-update-failed');
  return [
    { code: 'strategy-not-available', says: { of: 'certificate-acme', domain, error: warning?.message ?? null } },
  ];
}

/** The gates are `ok-to-update`, `ok-to-install` and `ok-to-start`. Only the last does without an unreachable member. */
export function checkCertificateGate(
  context: PlannerContext,
  { check }: StageGate,
  { details }: PlannedOperation<'renew-certificate'>,
): readonly Reason[] {
  const inaccessible = check === 'ok-to-start' ? [] : guardHosts(context);
  if (inaccessible.length > 0) return inaccessible;
  if (check !== 'ok-to-update') {
    const restarted = context.reached.filter(({ member }) => details.members.includes(member));
    return guardStartHazards(context, restarted);
  }
  const certificates = new Set(context.reached.map(({ facts }) => facts.clusterCertificate));
  return certificates.size > 1
    ? [{ code: 'inventory-mismatch', says: { of: 'certificate-mixed' } }]
    : guardUpdate(context);
}
