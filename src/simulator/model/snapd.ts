/**
 * A member's simulated snapd. Changes run one at a time, step by step, and block where real ones do. A start or refresh
 * ends with the snap's activation, a request to `/1.0` that hangs while the daemon waits for other members or has no
 * leader.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { Change, ChangeStep, SimulatedMember } from './types.ts';
import { reloadUnit, startSockets, startUnit, stopSockets, stopUnit } from './unit.ts';
import { requireBuild, schedule } from './world.ts';
import type { World } from './world.ts';

const POLL_MS = 100;
/** How long a new change stays in status `Do` before its first step starts. */
const START_DELAY_MS = 300;

export const START_STEPS: readonly ChangeStep[] = [{ kind: 'start' }, { kind: 'activate' }];

/** The number of revisions of a snap that snapd retains on Ubuntu. */
const RETAINED_REVISIONS = 2;

export function buildRefreshSteps(
  revision: string,
  { cohort, ignoreRunning = false }: { readonly cohort?: boolean | undefined; readonly ignoreRunning?: boolean } = {},
): readonly ChangeStep[] {
  return [
    { kind: 'stop' },
    { kind: 'unlink', ignoreRunning },
    { kind: 'copy' },
    { kind: 'link', revision, cohort },
    ...START_STEPS,
  ];
}

export function isChangeInProgress(change: Change): boolean {
  return change.status === 'Doing' || change.status === 'Abort';
}

export function findChangeInProgress(member: SimulatedMember): Change | null {
  return member.changes.find(isChangeInProgress) ?? null;
}

/** Returns snapd's error message about open sessions that prevent replacing the snap, or null if there are none. */
export function formatRunningAppsError({ host }: SimulatedMember): string | null {
  if (host.sessions.length === 0) return null;
  const apps = [...new Set(host.sessions.map(({ app }) => app))].sort().join(', ');
  return `snap "lxd" has running apps (${apps}), pids: ${host.sessions.map(({ pid }) => pid).join(',')}`;
}

export type ChangeSpec = Pick<Change, 'kind' | 'summary' | 'steps'>;

function recordChange(world: World, member: SimulatedMember, spec: ChangeSpec): Change {
  const change: Change = {
    ...spec,
    id: String(member.changes.length + 1),
    status: 'Doing',
    spawn: world.state.now,
    ready: null,
    step: 0,
    before: null,
    undoing: false,
    begun: false,
  };
  member.changes.push(change);
  return change;
}

export function addChange(world: World, member: SimulatedMember, spec: ChangeSpec): Change {
  const change = recordChange(world, member, spec);
  schedule(world, START_DELAY_MS, { kind: 'change', member: member.name, id: change.id });
  return change;
}

/** Records a change that completes immediately, such as a hold. Other changes in progress do not block it. */
export function addCompletedChange(world: World, member: SimulatedMember, spec: Omit<ChangeSpec, 'steps'>): void {
  finishChange(world, member, recordChange(world, member, { ...spec, steps: [] }));
}

export function onChange(world: World, member: SimulatedMember, id: string): void {
  const change = member.changes.find((one) => one.id === id);
  if (change === undefined || !isChangeInProgress(change)) return;
  const step = change.steps[change.step];
  if (step === undefined) {
    finishChange(world, member, change);
    return;
  }
  const nextEvent = { kind: 'change', member: member.name, id } as const;
  if (!change.begun) {
    change.begun = true;
    change.begunAt = world.state.now;
    beginStep(world, member, change, step);
    if (change.problem !== undefined && !change.undoing) {
      undo(change);
      schedule(world, 0, nextEvent);
      return;
    }
  }
  if (stepIsDone(world, member, change, step)) {
    change.step += 1;
    change.begun = false;
    if (change.status === 'Abort' && !change.undoing) undo(change);
    schedule(world, 0, nextEvent);
  } else if (step.kind !== 'stuck') schedule(world, POLL_MS, nextEvent);
}

function finishChange(world: World, member: SimulatedMember, change: Change): void {
  if (!change.undoing) {
    change.status = 'Done';
    if (change.before !== null) dropOldRevisions(world, member, change.before);
  } else change.status = change.problem === undefined ? 'Undone' : 'Error';
  change.ready = world.state.now;
}

function dropOldRevisions(world: World, member: SimulatedMember, previousRevision: string): void {
  const others = member.installed.filter((revision) => revision !== member.revision && revision !== previousRevision);
  const retained = [...new Set([member.revision, previousRevision, ...others.reverse()])].slice(0, RETAINED_REVISIONS);
  for (const revision of member.installed) {
    if (!retained.includes(revision)) world.disk(member).uninstall(requireBuild(world.state, revision));
  }
  member.installed = member.installed.filter((revision) => retained.includes(revision));
}

/** Replaces the remaining steps of a change with steps that undo what it has done. */
function undo(change: Change): void {
  const done = change.steps.slice(0, change.step + (change.begun ? 1 : 0));
  const isStopped = done.some(({ kind }) => kind === 'stop');
  const undoSteps =
    change.before === null
      ? isStopped
        ? START_STEPS
        : []
      : buildRefreshSteps(change.before, { cohort: change.cohortBefore, ignoreRunning: true });
  change.steps = [...done, ...undoSteps];
  change.step = done.length;
  change.undoing = true;
  change.begun = false;
}

/** Simulates `snap abort`, which takes effect when the current step finishes. A download is aborted immediately. */
export function abortChange(world: World, member: SimulatedMember, change: Change): void {
  change.status = 'Abort';
  if (change.steps[change.step]?.kind !== 'stuck') return;
  undo(change);
  schedule(world, 0, { kind: 'change', member: member.name, id: change.id });
}

function beginStep(world: World, member: SimulatedMember, change: Change, step: ChangeStep): void {
  switch (step.kind) {
    case 'stop':
      stopSockets(member);
      stopUnit(world, member, change.kind);
      return;
    case 'unlink': {
      const running = step.ignoreRunning ? null : formatRunningAppsError(member);
      if (running !== null) change.problem = `- Make current revision for snap "lxd" unavailable (${running})`;
      return;
    }
    case 'link':
      if (!change.undoing) {
        change.before = member.revision;
        change.cohortBefore = member.cohort;
      }
      member.cohort = step.cohort ?? member.cohort;
      linkRevision(world, member, step.revision);
      return;
    case 'start':
      startSockets(member);
      return;
    case 'activate':
      startUnit(world, member);
      member.activatingPid = member.daemon?.pid ?? null;
      return;
    case 'reload':
      reloadUnit(world, member);
      return;
    case 'copy':
    case 'stuck':
      return;
    default:
      assertNever(step);
  }
}

/** Returns the change whose activation step is waiting for LXD, or null if there is none. */
export function findActivatingChange(member: SimulatedMember): Change | null {
  const change = findChangeInProgress(member);
  return change !== null && change.begun && change.steps[change.step]?.kind === 'activate' ? change : null;
}

/** Simulates `systemctl stop` on the activation service: the task fails, and snapd restores the previous revision. */
export function stopActivation(member: SimulatedMember): void {
  const change = findActivatingChange(member);
  if (change === null || change.undoing) return;
  change.problem = '- Start snap "lxd" services (canceled)';
  undo(change);
}

/** Makes a revision the current one. The previous revision stays installed. */
export function linkRevision(world: World, member: SimulatedMember, revision: string): void {
  member.revision = revision;
  if (!member.installed.includes(revision)) member.installed.push(revision);
  const disk = world.disk(member);
  disk.install(requireBuild(world.state, revision));
  if (getPackaging(member).hasSnapd) disk.link('snap/lxd/current', revision);
}

function stepIsDone(world: World, member: SimulatedMember, change: Change, step: ChangeStep): boolean {
  switch (step.kind) {
    case 'stop':
      return member.unit.stop === null && member.daemon === null;
    case 'activate':
      return member.daemon === null || member.daemon.pid !== member.activatingPid || member.daemon.phase === 'serving';
    case 'copy':
      return world.state.now - (change.begunAt ?? 0) >= world.timing.copyMs;
    case 'stuck':
      return false;
    case 'unlink':
    case 'link':
    case 'start':
    case 'reload':
      return true;
    default:
      return assertNever(step);
  }
}
