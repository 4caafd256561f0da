/** Runs one recovery through Lockstep, and reads its timing from the timeline. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TimelineData } from '../../../../src/json/data.ts';
import { newDirectory } from '../../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  formatConsoleResult,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../../support/lab/console.ts';
import type { Lab } from '../../lab/lab.ts';
import { startSampler, type ClusterSamples } from './sampler.ts';

/** Matches a step ID such as `3-back-up`. The JSON timeline has it only in the text of an entry. */
const STEP_ID = /\b\d+-[a-z-]+/;

interface StageTime {
  readonly title: string;
  readonly from: number;
  readonly to: number;
}

export interface RecoveryResult {
  readonly run: string;
  readonly approvedAt: number;
  readonly startedAt: number;
  readonly endedAt: number;
  /** When the card that reports success was shown. */
  readonly shownAt: number;
  /** When the card first said that LXD is back. */
  readonly backShownAt: number;
  readonly stages: readonly StageTime[];
  readonly watched: ClusterSamples;
}

/**
 * Returns a configuration with which one process can plan and approve, so that the SSH connections are open and the
 * binaries are measured at approval, as they are in a running service. A console has one login, so the requester
 * approves: `/as` would start a new process.
 */
export function allowOwnApproval({ clustersYaml }: Lab): string {
  return clustersYaml
    .replace('allowRequester: false', 'allowRequester: true')
    .replace('approvers: [console:bob]', 'approvers: [console:alice]');
}

export async function recover(lab: Lab, strategy: string): Promise<RecoveryResult> {
  const paths = { config: join(newDirectory(), 'clusters.yaml'), data: newDirectory() };
  writeFileSync(paths.config, allowOwnApproval(lab));
  const commands = [`recover lab --strategy ${strategy}`, 'approve'];
  const held = await holdConsole(
    { ...paths, as: 'alice', commands },
    { failpoint: 'after-intent', step: 'await-patch-consumed' },
  );
  const watch = startSampler(lab);
  const end = await held.release();
  const watched = await watch.stop();
  const { state, run } = requireLastData(end, 'run');
  if (state !== 'succeeded')
    throw new Error(`${run} ended in state ${state}: ${formatConsoleResult(end).slice(-3000)}`);
  const timelineOutput = await runConsole({ ...paths, as: 'alice', commands: [`timeline ${run}`] });
  const { entries } = requireLastData(timelineOutput, 'timeline');
  const backShownAt = Date.parse(end.lines.find(({ message }) => message.summary.includes(' is back'))?.at ?? '');
  return { run, backShownAt, ...extractTimes(entries, run), shownAt: shownAt(end), watched };
}

function shownAt({ lines }: ConsoleResult): number {
  const card = lines.find(({ data }) => data?.kind === 'run' && data.state === 'succeeded');
  return Date.parse(card?.at ?? '');
}

function extractTimes(
  timeline: TimelineData['entries'],
  run: string,
): Pick<RecoveryResult, 'approvedAt' | 'startedAt' | 'endedAt' | 'stages'> {
  const entries = timeline.filter((entry) => entry.run === run);
  const timeOf = (kind: string): number => {
    const found = entries.find((entry) => entry.kind === kind);
    if (found === undefined) throw new Error(`the timeline of ${run} has no entry ${kind}`);
    return Date.parse(found.happenedAt);
  };
  const stages = new Map<string, { from: number; to: number }>();
  for (const { kind, text, member, happenedAt } of entries) {
    if (member === null || (kind !== 'step-started' && kind !== 'step-done')) continue;
    const id = STEP_ID.exec(text)?.[0];
    if (id === undefined) throw new Error(`the timeline entry names no step: ${text}`);
    const at = Date.parse(happenedAt);
    const previous = stages.get(id);
    stages.set(id, { from: Math.min(previous?.from ?? at, at), to: Math.max(previous?.to ?? at, at) });
  }
  return {
    approvedAt: timeOf('approval-given'),
    startedAt: timeOf('run-started'),
    endedAt: timeOf('run-ended'),
    stages: [...stages].map(([title, time]) => ({ title, ...time })),
  };
}
