/** Builds the files that accompany the Details of a plan, for lists that are too long for a message. */
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { buildTextFile } from '../status/logs-command.ts';
import { getMessages } from '../../procedures/index.ts';

export function buildPlanFiles(plan: Plan): Pick<RenderedMessage, 'files'> {
  const procedure = readProcedure(plan);
  const file = getMessages(procedure).attachment?.(plan, procedure) ?? null;
  return file === null ? {} : { files: [buildTextFile(file.name, file.text)] };
}
