/**
 * Golden tests for failed verification checks. They cover every message, because cards show these messages verbatim.
 */
import { expect, test } from 'vitest';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { createVerifyHistory, updateVerifyHistory, verifyFinalState } from '../../src/domain/verification/index.ts';
import type { UnmetCondition } from '../../src/domain/verification/types.ts';
import { formatVerificationFailure } from '../../src/messages/runs/verification.ts';
import { formatWording, type Golden, joinGoldens, withHeading } from '../support/decisions/golden.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import type { ObservationSpec } from '../support/observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import { downgradedAll, planAndFormat, requirePlan, stoppedAll } from '../support/decisions/planning.ts';
import { buildStartOf, recordProbes } from '../support/decisions/verification.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const ONLINE = ['m1', 'm2', 'm3'].map((name) => ({ name, url: null, status: 'Online' }));
const INSTANCES = { instances: { running: [7, 8].map((pid) => ({ pid, name: `c${pid}` })) } };

function change(id: string, status: string, summary: string) {
  return { id, status, summary, spawn: null };
}

function look(onM2: Partial<MemberFacts> = {}, spec: Partial<ObservationSpec> = {}, at = NOW): ClusterObservation {
  const facts = { clusterList: ONLINE };
  const members = threeMemberSpecs({ build: '5.21.2', facts }, { m2: { facts: { ...facts, ...onM2 } } });
  const row = Object.fromEntries(['m1', 'm2', 'm3'].map((name) => [name, { heartbeatMs: at, ...spec.row?.[name] }]));
  return buildObservation({ members, rows: 387, ...spec, row });
}

function verificationGolden(second: ClusterObservation, before: ClusterObservation): Golden {
  const recoveryPlan = requirePlan(planAndFormat(before));
  const pids = { m1: 1000, m2: 1001, m3: 1002 };
  let history = createVerifyHistory({ ...buildStartOf(recoveryPlan), pids });
  let unmet: readonly UnmetCondition[] = [];
  for (const observation of [look(INSTANCES), second]) {
    const diagnosis = diagnose(observation, RELEASES);
    history = updateVerifyHistory(history, observation, diagnosis, recoveryPlan.baseline.targets);
    const result = verifyFinalState({
      plan: recoveryPlan,
      observation,
      diagnosis,
      history,
      instanceRecord: recordProbes(history.start, observation),
      areSettingsRestored: true,
    });
    unmet = result.unmet;
  }
  return {
    decisions: unmet.map((one) => JSON.stringify(one)),
    messages: unmet.map((one) => [one.code, formatVerificationFailure(one, SNAP_LXD)]),
  };
}

const LATER = NOW + 10_000;
const HEALING = { settings: { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null } };
const FINAL_STATES: Readonly<Record<string, ClusterObservation>> = {
  'all checks pass': look(INSTANCES, {}, LATER),
  'no new heartbeat': look(INSTANCES),
  unreachable: look(
    {},
    { members: threeMemberSpecs({ build: '5.21.2', facts: { clusterList: ONLINE } }, { m2: { reach: UNREACHABLE } }) },
    LATER,
  ),
  'not ready': look({ ...INSTANCES, ready: 'not-ready' }, {}, LATER),
  'the live database could not be read': look({ ...INSTANCES, nodes: null }, {}, LATER),
  'the recorded count differs': look(INSTANCES, { row: { m2: { apiExtensions: 402 } } }, LATER),
  'the row is missing': look(INSTANCES, { row: { m2: null } }, LATER),
  'the schema differs': look(INSTANCES, { databaseSchema: 74 }, LATER),
  'the schema is unknown': look(
    { ...INSTANCES, nodes: { source: 'live', at: NOW, rows: [], databaseSchema: null } },
    {},
    LATER,
  ),
  'the binary could not be measured': look({ ...INSTANCES, binaries: [], api: null, process: null }, {}, LATER),
  'the restart count is unknown': look({ ...INSTANCES, unit: null }, {}, LATER),
  blocked: look({ ...INSTANCES, clusterList: ONLINE.map((one) => ({ ...one, status: 'Blocked' })) }, {}, LATER),
  'missing from the cluster list': look({ ...INSTANCES, clusterList: [] }, {}, LATER),
  'a leftover patch file': look({ ...INSTANCES, leftovers: { ...NO_LEFTOVERS, patchGlobal: 'x' } }, {}, LATER),
  'a leftover local patch file': look({ ...INSTANCES, leftovers: { ...NO_LEFTOVERS, patchLocal: true } }, {}, LATER),
  'the check for leftover files failed': look({ ...INSTANCES, leftovers: null }, {}, LATER),
  'snapd refreshed LXD': look(
    { ...INSTANCES, changes: [change('5', 'Doing', 'Refresh "lxd" snap'), change('6', 'Done', 'Refresh "lxd" snap')] },
    {},
    LATER,
  ),
  'another snap changed': look(
    {
      ...INSTANCES,
      changes: [change('5', 'Done', 'Refresh "core22" snap'), change('6', 'Done', 'Hold general refreshes for "lxd"')],
    },
    {},
    LATER,
  ),
  'snapd changes could not be read': look({ ...INSTANCES, changes: null }, {}, LATER),
  'LXCFS has a new PID': look({ ...INSTANCES, lxcfsPid: 4 }, {}, LATER),
  'LXCFS has exited': look({ ...INSTANCES, lxcfsPid: null }, {}, LATER),
  'an instance stopped': look({ instances: { running: [{ pid: 7, name: 'c7' }] } }, {}, LATER),
  'instances could not be read': look({ instances: null }, {}, LATER),
  'healing is on': look({ ...INSTANCES, ...HEALING }, {}, LATER),
};

test('matches the golden decisions and messages for verification', async () => {
  const before = { m2: { facts: INSTANCES } };
  const healing = { facts: { ...INSTANCES, settings: { ...HEALING.settings, healingThresholdS: 60 } } };
  const { decisions, messages } = joinGoldens(
    Object.entries(FINAL_STATES).flatMap(([name, end]) => [
      withHeading(name, verificationGolden(end, downgradedAll(before))),
      withHeading(`${name}, after the daemons were started`, verificationGolden(end, stoppedAll(before))),
      withHeading(
        `${name}, after healing was restored`,
        verificationGolden(end, downgradedAll({ m1: healing, m2: healing, m3: healing })),
      ),
    ]),
  );
  await expect(decisions.join('\n')).toMatchFileSnapshot('goldens/decisions/verification.txt');
  await expect(formatWording(messages)).toMatchFileSnapshot('goldens/wording/verification.txt');
});
