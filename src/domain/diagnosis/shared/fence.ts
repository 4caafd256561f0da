/** Selects how to fence a host, so that neither LXD nor an instance runs there or can start again. */
import type { MemberFence, Fence } from '../../cluster/fence.ts';
import type { MemberObservation } from '../../observation/observation.ts';
import type { MemberContext } from '../diagnosis-context.ts';

/** Returns null if the host cannot be probed, so that it has to be powered off. */
export function selectFence({ facts }: MemberObservation): Fence | null {
  return facts === null ? null : { of: 'fence' };
}

export function listFences(members: readonly MemberContext[]): readonly MemberFence[] {
  return members.map(({ member, observation }) => ({ member, fence: selectFence(observation) }));
}
