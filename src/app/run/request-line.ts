/** Writes a request as the command line that repeats it. */
import { formatRequestCommand, type ProcedureRequest } from '../../domain/plan/operations/requests.ts';
import type { PlannerResult } from '../../planner/planner-result.ts';
import { quoteIfNeeded } from '../parser/command-definition.ts';

export interface PlanOptions {
  /** The start time as typed, or null to start on approval. */
  readonly at: string | null;
  readonly reason: string | null;
  readonly dryRun: boolean;
}

export function formatRequestLine(
  cluster: string,
  request: ProcedureRequest,
  { at, reason, dryRun }: PlanOptions,
): string {
  return [
    formatRequestCommand(cluster, request),
    ...(at === null ? [] : ['--at', quoteIfNeeded(at)]),
    ...(dryRun ? ['--dry-run'] : []),
    ...(reason === null ? [] : ['--reason', quoteIfNeeded(reason)]),
  ].join(' ');
}

/** Advice to repeat a scheduled request keeps its start time. Otherwise it would lead to a run that starts at once. */
export function keepStartTime(result: PlannerResult, operation: string | undefined, at: string | null): PlannerResult {
  if (result.kind !== 'refusal' || at === null) return result;
  const { lockstep } = result.next;
  if (!('command' in lockstep) || lockstep.command.name !== operation) return result;
  const command = { ...lockstep.command, options: { ...lockstep.command.options, at: quoteIfNeeded(at) } };
  return { ...result, next: { ...result.next, lockstep: { ...lockstep, command } } };
}
