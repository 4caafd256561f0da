/**
 * The member's snapd: changes that run step by step, one at a time, with the blocking of the real one. A start or a refresh ends
 * in the snap's activation, a call to `/1.0`, which hangs for as long as the daemon waits or has no leader.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Change, ChangeStep, MemberState } from './types.ts';
import { reloadUnit, startSockets, startUnit, stopSockets, stopUnit } from './unit.ts';
import { requireBuild, schedule } from './world.ts';
import type { World } from './world.ts';

const POLL_MS = 100;
/** A new change stands there as `Do` for so long before anything of it begins. */
const BEGIN_MS = 300;

export const START_STEPS: readonly ChangeStep[] = [{ kind: 'start' }, { kind: 'activate' }];

/** snapd keeps so many revisions of a snap on Ubuntu. */
const KEPT_REVISIONS = 2;

export function refreshSteps(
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

export function isOpen(change: Change): boolean {
  return change.status === 'Doing' || change.status === 'Abort';
}

export function changeInProgress(member: MemberState): Change | null {
  return member.changes.find(isOpen) ?? null;
}

/** Sessions that keep a snap from being replaced, in snapd's words; null when there are none. */
export function runningAppsText({ host }: MemberState): string | null {
  if (host.sessions.length === 0) return null;
  const apps = [...new Set(host.sessions.map(({ app }) => app))].sort().join(', ');
  return `snap "lxd" has running apps (${apps}), pids: ${host.sessions.map(({ pid }) => pid).join(',')}`;
}

export function addChange(
  world: World,
  member: MemberState,
  change: { readonly kind: string; readonly summary: string; readonly steps: readonly ChangeStep[] },
): Change {
  const id = String(member.changes.length + 1);
  const added: Change = {
    ...change,
    id,
    status: 'Doing',
    spawn: world.state.now,
    ready: null,
    step: 0,
    before: null,
    undoing: false,
    begun: false,
  };
  member.changes.push(added);
  schedule(world, BEGIN_MS, { kind: 'change', member: member.name, id });
  return added;
}

/** A hold is on record as a change that is over at once, and no other change is in its way. */
export function addEnded(
  world: World,
  member: MemberState,
  change: { readonly kind: string; readonly summary: string },
): void {
  const { now } = world.state;
  const id = String(member.changes.length + 1);
  const ended = {
    status: 'Done',
    spawn: now,
    ready: now,
    step: 0,
    before: null,
    undoing: false,
    begun: false,
  } as const;
  member.changes.push({ ...change, ...ended, id, steps: [] });
}

export function onChange(world: World, member: MemberState, id: string): void {
  const change = member.changes.find((one) => one.id === id);
  if (change === undefined || !isOpen(change)) return;
  const step = change.steps[change.step];
  if (step === undefined) {
    endChange(world, member, change);
    return;
  }
  const again = { kind: 'change', member: member.name, id } as const;
  if (!change.begun) {
    change.begun = true;
    change.begunAt = world.state.now;
    beginStep(world, member, change, step);
    if (change.problem !== undefined && !change.undoing) {
      undo(change);
      schedule(world, 0, again);
      return;
    }
  }
  if (stepIsDone(world, member, change, step)) {
    change.step += 1;
    change.begun = false;
    if (change.status === 'Abort' && !change.undoing) undo(change);
    schedule(world, 0, again);
  } else if (step.kind !== 'stuck') schedule(world, POLL_MS, again);
}

function endChange(world: World, member: MemberState, change: Change): void {
  if (!change.undoing) {
    change.status = 'Done';
    if (change.before !== null) dropOldRevisions(world, member, change.before);
  } else change.status = change.problem === undefined ? 'Undone' : 'Error';
  change.ready = world.state.now;
}

function dropOldRevisions(world: World, member: MemberState, before: string): void {
  const others = member.installed.filter((revision) => revision !== member.revision && revision !== before);
  const kept = [...new Set([member.revision, before, ...others.reverse()])].slice(0, KEPT_REVISIONS);
  for (const revision of member.installed) {
    if (!kept.includes(revision)) world.disk(member).uninstall(requireBuild(world.state, revision));
  }
  member.installed = member.installed.filter((revision) => kept.includes(revision));
}

/** What is left of a change puts everything back that it did. */
function undo(change: Change): void {
  const done = change.steps.slice(0, change.step + (change.begun ? 1 : 0));
  const isStopped = done.some(({ kind }) => kind === 'stop');
  const back =
    change.before === null
      ? isStopped
        ? START_STEPS
        : []
      : refreshSteps(change.before, { cohort: change.cohortBefore, ignoreRunning: true });
  change.steps = [...done, ...back];
  change.step = done.length;
  change.undoing = true;
  change.begun = false;
}

/** `snap abort`: takes effect when the step under way ends. A download ends at once. */
export function abortChange(world: World, member: MemberState, change: Change): void {
  change.status = 'Abort';
  if (change.steps[change.step]?.kind !== 'stuck') return;
  undo(change);
  schedule(world, 0, { kind: 'change', member: member.name, id: change.id });
}

function beginStep(world: World, member: MemberState, change: Change, step: ChangeStep): void {
  switch (step.kind) {
    case 'stop':
      stopSockets(member, 'remove');
      member.userDaemonActive = false;
      stopUnit(world, member, change.kind);
      return;
    case 'unlink': {
      const running = step.ignoreRunning ? null : runningAppsText(member);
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

/** The change whose activation waits for LXD; null when none does. */
export function activating(member: MemberState): Change | null {
  const change = changeInProgress(member);
  return change !== null && change.begun && change.steps[change.step]?.kind === 'activate' ? change : null;
}

/** `systemctl stop` of the activation: that task fails, and snapd puts the revision of before back. */
export function stopActivation(member: MemberState): void {
  const change = activating(member);
  if (change === null || change.undoing) return;
  change.problem = '- Start snap "lxd" services (canceled)';
  undo(change);
}

/** Make a revision the current one; the one before stays installed. */
export function linkRevision(world: World, member: MemberState, revision: string): void {
  member.revision = revision;
  if (!member.installed.includes(revision)) member.installed.push(revision);
  const disk = world.disk(member);
  disk.install(requireBuild(world.state, revision));
  disk.link('snap/lxd/current', revision);
}

function stepIsDone(world: World, member: MemberState, change: Change, step: ChangeStep): boolean {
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
