/** Rules for members that differ in their packaging, and for the faults that only apt's packages have. */
import { createFinding, type Finding } from '../../finding/finding.ts';
import { getPackaging, listInstalledPackages } from '../../observation/packaging.ts';
import { fatalEvidence } from '../daemon/daemon.ts';
import { type DiagnosisContext, hasNotJoined } from '../diagnosis-context.ts';
import { binaryEvidence, rowEvidence, snapEvidence, unitEvidence } from '../rule-helpers.ts';
import { getOutageSeverity, listMeasuredMembers, type MeasuredMember } from '../versions/version-skew.ts';
import { isSupported } from '../../observation/observation.ts';
import { isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';

export function packageRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkPackagings(context), ...checkShutdownUnit(context)];
}

function checkPackagings(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const { install, clusteredPackagings } = node.facts;
    const { id } = getPackaging(node.facts);
    const differs = isSupported(install) && id !== context.pkg.id && !hasNotJoined(context, node);
    return clusteredPackagings !== undefined || differs ? [{ ...node, has: clusteredPackagings ?? [id] }] : [];
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      {
        kind: 'packaging-differs',
        members: memberNames(affected),
        says: { found: affected.map(({ member, has }) => ({ member, has })) },
      },
      {
        severity: getOutageSeverity(context),
        evidence: affected.map((node) => snapEvidence(node, { shows: 'quote', text: node.has.join(', ') })),
      },
    ),
  ];
}

/** The unit stays inactive after a stop of the socket, if only the socket and the service are started again. */
function checkShutdownUnit(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(
    (node) => isReady(node) && node.facts.package?.shutsDownInstances === false && node.instances !== 0,
  );
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'shutdown-unit-inactive', members: memberNames(affected), says: {} },
      {
        severity: 'warning',
        evidence: affected.map(unitEvidence),
      },
    ),
  ];
}

/** The binaries decide, because the cluster's own list calls a waiting member operational and the working ones blocked. */
export function reportUnfinishedUpgrade(context: DiagnosisContext): Finding {
  const nodes = listMeasuredMembers(context);
  const [newest] = nodes.toSorted((a, b) => compareBuilds(b, a));
  const newer = nodes.filter((node) => newest !== undefined && compareBuilds(node, newest) === 0);
  const older = nodes.filter((node) => !newer.includes(node));
  const schemas = new Set(nodes.map(({ installed }) => installed.schema));
  const unconfigured = nodes.filter(({ facts }) => facts.package?.isConfigured === false);
  return createFinding(
    {
      kind: 'package-upgrade-unfinished',
      members: memberNames(older.length > 0 ? older : unconfigured),
      says: {
        newer: older.length > 0 ? memberNames(newer) : [],
        version: newest?.version ?? null,
        packages: listInstalledPackages(older),
        isBlocking: context.pkg.comparesExtensionCount || schemas.size > 1,
        dumpOn: schemas.size > 1 ? (memberNames(older.filter(isReady))[0] ?? null) : null,
        unconfigured: memberNames(unconfigured),
      },
    },
    {
      severity: getOutageSeverity(context),
      covers: memberNames(nodes),
      evidence: [...nodes.map(binaryEvidence), ...nodes.flatMap(fatalEvidence), ...rowEvidence(context)],
    },
  );
}

/** The order of equal binaries approximates dpkg's, which is exact for updates of one release. */
function compareBuilds(
  { installed: a, version }: MeasuredMember,
  { installed: b, version: other }: MeasuredMember,
): number {
  return (
    (a.schema ?? 0) - (b.schema ?? 0) ||
    a.extensions - b.extensions ||
    (version ?? '').localeCompare(other ?? '', 'en', { numeric: true })
  );
}
