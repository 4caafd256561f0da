/** What every check of the stop gate is given, and what it returns. */
import type { MemberName } from '../../common/ids.ts';
import { err } from '../../common/result.ts';
import type { MaintenanceFacts, MaintenanceObservation, Reading } from '../../observation/maintenance-facts.ts';
import type { StopTime } from '../running-operations.ts';
import type { StopAssessment } from '../stop-results.ts';

export interface StopGateInput {
  /** Scope `daemon` needs only the member's own facts. */
  readonly maintenance: MaintenanceObservation;
  readonly member: MemberName;
  /** `daemon`: only LXD restarts, and instances keep running. `host`: the member is evacuated and its host stops. */
  readonly scope: 'daemon' | 'host';
  /** The evacuation stops every instance, whatever its `cluster.evacuate`. */
  readonly stopsInPlace?: boolean;
  /** The caller evacuates the member even if no instance runs on it. */
  readonly alwaysEvacuates?: boolean;
  /** By default, the member would stop now. */
  readonly time?: StopTime;
}

/** One check's share of the assessment. */
export type CheckResult = Partial<Omit<StopAssessment, 'member'>>;

export function findMaintenanceFacts(maintenance: MaintenanceObservation, member: MemberName): MaintenanceFacts | null {
  const facts = maintenance.find((one) => one.member === member)?.facts;
  return facts?.ok === true ? facts.value : null;
}

/** Returns one part of the member's facts. The error is null if the member was not asked. */
export function readOwn<T>(
  { maintenance, member }: StopGateInput,
  select: (facts: MaintenanceFacts) => Reading<T>,
): Reading<T> | { readonly ok: false; readonly error: null } {
  const facts = maintenance.find((one) => one.member === member)?.facts ?? err(null);
  return facts.ok ? select(facts.value) : facts;
}

export function listReadFacts({ maintenance }: StopGateInput): readonly MaintenanceFacts[] {
  return maintenance.flatMap(({ facts }) => (facts?.ok === true ? [facts.value] : []));
}
