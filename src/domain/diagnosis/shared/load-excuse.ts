/**
 * On an overloaded host, a timeout says little. But a service that hangs also raises the load, so the load excuses a
 * timeout only for a few minutes. The excuse is a problem of its own, whose age the record knows.
 */
import { isDown, servesDatabase } from '../../cluster/liveness.ts';
import { getFindingTraits, isFindingKind } from '../../finding/finding-kinds.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import { findKnownProblem, type ProblemId } from '../../observation/known-problems.ts';
import { MINUTE_MS } from '../../time/units.ts';
import type { DiagnosisContext, MemberContext } from '../diagnosis-context.ts';

export const LOAD_EXCUSE_MS = 5 * MINUTE_MS;

export type Service = 'ceph' | 'ovn';

export function toExcuseId(service: Service): ProblemId {
  return { kind: 'source-unreadable', member: null, subject: `${service} timeouts` };
}

export function findExcusedService({ kind, subject }: ProblemId): Service | undefined {
  return (['ceph', 'ovn'] as const).find((service) => {
    const excuse = toExcuseId(service);
    return kind === excuse.kind && subject === excuse.subject;
  });
}

export function isLoadExcuse(problem: ProblemId): boolean {
  return findExcusedService(problem) !== undefined;
}

/** `silence` is the problem that the timeouts would be. Once that is open, the load excuses nothing. */
export function mayExcuse({ observation }: DiagnosisContext, service: Service, silence: ProblemId): boolean {
  const { known, endedAt } = observation;
  if (findKnownProblem(known, silence) !== undefined) return false;
  return endedAt - (findKnownProblem(known, toExcuseId(service))?.since ?? endedAt) < LOAD_EXCUSE_MS;
}

export function reportExcuse(service: Service): Finding {
  const { member, subject } = toExcuseId(service);
  return createFinding(
    { kind: 'source-unreadable', members: [], says: { of: 'load', service } },
    { severity: 'warning', subjects: [{ member, subject }], evidence: [] },
  );
}

/** Whether the daemon of an overloaded host has given no answer from the database for longer than the load excuses. */
export function isOverdue({ observation: { known, endedAt } }: DiagnosisContext, node: MemberContext): boolean {
  if (node.facts?.overload === undefined || servesDatabase(node) || isDown(node)) return false;
  return (known?.problems ?? []).some(
    ({ kind, member, since }) =>
      member === node.member &&
      isFindingKind(kind) &&
      getFindingTraits(kind).inconclusive === true &&
      endedAt - since >= LOAD_EXCUSE_MS,
  );
}
