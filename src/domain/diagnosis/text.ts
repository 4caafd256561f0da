/**
 * Small pieces that the rules share: names, what a member has, and evidence. Of a snap's version only the release number goes into
 * what a finding says: the rest is remote text, which stands on one line and capped.
 */
import type { Evidence } from '../finding/finding.ts';
import type { MemberName } from '../common/ids.ts';
import type { LogFact, NodeRow } from '../observation/observation.ts';
import { releaseOf } from '../observation/release.ts';
import type { Build } from '../message-params/versions.ts';
import type { EvidenceSays } from '../message-params/evidence.ts';
import type { MemberView, ReachedView, Situation } from './situation.ts';
import type { MemberAssessment } from './types.ts';

/** Evidence texts are cut here, in characters. */
const TEXT_LIMIT = 500;
export function namesOf(members: readonly { readonly member: MemberName }[]): readonly MemberName[] {
  return members.map((one) => one.member);
}

/** Of nobody nothing is known. */
export function buildOf(assessment: MemberAssessment | undefined): Build {
  if (assessment === undefined) return { release: null, extensions: null };
  return { release: releaseWord(assessment), extensions: assessment.installed?.extensions ?? null };
}

/** `5.0.1`, or null when the snap's version names no release. */
export function releaseWord(assessment: MemberAssessment): string | null {
  return assessment.version === null ? null : releaseOf(assessment.version);
}

export function oneLine(text: string): string {
  // Control characters end a line, colour a terminal, or hide text: none of them is evidence.
  const flat = text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, ' ').trim();
  return flat.length > TEXT_LIMIT ? `${flat.slice(0, TEXT_LIMIT - 1)}…` : flat;
}

export function logEvidence(member: MemberName, line: LogFact): Evidence {
  return { member, source: 'log', at: line.at, says: { shows: 'quote', text: line.text } };
}

export function sshEvidence(view: MemberView): Evidence {
  const { reach, at } = view.observation;
  const says: EvidenceSays =
    reach.kind === 'answered' ? { shows: 'answered' } : { shows: 'refused', kind: reach.kind, text: reach.text };
  return { member: view.member, source: 'ssh', at, says };
}

export function snapEvidence(view: MemberView, says: EvidenceSays): Evidence {
  return { member: view.member, source: 'snap', at: view.observation.at, says };
}

export function apiEvidence(view: MemberView, says: EvidenceSays): Evidence {
  return { member: view.member, source: 'api', at: view.observation.at, says };
}

/** The installed build, with where its number comes from. */
export function binaryEvidence(view: MemberView): Evidence {
  const { installed, version, revision, observation } = view;
  const counted =
    installed === null
      ? null
      : {
          extensions: installed.extensions,
          schema: installed.schema,
          source: installed.source,
          others: installed.disagreeing,
        };
  const says = { shows: 'build', version, revision, installed: counted } as const;
  return { member: view.member, source: 'binary', at: observation.at, says };
}

/** What the running process counts, when that is known. */
export function runningEvidence(view: ReachedView): readonly Evidence[] {
  if (view.running === null) return [];
  const { extensions } = view.running;
  const says = { shows: 'running-build', extensions, exe: view.facts.process?.exe ?? null } as const;
  const source = view.running.source === 'api' ? 'api' : 'binary';
  return [{ member: view.member, source, at: view.observation.at, says }];
}

/** Marked with its source when it was read from a dump; all rows unless said. Nothing without a table. */
export function rowEvidence(situation: Situation, shown?: readonly NodeRow[]): readonly Evidence[] {
  const rows = situation.rows;
  if (rows === null) return [];
  const dumpOf = rows.source === 'disk' ? rows.member : null;
  return (shown ?? rows.rows).map((row) => {
    const { name, schema, apiExtensions, state } = row;
    // The reader vouches for a row whose owner is not configured.
    const member = situation.members.find((one) => one.member === name)?.member ?? rows.member;
    return { member, source: 'row', at: rows.at, says: { shows: 'row', name, schema, apiExtensions, state, dumpOf } };
  });
}

/** Those with one key together, in the order in which the keys come. */
export function groupBy<T>(items: readonly T[], key: (item: T) => string): readonly (readonly T[])[] {
  const groups = new Map<string, T[]>();
  for (const item of items) groups.set(key(item), [...(groups.get(key(item)) ?? []), item]);
  return [...groups.values()];
}
