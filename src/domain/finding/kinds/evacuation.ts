/** The kinds of findings about evacuations, automatic healing and operations that never end. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK, SUSPECT_RISK } from '../problem-traits.ts';

export interface EvacuationParams {
  /** `stuck`: the evacuated members that are offline. `silentMs`: the age of the oldest of their heartbeats. */
  'member-evacuated': {
    readonly stuck: readonly MemberName[];
    readonly silentMs: number | null;
    /** The instances there that ran before the evacuation, and run nowhere now. Untrusted member output. */
    readonly stopped?: readonly string[];
    /** The members whose evacuation has not ended, and the instances that still run there. Untrusted member output. */
    readonly ongoing?: { readonly members: readonly MemberName[]; readonly running: readonly string[] };
    /** The members that somebody evacuated on purpose and then switched off, with no instance at risk. */
    readonly parked?: readonly MemberName[];
    /** Set if healing is on: the members that have been silent for longer than its threshold. */
    readonly healed?: readonly MemberName[];
  };
  /** `status` is the one that the daemon lists. Untrusted member output. */
  'evacuation-unfinished': { readonly of: 'evacuation' | 'restore' | 'unknown'; readonly status: string };
  /** `ageMs` is the time since a probe first showed it. */
  'operation-stuck': { readonly id: string; readonly ageMs: number };
  'healing-on': { readonly thresholdS: number };
  'healing-stopped-networks': { readonly release: string; readonly healed: readonly MemberName[] };
}

export const EVACUATION_KINDS: KindTable<EvacuationParams> = {
  'member-evacuated': {
    check: 'membership',
    role: 'advisory',
    startHazard: null,
    problem: { ...RISK, repairedBy: 'restore', causedBy: 'instances' },
  },
  'evacuation-unfinished': {
    check: null,
    role: 'advisory',
    startHazard: null,
    problem: { ...FAULT, repairedBy: 'restore', causedBy: 'instances' },
  },
  'operation-stuck': {
    check: null,
    role: 'advisory',
    startHazard: null,
    problem: { ...SUSPECT_RISK, repairedBy: 'restart', causedBy: null },
  },
  'healing-on': {
    check: null,
    role: 'advisory',
    startHazard: null,
    problem: { ...RISK, followsAbsence: true },
    suggestsRecovery: () => true,
  },
  'healing-stopped-networks': {
    check: 'networks',
    role: 'advisory',
    startHazard: null,
    problem: { ...RISK, repairedBy: 'restore' },
  },
};
