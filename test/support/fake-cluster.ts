/**
 * A cluster of three for the engine's tests: members with a daemon, a row and perhaps a patch file, that behave as LXD does after a
 * downgrade (lxd-facts §1, §10). Answers step texts and probes; single answers can be lost, refused or made to fail.
 */
import { buildPatchHeader } from '../../src/domain/common/ids.ts';
import type { ClusterObservation, NodeRow } from '../../src/domain/observation/observation.ts';
import type { StepKind } from '../../src/domain/plan/step.ts';
import { BUILDS } from './builds.ts';
import { act, isDone, type FakeLxd, type FakeMember } from './fake-lxd.ts';
import { lookText, LOST, requireOrder } from './order-text.ts';
import type { ExecOutcome, Transport } from '../../src/ports/transport.ts';
import type { Clock } from '../../src/ports/system.ts';
import type { StepCatalog } from '../../src/engine/deps.ts';
import { binaryOf, type DaemonState, type MemberSpec } from './observation-spec.ts';
import { observationOf, UNREACHABLE } from './observation.ts';
import { aSnap } from './member-facts.ts';
import { KEEP_STORE_BLOCKED } from '../../src/lxd/shell/store.ts';

const HIGH = 402;
const HEARTBEAT_MS = 10_000;
/** Long enough ago that nobody takes the member for alive. */
const DEAD_SINCE_MS = 1;

/** What becomes of one sending of a step: the effect may be there although the answer is not. */
type Mishap =
  | { readonly kind: 'lost'; readonly effect: boolean }
  | { readonly kind: 'timed-out'; readonly effect: boolean }
  | { readonly kind: 'unreachable' }
  /** A wait ends without what it waited for. */
  | { readonly kind: 'waiting'; readonly reason: string }
  | { readonly kind: 'exit'; readonly code: number; readonly stderr?: string };

export interface FakeCluster extends FakeLxd {
  readonly transport: Transport;
  readonly catalogue: StepCatalog;
  readonly prober: { probe: () => Promise<ClusterObservation> };
  /** Every text that was executed, as `kind@member` or `look kind@member`, in order. */
  readonly sent: string[];
  /** Members that were told to keep the snap store closed. */
  readonly keptClosed: string[];
  observe(): ClusterObservation;
  member(name: string): FakeMember;
  /** The next sending of this kind on this member ends so. */
  mishap(kind: StepKind, member: string, ...mishaps: readonly Mishap[]): void;
  /** What looks say from now on, instead of the truth. */
  blindLook: 'unknown' | null;
  /** Called before each text is executed. */
  onExec: ((text: string) => void | Promise<void>) | null;
}

export function createFakeCluster(clock: Clock, daemon: DaemonState): FakeCluster {
  const members = ['m1', 'm2', 'm3'].map((name, index): FakeMember => {
    const file = { patch: false, wrote: null, writes: 0 };
    const id = index + 1;
    return {
      name,
      id,
      build: '5.21.2',
      daemon,
      row: HIGH,
      ...file,
      held: true,
      dead: false,
      session: false,
      prepared: false,
      pid: 999 + id,
      facts: {},
    };
  });
  const mishaps = new Map<string, Mishap[]>();

  const world: FakeCluster = {
    members,
    sent: [],
    keptClosed: [],
    blindLook: null,
    rollBacks: 0,
    healingS: 0,
    onExec: null,
    observe: () => observe(world, clock),
    member: (name) => members.find((one) => one.name === name)!,
    mishap: (kind, name, ...added) => void mishaps.set(`${kind}@${name}`, [...added]),
    prober: { probe: async () => observe(world, clock) },
    catalogue: CATALOGUE,
    transport: {
      async exec(target, { text }) {
        if (text.startsWith(LOST)) return exited(4, '');
        if (text.startsWith(KEEP_STORE_BLOCKED)) world.keptClosed.push(target.member.name);
        const { verb, call } = requireOrder(text.replace(KEEP_STORE_BLOCKED, ''));
        const at = `${call.kind}@${target.member.name}`;
        const isLook = verb === 'look';
        if (world.member(target.member.name).dead) return { kind: 'unreachable', reason: 'no route' };
        await world.onExec?.(isLook ? `look ${at}` : at);
        world.sent.push(isLook ? `look ${at}` : at);
        const member = world.member(target.member.name);
        if (isLook) {
          const isThere = isDone(world, member, call, clock.nowMs());
          return exited(0, world.blindLook ?? (isThere ? 'done' : 'not-done'));
        }
        const now = clock.nowMs();
        const mishap = mishaps.get(at)?.shift();
        if (mishap === undefined) return exited(act(world, member, call, now), '');
        if (mishap.kind === 'unreachable') return { kind: 'unreachable', reason: 'no route' };
        if (mishap.kind === 'waiting') return exited(7, mishap.reason);
        if (mishap.kind === 'exit') return exited(mishap.code, '', mishap.stderr);
        if (mishap.effect) act(world, member, call, now);
        return mishap.kind === 'lost' ? { ...OUTPUT, kind: 'lost', reason: 'reset' } : { ...OUTPUT, kind: 'timed-out' };
      },
      close: async () => undefined,
    },
  };
  return world;
}

const OUTPUT = { stdout: new Uint8Array(), stderr: new Uint8Array(), truncated: false, durationMs: 1 };

function exited(code: number, stdout: string, stderr = ''): ExecOutcome {
  const bytes = new TextEncoder();
  return { ...OUTPUT, kind: 'exited', code, stdout: bytes.encode(stdout), stderr: bytes.encode(stderr) };
}

/** Exit code 0 is done, 124 was cut off, anything else failed. What it printed is the reason of a wait. */
const CATALOGUE: StepCatalog = {
  readStep(_step, stdout, exitCode) {
    if (exitCode === 0) return { kind: 'done', note: { code: 'answer', status: 'done', values: {} } };
    const reason = new TextDecoder().decode(stdout);
    if (reason !== '') return { kind: 'failed', note: { code: 'answer', status: 'waiting', values: { reason } } };
    return { kind: exitCode === 124 ? 'unknown' : 'failed', note: { code: 'exit', exit: exitCode } };
  },
  buildCheckScript: ({ call }) => lookText(call),
  readCheck(_step, stdout) {
    const said = new TextDecoder().decode(stdout);
    const isTold = said === 'done' || said === 'not-done';
    return isTold
      ? { kind: said, note: { code: 'look', found: said } }
      : { kind: 'unknown', note: { code: 'look-exit', exit: 1 } };
  },
};

function observe(world: FakeCluster, clock: Clock): ClusterObservation {
  const { members } = world;
  const now = clock.nowMs();
  const serving = members.filter(({ daemon }) => daemon === 'serving');
  const heartbeatMs = serving.length === 0 ? 1 : Math.floor(now / HEARTBEAT_MS) * HEARTBEAT_MS;
  const list = members.map(({ name, daemon }) => ({
    name,
    url: null,
    status: daemon === 'serving' ? 'Online' : 'Offline',
    message: '',
  }));
  const row: Record<string, Partial<NodeRow>> = {};
  for (const { name, dead } of members) row[name] = { heartbeatMs: dead ? DEAD_SINCE_MS : heartbeatMs };
  const observation = observationOf({
    members: members.map((member) => specOf(member, list, world.healingS)),
    rows: Object.fromEntries(members.map(({ name, row: count }) => [name, count])),
    row,
  });
  return { ...observation, startedAt: now, endedAt: now };
}

type List = NonNullable<NonNullable<MemberSpec['facts']>['clusterList']>;

function specOf(member: FakeMember, list: List, healingS: number): MemberSpec {
  const { name, daemon, patch, wrote, held, pid, facts, build } = member;
  const { version, revision } = BUILDS[build];
  const isAlive = daemon === 'serving' || daemon === 'waiting';
  return {
    name,
    ...(member.dead ? { reach: UNREACHABLE } : {}),
    build,
    kept: [build === '5.21.2' ? '5.21.3' : '5.21.2'],
    daemon: daemon === 'starting' ? 'crash-looping' : daemon,
    facts: {
      snap: aSnap({ version, revision, tracking: '5.21/stable', held }),
      leftovers: {
        patchGlobal: patch ? textOf(wrote) : null,
        patchLocal: false,
        recoveryTarball: false,
        lxdDebug: false,
      },
      settings: { offlineThresholdS: null, healingThresholdS: healingS, shutdownTimeoutMin: null },
      clusterList: daemon === 'serving' ? list : null,
      process: isAlive ? { pid, exe: binaryOf(build).path, extensions: BUILDS[build].extensions } : null,
      ...facts,
    },
  };
}

/** A file that no step wrote belongs to somebody else. */
function textOf(wrote: FakeMember['wrote']): string {
  return wrote === null ? '-- theirs' : `${buildPatchHeader(wrote.run)}\n-- ours`;
}
