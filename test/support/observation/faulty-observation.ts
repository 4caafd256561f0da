/** Arbitrary clusters of three with several unrelated faults at once, for the properties of the remediation list. */
import * as fc from 'fast-check';
import type { MemberSpec, ObservationSpec } from './observation-spec.ts';
import { NOW, UNREACHABLE } from './observation.ts';

type Fault = Omit<MemberSpec, 'name'>;

export const FULL_DISK: Fault = { facts: { disk: { databaseBytes: 20_000_000, freeBytes: 0 } } };
export const BUSY_SNAPD: Fault = {
  facts: { changes: [{ id: '88', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }] },
};
export const SILENT_DATABASE: Fault = {
  facts: { nodes: null, clusterList: null, failedParts: [{ part: 'global', reason: 'timed-out', text: 'no answer' }] },
};
export const LEFTOVER_PATCH: Fault = {
  facts: { leftovers: { patchGlobal: 'SELECT 1;', patchLocal: false, recoveryTarball: false, lxdDebug: false } },
};
export const OTHER_CERTIFICATE: Fault = { daemon: 'waiting', facts: { clusterCertificate: 'f'.repeat(64) } };

const DAMAGE = 'Failed to start dqlite server: raft_start(): io: load closed segment 1-9: found 8 entries (expected 9)';
export const DAMAGED_DATABASE: Fault = {
  daemon: 'crash-looping',
  facts: {
    log: [
      {
        pattern: 'closed_segment',
        severity: 'fatal_refuse',
        at: NOW - 2000,
        text: `Error: ${DAMAGE}`,
        said: DAMAGE,
        captures: [],
        source: 'lxd.log',
      },
    ],
  },
};

const FAULTS: readonly Fault[] = [
  FULL_DISK,
  BUSY_SNAPD,
  SILENT_DATABASE,
  LEFTOVER_PATCH,
  OTHER_CERTIFICATE,
  DAMAGED_DATABASE,
  { daemon: 'stopped' },
  { daemon: 'failed' },
  { daemon: 'waiting' },
  { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
  { facts: { clockOffsetMs: 60_000 } },
  { reach: UNREACHABLE },
];

export function combineFaults(...faults: readonly Fault[]): Fault {
  return faults.reduce<Fault>((all, fault) => ({ ...all, ...fault, facts: { ...all.facts, ...fault.facts } }), {});
}

const faults = (maxLength: number) => fc.array(fc.constantFrom(...FAULTS), { maxLength });

export const faultyObservationSpec: fc.Arbitrary<ObservationSpec> = fc
  .record({
    everywhere: faults(1),
    own: fc.tuple(faults(1), faults(2), faults(1)),
    isEvacuated: fc.boolean(),
  })
  .map(({ everywhere, own, isEvacuated }) => ({
    members: own.map((each, index) => ({
      name: `m${index + 1}`,
      ...combineFaults({ build: '5.21.3' }, ...everywhere, ...each),
    })),
    rows: 402,
    row: isEvacuated ? { m2: { state: 'evacuated' as const } } : {},
  }));
