/** The outline of an entry or a run leaves out what only the full log prints. No summary or chart may depend on that. */
import type { Run } from '../domain/run/run.ts';
import { isByLockstep, pickExtras, type TimelineEntry } from '../domain/timeline/timeline.ts';

/** Returns a function that makes the outlines of one timeline, in which equal names share their memory. */
export function createEntryOutliner(): (entry: TimelineEntry) => TimelineEntry {
  const names = new Map<string | null, unknown>();
  const share = <Name extends string | null>(name: Name): Name => {
    if (!names.has(name)) names.set(name, name);
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each value equals its key
    return names.get(name) as Name;
  };
  return (entry) => {
    const isStep = entry.kind.startsWith('step-');
    const isUserNote = entry.kind === 'note' && entry.says === undefined && !isByLockstep(entry);
    const { says, ...extras } = pickExtras(entry);
    const outline = {
      sequence: entry.sequence,
      happenedAt: entry.happenedAt,
      recordedAt: entry.recordedAt,
      kind: share(entry.kind),
      cluster: share(entry.cluster),
      run: share(entry.run),
      incident: share(entry.incident),
      member: share(entry.member),
      actor: share(entry.actor),
      text: isStep ? '' : isUserNote ? copyStart(entry.text) : entry.text,
      // An event's line has the start of a quoted chat message.
      evidence: entry.evidence && (entry.author === undefined ? '' : copyStart(entry.evidence)),
      hash: '',
      previousHash: '',
    };
    return Object.assign(outline, extras, isStep || says === undefined ? {} : { says });
  };
}

/** An event's line quotes at most 240 characters, and counts a run of spaces as one. */
const QUOTED_START = /^(?:\s+|\S){0,242}/;

/** A slice would keep the whole text in memory. */
function copyStart(text: string): string {
  return structuredClone(QUOTED_START.exec(text)?.[0] ?? '');
}

export function toRunOutline(run: Run): Run {
  const { facts: _facts, ...plan } = run.plan;
  if (run.startedAt === null) return { ...run, plan: { ...plan, stages: [] }, compiled: [], steps: [] };
  return { ...run, plan, compiled: [], steps: run.steps.map((step) => ({ ...step, output: null })) };
}
