/** Decides from a probe whether a host that is said to be dead could still run LXD or instances. */
import { isSupported, type MemberFacts, type MemberObservation } from '../observation/observation.ts';

export type HostLife =
  /** Something accepts SSH connections, but the probe did not get an answer from it. */
  | { readonly kind: 'ssh-answers' }
  | { readonly kind: 'lxd-running' }
  /** LXD is stopped, but the next boot or `lxc` command would start it. */
  | { readonly kind: 'lxd-enabled' }
  | { readonly kind: 'instances'; readonly names: readonly string[] }
  /** The host answers, but the state of LXD or its instances could not be read. */
  | { readonly kind: 'unread' };

/** Returns null if the host does not accept SSH connections, or if it does and is verifiably fenced. */
export function findHostLife({ reach, facts }: MemberObservation): HostLife | null {
  if (reach.kind === 'unreachable' && reach.sign !== 'host-key') return null;
  if (reach.kind !== 'answered' || facts === null) return { kind: 'ssh-answers' };
  return facts.install === 'absent' ? null : findLxdLife(facts);
}

function findLxdLife({ install, program, process, unit, snap, instances }: MemberFacts): HostLife | null {
  const isStopped = unit === null || unit.activeState === 'inactive' || unit.activeState === 'failed';
  if (process !== null || !isStopped) return { kind: 'lxd-running' };
  if (instances === null || !isSupported(install) || (program?.uid ?? 0) !== 0) return { kind: 'unread' };
  if (instances.running.length > 0) return { kind: 'instances', names: instances.running.map(({ name }) => name) };
  // `snap disable` removes the units.
  if (snap?.disabled === true) return null;
  if (unit === null || unit.unitFileState === null) return { kind: 'unread' };
  if (unit.startsAtBoot === true) return { kind: 'lxd-enabled' };
  return unit.unitFileState === 'disabled' || unit.unitFileState === 'masked' ? null : { kind: 'lxd-enabled' };
}
