/** Reads how far the raft log of a member reaches. */
import type { MemberName } from '../domain/common/ids.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { RaftLog, RaftLogObservation } from '../domain/observation/raft-log.ts';
import { buildCall } from '../lxd/call.ts';
import { parseRaftLog } from '../lxd/parse/raft-log.ts';
import { readFrame, type ReaderDeps } from './read-frame.ts';

export interface RaftLogReader {
  /** Asks the given members in parallel. Never rejects because of a member. */
  read(cluster: ClusterConfig, members: readonly MemberName[]): Promise<RaftLogObservation>;
}

/** A member needs about a second for each full segment of 8 MiB, and dqlite keeps about ten of them. */
const LIMITS = { timeoutMs: 180_000, maxOutputBytes: 16 * 1024 * 1024 };

export function createRaftLogReader(deps: ReaderDeps): RaftLogReader {
  return {
    read: (cluster, names) =>
      Promise.all(
        cluster.members
          .filter(({ name }) => names.includes(name))
          .map(async (member) => ({ member: member.name, log: await readRaftLog(deps, cluster, member) })),
      ),
  };
}

/** Never rejects because of a member: any failure yields an `unknown` log. */
export async function readRaftLog(deps: ReaderDeps, cluster: ClusterConfig, member: Member): Promise<RaftLog> {
  const { frame } = await readFrame(deps, cluster, member, (nonce) => buildCall('read-raft-log', { nonce }), LIMITS);
  return frame.ok ? parseRaftLog(frame.value.parts) : { kind: 'unknown', text: frame.error.text };
}
