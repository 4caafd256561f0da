/** For how long nobody answered during an upgrade: from the moment at which all others were changed to the first that served. Pure. */
import type { Run, StepRecord } from './run.ts';

/** In ms; null where it can't be told. A step that was sent again, or that a person vouched for, measures people. */
export function gapOf({ steps }: Pick<Run, 'steps'>): number | null {
  const installs = steps.filter(({ id }) => id.endsWith('-install-staged'));
  const last = installs.filter(({ id }) => id === installs.at(-1)?.id);
  const ready = steps.filter(({ id }) => id.endsWith('-await-ready'));
  if (last.length === 0 || ready.length === 0 || ![...last, ...ready].every(isPlain)) return null;
  const from = Math.min(...last.map(({ startedAt }) => startedAt ?? Infinity));
  const to = Math.min(...ready.map(({ endedAt }) => endedAt ?? Infinity));
  return Number.isFinite(to - from) && to > from ? to - from : null;
}

function isPlain({ attempts, takenBy }: StepRecord): boolean {
  return attempts === 1 && takenBy === undefined;
}
