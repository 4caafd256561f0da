/** Rules for what a cluster stands on: Ceph, OVN's databases, and MicroCloud's other snaps. */
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { DiagnosisContext } from '../diagnosis-context.ts';
import { apiEvidence } from '../rule-helpers.ts';

export function serviceRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkCeph(context), ...checkOvn(context), ...checkCompanions(context)];
}

/** Flags on single OSDs, such as the `noout` that a reboot sets. */
const IGNORED_CHECK = 'OSD_FLAGS';
/** Ceph only warns about data that can be neither read nor written. */
const BLOCKING_CHECK = 'PG_AVAILABILITY';

/** On an overloaded host, a timeout says nothing about Ceph. */
function checkCeph({ reached }: DiagnosisContext): readonly Finding[] {
  const node = reached.find(
    ({ facts }) => facts.ceph?.kind === 'answered' || (facts.ceph !== undefined && facts.overload === undefined),
  );
  const health = node?.facts.ceph;
  if (node === undefined || health === undefined) return [];
  const checks = health.kind === 'silent' ? [] : health.checks.filter(({ code }) => code !== IGNORED_CHECK);
  if (health.kind === 'answered' && checks.length === 0) return [];
  const severe = checks.filter(({ code, isError }) => isError || code === BLOCKING_CHECK);
  const problems = [...new Set([...severe, ...checks])].map(({ message }) => toSingleLine(message));
  return [
    createFinding(
      { kind: 'ceph-unhealthy', members: [], says: { via: node.member, problems } },
      {
        severity: severe.length > 0 ? 'critical' : 'warning',
        evidence: checks.map(({ code, message }) => apiEvidence(node, { shows: 'quote', text: `${code}: ${message}` })),
      },
    ),
  ];
}

function checkOvn({ reached }: DiagnosisContext): readonly Finding[] {
  const views = reached.flatMap(({ member, facts }) => (facts.ovn ?? []).map((view) => ({ member, ...view })));
  const problems = groupBy(views, ({ name }) => name).flatMap((group) => {
    const lost = group.filter(({ hasLeader }) => !hasLeader);
    const missing = Math.max(lost.length, ...group.map(({ silent }) => silent));
    const [first] = group;
    if (first === undefined || missing === 0) return [];
    return [
      { via: first.member, name: first.name, servers: first.servers, missing, hasQuorum: lost.length < group.length },
    ];
  });
  const [worst] = problems.toSorted((a, b) => Number(a.hasQuorum) - Number(b.hasQuorum));
  if (worst === undefined) return [];
  const { via, servers, missing, hasQuorum } = worst;
  const databases = problems.filter((one) => one.hasQuorum === hasQuorum).map(({ name }) => name);
  return [
    createFinding(
      { kind: 'ovn-degraded', members: [], says: { via, databases, servers, missing, hasQuorum } },
      { severity: hasQuorum ? 'warning' : 'critical', evidence: [] },
    ),
  ];
}

/** Revisions differ between architectures, so the versions are compared. */
function checkCompanions({ reached }: DiagnosisContext): readonly Finding[] {
  const installed = reached.flatMap(({ member, facts }) =>
    (facts.companions ?? []).map((snap) => ({ member, ...snap })),
  );
  return groupBy(
    installed.filter(({ version }) => version !== '-'),
    ({ name }) => name,
  ).flatMap((all) => {
    const groups = groupBy(all, ({ version }) => version).toSorted((a, b) => b.length - a.length);
    if (groups.length < 2) return [];
    const versions = groups.map((group) => ({ version: group[0]?.version ?? '', members: memberNames(group) }));
    const members = memberNames(all.filter((one) => !groups[0]?.includes(one)));
    const says = { snap: all[0]?.name ?? '', versions };
    return createFinding({ kind: 'microcloud-skew', members, says }, { severity: 'warning', evidence: [] });
  });
}
