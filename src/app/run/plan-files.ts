/** Builds the files that accompany the Details of a plan, for lists that are too long for a message. */
import type { Plan } from '../../domain/plan/plan.ts';
import { getOperationMessages } from '../../messages/operations/index.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { buildTextFile } from '../status/logs-command.ts';

export function buildPlanFiles(plan: Plan): Pick<RenderedMessage, 'files'> {
  const { operation } = plan;
  const file = operation === undefined ? null : (getOperationMessages(operation).attachment?.(plan, operation) ?? null);
  return file === null ? {} : { files: [buildTextFile(file.name, file.text)] };
}
