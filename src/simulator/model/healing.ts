/**
 * Automatic healing. Once a minute, and when it starts, the leader evacuates every member whose last heartbeat is older
 * than `cluster.healing_threshold`. It does not check that the member's instances have stopped.
 */
import { healMember } from './evacuation.ts';
import { canWrite } from './raft.ts';
import { getConfigValue, listNodeRows } from './tables.ts';
import type { SimulatedMember } from './types.ts';
import { getGroup, requireBuild, type World } from './world.ts';

const INTERVAL_MS = 60_000;

export function runHealing(world: World, member: SimulatedMember): void {
  const { state } = world;
  const { daemon } = member;
  if (daemon?.phase !== 'serving' || daemon.frozen === true || state.now - (daemon.healedAt ?? 0) < INTERVAL_MS) return;
  daemon.healedAt = state.now;
  const { leader, database } = getGroup(state, member);
  const thresholdMs = Number(getConfigValue(database, 'cluster.healing_threshold')) * 1000;
  const hasHealing = !requireBuild(state, daemon.revision).release.startsWith('5.0.');
  if (!hasHealing || thresholdMs === 0 || leader !== member.name || !canWrite(state, member)) return;
  const offline = listNodeRows(database).filter((row) => row.state === 0 && state.now - row.heartbeat > thresholdMs);
  for (const one of state.members) if (offline.some(({ name }) => name === one.name)) healMember(world, member, one);
}
