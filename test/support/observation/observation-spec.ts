/** A compact description of a cluster, which `buildObservation` expands into a full observation. */
import type { BinaryFacts, MemberFacts, NodeRow, Reachability } from '../../../src/domain/observation/observation.ts';
import { BUILDS, type BuildName } from './builds.ts';

export type DaemonState = 'serving' | 'waiting' | 'crash-looping' | 'stopped' | 'failed';

export interface MemberSpec {
  readonly name: string;
  /** The installed build. Defaults to `5.0.2`. */
  readonly build?: BuildName;
  /** Other builds whose revisions are still on disk. */
  readonly kept?: readonly BuildName[];
  /** The build of the running process, if it differs from the installed build. */
  readonly runs?: BuildName;
  /** Defaults to `serving` (online). */
  readonly daemon?: DaemonState;
  /** The connection result. A member that did not answer has no facts. */
  readonly reach?: Reachability;
  readonly facts?: Partial<MemberFacts>;
}

export interface ObservationSpec {
  readonly cluster?: string;
  readonly members: readonly MemberSpec[];
  /**
   * The recorded API extension count, for all members or by member name. Defaults to the count of each member's
   * installed build. Null means that there is no nodes table.
   */
  readonly rows?: number | Readonly<Record<string, number>> | null;
  /** Overrides for individual rows of the nodes table, by member name. Null removes the row. */
  readonly row?: Readonly<Record<string, Partial<NodeRow> | null>>;
  readonly databaseSchema?: number;
  /**
   * Where the nodes table was read from. Defaults to `live` if a reachable member is online, and otherwise to a `disk`
   * copy that is one hour old.
   */
  readonly source?: 'live' | 'disk';
}

export function memberAddressAt(index: number): string {
  return `10.0.0.${index + 1}:8443`;
}

/** Builds the facts of a build's binary under `/snap/lxd/REV`. */
export function buildBinaryFacts(build: BuildName): BinaryFacts {
  const { revision, extensions, schema, localSchema, names } = BUILDS[build];
  return { revision, path: `/snap/lxd/${revision}/bin/lxd`, extensions, schema, localSchema, names };
}
