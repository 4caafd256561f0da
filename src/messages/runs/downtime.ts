/** Describes what users noticed of an upgrade, for its card and the timeline. */
import { measuredDowntime, measuredWait } from '../../domain/run/downtime.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatDowntime } from '../../text/time.ts';

/** Returns null if the downtime was not measured. */
export function formatMeasuredDowntime(run: Run): string | null {
  const [downtimeMs, waitMs] = [measuredDowntime(run), measuredWait(run)];
  if (downtimeMs === null) return null;
  const wait =
    waitMs === null
      ? ''
      : ` Upgraded members waited up to ${formatDowntime(waitMs)} for the others, and served no requests.`;
  return `API downtime: ${formatDowntime(downtimeMs)}.${wait}`;
}
