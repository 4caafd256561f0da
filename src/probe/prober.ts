/**
 * Probes a cluster: runs the probe script on all members in parallel and parses each response as it arrives. This
 * module handles the fan-out, the nonce, timestamps and the cache of measured binaries. The script and its parsers are
 * in `src/lxd`, and the transport handles connections.
 */
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { ClusterObservation, FailedReach, MemberObservation } from '../domain/observation/observation.ts';
import type { ReleaseTable } from '../domain/observation/release.ts';
import type { MeasuredBinary } from '../lxd/parse/binary.ts';
import type { LogMatcher } from '../lxd/parse/log.ts';
import type { Result } from '../domain/common/result.ts';
import type { ProbeFrame } from '../lxd/parse/frame.ts';
import { type ParseContext, parseMember } from '../lxd/parse/member.ts';
import { buildProbeCall, buildCephHealthCall, LINK_TEST_PREFIX, POOL_SPACE_PREFIX } from '../lxd/probe-calls.ts';
import type { Clock, Log } from '../ports/system.ts';
import { createPoolReadings, type PoolReadings } from './pool-readings.ts';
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
  /** Defaults to measuring the pools every few minutes. */
  readonly poolReadings?: PoolReadings;
  /** Called after each probe with what the members sent. */
  readonly onAnswers?: (cluster: ClusterConfig, answers: readonly MemberAnswer[]) => void;
}

/** What one member sent during a probe, before it is parsed. */
export interface MemberAnswer {
  readonly member: Member;
  readonly sentAt: number;
  readonly receivedAt: number;
  readonly frame: Result<ProbeFrame, FailedReach>;
  /** Present if the member was then asked for Ceph's health, and answered. */
  readonly cephFrame?: ProbeFrame;
}

interface ProbedMember {
  readonly answer: MemberAnswer;
  readonly observation: MemberObservation;
}

export interface ProbeOptions {
  /** Called once per member, as soon as its probe succeeds or fails. */
  readonly onMember?: (observation: MemberObservation) => void;
  /** The timeout per member, including connecting. Defaults to 20 s. A long `ssh.timeout` extends it. */
  readonly timeoutMs?: number;
  /** Run at low priority, so that steps queued for a member go first. */
  readonly yields?: boolean;
  /** A member then tests its links only if it sees a problem. No decision to stop a member may rest on such a probe. */
  readonly skipsLinkTests?: boolean;
  /** The probe may then repeat a measurement of the storage pools that is some minutes old. */
  readonly isMonitoring?: boolean;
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

/** `measured` is null if the member did not answer. */
export function parseAnswer(
  { member, sentAt, receivedAt, frame, cephFrame }: MemberAnswer,
  context: Omit<ParseContext, 'sentAt' | 'receivedAt'>,
): { readonly observation: MemberObservation; readonly measured: MemberBinaries | null } {
  const common = { member: member.name, host: member.host, port: member.port, at: receivedAt };
  if (!frame.ok) return { observation: { ...common, reach: frame.error, facts: null }, measured: null };
  const { facts, measured } = parseMember(frame.value, { ...context, sentAt, receivedAt });
  return { observation: withCephHealth({ ...common, reach: { kind: 'answered' }, facts }, cephFrame), measured };
}

function withCephHealth(observation: MemberObservation, frame: ProbeFrame | undefined): MemberObservation {
  if (frame === undefined || observation.facts === null) return observation;
  return { ...observation, facts: { ...observation.facts, ceph: parseCephHealth(frame.parts) } };
}

interface ProberMemory {
  readonly cache: BinaryCache;
  readonly pools: PoolReadings;
}

async function probeMember(
  deps: ProberDeps,
  { cache, pools }: ProberMemory,
  cluster: ClusterConfig,
  member: Member,
  { timeoutMs = PROBE_TIMEOUT_MS, yields = false, skipsLinkTests = false, isMonitoring = false }: ProbeOptions,
): Promise<ProbedMember> {
  const cacheKey = `${member.host}:${String(member.port)}`;
  const knownBinaries = cache.get(cacheKey) ?? new Map<string, MeasuredBinary>();
  const buildCall = (nonce: string) => buildProbeCall({ nonce, knownBinaries: [...knownBinaries.keys()] });
  const limits = { timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES, yields };
  const sentAt = deps.clock.nowMs();
  const wasAsked = pools.isDue(cacheKey, sentAt, { isMonitoring, testsLinks: !skipsLinkTests });
  const prefix = (skipsLinkTests ? '' : LINK_TEST_PREFIX) + (wasAsked ? POOL_SPACE_PREFIX : '');
  const { frame } = await readFrame(deps, cluster, member, buildCall, limits, prefix);
  const answer = { member, sentAt, receivedAt: deps.clock.nowMs(), frame };
  const { releases, patterns, installation } = deps;
  const context = { knownBinaries, releases, patterns, ...(installation !== undefined && { installation }) };
  const { observation, measured } = parseAnswer(answer, context);
  if (measured !== null) cache.set(cacheKey, measured);
  return { answer, observation: pools.complete(cacheKey, observation, { wasAsked }) };
}

async function addCephHealth(
  deps: ProberDeps,
  cluster: ClusterConfig,
  { answer, observation }: ProbedMember,
  { yields = false }: ProbeOptions,
): Promise<ProbedMember> {
  const limits = { timeoutMs: PROBE_TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, yields };
  const { frame } = await readFrame(deps, cluster, answer.member, buildCephHealthCall, limits);
  if (!frame.ok) return { answer, observation };
  return { answer: { ...answer, cephFrame: frame.value }, observation: withCephHealth(observation, frame.value) };
}

export function createProber(deps: ProberDeps): Prober {
  const memory = {
    cache: deps.binaryCache ?? new Map<string, MemberBinaries>(),
    pools: deps.poolReadings ?? createPoolReadings(),
  };
  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const startedAt = deps.clock.nowMs();
      const probed = await Promise.all(
        cluster.members.map(async (member) => {
          const { answer, observation } = await probeMember(deps, memory, cluster, member, options);
          deps.log.debug('member probed', {
            cluster: cluster.name,
            member: member.name,
            reach: observation.reach.kind,
          });
          options.onMember?.(observation);
          return { answer, observation };
        }),
      );
      const readers = selectCephReaders(probed.map(({ observation }) => observation));
      const completed = await Promise.all(
        probed.map(async (one) =>
          readers.includes(one.observation) ? addCephHealth(deps, cluster, one, options) : one,
        ),
      );
      const answers = completed.map(({ answer }) => answer);
      deps.onAnswers?.(cluster, answers);
      const members = completed.map(({ observation }) => observation);
      return { cluster: cluster.name, configured: cluster.members, startedAt, endedAt: deps.clock.nowMs(), members };
    },
  };
}
