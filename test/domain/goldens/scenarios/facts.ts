/** Member facts and builders shared by several scenarios. */
import type { BinaryFacts, LogFact, MemberFacts, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { logLine, NOW, buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';
import type { DaemonState, ObservationSpec } from '../../../support/observation/observation-spec.ts';
import type { Scenario } from '../../../support/decisions/golden.ts';

export const STALE_HEARTBEAT = { heartbeatMs: NOW - 3_600_000 } as const;

export function buildSnapFacts(version: string, revision: string, rest: Partial<SnapFacts> = {}): SnapFacts {
  const tracking = `${version.split('.', 2).join('.').split('-')[0] ?? ''}/stable`;
  return { version, revision, tracking, held: true, inCohort: false, disabled: false, broken: false, ...rest };
}

export function binary(revision: string, rest: Partial<BinaryFacts> = {}): BinaryFacts {
  const path = `/snap/lxd/${revision}/bin/lxd`;
  return { revision, path, extensions: 318, schema: 60, localSchema: 42, names: null, ...rest };
}

export function instances(count: number, prefix = 'c'): { readonly instances: MemberFacts['instances'] } {
  const running = Array.from({ length: count }, (_, index) => ({ pid: 2000 + index, name: `${prefix}${index}` }));
  return { instances: { running } };
}

export function fatal(pattern: string, text: string, ago = 3_000): LogFact {
  return logLine(pattern, 'fatal_refuse', text, ago);
}

/** Returns a three-member cluster that is healthy except for the given facts and daemon state on m2. */
export function onM2(facts: Partial<MemberFacts>, daemon: DaemonState = 'serving'): ObservationSpec {
  return { members: threeMemberSpecs({}, { m2: { facts, daemon } }) };
}

/** Builds a scenario from an observation spec. */
export function buildScenario(
  name: string,
  about: string,
  spec: ObservationSpec,
  rest: Pick<Scenario, 'asks' | 'checks'> = {},
): Scenario {
  return { name, about, observation: buildObservation(spec), ...rest };
}
