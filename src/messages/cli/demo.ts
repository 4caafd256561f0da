/** Narration and commands of `lockstep demo`. The text assumes no knowledge of LXD internals. */
import type { Hint } from '../../text/hint.ts';

export interface DemoChapter {
  readonly title: string;
  readonly narration?: string;
  readonly person: string;
  readonly lines: readonly string[];
}

export const DEMO_CLUSTER = 'rehearsal';

export const DEMO_INTRODUCTION =
  'This demo runs the real Lockstep against three simulated LXD members on this machine. No real cluster is touched.';

export const DEMO_CHAPTERS: readonly DemoChapter[] = [
  {
    title: 'Check the cluster',
    narration:
      'LXD was upgraded on all three members and then downgraded again. Alice is on call. The containers are still running, but the LXD API is down.',
    person: 'alice',
    lines: [`status ${DEMO_CLUSTER}`],
  },
  {
    title: 'Find the cause',
    narration: 'Alice asks what happened and what to do about it.',
    person: 'alice',
    lines: [`explain ${DEMO_CLUSTER}`],
  },
  {
    title: 'Plan the recovery',
    narration: 'Lockstep probes the cluster again and proposes the least disruptive fix. Nothing is changed yet.',
    person: 'alice',
    lines: [`recover ${DEMO_CLUSTER} --reason "rolled back after the upgrade"`],
  },
  {
    title: 'Alice tries to approve',
    narration: 'Alice is in a hurry, but a requester cannot approve their own plan.',
    person: 'alice',
    lines: ['approve'],
  },
  {
    title: 'Bob approves and the plan runs',
    narration:
      'Bob reviews the plan first. Lockstep confirms that the cluster has not changed since planning, then verifies each step. The verification waits for two heartbeats, which come five times as often here as in a real cluster.',
    person: 'bob',
    lines: ['approve'],
  },
  {
    title: 'Confirm the recovery',
    narration: 'Lockstep probes every member again, and Alice resolves the incident that her request opened.',
    person: 'alice',
    lines: [`status ${DEMO_CLUSTER}`, 'incident resolve'],
  },
  {
    title: 'Write the report',
    narration: 'Lockstep has recorded who did what, and has drafted the report. Alice adds a follow-up.',
    person: 'alice',
    lines: ['timeline incident', 'incident report --follow-up "Rehearse rollbacks on staging (@Bob)"'],
  },
];

export const DEMO_KEY_PROMPT = 'Press any key to continue, or q to quit.';

export function formatDemoFailed(reason: string): Hint {
  return {
    text: `The demo failed: ${reason}.`,
    next: 'The simulator requires Linux. To use your own cluster: lockstep console --config clusters.yaml',
  };
}

export function formatDemoInterrupted(): string {
  return 'the demo was interrupted, and its simulated cluster was stopped.';
}

/** Each result introduces the path of the report. */
export const DEMO_RESULTS = {
  recovered: 'The cluster is healthy again. Open the incident report in a browser:',
  failed: 'The cluster did NOT recover, which is unexpected. The report shows where the recovery stopped:',
};

export function formatTryItHint(command: string): string {
  return `Next: try it yourself with "${command}", or in chat with the trial in docs/setup.md.`;
}
