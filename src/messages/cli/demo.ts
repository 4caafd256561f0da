/** Narration and commands of `lockstep demo`. The text assumes no knowledge of LXD internals. */
import type { Hint } from '../hint.ts';
import { formatDuration } from '../../text/time.ts';

export interface DemoChapter {
  readonly title: string;
  readonly narration: string;
  readonly person: string;
  readonly line: string;
}

const CLUSTER = 'rehearsal';

export const DEMO_INTRODUCTION =
  'This demo runs the real Lockstep against three simulated LXD members on this machine. No real cluster is touched.';

export const DEMO_CHAPTERS: readonly DemoChapter[] = [
  {
    title: 'Check the cluster',
    narration:
      'LXD was upgraded on all three members and then downgraded again. Alice is on call. The containers are still running, but the LXD API is down.',
    person: 'alice',
    line: `status ${CLUSTER}`,
  },
  {
    title: 'Find the cause',
    narration: 'Alice asks what happened and what to do about it.',
    person: 'alice',
    line: `explain ${CLUSTER}`,
  },
  {
    title: 'Plan the recovery',
    narration: 'Lockstep probes the cluster again and proposes the least disruptive fix. Nothing is changed yet.',
    person: 'alice',
    line: `recover ${CLUSTER} --reason "rolled back after the upgrade"`,
  },
  {
    title: 'Alice tries to approve',
    narration: 'Alice is in a hurry, but a requester cannot approve their own plan.',
    person: 'alice',
    line: 'approve',
  },
  {
    title: 'Bob approves and the plan runs',
    narration:
      'Bob reviews the plan first. Lockstep confirms that the cluster has not changed since planning, then verifies each step.',
    person: 'bob',
    line: 'approve',
  },
  {
    title: 'Confirm the recovery',
    narration: 'Lockstep probes every member again. The result does not come from a cache.',
    person: 'alice',
    line: `status ${CLUSTER}`,
  },
];

export function formatDemoFailed(reason: string): Hint {
  return {
    text: `The demo failed: ${reason}.`,
    next: 'The simulator requires Linux. To use your own cluster: lockstep console --config clusters.yaml',
  };
}

export function formatDemoInterrupted(): string {
  return 'the demo was interrupted, and its simulated cluster was stopped.';
}

/** `tookMs` is the duration of the demo, or null if the cluster did not recover. */
export function formatDemoResult(tookMs: number | null): string {
  return tookMs === null
    ? 'The cluster did NOT recover, which is unexpected. The cards above show where the recovery stopped.'
    : `The cluster is healthy again. The demo took ${formatDuration(tookMs)}.`;
}

/** Introduces the paths of the exported timeline files. */
export function formatDemoExportsIntro(): string {
  return 'The timeline of who did what and when is saved as this image. A report and a machine-readable export are in the same directory:';
}

export function formatTryItHint(command: string): string {
  return `Next: run "${command}" to try a simulated cluster yourself.`;
}
