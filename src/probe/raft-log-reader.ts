/** Reads how far the raft log of a member reaches. */
import type { MemberName } from '../domain/common/ids.ts';
import { type ClusterConfig, extendTimeout, type Member } from '../domain/observation/cluster-config.ts';
import type { RaftLog, RaftLogObservation } from '../domain/observation/raft-log.ts';
import { buildCall } from '../lxd/call.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import { parseRaftLog } from '../lxd/parse/raft-log.ts';
import type { Ids } from '../ports/system.ts';
import type { Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface RaftLogReaderDeps {
  readonly transport: Transport;
  readonly ids: Pick<Ids, 'token'>;
}

export interface RaftLogReader {
  /** Asks the given members in parallel. Never rejects because of a member. */
  read(cluster: ClusterConfig, members: readonly MemberName[]): Promise<RaftLogObservation>;
}

/** A member needs about a second for each full segment of 8 MiB, and dqlite keeps about ten of them. */
const TIMEOUT_MS = 180_000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

export function createRaftLogReader(deps: RaftLogReaderDeps): RaftLogReader {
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
export async function readRaftLog(
  { transport, ids }: RaftLogReaderDeps,
  cluster: ClusterConfig,
  member: Member,
): Promise<RaftLog> {
  const nonce = ids
    .token()
    .replace(/[^A-Za-z0-9_-]/g, '')
    .slice(0, 64);
  const timeoutMs = extendTimeout(TIMEOUT_MS, cluster.ssh);
  const outcome = await transport.exec(
    { cluster: cluster.name, member, ssh: cluster.ssh },
    { call: buildCall('read-raft-log', { nonce }), timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES },
  );
  const reach = classifyExecFailure(outcome);
  if (reach !== null || outcome.kind !== 'exited')
    return { kind: 'unknown', text: reach !== null && 'text' in reach ? reach.text : outcome.kind };
  const frame = parseFrame(outcome.stdout, nonce);
  return frame.ok ? parseRaftLog(frame.value.parts) : { kind: 'unknown', text: frame.error.text };
}
