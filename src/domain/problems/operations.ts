/** Follows the operations in progress from probe to probe, which gives them an age. */
import { findOwnOperations, isSameOperation, MAX_OPERATION_MS } from '../cluster/operations.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import type { KnownOperation } from '../observation/known-problems.ts';
import type { ProblemRecord } from './record.ts';

/** A move without an ID counts as the same one only if no more than `maxGapMs` has passed since the last probe. */
export function advanceOperations(
  { members, observation: { endedAt } }: DiagnosisContext,
  { operations = [], probe }: ProblemRecord,
  maxGapMs: number,
): readonly KnownOperation[] {
  const isContinuous = endedAt - (probe?.endedAt ?? -Infinity) <= maxGapMs;
  const earlier = operations.filter(({ id }) => id !== null || isContinuous);
  return members.flatMap((node) => {
    const current = findOwnOperations(node);
    if (current === null) return earlier.filter(({ member }) => member === node.member);
    return current.map((operation) => {
      const since = earlier.find((one) => isSameOperation(one, operation))?.since ?? endedAt;
      const isOverdue = operation.id === null && endedAt - since >= MAX_OPERATION_MS;
      return { ...operation, since, ...(isOverdue && { isOverdue }) };
    });
  });
}
