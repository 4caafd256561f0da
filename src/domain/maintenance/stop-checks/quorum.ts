/** Checks that the database keeps its quorum, and every member its access to it, while one member is stopped. */
import { isUnasked } from '../../cluster/host-state.ts';
import { isReady } from '../../cluster/liveness.ts';
import type { MemberName } from '../../common/ids.ts';
import type { DiagnosisContext } from '../../diagnosis/diagnosis-context.ts';
import { predictStop, type StopForecast } from '../predict-stop.ts';
import type { StopBlocker, StopNote } from '../stop-results.ts';
import type { CheckResult } from './gate-input.ts';

export function checkQuorum(context: DiagnosisContext, member: MemberName): CheckResult {
  const forecast = predictStop(context, { stopped: [member] });
  // An unasked member may be the leader of a cluster that the others know nothing about.
  const mayLead = context.reached.some((one) => one.member === member && isUnasked(one));
  const isRead = forecast.areVotersKnown && (forecast.outage !== 'already-down' || context.reached.some(isReady));
  if (mayLead || !isRead) return { blockers: [{ kind: 'unknown', check: 'quorum', text: null }] };
  const { voters, remaining, needed, stopsVoter: isVoter } = forecast;
  if (forecast.outage === 'already-down') {
    const margin = { voters, remaining: 0, needed };
    const lost: StopBlocker = { kind: 'quorum', ...margin, offline: forecast.offline };
    return { quorum: { ...margin, isVoter }, blockers: [voters === 1 && isVoter ? { kind: 'only-voter' } : lost] };
  }
  const blocker = toQuorumBlocker(forecast);
  return {
    quorum: { voters, remaining, needed, isVoter },
    blockers: blocker === null ? [] : [blocker],
    notes: blocker === null ? listQuorumNotes(forecast) : [],
  };
}

function listQuorumNotes({ untested, unwritable }: StopForecast): readonly StopNote[] {
  const notes = [
    { kind: 'links-untested', members: untested },
    { kind: 'voter-disk', members: unwritable },
  ] as const;
  return notes.filter(({ members }) => members.length > 0);
}

/** Returns null if the stop loses no write. */
export function toQuorumBlocker(forecast: StopForecast): StopBlocker | null {
  const { outage, voters, remaining, needed, offline, cutOff, brokenLinks: links } = forecast;
  if (outage === 'only-voter') return { kind: 'only-voter' };
  if (outage === 'partial') return { kind: 'links', members: cutOff, links };
  if (outage !== 'total') return null;
  return { kind: 'quorum', voters, remaining, needed, offline, ...(links.length > 0 && { links }) };
}
