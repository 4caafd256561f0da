/**
 * Asks a member which updates the snap store has for it. Each query uses its own transport and closes it afterward. A
 * transport runs one exec per member at a time, so a slow snap store would otherwise delay probes and runs on that
 * member.
 */
import { err, type Result } from '../domain/common/result.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { AvailableUpdate, UpdateCheckResult, ChannelHead } from '../domain/observation/snap-updates.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { parseChannels } from '../lxd/parse/channels.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import { parseAvailableUpdate } from '../lxd/parse/available-update.ts';
import type { Parsed, ProbeParts } from '../lxd/parse/part.ts';
import { buildCheckUpdatesCall, buildListChannelsCall, STORE_QUERY_TIMEOUT_S } from '../lxd/probe-calls.ts';
import { PROBE_READ_ERRORS } from '../messages/probe-errors.ts';
import type { Ids } from '../ports/system.ts';
import type { SshTarget, Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface UpdateReaderDeps {
  /** Creates a new transport on each call. The reader closes it. */
  readonly connect: () => Transport;
  readonly ids: Pick<Ids, 'token'>;
}

export interface UpdateReader {
  /**
   * Checks for an available update. Never rejects for member, snapd or snap store errors. Resolves with `unknown` soon
   * after `stopping` aborts.
   */
  read(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<UpdateCheckResult>;
  /** Returns the head of each channel for the member, or an empty list if the query fails. */
  channels(cluster: ClusterConfig, member: Member, stopping: AbortSignal): Promise<readonly ChannelHead[]>;
}

/** The query's own timeout on the member, plus time for connecting. */
const TIMEOUT_MS = (STORE_QUERY_TIMEOUT_S + 20) * 1000;

/** A query's call and the parser for its output. */
interface StoreQuery<T> {
  readonly buildCall: (nonce: string) => MemberCall;
  readonly parse: (deps: ProbeParts) => Parsed<T>;
}

const UPDATE_QUERY: StoreQuery<AvailableUpdate> = { buildCall: buildCheckUpdatesCall, parse: parseAvailableUpdate };
const CHANNELS_QUERY: StoreQuery<readonly ChannelHead[]> = { buildCall: buildListChannelsCall, parse: parseChannels };

export function createUpdateReader(deps: UpdateReaderDeps): UpdateReader {
  async function runOnNewTransport<T>(
    query: StoreQuery<T>,
    cluster: ClusterConfig,
    member: Member,
    stopping: AbortSignal,
  ): Promise<Result<T, string>> {
    if (stopping.aborted) return err(PROBE_READ_ERRORS.stopping());
    const transport = deps.connect();
    const closeTransport = (): void => void transport.close();
    stopping.addEventListener('abort', closeTransport, { once: true });
    try {
      return await runQuery(transport, deps, query, { cluster: cluster.name, member, ssh: cluster.ssh });
    } finally {
      stopping.removeEventListener('abort', closeTransport);
      await transport.close();
    }
  }

  return {
    async read(cluster, member, stopping) {
      const result = await runOnNewTransport(UPDATE_QUERY, cluster, member, stopping);
      return result.ok ? result.value : { kind: 'unknown', text: result.error };
    },
    async channels(cluster, member, stopping) {
      const result = await runOnNewTransport(CHANNELS_QUERY, cluster, member, stopping);
      return result.ok ? result.value : [];
    },
  };
}

async function runQuery<T>(
  transport: Transport,
  { ids }: UpdateReaderDeps,
  { buildCall, parse }: StoreQuery<T>,
  target: SshTarget,
): Promise<Result<T, string>> {
  const nonce = ids
    .token()
    .replace(/[^A-Za-z0-9_-]/g, '')
    .slice(0, 64);
  const outcome = await transport.exec(target, { call: buildCall(nonce), timeoutMs: TIMEOUT_MS });
  const reach = classifyExecFailure(outcome);
  if (reach !== null || outcome.kind !== 'exited') {
    return err(reach === null || !('text' in reach) ? outcome.kind : reach.text);
  }
  const frame = parseFrame(outcome.stdout, nonce);
  if (!frame.ok) return err(frame.error.text);
  const result = parse(frame.value.parts);
  return result.ok ? result : err(`${result.error.reason}: ${result.error.text}`);
}
