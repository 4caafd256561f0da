/** Selects how to fence a host, so that neither LXD nor an instance runs there or can start again. */
import type { MemberFence, Fence } from '../../message-params/fence.ts';
import type { MemberObservation } from '../../observation/observation.ts';
import { getDaemonPhase } from './daemon-phase.ts';
import type { MemberContext } from '../diagnosis-context.ts';
import { getMemberTime } from '../../cluster/freshness.ts';

/**
 * Only a ready daemon shuts its instances down. Any other one ignores the signal, and the snap's stop script waits nine
 * minutes for it. Returns null if the host cannot be probed, so that it has to be powered off.
 */
export function selectFence(observation: MemberObservation): Fence | null {
  const { facts } = observation;
  if (facts === null) return null;
  const phase = getDaemonPhase(facts, getMemberTime(observation));
  return {
    kills: facts.process !== null && phase !== 'serving' && phase !== 'crash-looping',
    reboots: phase !== 'serving' && facts.instances?.running.length !== 0,
  };
}

export function listFences(members: readonly MemberContext[]): readonly MemberFence[] {
  return members.map(({ member, observation }) => ({ member, fence: selectFence(observation) }));
}
