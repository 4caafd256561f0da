/**
 * Probes a cluster: runs the probe script on all members in parallel and parses each response as it arrives. This
 * module handles the fan-out, the nonce, timestamps and the cache of measured binaries. The script and its parsers are
 * in `src/lxd`, and the transport handles connections.
 */
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { ClusterObservation, MemberObservation } from '../domain/observation/observation.ts';
import type { ReleaseTable } from '../domain/observation/release.ts';
import type { MeasuredBinary } from '../lxd/parse/binary.ts';
import type { LogMatcher } from '../lxd/parse/log.ts';
import { parseMember } from '../lxd/parse/member.ts';
import { buildProbeCall, buildCephHealthCall } from '../lxd/probe-calls.ts';
import type { Clock, Log } from '../ports/system.ts';
import { readFrame, type ReaderDeps } from './read-frame.ts';
import { parseCephHealth } from '../lxd/parse/services.ts';
import { selectCephReaders } from '../domain/cluster/services.ts';

export interface ProberDeps extends ReaderDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly releases: ReleaseTable;
  readonly patterns: readonly LogMatcher[];
  /** The id of this Lockstep installation, used to tell its own locks from those of other installations. */
  readonly installation?: string;
  /** Defaults to a cache in memory. */
  readonly binaryCache?: BinaryCache;
}

export interface ProbeOptions {
  /** Called once per member, as soon as its probe succeeds or fails. */
  readonly onMember?: (observation: MemberObservation) => void;
  /** The timeout per member, including connecting. Defaults to 20 s. A long `ssh.timeout` extends it. */
  readonly timeoutMs?: number;
  /** Run at low priority, so that steps queued for a member go first. */
  readonly yields?: boolean;
}

export interface Prober {
  /**
   * Probes all members. Never rejects because of a member: one that does not respond yields an observation without
   * facts.
   */
  probe(cluster: ClusterConfig, options?: ProbeOptions): Promise<ClusterObservation>;
}

/** The default probe timeout per member. */
export const PROBE_TIMEOUT_MS = 20_000;
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;

/** A member's measured binaries, by the key that the member reported. */
export type MemberBinaries = ReadonlyMap<string, MeasuredBinary>;

/**
 * Caches measured binaries per member. Entries are never shared between members, because a cache key is only as
 * trustworthy as the member that reported it.
 */
export interface BinaryCache {
  get(address: string): MemberBinaries | undefined;
  set(address: string, binaries: MemberBinaries): void;
}

async function probeMember(
  deps: ProberDeps,
  cache: BinaryCache,
  cluster: ClusterConfig,
  member: Member,
  { timeoutMs = PROBE_TIMEOUT_MS, yields = false }: ProbeOptions,
): Promise<MemberObservation> {
  const cacheKey = `${member.host}:${String(member.port)}`;
  const knownBinaries = cache.get(cacheKey) ?? new Map<string, MeasuredBinary>();
  const buildCall = (nonce: string) => buildProbeCall({ nonce, knownBinaries: [...knownBinaries.keys()] });
  const limits = { timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES, yields };
  const sentAt = deps.clock.nowMs();
  const { frame } = await readFrame(deps, cluster, member, buildCall, limits);
  const receivedAt = deps.clock.nowMs();
  const observation = { member: member.name, host: member.host, port: member.port, at: receivedAt };
  if (!frame.ok) return { ...observation, reach: frame.error, facts: null };
  const { releases, patterns, installation } = deps;
  const context = { receivedAt, sentAt, knownBinaries, releases, patterns };
  const parsed = parseMember(frame.value, installation === undefined ? context : { ...context, installation });
  cache.set(cacheKey, parsed.measured);
  return { ...observation, reach: { kind: 'answered' }, facts: parsed.facts };
}

async function addCephHealth(
  deps: ProberDeps,
  cluster: ClusterConfig,
  observed: MemberObservation,
  { yields = false }: ProbeOptions,
): Promise<MemberObservation> {
  const member = cluster.members.find(({ name }) => name === observed.member);
  if (member === undefined || observed.facts === null) return observed;
  const limits = { timeoutMs: PROBE_TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, yields };
  const { frame } = await readFrame(deps, cluster, member, buildCephHealthCall, limits);
  return frame.ok ? { ...observed, facts: { ...observed.facts, ceph: parseCephHealth(frame.value.parts) } } : observed;
}

export function createProber(deps: ProberDeps): Prober {
  const cache = deps.binaryCache ?? new Map<string, MemberBinaries>();
  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const startedAt = deps.clock.nowMs();
      const probed = await Promise.all(
        cluster.members.map(async (member) => {
          const observation = await probeMember(deps, cache, cluster, member, options);
          deps.log.debug('member probed', {
            cluster: cluster.name,
            member: member.name,
            reach: observation.reach.kind,
          });
          options.onMember?.(observation);
          return observation;
        }),
      );
      const readers = selectCephReaders(probed);
      const members = await Promise.all(
        probed.map(async (one) => (readers.includes(one) ? addCephHealth(deps, cluster, one, options) : one)),
      );
      return { cluster: cluster.name, configured: cluster.members, startedAt, endedAt: deps.clock.nowMs(), members };
    },
  };
}
