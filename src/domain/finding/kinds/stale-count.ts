/** The kinds of findings about recorded API extension counts that keep a daemon from starting. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { VERSION_FAULT } from '../problem-traits.ts';
import type { InstalledBuild } from '../shared-params.ts';

export interface StaleCountParams {
  'stale-counter': {
    /** The build that all members run. */
    readonly runs: InstalledBuild;
    readonly extensions: number;
    /** The higher API extension counts recorded in the cluster database, in ascending order. */
    readonly recorded: readonly number[];
    /** The number of rows in the nodes table that record a higher API extension count than the members have. */
    readonly rows: number;
    /** Whether the log shows a cause other than the stale API extension counts for the current failure. */
    readonly isBesides: boolean;
  };
  'stale-counter-while-serving': {
    readonly serving: readonly MemberName[];
    readonly extensions: number;
    readonly recorded: readonly number[];
    readonly rows: number;
  };
  'self-healing-version':
    | {
        readonly of: 'all';
        readonly runs: InstalledBuild;
        readonly recorded: readonly number[];
        /** Members on which LXD must be started manually. */
        readonly stopped: readonly MemberName[];
        /** Whether a stopped member's unit has failed and must be reset first. */
        readonly isReset: boolean;
      }
    | { readonly of: 'some' };
  'dead-row-blocks': {
    readonly recorded: readonly number[];
    readonly extensions: number;
    readonly held: readonly MemberName[];
    /**
     * Whether members that are blocked by the unreachable member's row in the nodes table fail to start, rather than
     * wait.
     */
    readonly isFatal: boolean;
    readonly mayBeGivenUp: boolean;
    /** Set if a run has already declared the members dead. */
    readonly isDeclaredDead?: true;
  };
}

export const STALE_COUNT_KINDS: KindTable<StaleCountParams> = {
  'stale-counter': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: ({ isBesides }) => !isBesides,
  },
  'stale-counter-while-serving': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: () => true,
  },
  'self-healing-version': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'self-healing-version' },
    rolling: true,
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: ({ of }) => of === 'some',
  },
  'dead-row-blocks': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'recover-first' },
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: ({ mayBeGivenUp }) => mayBeGivenUp,
  },
};
