/** Decides which warnings, notes and available updates are posted. None of them mentions anyone. */
import type { Assessment } from './assessment.ts';
import type { WatchDecision } from './notifications.ts';
import { fire, getStart, type Pass, selectDescribing } from './pass.ts';
import type { Notice, WatchState } from './watch-state.ts';

export function withWarnings(
  decision: WatchDecision,
  { before, assessment, pending, confirmed, isMuted }: Pass,
): WatchDecision {
  if (isMuted) return decision;
  const unreported = pending.filter(({ level }) => level !== 'alert');
  const due = unreported.filter((one) => confirmed.has(one) && !awaitsHeartbeat(one, assessment));
  // An alert describes its whole finding, including the parts that are only warnings.
  const told = decision.notifications.flatMap((one) => (one.kind === 'trouble' ? one.alerts : []));
  const news = due.filter((one) => !isKnownNote(one, before));
  const warnings = selectDescribing(assessment.warnings, news).filter(
    ({ finding }) => !told.some((one) => one.finding === finding),
  );
  const since = due.reduce((latest, one) => Math.max(latest, getStart(one)), 0);
  return {
    state: fire(decision.state, due, assessment.at),
    notifications: [
      ...decision.notifications,
      ...(warnings.length === 0 ? [] : [{ kind: 'warning', warnings, since } as const]),
    ],
    again: decision.again || due.length < unreported.length,
  };
}

/** LXD's default offline threshold and one more heartbeat. */
const HEARTBEAT_WAIT_MS = 30_000;

/** Whether the cluster has yet to show if an unreachable host is down, or has only lost SSH. */
function awaitsHeartbeat({ kind, member, since }: Notice, { warnings, at }: Assessment): boolean {
  if (kind !== 'member-unreachable' || member === null || Math.abs(at - since) >= HEARTBEAT_WAIT_MS) return false;
  return warnings.some(
    ({ finding }) =>
      finding.kind === kind &&
      finding.says.heard.some((one) => one.member === member) &&
      finding.says.alive?.includes(member) !== true,
  );
}

/** A note is no news if it was posted for another member, or as a warning. */
function isKnownNote({ level, kind, subject }: Notice, { notices }: WatchState): boolean {
  return (
    level === 'note' && notices.some((one) => one.state === 'firing' && one.kind === kind && one.subject === subject)
  );
}
