/** Selects and orders LXD's operations. */
import type { OperationRecord } from './records.ts';

const ENDED_STATUSES: ReadonlySet<string> = new Set(['success', 'failure', 'cancelled']);

export interface OperationList {
  /** Those in progress first, oldest first, because the oldest is the most likely to be stuck. */
  readonly operations: readonly OperationRecord[];
  /** The number of unused join, trust and image tokens, which LXD keeps as operations although they are no work. */
  readonly tokens: number;
}

export function isInProgress({ status }: OperationRecord): boolean {
  return !ENDED_STATUSES.has(status);
}

export function listOperations(records: readonly OperationRecord[], member: string | null): OperationList {
  const selected = records.filter((operation) => member === null || operation.member === member);
  const work = selected
    .filter((operation) => operation.class !== 'token')
    .toSorted((a, b) => (a.createdAt ?? 0) - (b.createdAt ?? 0));
  return {
    operations: [...work.filter(isInProgress), ...work.filter((each) => !isInProgress(each)).toReversed()],
    tokens: selected.filter((operation) => operation.class === 'token' && isInProgress(operation)).length,
  };
}
