/** Host maintenance takes a member out of service only by rebooting it, so any other outage during it was not planned. */
import type { MemberState } from '../cluster/member-state.ts';
import { isHostMaintenance } from '../common/operation-names.ts';
import { listRunSteps } from '../run/steps.ts';
import type { ReportSubject } from './report-subject.ts';
import { buildSwimlanes, isDowntime } from './swimlanes.ts';

export interface UnplannedOutage {
  readonly member: string;
  readonly state: MemberState;
  readonly from: number;
  /** Null if it has not ended. */
  readonly to: number | null;
}

/** Returns none unless the report is that of such a run. */
export function listUnplannedOutages(subject: ReportSubject): readonly UnplannedOutage[] {
  const { run } = subject;
  if (run === null || !isHostMaintenance(run.strategy)) return [];
  const reboots = listRunSteps(run).filter(({ call }) => call.kind === 'reboot');
  return buildSwimlanes(subject).flatMap(({ member, segments }) => {
    const rebootedAt = reboots.find((step) => step.member === member)?.record.startedAt ?? Infinity;
    return segments.flatMap((segment, index) => {
      if (!isDowntime(segment) || segments[index - 1]?.state !== 'serving') return [];
      const to = segments.slice(index).find(({ state }) => state === 'serving')?.from ?? null;
      const isReboot = segment.earliest <= rebootedAt && rebootedAt < (to ?? Infinity);
      return isReboot ? [] : { member, state: segment.state, from: segment.from, to };
    });
  });
}
