/**
 * Rules for essential facts that the probe could not read (`probe-incomplete`, `unknown-version`). Probe parts that are
 * expected to fail in a member's state, such as the API of a waiting daemon, are not reported.
 */
import { isOverdue } from '../sight/load-excuse.ts';
import type { Evidence, Finding, Severity } from '../../finding/finding.ts';
import type { EssentialPart } from '../../finding/kinds/probe.ts';
import type { FindingData } from '../../finding/finding-kinds.ts';
import { fatalEvidence, lacksUnits } from '../daemon/daemon.ts';
import { listConflictingReads } from '../facts/nodes-table.ts';
import { isStandalone, type DiagnosisContext, type MemberContext, type ReachableMember } from '../diagnosis-context.ts';
import { apiEvidence, binaryEvidence, rowEvidence, sshEvidence, reportIfAny, partEvidence } from '../rule-helpers.ts';
import { isSupported } from '../../observation/observation.ts';
import { isReady } from '../../cluster/liveness.ts';
import { isLive } from '../../cluster/freshness.ts';
import { getOutageSeverity } from '../versions/version-skew.ts';
import { isStarved, isUnprivileged } from '../../cluster/host-state.ts';

export function incompleteRules(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  return [
    ...checkGarbledOutput(context),
    ...checkBusyMembers(context),
    ...checkSlowHosts(context),
    ...checkMissingParts(context),
    ...checkNodesTableRead(context, earlier),
    ...checkConflictingReads(context),
    ...checkUnknownVersion(context),
  ];
}

function checkGarbledOutput(context: DiagnosisContext): readonly Finding[] {
  const affected = context.members.filter(
    ({ observation }) =>
      observation.reach.kind === 'garbled' || (observation.reach.kind === 'answered' && observation.facts === null),
  );
  const severity = getOutageSeverity(context);
  return reportIncomplete(affected, { of: 'garbled' }, { severity, evidence: affected.map(sshEvidence) });
}

function checkBusyMembers(context: DiagnosisContext): readonly Finding[] {
  const affected = context.members.filter(({ observation }) => observation.reach.kind === 'busy');
  return reportIncomplete(affected, { of: 'busy' }, { evidence: affected.map(sshEvidence) });
}

function checkSlowHosts(context: DiagnosisContext): readonly Finding[] {
  const overdue = context.members.filter((node) => isOverdue(context, node));
  const affected = context.members.filter(
    (node) => node.observation.reach.kind === 'slow' || isStarved(node) || overdue.includes(node),
  );
  const hosts = affected.map(({ member, facts, observation: { reach } }) => ({
    member,
    text: reach.kind === 'slow' ? reach.text : (facts?.overload ?? ''),
  }));
  const severity = overdue.length > 0 ? 'critical' : getOutageSeverity(context);
  return reportIncomplete(affected, { of: 'slow', hosts }, { severity, evidence: affected.map(sshEvidence) });
}

/** The essential parts of a probe, each with a test for whether it was read. */
const ESSENTIALS: readonly (readonly [EssentialPart, (node: ReachableMember) => boolean])[] = [
  ['snap', (node) => node.facts.snap !== null || node.facts.package !== undefined],
  ['service', (node) => node.facts.unit !== null || lacksUnits(node)],
  ['database', (node) => node.facts.leftovers !== null],
];

/** Returns the members whose facts should be complete. Where the probe was not root, `not-root` explains the gaps. */
function listFullyProbed(context: DiagnosisContext): readonly ReachableMember[] {
  return context.reached.filter((node) => isSupported(node.facts.install) && !isUnprivileged(node));
}

function checkMissingParts(context: DiagnosisContext): readonly Finding[] {
  const incompleteMembers = listFullyProbed(context)
    .map((node) => ({ ...node, lacks: ESSENTIALS.filter(([, has]) => !has(node)).map(([part]) => part) }))
    .filter((node) => node.lacks.length > 0);
  const parts = [...new Set(incompleteMembers.flatMap((node) => node.lacks))];
  return reportIncomplete(
    incompleteMembers,
    { of: 'parts', parts },
    { evidence: incompleteMembers.flatMap((node) => partEvidence(node)) },
  );
}

/**
 * Reports that the nodes table could not be read at all, or only from a dump on disk even though a member is online.
 */
function checkNodesTableRead(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  const clustered = listFullyProbed(context).filter((node) => !isStandalone(node));
  if (isLive(context.rows)) return [];
  const online = clustered.filter(isReady);
  // Either finding already explains why the table cannot be read live.
  if (earlier.some(({ kind }) => kind === 'quorum-lost' || kind === 'database-silent')) return [];
  if (context.rows !== null && online.length === 0) return [];
  const affected = online.length > 0 ? online : clustered;
  return reportIncomplete(
    affected,
    { of: 'table', hasCopy: context.rows !== null },
    {
      severity: context.members.some(isReady) ? 'warning' : 'critical',
      evidence: affected.flatMap((node) => [...partEvidence(node), ...fatalEvidence(node)]),
    },
  );
}

/**
 * Members read the nodes table within seconds of each other. Different contents mean that the table was changing, or
 * that there are two separate databases.
 */
function checkConflictingReads(context: DiagnosisContext): readonly Finding[] {
  const others = listConflictingReads(context.observation, context.rows);
  const affected = context.members.filter(
    (node) => node.member === context.rows?.member || others.some((one) => one.member === node.member),
  );
  const evidence = [
    ...rowEvidence(context),
    ...others.flatMap((other) =>
      rowEvidence({ ...context, rows: other }, other.rows).map((one) => ({ ...one, member: other.member })),
    ),
  ];
  return reportIncomplete(others.length === 0 ? [] : affected, { of: 'tables-differ' }, { evidence });
}

function checkUnknownVersion(context: DiagnosisContext): readonly Finding[] {
  const affected = listFullyProbed(context).filter((node) => node.installed === null);
  return reportIfAny(affected, {
    kind: 'unknown-version',
    says: {},
    severity: 'warning',
    evidence: affected.flatMap((node) => [binaryEvidence(node), ...runningVersionEvidence(node)]),
  });
}

function runningVersionEvidence(node: ReachableMember): readonly Evidence[] {
  const { api } = node.facts;
  return api === null
    ? []
    : [apiEvidence(node, { shows: 'running-version', extensions: api.extensions.length, version: api.version })];
}

function reportIncomplete(
  affected: readonly MemberContext[],
  says: FindingData<'probe-incomplete'>['says'],
  { severity = 'warning', evidence }: { readonly severity?: Severity; readonly evidence: readonly Evidence[] },
): readonly Finding[] {
  return reportIfAny(affected, { kind: 'probe-incomplete', says, severity, evidence });
}
