/** The words and the commands of the guided tour. Written for somebody who has never looked inside LXD, and is tired. Text alone. */
import type { Hint } from '../hint.ts';
import { formatDuration } from '../time.ts';

export interface DemoChapter {
  readonly title: string;
  readonly narration: string;
  readonly person: string;
  readonly line: string;
}

const CLUSTER = 'rehearsal';

export const DEMO_INTRODUCTION =
  'This is a rehearsal: three simulated LXD members on this machine. Nothing real is touched. The rest is the real program.';

export const DEMO_CHAPTERS: readonly DemoChapter[] = [
  {
    title: 'What is wrong?',
    narration:
      'LXD was upgraded on all three members, then put back to the old version. Alice is on call: the containers run, but nobody can manage them.',
    person: 'alice',
    line: `status ${CLUSTER}`,
  },
  {
    title: 'Why?',
    narration:
      'The new LXD left a number in the database: 402. The old one counts 387, thinks that it is outdated, and gives up, on every member, again and again. No data is lost.',
    person: 'alice',
    line: `explain ${CLUSTER}`,
  },
  {
    title: 'What helps?',
    narration: 'Lockstep looks again and proposes the gentlest way. Nothing is changed yet.',
    person: 'alice',
    line: `recover ${CLUSTER} --reason "taken back after the upgrade"`,
  },
  {
    title: 'May Alice start it?',
    narration: 'She is in a hurry. But nobody approves their own plan.',
    person: 'alice',
    line: 'approve',
  },
  {
    title: 'Bob approves, and it runs',
    narration: 'He reads the plan first. Lockstep checks that nothing has changed since, and looks after each step.',
    person: 'bob',
    line: 'approve',
  },
  {
    title: 'Is it really well again?',
    narration: 'A fresh look at every member, not a memory.',
    person: 'alice',
    line: `status ${CLUSTER}`,
  },
];

export function formatDemoFailed(reason: string): Hint {
  return {
    text: `The demo stopped: ${reason}.`,
    next: 'A rehearsal needs Linux. With your own cluster: lockstep console --config clusters.yaml',
  };
}

export function formatDemoInterrupted(): string {
  return 'the tour was ended before its end, and its cluster with it.';
}

/** Null where the cluster is not in step again. */
export function formatDemoResult(tookMs: number | null): string {
  return tookMs === null
    ? 'The cluster is NOT in step: this should not happen. The cards above say where it stopped.'
    : `The cluster is in step again. The tour took ${formatDuration(tookMs)}.`;
}

/** Above the path of the picture. */
export function formatDemoExportsIntro(): string {
  return 'Who did what, and when, as a picture; beside it as a report and for programs:';
}

export function formatTryItHint(command: string): string {
  return `Next: "${command}" gives you such a cluster to try yourself.`;
}
