/** The rules for how LXD or Incus is installed on a host. */
import { isReady } from '../../cluster/liveness.ts';
import { groupBy, listOutliers } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { InstallationParams } from '../../finding/kinds/installation.ts';
import { isSupported } from '../../observation/observation.ts';
import { getPackaging } from '../../observation/packaging.ts';
import { type DiagnosisContext, hasNotJoined } from '../diagnosis-context.ts';
import { reportIfAny, snapEvidence, unitEvidence } from '../shared/rule-helpers.ts';
import { acrossMembers, has, hasInstallation, INSTALLATION, onMember, type SourceTable } from '../shared/sources.ts';
import { getOutageSeverity } from '../shared/version-skew.ts';

export function checkLxdMissing(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.install === 'absent');
  return reportIfAny(affected, {
    kind: 'lxd-missing',
    says: { isListed: affected.every(({ row }) => row !== null) },
    severity: 'critical',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'no-lxd' })),
  });
}

export function checkNotSnap(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.install === 'not-a-snap');
  return reportIfAny(affected, {
    kind: 'not-a-snap',
    says: {},
    severity: getOutageSeverity(context),
    evidence: affected.map((node) => snapEvidence(node, { shows: 'not-the-snap' })),
  });
}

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
        says: { found: affected.map((node) => ({ member: node.member, has: node.has })) },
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

export const INSTALLATION_SOURCES: SourceTable<InstallationParams> = {
  'lxd-missing': INSTALLATION,
  'not-a-snap': INSTALLATION,
  'packaging-differs': acrossMembers(hasInstallation),
  'shutdown-unit-inactive': onMember(hasInstallation, has('instances'), isReady),
};
