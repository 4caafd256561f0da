/**
 * How old a fact is. A live read goes through the leader, so it is current and proves quorum. A dump on disk dates from
 * a voter's last shutdown or from an earlier raft snapshot, so it says nothing about the present.
 */
import type { MemberName } from '../common/ids.ts';
import type { LiveTable, MemberObservation, MemberRow, NodeRow, NodesTable } from '../observation/observation.ts';

type Reader = Pick<MemberObservation, 'facts'>;

/** Above this clock skew, LXD logs a warning, heartbeat ages are meaningless, and Lockstep makes no changes. */
export const MAX_CLOCK_SKEW_MS = 5_000;

/** LXD's default for `cluster.offline_threshold`. */
const DEFAULT_OFFLINE_THRESHOLD_S = 20;

export function isLive<T extends NodesTable>(table: T | null | undefined): table is T & LiveTable {
  return table?.source === 'live';
}

/** Whether a database answered the member's own query. A daemon that is not ready can get an answer too. */
export function hasLiveRead({ facts }: Reader): boolean {
  return isLive(facts?.nodes);
}

export function findLiveRow(table: NodesTable | null | undefined, name: string): NodeRow | null {
  return isLive(table) ? (table.rows.find((row) => row.name === name) ?? null) : null;
}

/** Returns the row with its state and heartbeat, which may be long out of date. Never state them as current. */
export function getLastKnown(row: MemberRow): NodeRow {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- every row has these fields, and only the type hides them
  return row as NodeRow;
}

/** Whether the member's join was unfinished when the row was read or dumped. */
export function isPending(row: MemberRow | null): boolean {
  return row !== null && getLastKnown(row).state === 'pending';
}

/** Lists the members that report the cluster's settings. Dumps count only if no clustered member read them live. */
export function listSettingsReaders<T extends Reader>(members: readonly T[]): readonly T[] {
  const readers = members.filter(({ facts }) => facts !== null && facts.settings !== null);
  const live = readers.filter((one) => hasLiveRead(one) && one.facts?.clustered !== false);
  return live.length > 0 ? live : readers;
}

/** Returns `cluster.healing_threshold` in seconds and the member that reported it, or null if healing is off. */
export function findHealing<T extends Reader>(members: readonly T[]): { node: T; thresholdS: number } | null {
  const all = listSettingsReaders(members).map((node) => ({
    node,
    thresholdS: node.facts?.settings?.healingThresholdS ?? 0,
  }));
  return all.find(({ thresholdS }) => thresholdS > 0) ?? null;
}

export function getOfflineThresholdMs(members: readonly Reader[]): number {
  const [configured] = listSettingsReaders(members).flatMap(({ facts }) => facts?.settings?.offlineThresholdS ?? []);
  return (configured ?? DEFAULT_OFFLINE_THRESHOLD_S) * 1000;
}

/** Returns the time of the probe response on the member's clock, which is also the clock of its log lines. */
export function getMemberTime({ at, facts }: MemberObservation): number {
  return at + (facts?.clockOffsetMs ?? 0);
}

/** Returns the largest difference between two members' clocks. */
export function getClockSpreadMs(members: readonly Reader[]): number {
  const offsets = members.flatMap(({ facts }) => facts?.clockOffsetMs ?? []);
  return offsets.length === 0 ? 0 : Math.max(...offsets) - Math.min(...offsets);
}

export interface Heartbeat {
  /** The age at the start of the probe that read it. Negative if it was written to defer healing. */
  readonly ageMs: number;
  /** The age at the end of that probe. Guards that need a recent heartbeat assume this one. */
  readonly maxAgeMs: number;
  /** Whether `ageMs` is above `cluster.offline_threshold`, so that the cluster considers the member offline. */
  readonly isLate: boolean;
}

/**
 * Returns the heartbeats by row name. Empty without a live read, or if the members' clocks are skewed. The leader writes
 * heartbeats with its own clock and is not always known, so the median of the members' clocks is used.
 */
export function readHeartbeats(
  members: readonly MemberObservation[],
  table: (NodesTable & { readonly member: MemberName }) | null,
): ReadonlyMap<string, Heartbeat> {
  if (!isLive(table) || getClockSpreadMs(members) > MAX_CLOCK_SKEW_MS) return new Map();
  const offsets = members.flatMap(({ facts }) => facts?.clockOffsetMs ?? []).toSorted((a, b) => a - b);
  const readAt = table.at + (offsets[Math.floor(offsets.length / 2)] ?? 0);
  const probeMs = Math.max(0, (members.find(({ member }) => member === table.member)?.at ?? table.at) - table.at);
  const thresholdMs = getOfflineThresholdMs(members);
  return new Map(
    table.rows.flatMap(({ name, heartbeatMs }) => {
      if (heartbeatMs === null) return [];
      const ageMs = readAt - heartbeatMs;
      return [[name, { ageMs, maxAgeMs: ageMs + probeMs, isLate: ageMs > thresholdMs }]];
    }),
  );
}

/** Returns the age of the member's last heartbeat if the cluster considers the member offline, and otherwise null. */
export function findSilenceMs({ heartbeat }: { readonly heartbeat: Heartbeat | null }): number | null {
  return heartbeat?.isLate === true ? heartbeat.ageMs : null;
}
