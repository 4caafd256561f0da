/** The final cleanup on the members. */
import type { Run } from '../../domain/run/run.ts';
import type { RunEvent } from '../../domain/message-params/run.ts';
import type { RunContext } from '../run-context.ts';
import { releaseLease } from '../lease/run-lease.ts';
import { cleanUpUpgrade } from './clean-up.ts';

/**
 * Performs the final cleanup on the members, whatever the run's outcome, and returns what could not be removed. The
 * locks are released last, so that no other installation can interfere.
 */
export async function releaseMembers(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  return [...(await cleanUpUpgrade(context, run)), ...(await releaseLease(context, run))];
}
