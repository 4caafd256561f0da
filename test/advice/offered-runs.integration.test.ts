/** If Lockstep has the repair, the advice names it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type MemberName, requireMemberName } from '../../src/domain/common/ids.ts';
import { findRequest, type RemediationStep } from '../../src/domain/remediation/remediation-step.ts';
import { buildRequest, type OperationRequest } from '../../src/domain/plan/operations/requests.ts';
import type { MemberCommand } from '../../src/domain/remediation/shell-command.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import { adaptAdvice } from '../../src/advice/adapt-advice.ts';
import { listBlockers } from '../../src/advice/shared/offer-operations.ts';
import { buildAdviceContext, diagnose } from '../../src/advice/triage.ts';
import { aPlanInput, downgradedAll, requirePlan } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildMaintenance } from '../support/observation/maintenance.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAPSHOTS, withOldProblems } from '../planner/snapshots.ts';

/** Stated a second time, so that a gap in the planner's own table fails. */
const PROCEDURES: Readonly<Record<string, readonly string[]>> = {
  restart: ['start', 'reload', 'kill', 'resume', 'stop', 'end-daemon', 'defer-healing'],
  restore: ['restore'],
  hold: ['hold-refreshes'],
  unhold: ['release-hold'],
  remove: ['force-remove'],
  resync: ['discard-database'],
  'renew-certificate': ['copy-certificate', 'new-certificate'],
};

function listProcedures(commands: readonly MemberCommand[]): readonly OperationRequest[] {
  const changes = commands.filter(({ run }) => run.of !== 'inspect');
  const members = [
    ...new Set(changes.flatMap(({ member }): readonly MemberName[] => (member === null ? [] : [member]))),
  ];
  return Object.entries(PROCEDURES)
    .filter(([, kinds]) => changes.length > 0 && changes.every(({ run }) => kinds.includes(run.of)))
    .map(([name]) => buildRequest(name, name === 'restart' ? members : members.slice(0, 1)));
}

test('every ready step and choice that does what a procedure would do now names a run', () => {
  const named = new Set<string>();
  const unnamed = new Set<string>();
  for (const observation of SNAPSHOTS.flatMap((one) => [one, withOldProblems(one)])) {
    const diagnosis = diagnose(observation, RELEASES);
    const context = buildAdviceContext(observation, diagnosis, RELEASES);
    for (const step of diagnosis.remediation.filter(({ isReady }) => isReady)) {
      const choices = (step.choices ?? []).map((choice) => ({ ...choice, request: choice.lockstep?.request ?? null }));
      for (const { text, commands, request } of [{ ...step, request: findRequest(step) }, ...choices]) {
        if (listProcedures(commands).some((one) => listBlockers(context, one).length === 0))
          (request === null ? unnamed : named).add(`${step.findings[0]?.kind}: ${text}`);
      }
    }
  }
  expect([...unnamed]).toEqual([]);
  expect(named.size).toBeGreaterThan(20);
});

test('a choice names no run while another run is open', () => {
  const hasRun = ({ choices = [] }: RemediationStep): boolean => choices.some(({ lockstep }) => lockstep !== undefined);
  const observation = SNAPSHOTS.find((one) => diagnose(one, RELEASES).remediation.some(hasRun));
  const snapshot = { cluster: aCluster(), observation, releases: RELEASES, diagnosis: diagnose(observation, RELEASES) };
  expect(adaptAdvice(snapshot, null).remediation.some(hasRun)).toBe(true);
  expect(adaptAdvice(snapshot, { id: 'r000001', isPaused: true }).remediation.some(hasRun)).toBe(false);
});

test('the restart of a leader that sends no heartbeats is planned and passes its gate', () => {
  const file = new URL('../tools/cases/incidents/8834-leader-sends-no-heartbeats.json', import.meta.url);
  const reported: ClusterObservation = JSON.parse(readFileSync(file, 'utf8')).observation;
  // Someone has tried a restart of m2 since the last heartbeat.
  const members = reported.members.map((one) =>
    one.member === 'm2' ? { ...one, facts: { ...one.facts, process: { ...one.facts.process, ageMs: 70_000 } } } : one,
  );
  const input = aPlanInput({ ...reported, members }, { maintenance: buildMaintenance() });
  const m1 = requireMemberName('m1');
  const { operation, stages } = requirePlan(planOperation(input, buildRequest('restart', [m1])));
  expect(checkStageGate(input, operation, stages[0].gate, m1)).toEqual([]);
});

describe('all members are downgraded, and one has another revision of that release', () => {
  function listSteps(version: string | null): readonly RemediationStep[] {
    const observation = downgradedAll();
    const members = observation.members.map((one) => {
      if (one.member !== 'm3') return one;
      const snap = { ...one.facts.snap, revision: '9501', version: version ?? one.facts.snap.version };
      const binaries = one.facts.binaries.map((binary, index) =>
        index === 0 ? { ...binary, revision: '9501' } : binary,
      );
      return { ...one, facts: { ...one.facts, snap, binaries } };
    });
    return diagnose({ ...observation, members }, RELEASES).remediation;
  }

  test('the recovery is planned if its version is the same', () => {
    expect(listSteps(null)[0]).toMatchObject({ isReady: true, lockstep: { request: { name: 'patch-in-place' } } });
  });

  test('otherwise, the first step is its refresh', () => {
    expect(listSteps('5.21.2-0000000').slice(0, 2)).toMatchObject([
      { isReady: true, isOptional: false, commands: [{ member: 'm3', run: { of: 'refresh', revision: '30131' } }] },
      { action: 'recover', isReady: false },
    ]);
  });
});
