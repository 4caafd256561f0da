/** Helpers that format and build a run's explanation, which is the reason for its current state. */
import type { Run } from '../../../src/domain/run/run.ts';
import type { RunEvent } from '../../../src/domain/timeline/event-payloads.ts';
import { formatRunExplanation } from '../../../src/messages/runs/run.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

/** Returns an empty string if there is no run or no explanation. */
export function formatExplanation(run: Pick<Run, 'explanation'> | null | undefined): string {
  return run == null ? '' : (formatRunExplanation(run, SNAP_LXD) ?? '');
}

export function textExplanation(text: string): readonly RunEvent[] {
  return [{ code: 'text', text }];
}
