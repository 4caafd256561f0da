/**
 * The rules for cluster and server certificates that differ or expire. All members share the cluster certificate, and
 * each authenticates to the others with its server certificate. LXD gives no warning before either expires.
 */
import { findAcmeDomain, toleratesExpiry } from '../../cluster/certificate.ts';
import { getMemberTime, hasLiveRead } from '../../cluster/freshness.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { CertificateName, CertificatesParams } from '../../finding/kinds/certificates.ts';
import type { CertificateFacts } from '../../observation/observation.ts';
import { DAY_MS, HOUR_MS } from '../../time/units.ts';
import { type DiagnosisContext, isStandalone, type ReachableMember } from '../diagnosis-context.ts';
import { listFailedDials } from '../shared/dial-errors.ts';
import { apiEvidence, lineEvidence, reportIfAny } from '../shared/rule-helpers.ts';
import { listForeignMembers } from '../shared/cluster-identity.ts';
import { acrossMembers, has, onMember, type SourceTable } from '../shared/sources.ts';
import { getOutageSeverity } from '../shared/version-skew.ts';

const EXPIRY_WARNING_MS = 30 * DAY_MS;
/** Most releases renew through ACME with 30 days left, and check once a day. */
const MAX_ACME_WARNING_MS = 28 * DAY_MS;

export function certificateRules(context: DiagnosisContext): readonly Finding[] {
  const foreign = listForeignMembers(context);
  const clustered = context.reached.filter((node) => !isStandalone(node) && !foreign.includes(node));
  const groups = groupBy(
    clustered.filter(({ facts }) => facts.clusterCertificate !== null),
    ({ facts }) => facts.clusterCertificate ?? '',
  );
  const reference = selectReference(groups);
  const differing = clustered.filter((node) => groups.flat().includes(node) && !reference?.includes(node));
  // The copy that replaces a differing certificate also settles its expiry.
  const agreeing = reference === null ? clustered : clustered.filter((node) => !differing.includes(node));
  return [
    ...reportDiffering(context, differing, reference ?? []),
    ...checkLoadedCertificate(
      context,
      clustered.filter((node) => !differing.includes(node)),
    ),
    ...checkExpiry(context, agreeing, 'cluster'),
    ...checkExpiry(context, clustered, 'server'),
  ];
}

type Group = readonly ReachableMember[];

/**
 * Selects the members whose certificate the others should get: an unexpired one, then the one of more members that
 * reach the database, then the one of more members. Null if that does not decide it.
 */
function selectReference(groups: readonly Group[]): Group | null {
  const [best, next] = groups.toSorted(compareGroups);
  if (best === undefined) return null;
  return next !== undefined && compareGroups(best, next) === 0 ? null : best;
}

function compareGroups(a: Group, b: Group): number {
  const countExpired = (group: Group): number => Number(group.some((node) => isExpired(node, 'cluster')));
  return (
    countExpired(a) - countExpired(b) ||
    b.filter(hasLiveRead).length - a.filter(hasLiveRead).length ||
    b.length - a.length
  );
}

/** Both clocks must agree. If only the member's clock is past the date, the clock is the fault. */
function isExpired(node: ReachableMember, name: CertificateName): boolean {
  const notAfter = node.facts.certificates?.[name]?.notAfter;
  return notAfter !== undefined && notAfter < Math.min(node.observation.at, getMemberTime(node.observation));
}

function reportDiffering(context: DiagnosisContext, affected: Group, reference: Group): readonly Finding[] {
  const source = reference.find(hasLiveRead) ?? reference[0];
  return reportIfAny(affected, {
    kind: 'certificate-mismatch',
    says: {
      of: 'file',
      others: memberNames(reference),
      source: source?.member ?? null,
      notReady: memberNames(affected.filter(({ phase }) => phase === 'waiting')),
    },
    severity: getOutageSeverity(context),
    evidence: [
      ...[...affected, ...reference].map((node) =>
        apiEvidence(node, { shows: 'certificate', hash: node.facts.clusterCertificate ?? '' }),
      ),
      ...affected.flatMap((node) => lineEvidence(node, listFailedDials(node)[0]?.line)),
    ],
  });
}

/** LXD reads the files only when it starts, so it keeps using a certificate that was replaced on disk. */
function checkLoadedCertificate(context: DiagnosisContext, nodes: Group): readonly Finding[] {
  const affected = nodes.filter(
    ({ facts: { api, clusterCertificate } }) =>
      api?.certificate !== undefined && clusterCertificate !== null && api.certificate !== clusterCertificate,
  );
  return reportIfAny(affected, {
    kind: 'certificate-mismatch',
    says: { of: 'not-loaded' },
    severity: getOutageSeverity(context),
    evidence: affected.flatMap((node) => [
      apiEvidence(node, { shows: 'certificate', hash: node.facts.clusterCertificate ?? '' }),
      apiEvidence(node, { shows: 'loaded-certificate', hash: node.facts.api?.certificate ?? '' }),
    ]),
  });
}

/**
 * Returns the remaining time at which an ACME renewal is overdue on every release. After 7.3, Incus renews with a fifth
 * of the lifetime left, and checks every hour.
 */
function getAcmeWarningMs({ notBefore, notAfter }: CertificateFacts): number {
  const lifetimeMs = notAfter - notBefore;
  return Math.max(0, Math.min(MAX_ACME_WARNING_MS, lifetimeMs / 6, lifetimeMs / 5 - 2 * HOUR_MS));
}

function checkExpiry(context: DiagnosisContext, nodes: Group, certificate: CertificateName): readonly Finding[] {
  const isAcme = certificate === 'cluster' && findAcmeDomain(nodes) !== null;
  const isClientsOnly = certificate === 'cluster' && toleratesExpiry(nodes);
  const due = nodes.flatMap((node) => {
    const validity = node.facts.certificates?.[certificate] ?? null;
    if (validity === null) return [];
    const { notAfter } = validity;
    if (notAfter - node.observation.at > (isAcme ? getAcmeWarningMs(validity) : EXPIRY_WARNING_MS)) return [];
    return [{ ...node, notAfter, hasExpired: isExpired(node, certificate) }];
  });
  return groupBy(due, ({ hasExpired }) => String(hasExpired)).map((group) => {
    const hasExpired = group.some((node) => node.hasExpired);
    const notAfter = Math.min(...group.map((node) => node.notAfter));
    const says = {
      certificate,
      notAfter,
      remainingMs: notAfter - context.observation.endedAt,
      ...(isAcme && { isAcme }),
      ...(isClientsOnly && { isClientsOnly }),
    };
    const members = hasExpired && isClientsOnly ? [] : memberNames(group);
    return createFinding(
      { kind: hasExpired ? 'certificate-expired' : 'certificate-expiring', members, says },
      {
        severity: hasExpired ? 'critical' : 'warning',
        evidence: group.map((node) =>
          apiEvidence(node, { shows: 'certificate-expiry', certificate, notAfter: node.notAfter }),
        ),
      },
    );
  });
}

const VALIDITY = onMember(({ facts }) => facts.certificates?.cluster != null && facts.certificates.server !== null);

export const CERTIFICATES_SOURCES: SourceTable<CertificatesParams> = {
  'certificate-mismatch': acrossMembers(has('clusterCertificate'), has('api')),
  'certificate-expiring': VALIDITY,
  'certificate-expired': VALIDITY,
};
