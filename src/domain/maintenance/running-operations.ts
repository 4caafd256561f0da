/**
 * Decides which of a member's running operations keep it from stopping. A cluster in use is rarely idle, so a run first
 * waits for a moment without operations, and then only for the long ones.
 */
import { getMemberTime } from '../cluster/freshness.ts';
import { MAX_OPERATION_MS } from '../cluster/operations.ts';
import type { MemberName } from '../common/ids.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import type { StopAssessment } from './stop-results.ts';
import type { RunningOperation } from '../observation/maintenance-facts.ts';

/** How long a gate waits for an idle moment. Every operation that it saw at first has ended by then, or is long. */
const IDLE_WAIT_MS = 30_000;
const SHORT_OPERATION_MS = 20_000;
/** How long a gate waits for operations before the run pauses. */
export const OPERATION_WAIT_MS = 600_000;

/** When the member would stop: right away, after an approval, or once a gate that has waited this long opens. */
export type StopTime =
  | { readonly kind: 'now' }
  | { readonly kind: 'planned' }
  | { readonly kind: 'gate'; readonly waitedMs: number };

export function assessOperations(
  context: DiagnosisContext,
  member: MemberName,
  operations: readonly RunningOperation[],
  time: StopTime,
): Pick<StopAssessment, 'blockers' | 'notes'> {
  const own = context.members.find((node) => node.member === member);
  const now = own === undefined ? context.observation.endedAt : getMemberTime(own.observation);
  const getAgeMs = ({ createdAt }: RunningOperation): number | null => (createdAt === null ? null : now - createdAt);
  const blocking = operations.filter((operation) => isBlocking(operation, getAgeMs(operation), time));
  const overdue = blocking
    .map((operation) => ({ id: operation.id, ageMs: getAgeMs(operation) ?? 0 }))
    .filter(({ ageMs }) => ageMs >= MAX_OPERATION_MS);
  const others = operations.filter((operation) => !blocking.includes(operation));
  const notes = [
    { kind: 'tasks', operations: others.filter((operation) => operation.class === 'task') },
    { kind: 'sessions', operations: others.filter((operation) => operation.class === 'websocket') },
  ] as const;
  return {
    blockers:
      blocking.length === 0
        ? []
        : [{ kind: 'operations', operations: blocking, ...(overdue.length > 0 && { overdue }) }],
    notes: notes.filter((note) => note.operations.length > 0),
  };
}

/** `ageMs` is null if unknown. */
function isBlocking(operation: RunningOperation, ageMs: number | null, time: StopTime): boolean {
  const isTask = operation.class === 'task';
  if (time.kind === 'now') return isTask;
  if (time.kind === 'planned') return isTask && ageMs !== null && ageMs >= MAX_OPERATION_MS;
  // A move that is cut off, or that meets an evacuation, can cost an instance its disk.
  if (operation.isMove === true) return true;
  const isShort = ageMs !== null && ageMs < SHORT_OPERATION_MS;
  // A session that has just begun is often a single command, whereas an old one may never end.
  if (time.waitedMs < IDLE_WAIT_MS) return isTask || isShort;
  return isTask && !isShort;
}
