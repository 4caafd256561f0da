/**
 * What one run leaves in the store: changes of its state, entries of the timeline, and the milestones in the thread of its cards.
 * Owns the publishing; decides nothing about the run.
 */
import type { MemberName } from '../domain/common/ids.ts';
import type { Sighting } from '../domain/run/state-observation.ts';
import type { Run, RunState } from '../domain/run/run.ts';
import type { RunSays } from '../domain/message-params/run.ts';
import type { NewTimelineEntry, TimelineEntry, TimelineKind } from '../domain/timeline/timeline.ts';
import type { StateChange, Undone } from '../ports/store.ts';
import { runWords } from '../messages/runs/run.ts';
import type { RunnerDeps } from './deps.ts';

const ACTOR = 'lockstep';

/** Shown in the thread, besides the line that ends a stage. */
const MILESTONES: ReadonlySet<TimelineKind> = new Set([
  'run-started',
  'run-stale',
  'expired',
  'step-unknown',
  'run-paused',
  'run-resumed',
  'run-ended',
]);

interface EntryDetails {
  readonly member?: MemberName;
  readonly evidence?: string | null;
  readonly actor?: string;
  /** What the step saw of its member. */
  readonly sighting?: Sighting | null;
}

interface Move {
  readonly to: Exclude<RunState, 'running'>;
  readonly from: readonly RunState[];
  readonly explanation?: readonly RunSays[] | null;
  /** Why the run's incident is mitigated by it. */
  readonly mitigates?: string | null;
  /** The run that this one undid, marked with it. */
  readonly undoes?: Undone | null;
  readonly entries: readonly NewTimelineEntry[];
}

interface Moved {
  /** False when the run was in none of the states that the change starts from. */
  readonly hasMoved: boolean;
  /** As it is now. */
  readonly run: Run;
}

export interface Journal {
  /** Its text is made now: an entry is read as it was written. */
  entry(kind: TimelineKind, says: RunSays | readonly RunSays[], details?: EntryDetails): NewTimelineEntry;
  /** The run as the store has it now. Others write to it, too: steps that go side by side, and a person who asks to abort. */
  read(): Promise<Run>;
  move(move: Move): Promise<Moved>;
  /** For the admission check alone. From `running` it counts as a recovery after a crash. */
  enterRunning(move: { readonly from: RunState; readonly entries: readonly NewTimelineEntry[] }): Promise<Moved>;
  /** Entries that belong to no change of the run. */
  note(entries: readonly NewTimelineEntry[]): Promise<void>;
  /** Milestones that have no card yet get one, and the outbox is woken. Safe to repeat. */
  publish(): Promise<void>;
}

export function createJournal(deps: RunnerDeps, run: Run): Journal {
  const { store, clock } = deps;
  let published = 0;

  async function publish(): Promise<void> {
    for (const entry of await store.listTimeline({ run: run.id, after: published })) {
      if (entry.sequence <= published) continue;
      published = entry.sequence;
      if (isMilestone(entry)) await addCards(deps, run, entry);
    }
    deps.onChange();
  }

  async function commit(change: Omit<StateChange, 'run' | 'at'>): Promise<Moved> {
    const changed = await store.changeState({ ...change, run: run.id, at: clock.nowMs() });
    await publish();
    return { hasMoved: changed.ok, run: changed.ok ? changed.value : changed.error };
  }

  return {
    entry: (kind, said, { sighting = null, ...details } = {}) => {
      const says = 'code' in said ? [said] : said;
      return {
        happenedAt: sighting?.at ?? clock.nowMs(),
        kind,
        cluster: run.cluster,
        run: run.id,
        incident: run.incident,
        member: details.member ?? null,
        actor: details.actor ?? ACTOR,
        text: runWords(says),
        evidence: details.evidence ?? null,
        ...(sighting === null ? {} : { state: sighting.state, since: sighting.since }),
        says,
      };
    },
    async read() {
      const now = await store.findRun(run.id);
      if (now === null) throw new Error(`run ${run.id} is not in the store`);
      return now;
    },
    move: ({ to, from, explanation = null, mitigates = null, undoes = null, entries }) =>
      commit({
        from,
        to,
        explanation,
        entries,
        ...(mitigates === null ? {} : { mitigates }),
        ...(undoes === null ? {} : { undoes }),
      }),
    enterRunning: ({ from, entries }) =>
      commit({ from: [from], to: 'running', explanation: null, entries, countResume: from === 'running' }),
    async note(entries) {
      await store.appendTimeline(entries, clock.nowMs());
      await publish();
    },
    publish,
  };
}

function isMilestone(entry: TimelineEntry): boolean {
  if (entry.actor !== ACTOR && entry.kind !== 'run-resumed') return false;
  if (entry.says?.some(({ code }) => code === 'starts-soon')) return true;
  return MILESTONES.has(entry.kind) || (entry.kind === 'step-done' && entry.member === null);
}

/** One under each card of the run that everybody sees. The id is derived, so that doing it twice adds nothing. */
async function addCards({ store }: RunnerDeps, run: Run, entry: TimelineEntry): Promise<void> {
  const subject = { kind: 'timeline-entry', sequence: entry.sequence } as const;
  for (const card of await store.listCards({ kind: 'run', run: run.id })) {
    if (card.address.user !== null) continue;
    await store.addCard({ id: `${card.id}-t${entry.sequence}`, subject, address: card.address, parent: card.id });
  }
}
