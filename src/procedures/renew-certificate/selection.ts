/** Decides how the certificate is replaced, on which members, and where the pair comes from. */
import { toleratesExpiry } from '../../domain/cluster/certificate.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import { listFailedDials } from '../../domain/diagnosis/shared/dial-errors.ts';
import type { PairOrigin } from '../../domain/plan/operations/certificate-steps.ts';
import type { RenewalMethod } from '../../domain/plan/operations/certificate.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { CertificateFacts } from '../../domain/observation/observation.ts';
import { inPhase, type PlannerContext, type ReachedMember, selectApprovedOrFirst } from '../shared/planner-context.ts';
import { hasDatabase, isOnline } from '../../domain/cluster/liveness.ts';

type Members = readonly ReachedMember[];

export interface Renewal {
  readonly method: RenewalMethod;
  readonly origin: PairOrigin;
  readonly source: ReachedMember;
  /** The members that get the pair. Except with the method `api`, they are also restarted. */
  readonly members: Members;
}

/** Requires at least one reached member. */
export function selectRenewal(context: PlannerContext, request: OperationRequest): Renewal {
  const holders = selectHolders(context, request);
  const faulty = holders.length === 0 ? [] : listFaulty(context, request, holders);
  if (faulty.length > 0) {
    const sound = holders.filter((one) => !faulty.includes(one));
    const candidates = [...sound.filter(isOnline), ...sound, ...holders];
    return { method: 'repair', origin: 'current', source: selectSource(context, candidates), members: faulty };
  }
  const suppliers = listSuppliers(context);
  return {
    method: holders.length > 0 || sharesToleratedCertificate(context) ? 'api' : 'files',
    origin: suppliers.length === 0 ? 'generated' : 'supplied',
    source: selectSource(context, suppliers.length === 0 ? context.reached : suppliers),
    members: context.reached,
  };
}

/** Members that ignore the expiry still accept each other, provided that all use the same certificate. */
function sharesToleratedCertificate({ reached }: PlannerContext): boolean {
  const inUse = reached.flatMap(({ facts }) => [
    facts.clusterCertificate,
    facts.api?.certificate ?? facts.clusterCertificate,
  ]);
  return toleratesExpiry(reached) && !inUse.includes(null) && new Set(inUse).size === 1;
}

export function listSuppliers({ reached }: PlannerContext): Members {
  return reached.filter(({ facts }) => facts.certificates?.supplied !== undefined);
}

export function isValidNow({ input }: PlannerContext, validity: CertificateFacts | null | undefined): boolean {
  const now = input.observation.endedAt;
  return validity !== null && validity !== undefined && validity.notBefore <= now && now < validity.notAfter;
}

/** Returns the certificate that the run installs, or null if it is yet to be generated. */
export function findNewCertificate({ origin, source }: Renewal): { fingerprint: string; notAfter: number } | null {
  const { certificates, clusterCertificate } = source.facts;
  const supplied = certificates?.supplied?.certificate;
  if (origin === 'supplied' && supplied) return { fingerprint: supplied.fingerprint, notAfter: supplied.notAfter };
  if (origin !== 'current' || clusterCertificate === null || !certificates?.cluster) return null;
  return { fingerprint: clusterCertificate, notAfter: certificates.cluster.notAfter };
}

function selectSource(context: PlannerContext, candidates: Members): ReachedMember {
  const source = selectApprovedOrFirst(context, 'stage-certificate', candidates);
  if (source === null) throw new Error('no member can provide the certificate');
  return source;
}

/**
 * Selects the members that have the cluster's valid certificate, or none if no certificate is valid. Among several, it
 * is the one of more members that reach the database, then of more members, then the one that the named member does not
 * have, and then the newest.
 */
function selectHolders(context: PlannerContext, request: OperationRequest): Members {
  const valid = context.reached.filter(({ facts }) => isValidNow(context, facts.certificates?.cluster));
  const groups = valid.map(({ facts }) =>
    valid.filter((one) => one.facts.clusterCertificate === facts.clusterCertificate),
  );
  const criteria: readonly ((group: Members) => number)[] = [
    (group) => group.filter(isOnline).length,
    (group) => group.length,
    (group) => Number(!group.some(({ member }) => request.members.includes(member))),
    (group) => group[0]?.facts.certificates?.cluster?.notBefore ?? 0,
  ];
  const compare = (a: Members, b: Members): number =>
    criteria.map((rank) => rank(b) - rank(a)).find((difference) => difference !== 0) ?? 0;
  return groups.toSorted(compare)[0] ?? [];
}

/**
 * Lists the members that have another certificate on disk or in their daemon. A daemon that is not online does not say
 * which one it has loaded, and its key may be wrong. It is included if it logs certificate errors, if it is named, or
 * if the quorum may depend on it.
 */
function listFaulty(context: PlannerContext, request: OperationRequest, holders: Members): Members {
  const wanted = holders[0]?.facts.clusterCertificate;
  const lockedOut = listLockedOut(context);
  const differs = (one: ReachedMember): boolean =>
    !holders.includes(one) || (one.facts.api?.certificate ?? wanted) !== wanted || lockedOut.includes(one.member);
  const isNeeded = context.reached.some(differs) && !hasDatabase(context);
  return context.reached.filter(
    (one) => differs(one) || (one.phase !== 'serving' && (isNeeded || request.members.includes(one.member))),
  );
}

function listLockedOut(context: PlannerContext): readonly MemberName[] {
  return inPhase(context, 'waiting')
    .filter((node) => listFailedDials(node).some(({ line }) => line.text.includes('x509: ')))
    .map(({ member }) => member);
}
