/** Scenarios in which the planner must refuse to exclude a dead member. */
import type { ClusterObservation, MemberFacts, Reachability } from '../../../../src/domain/observation/observation.ts';
import type { Scenario } from '../../../support/decisions/golden.ts';
import {
  logLine,
  NOW,
  buildObservation,
  threeMemberSpecs,
  UNREACHABLE,
} from '../../../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll } from '../../../support/decisions/planning.ts';
import { STALE_HEARTBEAT } from './facts.ts';
import { NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';

const UNBLOCK = { strategy: 'unblock-dead-row' } as const;

function deadRowScenario(name: string, about: string, observation: ClusterObservation): Scenario {
  return {
    name: `refused-dead-row-${name}`,
    about: `Excluding a dead member is refused: ${about}`,
    observation,
    asks: [UNBLOCK],
  };
}

function withConnectionFailure(kind: Reachability['kind']): ClusterObservation {
  const text = 'no';
  const reach: Reachability = kind === 'host-key-refused' ? { kind, reason: 'changed', text } : { kind, text };
  return deadMemberAhead({ m3: { reach } });
}

function voters(...ids: readonly number[]): Partial<MemberFacts> {
  const raft = [1, 2, 3].map((id) => ({
    id,
    address: `10.0.0.${id}:8443`,
    name: `m${id}`,
    role: ids.includes(id) ? ('voter' as const) : ('stand-by' as const),
  }));
  return { raft };
}

export const DEAD_ROW_REFUSALS: readonly Scenario[] = [
  deadRowScenario('answers', 'all members are reachable', downgradedAll()),
  ...(['auth-failed', 'host-key-refused', 'sudo-refused', 'garbled', 'lost', 'timed-out'] as const).map((kind) =>
    deadRowScenario(kind, `the connection to its host fails with ${kind}`, withConnectionFailure(kind)),
  ),
  deadRowScenario(
    'heard',
    'its heartbeat is recent',
    deadMemberAhead({}, { row: { m3: { heartbeatMs: NOW - 59_000 } } }),
  ),
  deadRowScenario('two', 'two members are unreachable', deadMemberAhead({ m2: { reach: UNREACHABLE } })),
  deadRowScenario('serves', 'a member is online', deadMemberAhead({ m1: { daemon: 'serving' } })),
  deadRowScenario('stopped', 'a surviving member is stopped', deadMemberAhead({ m2: { daemon: 'stopped' } })),
  deadRowScenario(
    'mixed',
    'the surviving members run different versions',
    deadMemberAhead({ m2: { build: '5.21.3', daemon: 'waiting' } }),
  ),
  deadRowScenario(
    'odd-row',
    'a surviving member also has a wrong recorded count',
    deadMemberAhead({}, { rows: { m1: 402, m3: 402 } }),
  ),
  deadRowScenario('all-odd', 'all recorded counts are wrong', deadMemberAhead({}, { rows: 402 })),
  deadRowScenario('schema-newer', 'its row has a newer schema', deadMemberAhead({}, { row: { m3: { schema: 78 } } })),
  deadRowScenario('schema-older', 'its row has an older schema', deadMemberAhead({}, { row: { m3: { schema: 72 } } })),
  deadRowScenario('database-older', 'the database has an older schema', deadMemberAhead({}, { databaseSchema: 72 })),
  deadRowScenario('no-table', 'the nodes table could not be read', deadMemberAhead({}, { rows: null })),
  deadRowScenario('no-row', 'it has no row', deadMemberAhead({}, { row: { m3: null } })),
  deadRowScenario('pending', 'its row is pending', deadMemberAhead({}, { row: { m3: { state: 'pending' } } })),
  deadRowScenario('evacuated', 'it is evacuated', deadMemberAhead({}, { row: { m3: { state: 'evacuated' } } })),
  deadRowScenario(
    'other-cause',
    'the log shows a different fatal error',
    deadMemberAhead({ m2: { facts: { log: [logLine('patch_failed', 'fatal', 'x')] } } }),
  ),
  deadRowScenario('no-cause', 'the log shows no fatal error', deadMemberAhead({ m2: { facts: { log: [] } } })),
  deadRowScenario(
    'leader',
    'a surviving member is waiting for a leader',
    deadMemberAhead({ m2: { daemon: 'waiting', facts: { log: [logLine('no_leader', 'blocked', 'x')] } } }),
  ),
  deadRowScenario(
    'lower-row',
    'its recorded count is lower, yet the others crash-loop',
    buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.3', daemon: 'crash-looping' },
        { m3: { build: '5.21.2', reach: UNREACHABLE } },
      ),
      row: { m3: STALE_HEARTBEAT },
    }),
  ),
  deadRowScenario(
    'majority',
    'there is no quorum without it',
    deadMemberAhead({ m1: { facts: voters(1, 3) }, m2: { facts: voters(1, 3) } }),
  ),
  deadRowScenario(
    'spare',
    'it is not a voter',
    deadMemberAhead({ m1: { facts: voters(1, 2) }, m2: { facts: voters(1, 2) } }),
  ),
  deadRowScenario(
    'bump',
    'the API extension count is artificially bumped',
    deadMemberAhead({ m2: { facts: { extensionBump: 2 } } }),
  ),
  deadRowScenario(
    'patch',
    'a foreign patch file exists',
    deadMemberAhead({ m2: { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'x' } } } }),
  ),
  deadRowScenario('track', 'its recorded count belongs to another track', deadMemberAhead({}, { rows: { m3: 420 } })),
  deadRowScenario(
    'disk',
    'there is not enough disk space for a backup',
    deadMemberAhead({ m2: { facts: { disk: { databaseBytes: 9, freeBytes: 9 } } } }),
  ),
  deadRowScenario('same-row', 'its recorded count matches the others', deadMemberAhead({}, { rows: { m3: 387 } })),
];
