/**
 * No changing step is sent unless the admission check has passed since the lease was last acquired. What "passed" means is restated here
 * from the design, over the events alone: a probe, approvals that count, and for a new lease an open window and a new approval.
 */
import type { Run } from '../../../src/domain/run/run.ts';
import { STEP_TYPES } from '../../../src/lxd/steps/index.ts';
import type { Event } from './events.ts';

interface Approval {
  readonly by: string;
  readonly isGlass: boolean;
}

interface Track {
  /** Why no step may be sent now; null after an admission. */
  blocked: string | null;
  isLeaseNew: boolean;
  isProbed: boolean;
  /** Given since the last admission or restore. */
  fresh: Approval[];
  readonly renewals: Approval[];
}

interface Rules {
  readonly required: number;
  readonly approvers: readonly string[];
  readonly breakGlass: readonly string[];
}

export function admissions(events: readonly Event[], rules: Rules): readonly string[] {
  const tracks = new Map<string, Track>();
  const found: string[] = [];
  let config = { approvers: rules.approvers, isWindowOpen: true };

  function judge(run: Run, from: string | null, track: Track): readonly string[] {
    const original = run.approvals.map(({ by, reason }) => ({ by, isGlass: reason !== null }));
    // A process that died while it recorded the end has nothing left to send.
    const needsNew = track.isLeaseNew && !(from === 'running' && run.steps.every(({ state }) => state === 'done'));
    const given = needsNew && from !== 'approved' ? track.fresh : [...original, ...track.renewals];
    const isGlass = given.some(({ by, isGlass: glass }) => glass && rules.breakGlass.includes(by));
    const people = new Set(
      given.map(({ by }) => by).filter((by) => config.approvers.includes(by) && by !== run.requestedBy),
    );
    return [
      ...(track.isProbed ? [] : ['without a probe']),
      ...(isGlass || people.size >= rules.required ? [] : [`with ${people.size} valid approvals`]),
      ...(!needsNew || isGlass || config.isWindowOpen ? [] : ['outside the window']),
    ].map((fault) => `${run.id} went from ${from} to running ${fault}`);
  }

  for (const event of events) {
    const track = 'run' in event ? tracks.get(event.run) : undefined;
    if (event.kind === 'config') config = event;
    if (event.kind === 'probe' && event.by === 'engine') for (const one of tracks.values()) one.isProbed = true;
    if (event.kind === 'process')
      for (const one of tracks.values()) Object.assign(one, { blocked: 'a restart', isProbed: false });
    if (event.kind === 'restored')
      for (const one of tracks.values()) Object.assign(one, { isLeaseNew: true, fresh: [] });
    if (event.kind === 'state' && event.from === null) {
      tracks.set(event.run, { blocked: 'the draft', isLeaseNew: true, isProbed: false, fresh: [], renewals: [] });
    }
    if (track === undefined) continue;
    if (event.kind === 'acquired')
      Object.assign(track, { blocked: 'the lease was acquired', isLeaseNew: true, isProbed: false });
    if (event.kind === 'reapproved') for (const list of [track.fresh, track.renewals]) list.push(event);
    if (event.kind === 'state' && event.to !== 'running')
      Object.assign(track, { blocked: `it became ${event.to}`, isProbed: false });
    if (event.kind === 'state' && event.to === 'running') {
      found.push(...judge(event.after, event.from, track));
      Object.assign(track, { blocked: null, isLeaseNew: false, fresh: [] });
    }
    if (event.kind === 'exec' && track.blocked !== null && isChanging(event.step)) {
      found.push(`${event.run}: ${event.step} was sent without an admission since ${track.blocked}`);
    }
  }
  return found;
}

/** Removing the run's own patch file is allowed at any time. */
function isChanging(step: string): boolean {
  const [kind] = step.split('@');
  return kind !== 'remove-patch' && STEP_TYPES[kind].effect !== 'read';
}
