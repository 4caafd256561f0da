/** What a line of evidence shows, as values. Text of a member stands in `text` and is hostile. `src/messages/evidence.ts` makes the lines. */
import type { MemberName } from '../common/ids.ts';
import type { FailedPart, MarkerFacts, Reach } from '../observation/observation.ts';

/** Where a number of API extensions comes from. */
type CountSource = 'binary' | 'api' | 'peer' | 'table';

interface Counted {
  readonly extensions: number;
  readonly source: CountSource;
}

interface FromMembers {
  /** As it was said: a log line, an error, a change of snapd. */
  quote: { readonly text: string };
  answered: unknown;
  refused: { readonly kind: Exclude<Reach['kind'], 'answered'>; readonly text: string };
  part: FailedPart;
}

interface OfBuilds {
  build: {
    readonly version: string | null;
    readonly revision: string | null;
    readonly installed: (Counted & { readonly schema: number | null; readonly others: readonly Counted[] }) | null;
  };
  'running-build': { readonly extensions: number; readonly exe: string | null };
  'running-version': { readonly extensions: number; readonly version: string | null };
  bump: { readonly count: number };
}

interface OfDatabases {
  /** `dumpOf`: the member on whose disk it was read, where nobody could be asked. */
  row: {
    readonly name: string;
    readonly schema: number;
    readonly apiExtensions: number;
    readonly state: string;
    readonly dumpOf: MemberName | null;
  };
  /** The row of a member, and that which has its address. */
  'row-addresses': { readonly rows: readonly { readonly name: string; readonly address: string }[] };
  'database-schema': { readonly schema: number };
  /** `thresholdS`: where it is held against one. */
  heartbeat: {
    readonly of: MemberName;
    readonly agoS: number;
    readonly reader: MemberName;
    readonly thresholdS: number | null;
  };
  'raft-node': { readonly id: number | string; readonly address: string; readonly role: string };
  'not-clustered': unknown;
  certificate: { readonly hash: string };
  'own-address': { readonly address: string };
  'own-name': { readonly name: string };
  'other-name': { readonly configured: MemberName; readonly name: string };
  healing: { readonly thresholdS: number };
}

interface OfHosts {
  'configured-host': { readonly host: string; readonly port: number };
  unit: {
    readonly active: string | null;
    readonly sub: string | null;
    readonly result: string | null;
    readonly restarts: number | null;
    readonly restartsLater: number | null;
    readonly stateFile: string | null;
    readonly ready: string;
  };
  orphan: { readonly active: string; readonly pid: number; readonly exe: string | null };
  'stopped-voter': { readonly active: string | null };
  /** Above 0 where the member is ahead. */
  clock: { readonly offsetMs: number };
  disk: { readonly databaseBytes: number; readonly freeBytes: number; readonly neededBytes: number };
  'no-lxcfs': { readonly instances: number };
  marker: { readonly marker: Extract<MarkerFacts, { readonly kind: 'held' }> };
  'no-marker': unknown;
  'patch-file': { readonly text: string };
  file: { readonly name: string };
  'lxd-debug': { readonly exe: string | null };
}

interface OfSnaps {
  'no-lxd': unknown;
  'not-the-snap': unknown;
  /** `held`: null where that is not what it is about. */
  tracking: { readonly channel: string | null; readonly held: boolean };
  'not-held': { readonly channel: string | null };
  'held-until': { readonly until: number };
  'store-closed': { readonly access: 'offline' };
  broken: { readonly text: string | null };
  change: { readonly id: string; readonly status: string; readonly text: string };
  offered: { readonly version: string; readonly revision: string; readonly channel: string };
  /** A member that the offer is for. */
  installed: {
    readonly version: string;
    readonly revision: string;
    readonly extensions: number | null;
    readonly held: boolean;
  };
}

export interface Shows extends FromMembers, OfBuilds, OfDatabases, OfHosts, OfSnaps {}

export type EvidenceSays<K extends keyof Shows = keyof Shows> = {
  readonly [P in K]: { readonly shows: P } & Shows[P];
}[K];
