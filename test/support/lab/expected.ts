/**
 * The facts that `status` must report for each member in each scenario, as an administrator would read them on the
 * members. The expected findings and plans are in the contract that the lab shares with the simulator.
 */
import type { ScenarioName } from '../../tools/lab/scenarios.ts';
import { REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import type { DataOf } from './console.ts';

export type MemberFacts = DataOf<'status'>['members'][number];
type Row = NonNullable<MemberFacts['row']>;

const SCHEMA = 60;

/**
 * Builds a member on this revision. By default it is healthy, and its recorded API extension count matches its release.
 */
function member(name: string, revision: Revision, facts: Partial<MemberFacts> = {}): MemberFacts {
  const { version, extensions } = REVISIONS[revision];
  const row = nodeRow(extensions);
  return {
    name,
    reachable: true,
    version,
    revision,
    extensions,
    schema: SCHEMA,
    row,
    daemon: 'serving',
    instances: 1,
    ...facts,
  };
}

function unreachable(name: string, row: Row): MemberFacts {
  return {
    name,
    reachable: false,
    version: null,
    revision: null,
    extensions: null,
    schema: null,
    row,
    daemon: 'unknown',
    instances: null,
  };
}

function nodeRow(apiExtensions: number, schema = SCHEMA): Row {
  return { schema, apiExtensions };
}

const HEALTHY = [member('m1', '502'), member('m2', '502'), member('m3', '502')];
const BEHIND = { row: nodeRow(318), daemon: 'crash-looping' } as const;
const DOWNGRADED = [member('m1', '501', BEHIND), member('m2', '501', BEHIND), member('m3', '501', BEHIND)];
/** `snap stop` also stops the member's instances. */
const STOPPED = { daemon: 'stopped', instances: 0 } as const;
const M2_UNREACHABLE = [member('m1', '502'), unreachable('m2', nodeRow(318)), member('m3', '502')];

export const MEMBERS: Readonly<Record<ScenarioName, readonly MemberFacts[]>> = {
  healthy: HEALTHY,
  upgraded: HEALTHY,
  'downgraded-all': DOWNGRADED,
  'downgraded-one': [member('m1', '502'), member('m2', '502'), member('m3', '501', BEHIND)],
  'downgraded-minority-patched': [
    member('m1', '502', { row: nodeRow(313) }),
    member('m2', '502', { row: nodeRow(313) }),
    member('m3', '501'),
  ],
  'upgrade-waiting': [member('m1', '502', { daemon: 'waiting' }), member('m2', '501'), member('m3', '501')],
  'stale-while-serving': [member('m1', '501'), member('m2', '501', BEHIND), member('m3', '501', BEHIND)],
  'stopped-all': ['m1', 'm2', 'm3'].map((name) => member(name, '501', { ...STOPPED, row: nodeRow(318) })),
  'dead-row': [
    member('m1', '501', { daemon: 'crash-looping' }),
    member('m2', '501', { daemon: 'crash-looping' }),
    unreachable('m3', nodeRow(318)),
  ],
  'dead-row-waiting': [
    member('m1', '502', { daemon: 'waiting' }),
    member('m2', '502', { daemon: 'waiting' }),
    unreachable('m3', nodeRow(313)),
  ],
  'quorum-lost': [
    member('m1', '502', { daemon: 'waiting' }),
    member('m2', '502', STOPPED),
    member('m3', '502', STOPPED),
  ],
  'schema-newer': [
    member('m1', '502', { row: nodeRow(318, 61) }),
    member('m2', '502', { row: nodeRow(318, 61) }),
    member('m3', '502', { row: nodeRow(318, 61), daemon: 'crash-looping' }),
  ],
  partition: [member('m1', '502'), member('m2', '502'), unreachable('m3', nodeRow(318))],
  'leftover-patch': HEALTHY,
  'bad-patch': DOWNGRADED,
  'disk-full': HEALTHY,
  'host-key-changed': M2_UNREACHABLE,
  'slow-member': HEALTHY,
  'clock-offset': HEALTHY,
  'mixed-binaries': [member('m1', '501', BEHIND), member('m2', '501', BEHIND), member('m3', '500', BEHIND)],
  'sudo-refused': M2_UNREACHABLE,
  'auto-refresh-not-held': HEALTHY,
  'newer-in-channel': [member('m1', '501'), member('m2', '501'), member('m3', '501')],
  evacuated: [member('m1', '502'), member('m2', '502'), member('m3', '502', { instances: 0 })],
  'refresh-in-progress': HEALTHY,
  'healing-on': DOWNGRADED,
};
