/**
 * Writes one run's state changes and timeline entries to the database, and wakes the outbox. The journal makes no
 * decisions about the run.
 */
import type { MemberName } from '../domain/common/ids.ts';
import type { StateObservation } from '../domain/run/state-observation.ts';
import type { Run, RunState } from '../domain/run/run.ts';
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import type { NewTimelineEntry, TimelineKind } from '../domain/timeline/timeline.ts';
import type { StateChange, Transaction } from '../ports/store.ts';
import { formatRunEvents } from '../messages/runs/run.ts';
import type { RunnerDeps } from './deps.ts';
import { getPackaging } from '../domain/observation/packaging.ts';

const ACTOR = 'lockstep';

interface EntryDetails {
  readonly member?: MemberName;
  readonly evidence?: string | null;
  readonly actor?: string;
  /** The member state, such as online or stopped, that a completed step proved. */
  readonly stateObservation?: StateObservation | null;
}

interface RunTransition {
  readonly to: Exclude<RunState, 'running'>;
  readonly from: readonly RunState[];
  readonly explanation?: readonly RunEvent[] | null;
  readonly entries: readonly NewTimelineEntry[];
}

/** Further writes for the commit of a transition. They are made only if the run's state changes. */
type Alongside = (tx: Transaction) => void;

interface TransitionResult {
  /** False if the run was not in any of the `from` states. */
  readonly hasChanged: boolean;
  /** The run's current state, whether or not it changed. */
  readonly run: Run;
}

export interface Journal {
  /** The time for an event of the run. It never goes back, even if the wall clock is set back. */
  nowMs(): number;
  /** Builds a timeline entry. Its text is formatted now, so it keeps the wording of the time it was written. */
  entry(kind: TimelineKind, events: RunEvent | readonly RunEvent[], details?: EntryDetails): NewTimelineEntry;
  /** Reloads the run from the database. Parallel steps and abort requests also modify it. */
  read(): Run;
  transition(change: RunTransition, alongside?: Alongside): Promise<TransitionResult>;
  /**
   * Moves the run to `running`. Only the pre-start admission check may call this. A transition from `running` counts as
   * a resume after a crash.
   */
  enterRunning(change: {
    readonly from: RunState;
    readonly entries: readonly NewTimelineEntry[];
  }): Promise<TransitionResult>;
  /** Replaces the explanation of a running run. */
  explainProgress(explanation: readonly RunEvent[] | null): Promise<TransitionResult>;
  /** Appends timeline entries without changing the run. */
  note(entries: readonly NewTimelineEntry[]): Promise<void>;
}

export function createJournal(deps: RunnerDeps, run: Run): Journal {
  const { store, clock } = deps;
  let latest = run.steps.reduce((last, step) => Math.max(last, step.startedAt ?? 0, step.endedAt ?? 0), run.createdAt);

  function nowMs(): number {
    latest = Math.max(latest, clock.nowMs());
    return latest;
  }

  async function commit(change: Omit<StateChange, 'run' | 'at'>, alongside?: Alongside): Promise<TransitionResult> {
    const at = nowMs();
    const changed = await store.transaction((tx) => {
      const result = tx.changeState({ ...change, run: run.id, at });
      if (result.ok) alongside?.(tx);
      return result;
    });
    deps.onChange();
    return { hasChanged: changed.ok, run: changed.ok ? changed.value : changed.error };
  }

  return {
    nowMs,
    entry: (kind, eventOrEvents, { stateObservation = null, ...details } = {}) => {
      const events = 'code' in eventOrEvents ? [eventOrEvents] : eventOrEvents;
      return {
        happenedAt: stateObservation?.at ?? nowMs(),
        kind,
        cluster: run.cluster,
        run: run.id,
        incident: run.incident,
        member: details.member ?? null,
        actor: details.actor ?? ACTOR,
        text: formatRunEvents(events, getPackaging(run.plan)),
        evidence: details.evidence ?? null,
        ...(stateObservation === null ? {} : { state: stateObservation.state, since: stateObservation.since }),
        says: events,
      };
    },
    read() {
      const current = store.findRun(run.id);
      if (current === null) throw new Error(`run ${run.id} is not in the database`);
      return current;
    },
    transition: ({ explanation = null, ...change }, alongside) => commit({ ...change, explanation }, alongside),
    enterRunning: ({ from, entries }) =>
      commit({ from: [from], to: 'running', explanation: null, entries, countResume: from === 'running' }),
    explainProgress: (explanation) => commit({ from: ['running'], to: 'running', explanation, entries: [] }),
    async note(entries) {
      await store.appendTimeline(entries, clock.nowMs());
      deps.onChange();
    },
  };
}
