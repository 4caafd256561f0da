/** Builds assessments by hand, and plays them through the monitoring decisions and the stored state. */
import { parseWatchState, serializeWatchState } from '../../../src/app/watch/stored-state.ts';
import type { Alert, Assessment } from '../../../src/domain/watch/assessment.ts';
import { decideNotifications, type WatchConditions } from '../../../src/domain/watch/decide.ts';
import { INITIAL_WATCH_STATE, toFindingConditions } from '../../../src/domain/watch/watch-state.ts';
import { aFinding } from '../../support/decisions/finding.ts';

export const MINUTE = 60_000;
const UNMUTED: WatchConditions = { isMuted: false, awaitsRun: false, holdsIncident: false, isMitigated: false };

export function buildAlert(kind, ...members: readonly string[]): Alert {
  const finding = aFinding(kind, 'critical', ...members);
  const conditions = toFindingConditions(kind, members, []);
  return { key: `${kind}@${members.join(',')}`, conditions, kind, severity: 'critical', members, finding, next: null };
}

/** The members of these alerts are down. */
export function down(...out: readonly Alert[]): Partial<Assessment> {
  const members = [...new Set(out.flatMap((alert) => alert.members))];
  return { out, outages: members, notWorking: members };
}

export type Probe = Partial<Assessment> & Partial<WatchConditions>;

/** The probes are a minute apart, unless they have a time. */
export function play(probes: readonly Probe[], from = INITIAL_WATCH_STATE) {
  let state = from;
  const decisions = probes.map((probe, index) => {
    const lists = {
      out: [],
      warnings: [],
      remediation: [],
      notWorking: [],
      outages: [],
      passedChecks: [],
      announced: [],
      underRepair: [],
    };
    const assessment = { at: index * MINUTE, rolling: null, complete: true, anyServes: true, ...lists, ...probe };
    const decision = decideNotifications(state, assessment, { ...UNMUTED, ...probe });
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
  const keys = (notification.alerts ?? notification.warnings ?? []).map(({ key }) => key);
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
