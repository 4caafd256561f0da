/**
 * Asks a member which updates the snap store has for it. Each query uses its own transport and closes it afterward. A
 * transport runs one exec per member at a time, so a slow snap store would otherwise delay probes and runs on that
 * member.
 */
import { err, type Result } from '../domain/common/result.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { UpdateCheckResult, ChannelHead } from '../domain/observation/snap-updates.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { parseChannels } from '../lxd/parse/channels.ts';
import { parseAvailableUpdate } from '../lxd/parse/available-update.ts';
import type { Parsed, ProbeParts } from '../lxd/parse/part.ts';
import { buildCheckUpdatesCall, buildListChannelsCall, STORE_QUERY_TIMEOUT_S } from '../lxd/probe-calls.ts';
import { PROBE_READ_ERRORS } from '../messages/probe-errors.ts';
import { type ConnectingDeps, readFrame, withNewTransport } from './read-frame.ts';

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
const LIMITS = { timeoutMs: (STORE_QUERY_TIMEOUT_S + 20) * 1000 };

export function createUpdateReader(deps: ConnectingDeps): UpdateReader {
  async function query<T>(
    buildCall: (nonce: string) => MemberCall,
    parse: (parts: ProbeParts) => Parsed<T>,
    [cluster, member, stopping]: Parameters<UpdateReader['read']>,
  ): Promise<Result<T, string>> {
    if (stopping.aborted) return err(PROBE_READ_ERRORS.stopping());
    const { frame } = await withNewTransport(deps, stopping, (own) =>
      readFrame(own, cluster, member, buildCall, LIMITS),
    );
    if (!frame.ok) return err(frame.error.text);
    const result = parse(frame.value.parts);
    return result.ok ? result : err(`${result.error.reason}: ${result.error.text}`);
  }

  return {
    async read(...target) {
      const result = await query(buildCheckUpdatesCall, parseAvailableUpdate, target);
      return result.ok ? result.value : { kind: 'unknown', text: result.error };
    },
    async channels(...target) {
      const result = await query(buildListChannelsCall, parseChannels, target);
      return result.ok ? result.value : [];
    },
  };
}
