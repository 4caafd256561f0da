/**
 * Models LXD on the members of the fake cluster. Steps take effect, and a starting daemon applies its patch file,
 * updates its own row in the nodes table and compares it with the other rows, as LXD does without the upstream fix.
 */
import type { PatchParams, StepParams } from '../../../src/domain/plan/step-kinds.ts';
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import { BUILDS } from '../observation/builds.ts';
import type { DaemonState, MemberSpec } from '../observation/observation-spec.ts';

type FakeBuild = '5.21.2' | '5.21.3';
type WrittenPatch = Extract<StepParams, { kind: 'write-patch' }> & { readonly at: number };

export interface FakeMember {
  readonly name: string;
  readonly id: number;
  build: FakeBuild;
  daemon: DaemonState | 'starting';
  row: number;
  patch: boolean;
  /** The last patch file that a step wrote on this member, even if it has since been removed. */
  wrote: WrittenPatch | null;
  held: boolean;
  reloads?: number;
  writes: number;
  /** The member is powered off and does not respond. */
  dead: boolean;
  /** A user has an LXD client session open on the member. */
  session: boolean;
  /** An upgrade has blocked snap store access on the member. */
  prepared: boolean;
  pid: number;
  facts: NonNullable<MemberSpec['facts']>;
}

export interface FakeLxd {
  readonly members: readonly FakeMember[];
  /** The number of times that LXD will consume the patch file but roll back its transaction. */
  rollBacks: number;
  /** The value of `cluster.healing_threshold`, in seconds. 0 disables healing. */
  healingS: number;
}

const FAKE_STEP_KINDS = [
  'hold-refreshes',
  'release-hold',
  'set-hold',
  'stop-serving',
  'stop-not-ready',
  'stop-plain',
  'set-noout',
  'unset-noout',
  'await-ceph',
  'await-ovn',
  'back-up',
  'write-patch',
  'await-patch-consumed',
  'remove-patch',
  'run-sql',
  'end-change',
  'ask-snapd',
  'refresh',
  'check-refreshed',
  'check-staged',
  'prepare-upgrade',
  'tidy-upgrade',
  'install-staged',
  'check-resources',
  'record-instances',
  'compare-instances',
  'check-upgraded',
  'start',
  'reload',
  'restart-snapd',
  'defer-healing',
  'await-ready',
  'healing-off',
  'healing-back',
] as const;
type FakeStep = Extract<StepParams, { kind: (typeof FAKE_STEP_KINDS)[number] }>;

function assertFakeStep(step: StepParams): asserts step is FakeStep {
  if (FAKE_STEP_KINDS.some((kind) => kind === step.kind)) return;
  throw new Error(`${step.kind} is tested on the simulator, which has instances, hosts and files`);
}

function getExtensionCount({ build }: FakeMember): number {
  return BUILDS[build].extensions;
}

/** Applies a step to a member and returns the exit code of its script. */
export function applyFakeStep(world: FakeLxd, member: FakeMember, step: StepParams, now: number): number {
  assertFakeStep(step);
  switch (step.kind) {
    case 'hold-refreshes':
    case 'release-hold':
      member.held = step.kind === 'hold-refreshes';
      return 0;
    case 'set-hold':
      member.held = step.isHeld;
      return 0;
    case 'stop-serving':
    case 'stop-not-ready':
    case 'stop-plain':
      member.daemon = 'stopped';
      return 0;
    case 'set-noout':
    case 'unset-noout':
    case 'await-ceph':
    case 'await-ovn':
    case 'back-up':
      return 0;
    case 'write-patch':
      if (member.patch) return 6;
      Object.assign(member, { patch: true, wrote: { ...step, at: now }, writes: member.writes + 1 });
      return 0;
    case 'await-patch-consumed':
      runStartupRound(world, now);
      return member.patch ? 7 : 0;
    case 'remove-patch':
      if (member.patch && member.wrote !== null && member.wrote.run !== step.run) return 6;
      member.patch = false;
      return 0;
    case 'run-sql':
      for (const statement of step.statements) applyPatch(world, statement);
      return 0;
    case 'end-change':
      return 3;
    case 'ask-snapd':
      return member.session ? 4 : 0;
    case 'refresh':
      member.build = step.revision === BUILDS['5.21.3'].revision ? '5.21.3' : '5.21.2';
      startDaemon(member);
      runStartupRound(world, now);
      return 0;
    case 'check-refreshed':
      return isRefreshed(member, step.revision) && member.daemon !== 'serving' ? 0 : 4;
    case 'check-staged':
      return member.session ? 4 : 0;
    case 'prepare-upgrade':
    case 'tidy-upgrade':
      member.prepared = step.kind === 'prepare-upgrade';
      return 0;
    case 'install-staged':
      if (isRefreshed(member, step.revision)) return 0;
      member.build = step.revision === BUILDS['5.21.3'].revision ? '5.21.3' : '5.21.2';
      startDaemon(member);
      runStartupRound(world, now);
      return 0;
    case 'check-resources':
    case 'record-instances':
    case 'compare-instances':
      return member.daemon === 'serving' ? 0 : 5;
    case 'check-upgraded':
      return isRefreshed(member, step.revision) ? 0 : 5;
    case 'start':
      startDaemon(member);
      return 0;
    case 'reload':
      member.reloads = (member.reloads ?? 0) + 1;
      member.pid += 100;
      return 0;
    case 'restart-snapd':
    case 'defer-healing':
      return 0;
    case 'await-ready':
      runStartupRound(world, now);
      return member.daemon === 'serving' ? 0 : 7;
    case 'healing-off':
    case 'healing-back':
      world.healingS = step.kind === 'healing-off' ? 0 : step.thresholdS;
      return 0;
    default:
      return assertNever(step);
  }
}

/** Whether the postcondition check of a step finds its effect. */
export function isFakeStepDone(world: FakeLxd, member: FakeMember, step: StepParams, now: number): boolean {
  assertFakeStep(step);
  switch (step.kind) {
    case 'hold-refreshes':
      return member.held;
    case 'release-hold':
      return !member.held;
    case 'set-hold':
      return member.held === step.isHeld;
    case 'reload':
      return member.reloads !== undefined;
    case 'restart-snapd':
    case 'defer-healing':
      return false;
    case 'stop-serving':
    case 'stop-not-ready':
    case 'stop-plain':
      return member.daemon === 'stopped';
    case 'set-noout':
    case 'unset-noout':
    case 'await-ceph':
    case 'await-ovn':
    case 'back-up':
      return false;
    case 'write-patch':
      return member.wrote?.run === step.run;
    case 'await-patch-consumed':
    case 'remove-patch':
      return !member.patch;
    case 'run-sql':
      return step.statements.every(({ rowIds, target }) =>
        findMembersById(world, rowIds).every(({ row }) => row === target),
      );
    case 'end-change':
      return true;
    case 'ask-snapd':
      return false;
    case 'refresh':
      return isRefreshed(member, step.revision) && member.daemon !== 'stopped';
    case 'check-refreshed':
      return isRefreshed(member, step.revision) && member.daemon !== 'serving';
    case 'check-staged':
    case 'check-upgraded':
    case 'check-resources':
    case 'record-instances':
    case 'compare-instances':
      return false;
    case 'prepare-upgrade':
      return member.prepared;
    case 'install-staged':
      return isRefreshed(member, step.revision) && member.daemon !== 'stopped';
    case 'tidy-upgrade':
      return !member.prepared;
    case 'start':
      return member.daemon !== 'stopped';
    case 'await-ready':
      runStartupRound(world, now);
      return member.daemon === 'serving';
    case 'healing-off':
      return world.healingS === 0;
    case 'healing-back':
      return world.healingS === step.thresholdS;
    default:
      return assertNever(step);
  }
}

function isRefreshed({ build }: FakeMember, revision: string): boolean {
  return BUILDS[build].revision === revision;
}

function startDaemon(member: FakeMember): void {
  member.daemon = 'starting';
  member.pid += 10;
}

function findMembersById({ members }: FakeLxd, ids: readonly number[]): readonly FakeMember[] {
  return members.filter(({ id }) => ids.includes(id));
}

function applyPatch(world: FakeLxd, { rowIds, oldCounts, target }: PatchParams): void {
  for (const other of findMembersById(world, rowIds)) if (oldCounts.includes(other.row)) other.row = target;
}

/**
 * Simulates a start attempt on every live member that is starting, crash-looping or waiting. Daemons that restart
 * consume their patch file, then each compares its version with the others until the state is stable.
 */
function runStartupRound(world: FakeLxd, now: number): void {
  const { members } = world;
  const starting = members.filter(
    ({ daemon, dead }) => !dead && (daemon === 'crash-looping' || daemon === 'starting' || daemon === 'waiting'),
  );
  const consumers = starting.filter(({ patch, daemon }) => patch && daemon !== 'waiting');
  for (const member of consumers) member.patch = false;
  if (consumers.length > 0 && world.rollBacks === 0)
    for (const member of consumers) consumePatch(world, member.wrote, now);
  else if (consumers.length > 0) world.rollBacks -= 1;
  let before = '';
  while (before !== serializeState(members)) {
    before = serializeState(members);
    for (const member of starting) compareVersions(members, member);
  }
}

function serializeState(members: readonly FakeMember[]): string {
  return members.map(({ daemon, row }) => `${daemon} ${row}`).join();
}

function consumePatch(world: FakeLxd, wrote: FakeMember['wrote'], now: number): void {
  if (wrote === null || now >= wrote.at + wrote.patch.lifetimeS * 1000) return;
  applyPatch(world, wrote.patch);
  if (wrote.patch.healingS === world.healingS) world.healingS = 0;
}

/**
 * Compares a member's API extension count with the other members' rows. If it is behind any of them, the daemon fails
 * and its row is unchanged. Otherwise it updates its row, and waits if it is ahead of any of them.
 */
function compareVersions(members: readonly FakeMember[], member: FakeMember): void {
  const own = getExtensionCount(member);
  const others = members.filter((other) => other !== member).map(({ row }) => row);
  if (others.some((row) => row > own)) {
    member.daemon = 'crash-looping';
    return;
  }
  member.row = own;
  member.daemon = others.every((row) => row === own) ? 'serving' : 'waiting';
}
