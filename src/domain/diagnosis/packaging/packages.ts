/** Rules for members that differ in their packaging, and for the faults that only apt's packages have. */
import { createFinding, type Finding } from '../../finding/finding.ts';
import { getPackaging, listInstalledPackages } from '../../observation/packaging.ts';
import { compareBuildVersions } from '../../observation/package-version.ts';
import { isReplacedByOtherRelease } from '../facts/installed-binary.ts';
import { fatalEvidence } from '../daemon/daemon.ts';
import { type DiagnosisContext, hasNotJoined } from '../diagnosis-context.ts';
import { binaryEvidence, rowEvidence, snapEvidence, unitEvidence } from '../rule-helpers.ts';
import { getOutageSeverity, listMeasuredMembers, type MeasuredMember } from '../versions/version-skew.ts';
import { isSupported } from '../../observation/observation.ts';
import { isReady } from '../../cluster/liveness.ts';
import { groupBy, listOutliers } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';

export function packageRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkPackagings(context), ...checkShutdownUnit(context)];
}

function checkPackagings(context: DiagnosisContext): readonly Finding[] {
  const joined = context.reached.filter((node) => isSupported(node.facts.install) && !hasNotJoined(context, node));
  const outliers = listOutliers(groupBy(joined, ({ facts }) => getPackaging(facts).id));
  const affected = context.reached.flatMap((node) => {
    const { clusteredPackagings } = node.facts;
    const { id } = getPackaging(node.facts);
    return clusteredPackagings !== undefined || outliers.includes(node)
      ? [{ ...node, has: clusteredPackagings ?? [id] }]
      : [];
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

/** Whether apt has left a package unconfigured, or has not restarted the daemon. */
export function isInstallationUnfinished({ facts }: MeasuredMember): boolean {
  return facts.package?.isConfigured === false || isReplacedByOtherRelease(facts);
}

/** The binaries decide, because the cluster's own list calls a waiting member operational and the working ones blocked. */
export function reportUnfinishedUpgrade(context: DiagnosisContext): Finding {
  const nodes = listMeasuredMembers(context);
  const older = nodes.filter((node) => nodes.some((other) => compareBuilds(node, other) < 0));
  const newer = nodes.filter((node) => !older.includes(node));
  const [newest] = newer;
  const schemasDiffer = new Set(nodes.map(({ installed }) => installed.schema)).size > 1;
  const isMigrated = schemasDiffer && context.rows?.databaseSchema === newest?.installed.schema;
  const affected = older.length > 0 ? older : nodes.filter(isInstallationUnfinished);
  const [pendingVersion] = newer.flatMap(({ facts }) => facts.package?.pendingVersion ?? []);
  return createFinding(
    {
      kind: 'package-upgrade-unfinished',
      members: memberNames(affected),
      says: {
        newer: older.length > 0 ? memberNames(newer) : [],
        version: pendingVersion ?? newest?.version ?? null,
        packages: listInstalledPackages(affected),
        isBlocking: context.pkg.comparesExtensionCount || schemasDiffer,
        waiting: memberNames(newer.filter(({ phase }) => phase === 'waiting')),
        isMigrated,
        dumpOn: schemasDiffer && !isMigrated ? (memberNames(older.filter(isReady))[0] ?? null) : null,
        unconfigured: memberNames(nodes.filter(({ facts }) => facts.package?.isConfigured === false)),
      },
    },
    {
      severity: getOutageSeverity(context),
      covers: memberNames(nodes),
      evidence: [...nodes.map(binaryEvidence), ...nodes.flatMap(fatalEvidence), ...rowEvidence(context)],
    },
  );
}

function compareBuilds(a: MeasuredMember, b: MeasuredMember): number {
  return (
    (a.installed.schema ?? 0) - (b.installed.schema ?? 0) ||
    a.installed.extensions - b.installed.extensions ||
    compareBuildVersions(a, b)
  );
}
