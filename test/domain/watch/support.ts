/** Builds assessments by hand, and plays them through the monitoring decisions and the stored state. */
import { formatCutOff } from '../../../src/messages/probe-changes.ts';
import { parseWatchState, serializeWatchState } from '../../../src/app/problems/stored-notices.ts';
import type { Alert, Assessment } from '../../../src/domain/watch/assessment.ts';
import { decideNotifications } from '../../../src/domain/watch/decide.ts';
import type { WatchConditions } from '../../../src/domain/watch/pass.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { aFinding } from '../../support/decisions/finding.ts';
import { toProblemKey } from '../../../src/domain/observation/known-problems.ts';
import {
  advanceIncidentRecord,
  EMPTY_INCIDENT_RECORD,
  takeProblems,
} from '../../../src/domain/incident/incident-record.ts';
import { EMPTY_RECORD } from '../../../src/domain/problems/record.ts';

export const MINUTE = 60_000;
const UNMUTED = {
  isMuted: false,
  awaitsRun: false,
  holdsIncident: false,
};

function build(level, kind, members: readonly string[]): Alert {
  const finding = aFinding(kind, 'critical', ...members);
  const conditions = members.map((member) => ({ kind, member, subject: null, level }));
  return { conditions, kind, severity: 'critical', members, finding, next: null };
}

export const buildAlert = (kind, ...members: readonly string[]): Alert => build('alert', kind, members);
export const buildWarning = (kind, ...members: readonly string[]): Alert => build('warning', kind, members);
export const formatKey = ({ kind, members }: Alert): string => `${kind}@${members.join()}`;

/** The members of these alerts are down. */
export function down(...out: readonly Alert[]): Partial<Assessment> {
  const members = [...new Set(out.flatMap((alert) => alert.members))];
  return { out, outages: members };
}

/** The problems of the members in `hidden` stay open, although the probe does not show them. */
export type Probe = Partial<Assessment> & Partial<WatchConditions> & { readonly hidden?: readonly string[] };

function listProblems(before, { out, warnings, outages, hidden = [], at }) {
  const conditions = [...out, ...warnings].flatMap((one) => one.conditions);
  const shown = [
    ...conditions,
    ...outages.map((member) => ({ kind: 'outage', member, subject: null, level: 'alert' })),
  ];
  return [
    ...before.filter(({ member }) => hidden.includes(member)),
    ...shown.map((one) => {
      const since = before.find((other) => toProblemKey(other) === toProblemKey(one))?.since ?? at;
      return { ...one, isAlert: one.level === 'alert', since, alertedAt: since, title: one.kind };
    }),
  ];
}

/** The probes are a minute apart, unless they have a time. */
export function play(probes: readonly Probe[], from = INITIAL_WATCH_STATE) {
  let state = from;
  let [problems, owned] = [[], EMPTY_INCIDENT_RECORD];
  const decisions = probes.map((probe, index) => {
    const lists = { out: [], warnings: [], remediation: [], outages: [], underRepair: [] };
    const assessment = { at: index * MINUTE, rolling: null, complete: true, anyServes: true, ...lists, ...probe };
    problems = listProblems(problems, assessment);
    const record = { ...EMPTY_RECORD, problems };
    const change = {
      before: record,
      record,
      ended: [],
      observation: { endedAt: assessment.at, members: [] },
      announced: new Set(),
    };
    // The incident opens with the first alert, and stays open until its all-clear.
    owned =
      state.badSince === null
        ? EMPTY_INCIDENT_RECORD
        : advanceIncidentRecord(owned, { ...change, sightings: [], formatCutOff });
    const incident = { state: 'open', owned };
    const decision = decideNotifications(state, record, assessment, { ...UNMUTED, incident, ...probe });
    owned = takeProblems(owned, record, decision.notifications[0]?.problems ?? []);
    state = parseWatchState(serializeWatchState(decision.state));
    return decision;
  });
  const sent = decisions.flatMap(({ notifications }) => notifications);
  return {
    state,
    decisions,
    sent,
    said: decisions.flatMap((one, index) => one.notifications.map((each) => `${index}: ${describe(each)}`)),
  };
}

function describe(notification): string {
  const keys = (notification.alerts ?? notification.warnings ?? []).map(formatKey);
  const kind =
    notification.kind !== 'trouble'
      ? notification.kind
      : notification.isFlapping
        ? 'flapping'
        : notification.isNew
          ? 'mention'
          : 'update';
  return [kind, ...keys, ...(notification.members ?? [])].join(' ');
}

export function times(count: number, ...probes: readonly Probe[]): readonly Probe[] {
  return Array.from({ length: count }, () => probes).flat();
}
