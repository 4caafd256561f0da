/** Situations in which a member may not be given up. */
import type { ClusterObservation, MemberFacts, Reachability } from '../../../../src/domain/observation/observation.ts';
import type { Scenario } from '../../../support/golden.ts';
import { logLine, NOW, observationOf, three, UNREACHABLE } from '../../../support/observation.ts';
import { deadRow, downgradedAll } from '../../../support/planning.ts';
import { SILENT } from './facts.ts';
import { NO_LEFTOVERS } from '../../../support/member-facts.ts';

const BREAK = { strategy: 'unblock-dead-row' } as const;

function dead(name: string, about: string, observation: ClusterObservation): Scenario {
  return {
    name: `refused-dead-row-${name}`,
    about: `Excluding a dead member is refused: ${about}`,
    observation,
    asks: [BREAK],
  };
}

function answering(kind: Reachability['kind']): ClusterObservation {
  const text = 'no';
  const reach: Reachability = kind === 'host-key-refused' ? { kind, reason: 'changed', text } : { kind, text };
  return deadRow({ m3: { reach } });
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
  dead('answers', 'all members are reachable', downgradedAll()),
  ...(['auth-failed', 'host-key-refused', 'sudo-refused', 'garbled', 'lost', 'timed-out'] as const).map((kind) =>
    dead(kind, `the connection to its host fails with ${kind}`, answering(kind)),
  ),
  dead('heard', 'its heartbeat is recent', deadRow({}, { row: { m3: { heartbeatMs: NOW - 59_000 } } })),
  dead('two', 'two members are unreachable', deadRow({ m2: { reach: UNREACHABLE } })),
  dead('serves', 'a member is online', deadRow({ m1: { daemon: 'serving' } })),
  dead('stopped', 'a surviving member is stopped', deadRow({ m2: { daemon: 'stopped' } })),
  dead(
    'mixed',
    'the surviving members run different versions',
    deadRow({ m2: { build: '5.21.3', daemon: 'waiting' } }),
  ),
  dead('odd-row', 'a surviving member also has a wrong recorded count', deadRow({}, { rows: { m1: 402, m3: 402 } })),
  dead('all-odd', 'all recorded counts are wrong', deadRow({}, { rows: 402 })),
  dead('schema-newer', 'its row has a newer schema', deadRow({}, { row: { m3: { schema: 78 } } })),
  dead('schema-older', 'its row has an older schema', deadRow({}, { row: { m3: { schema: 72 } } })),
  dead('database-older', 'the database has an older schema', deadRow({}, { databaseSchema: 72 })),
  dead('no-table', 'the nodes table could not be read', deadRow({}, { rows: null })),
  dead('no-row', 'it has no row', deadRow({}, { row: { m3: null } })),
  dead('pending', 'its row is pending', deadRow({}, { row: { m3: { state: 'pending' } } })),
  dead('evacuated', 'it is evacuated', deadRow({}, { row: { m3: { state: 'evacuated' } } })),
  dead(
    'other-cause',
    'the log shows a different fatal error',
    deadRow({ m2: { facts: { log: [logLine('patch_failed', 'fatal', 'x')] } } }),
  ),
  dead('no-cause', 'the log shows no fatal error', deadRow({ m2: { facts: { log: [] } } })),
  dead(
    'leader',
    'a surviving member is waiting for a leader',
    deadRow({ m2: { daemon: 'waiting', facts: { log: [logLine('no_leader', 'blocked', 'x')] } } }),
  ),
  dead(
    'lower-row',
    'its recorded count is lower, yet the others crash-loop',
    observationOf({
      members: three({ build: '5.21.3', daemon: 'crash-looping' }, { m3: { build: '5.21.2', reach: UNREACHABLE } }),
      row: { m3: SILENT },
    }),
  ),
  dead(
    'majority',
    'there is no quorum without it',
    deadRow({ m1: { facts: voters(1, 3) }, m2: { facts: voters(1, 3) } }),
  ),
  dead('spare', 'it is not a voter', deadRow({ m1: { facts: voters(1, 2) }, m2: { facts: voters(1, 2) } })),
  dead('bump', 'the API extension count is artificially bumped', deadRow({ m2: { facts: { extensionBump: 2 } } })),
  dead(
    'patch',
    'a foreign patch file exists',
    deadRow({ m2: { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'x' } } } }),
  ),
  dead('track', 'its recorded count belongs to another track', deadRow({}, { rows: { m3: 420 } })),
  dead(
    'disk',
    'there is not enough disk space for a backup',
    deadRow({ m2: { facts: { disk: { databaseBytes: 9, freeBytes: 9 } } } }),
  ),
  dead('same-row', 'its recorded count matches the others', deadRow({}, { rows: { m3: 387 } })),
];
