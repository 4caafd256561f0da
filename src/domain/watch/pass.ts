/** One pass of monitoring over a cluster, as the decisions about its alerts, its all-clear and its warnings see it. */
import type { TrackedIncident } from '../incident/incident-record.ts';
import type { OpenProblem, ProblemRecord } from '../problems/record.ts';
import type { Alert, Assessment } from './assessment.ts';
import { fireNotice } from './notice-lifecycle.ts';
import { type Notice, toConditionKey, type WatchState } from './watch-state.ts';

export interface WatchConditions {
  readonly isMuted: boolean;
  /** A run is executing or paused. */
  readonly awaitsRun: boolean;
  /** The open incident must stay open, because a run is executing, or a paused run belongs to it. */
  readonly holdsIncident: boolean;
  /** The cluster's unresolved incident. */
  readonly incident: Pick<TrackedIncident, 'state' | 'severity' | 'owned'> | null;
}

/** One monitoring probe, with everything that decides what to say about it. */
export interface Pass extends WatchConditions {
  readonly before: WatchState;
  readonly assessment: Assessment;
  readonly record: ProblemRecord;
  /** The record's open problems, by key. */
  readonly problems: ReadonlyMap<string, OpenProblem>;
  /** The unreported notices that this probe shows, and those of them that an earlier one has shown too. */
  readonly pending: readonly Notice[];
  readonly confirmed: ReadonlySet<Notice>;
}

/** Returns when the notice's condition appeared, or when it became worse if that is the news. */
export function getStart({ worse, since }: Notice): number {
  return worse?.since ?? since;
}

export function fire(
  state: WatchState,
  notices: readonly Notice[],
  at: number,
  titles?: ReadonlyMap<Notice, string | undefined>,
): WatchState {
  const due = new Set(notices);
  return {
    ...state,
    notices: state.notices.map((one) => (due.has(one) ? fireNotice(one, at, titles?.get(one)) : one)),
  };
}

/** Selects the alerts that describe these notices. An outage has no finding, so every alert about its member does. */
export function selectDescribing(alerts: readonly Alert[], notices: readonly Notice[]): readonly Alert[] {
  const keys = new Set(notices.map(toConditionKey));
  const down = new Set(notices.flatMap(({ kind, member }) => (kind === 'outage' ? [member] : [])));
  return alerts.filter(({ conditions }) =>
    conditions.some((one) => keys.has(toConditionKey(one)) || down.has(one.member)),
  );
}
