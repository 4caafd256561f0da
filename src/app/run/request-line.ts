/** Writes a request as the command line that repeats it. */
import { formatRequestCommand, type ProcedureRequest } from '../../domain/plan/operations/requests.ts';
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
