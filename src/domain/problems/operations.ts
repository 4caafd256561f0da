/** Follows the operations in progress from probe to probe, which gives them an age. */
import { findOwnOperations, isSameOperation } from '../cluster/operations.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import type { KnownOperation } from '../observation/known-problems.ts';
import type { ProblemRecord } from './record.ts';

export function advanceOperations(
  { members, observation: { endedAt } }: DiagnosisContext,
  { operations: earlier = [] }: ProblemRecord,
): readonly KnownOperation[] {
  return members.flatMap((node) => {
    const current = findOwnOperations(node);
    if (current === null) return earlier.filter(({ member }) => member === node.member);
    return current.map(
      (operation) => earlier.find((known) => isSameOperation(known, operation)) ?? { ...operation, since: endedAt },
    );
  });
}
