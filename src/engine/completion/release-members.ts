/** The last that a run does on its members, however it ends. The markers go last: until then nobody else changes anything. */
import type { Run } from '../../domain/run/run.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { RunContext } from '../run-context.ts';
import { releaseLease } from '../lease/run-lease.ts';
import { tidyUpgrade } from './clean-up.ts';

/** What could not be taken away. */
export async function leaveMembers(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return [...(await tidyUpgrade(context, run)), ...(await releaseLease(context, run))];
}
