/** The kinds of findings about what a probe could not read, and the all-clear. */
import type { InstanceGroup } from '../../cluster/impact.ts';
import type { MemberName } from '../../common/ids.ts';
import type { CheckId } from '../check-ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, SUSPECT_RISK } from '../problem-traits.ts';
import type { InstalledBuild, NoParams, PoolUsers } from '../shared-params.ts';

export interface ProbeParams {
  /** The cluster is healthy. `runs` is the build that all members run. */
  'in-step': {
    readonly runs: InstalledBuild;
    /** Set if instances are not running, and Lockstep could not read whether that is intended. */
    readonly stopped?: { readonly notRunning: InstanceGroup; readonly members: readonly string[] };
  };
  'probe-incomplete': /** `nobody`: no member is configured. `behind`: the member fails LXD's startup version check, and the other members' versions are unknown. `daemon`: the daemon's state is unclear. */
    | { readonly of: 'nobody' | 'garbled' | 'busy' | 'tables-differ' | 'behind' | 'daemon' }
    | { readonly of: 'slow'; readonly hosts: readonly SlowHost[] }
    | { readonly of: 'parts'; readonly parts: readonly EssentialPart[] }
    /** The nodes table could not be read live. `hasCopy`: a dump on disk was read instead. */
    | { readonly of: 'table'; readonly hasCopy: boolean };
  'check-incomplete': { readonly check: CheckId };
  /**
   * `ceph`: it has answered before. `load`: the service timed out, but only on overloaded hosts. `problem`: how cards and
   * the JSON name an open problem that is out of sight.
   */
  'source-unreadable':
    | { readonly of: 'ceph' }
    | { readonly of: 'load'; readonly service: 'ceph' | 'ovn' }
    | ({ readonly of: 'pool' } & SilentPool)
    | { readonly of: 'problem'; readonly title: string };
  'unknown-version': NoParams;
}

/** The parts of a probe that a diagnosis cannot do without. */
export type EssentialPart = 'snap' | 'service' | 'database';

export type SlowHost = Readonly<{ member: MemberName; text: string }>;

/** A pool of unknown state. `said` is the daemon's error, if there was one. */
export interface SilentPool extends PoolUsers {
  readonly pool: string;
  readonly driver: string;
  readonly said: string | null;
}

const INCOMPLETE_PROBE_CHECKS: Readonly<Record<ProbeParams['probe-incomplete']['of'], CheckId>> = {
  nobody: 'ssh',
  garbled: 'ssh',
  busy: 'ssh',
  slow: 'ssh',
  parts: 'snap',
  daemon: 'daemon',
  behind: 'versions',
  table: 'database',
  'tables-differ': 'database',
};

export const PROBE_KINDS: KindTable<ProbeParams> = {
  'in-step': {
    check: null,
    role: 'root-cause',
    startHazard: null,
    problem: FAULT,
    isProblem: () => false,
  },
  'probe-incomplete': {
    check: 'ssh',
    inconclusive: true,
    role: 'root-cause',
    startHazard: null,
    blocksVersionChange: true,
    rolling: true,
    recoverable: false,
    problem: { ...FAULT, followsAbsence: true, isSymptom: true },
    findCheck: ({ of }) => INCOMPLETE_PROBE_CHECKS[of],
    // A member that is busy with Lockstep's own step is unknown, which is not a problem of the cluster.
    isProblem: ({ of }) => of !== 'busy',
    findSubject: ({ of }) => INCOMPLETE_PROBE_CHECKS[of],
  },
  'check-incomplete': {
    check: null,
    inconclusive: true,
    role: 'advisory',
    startHazard: null,
    rolling: true,
    recoverable: false,
    problem: { ...SUSPECT_RISK, followsAbsence: true, isSymptom: true },
    findCheck: ({ check }) => check,
    findSubject: ({ check }) => check,
  },
  'source-unreadable': {
    check: null,
    inconclusive: true,
    role: 'advisory',
    startHazard: null,
    recoverable: false,
    problem: SUSPECT_RISK,
    findCheck: ({ of }) => (of === 'pool' ? 'storage' : null),
  },
  'unknown-version': {
    check: 'versions',
    inconclusive: true,
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'unknown-version' },
    refusal: 'unknown-version',
    blocksVersionChange: true,
    problem: FAULT,
  },
};
