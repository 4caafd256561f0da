/**
 * Helpers that the diagnosis rules share for building findings and their evidence. Findings include only the release
 * number of a snap's version string. Other member output is untrusted, and is flattened to one line and truncated.
 */
import { type MemberName, memberNames } from '../../common/ids.ts';
import { affectsOnlyClients, type Evidence, createFinding, type Finding } from '../../finding/finding.ts';
import type { EvidenceParams } from '../../finding/evidence.ts';
import { type FindingKind, getFindingTraits, type FindingData } from '../../finding/finding-kinds.ts';
import type { InstalledBuild } from '../../finding/shared-params.ts';
import type { LogFact, MemberRow } from '../../observation/observation.ts';
import { parseReleaseVersion } from '../../observation/release.ts';
import {
  type MemberContext,
  type ReachableMember,
  type DiagnosisContext,
  findCurrentFatal,
} from '../diagnosis-context.ts';
import type { MemberAssessment } from '../types.ts';
import { type Heartbeat, getLastKnown } from '../../cluster/freshness.ts';
import { toSingleLine } from '../../common/truncate.ts';

/** A finding before `reportIfAny` adds its members. */
type FindingDraft = Parameters<typeof createFinding>[1] &
  { [K in FindingKind]: Omit<FindingData<K>, 'members'> }[FindingKind];

/** Returns one finding that names the affected members, or no finding if there are none. */
export function reportIfAny(
  affected: readonly { readonly member: MemberName }[],
  { kind, says, ...details }: FindingDraft,
): readonly Finding[] {
  if (affected.length === 0) return [];
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the draft's type pairs each kind with its params
  return [createFinding({ kind, members: memberNames(affected), says } as FindingData, details)];
}

/** Returns a member's installed release and API extension count. Both are null if no member is given. */
export function getInstalledBuild(assessment: MemberAssessment | undefined): InstalledBuild {
  if (assessment === undefined) return { release: null, extensions: null };
  return { release: getInstalledRelease(assessment), extensions: assessment.installed?.extensions ?? null };
}

/** Returns the member's release, such as `5.0.1`, or null if the snap's version string contains none. */
export function getInstalledRelease(assessment: MemberAssessment): string | null {
  return assessment.version === null ? null : parseReleaseVersion(assessment.version);
}

export function logEvidence(member: MemberName, line: LogFact): Evidence {
  return { member, source: 'log', at: line.at, says: { shows: 'quote', text: line.text } };
}

/** Empty if there is no such line. */
export function lineEvidence({ member }: MemberContext, line: LogFact | null | undefined): readonly Evidence[] {
  return line ? [logEvidence(member, line)] : [];
}

/** Empty unless the member is offline and its newest failed start matches the pattern. */
export function failureEvidence(node: ReachableMember, pattern: string): readonly Evidence[] {
  const line = findCurrentFatal(node);
  return line?.pattern === pattern ? [logEvidence(node.member, line)] : [];
}

export function partEvidence(node: ReachableMember, parts = node.facts.failedParts): readonly Evidence[] {
  return parts.map((part) => snapEvidence(node, { shows: 'part', ...part }));
}

export function sshEvidence(node: MemberContext): Evidence {
  const { reach } = node.observation;
  const params: EvidenceParams =
    reach.kind === 'answered' ? { shows: 'answered' } : { shows: 'refused', kind: reach.kind, text: reach.text };
  return hostEvidence(node, params);
}

export function hostEvidence(node: MemberContext, params: EvidenceParams): Evidence {
  return { member: node.member, source: 'ssh', at: node.observation.at, says: params };
}

export function snapEvidence(node: MemberContext, params: EvidenceParams): Evidence {
  return { member: node.member, source: 'snap', at: node.observation.at, says: params };
}

export function apiEvidence(node: MemberContext, params: EvidenceParams): Evidence {
  return { member: node.member, source: 'api', at: node.observation.at, says: params };
}

/** Builds evidence for the installed binary, including the source of its API extension count. */
export function binaryEvidence(node: MemberContext): Evidence {
  const { installed, version, revision, observation } = node;
  const counted =
    installed === null
      ? null
      : {
          extensions: installed.extensions,
          schema: installed.schema,
          source: installed.source,
          others: installed.disagreeing,
        };
  const params = { shows: 'build', version, revision, installed: counted } as const;
  return { member: node.member, source: 'binary', at: observation.at, says: params };
}

/** Builds evidence for the running daemon's API extension count, if it is known. */
export function runningEvidence(node: ReachableMember): readonly Evidence[] {
  if (node.running === null) return [];
  const { extensions } = node.running;
  const params = { shows: 'running-build', extensions, exe: node.facts.process?.exe ?? null } as const;
  const source = node.running.source === 'api' ? 'api' : 'binary';
  return [{ member: node.member, source, at: node.observation.at, says: params }];
}

/**
 * Builds evidence for the given rows of the nodes table, or for all rows by default. Rows from an on-disk database dump
 * name the member that holds the dump. Empty if there is no nodes table.
 */
export function rowEvidence(context: DiagnosisContext, selected?: readonly MemberRow[]): readonly Evidence[] {
  const rows = context.rows;
  if (rows === null) return [];
  const dumpMember = rows.source === 'disk' ? rows.member : null;
  return (selected ?? rows.rows).map((row) => {
    const { name, schema, apiExtensions, state } = getLastKnown(row);
    // A row of an unconfigured member is attributed to the member that read the table.
    const member = context.members.find((one) => one.member === name)?.member ?? rows.member;
    return {
      member,
      source: 'row',
      at: rows.at,
      says: { shows: 'row', name, schema, apiExtensions, state, dumpOf: dumpMember },
    };
  });
}

export function ownRowEvidence(context: DiagnosisContext, members: readonly MemberContext[]): readonly Evidence[] {
  const rows = members.flatMap(({ row }) => row ?? []);
  return rowEvidence(context, rows);
}

/** Empty if the age of the member's heartbeat is unknown. */
export function heartbeatEvidence(
  { rows }: DiagnosisContext,
  { member, heartbeat }: MemberContext,
  thresholdS: number | null,
): readonly Evidence[] {
  if (rows === null || heartbeat === null) return [];
  const says = { shows: 'heartbeat', of: member, agoS: toAgoS(heartbeat), reader: rows.member, thresholdS } as const;
  return [{ member, source: 'row', at: rows.at, says }];
}

export function toAgoS({ ageMs }: Heartbeat): number {
  return Math.max(0, Math.round(ageMs / 1000));
}

/**
 * Returns the log line's innermost error, or else its full text, on a single line. The result is untrusted member
 * output.
 */
export function getErrorText(line: LogFact): string {
  return toSingleLine(line.said ?? line.text);
}

/** Returns a key for grouping the same error across members, ignoring numbers and addresses. */
export function getErrorKey(line: LogFact): string {
  return `${line.pattern} ${line.frame ?? ''} ${(line.said ?? '').replace(/[\d.:]+/g, '#')}`;
}

export function unitEvidence(node: ReachableMember): Evidence {
  const { unit, stateFile, ready } = node.facts;
  return snapEvidence(node, {
    shows: 'unit',
    active: unit?.activeState ?? null,
    sub: unit?.subState ?? null,
    result: unit?.result ?? null,
    restarts: unit?.restarts ?? null,
    restartsLater: unit?.restartsLater ?? null,
    stateFile: stateFile?.trim() ?? null,
    ready,
  });
}

/** Whether a finding may be keeping a member offline or out of sight, which explains most symptoms. */
export function hasRootCause(findings: readonly Finding[]): boolean {
  return findings.some(
    (one) => one.severity !== 'info' && getFindingTraits(one.kind).role === 'root-cause' && !affectsOnlyClients(one),
  );
}
