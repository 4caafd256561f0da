/**
 * Message params for the evidence of a finding. `text` fields contain untrusted member output. The messages are in
 * `src/messages`.
 */
import type { MemberName } from '../common/ids.ts';
import type { ConnectionResult, FailedPart, LockFacts, Reachability } from '../observation/observation.ts';

/** The source of an API extension count. */
type CountSource = 'binary' | 'api' | 'peer' | 'table';

interface SourcedCount {
  readonly extensions: number;
  readonly source: CountSource;
}

interface MemberOutputEvidence {
  /** Verbatim text: a log line, an error or a snapd change. */
  quote: { readonly text: string };
  answered: unknown;
  refused: { readonly kind: Exclude<Reachability['kind'], 'answered'>; readonly text: string };
  part: FailedPart;
}

interface BuildEvidence {
  build: {
    readonly version: string | null;
    readonly revision: string | null;
    readonly installed:
      | (SourcedCount & { readonly schema: number | null; readonly others: readonly SourcedCount[] })
      | null;
  };
  'running-build': { readonly extensions: number; readonly exe: string | null };
  'running-version': { readonly extensions: number; readonly version: string | null };
  bump: { readonly count: number };
}

interface DatabaseEvidence {
  /**
   * `dumpOf`: the member whose database dump on disk supplied this row of the nodes table, if no live read was
   * possible.
   */
  row: {
    readonly name: string;
    readonly schema: number;
    readonly apiExtensions: number;
    readonly state: string;
    readonly dumpOf: MemberName | null;
  };
  /** A member's own row in the nodes table, and the row that contains the member's address. */
  'row-addresses': { readonly rows: readonly { readonly name: string; readonly address: string }[] };
  'database-schema': { readonly schema: number };
  /** `thresholdS`: `cluster.offline_threshold` in seconds, if the heartbeat age was compared with it. */
  heartbeat: {
    readonly of: MemberName;
    readonly agoS: number;
    readonly reader: MemberName;
    readonly thresholdS: number | null;
  };
  'raft-node': { readonly id: number | string; readonly address: string; readonly role: string };
  'not-clustered': unknown;
  certificate: { readonly hash: string };
  'loaded-certificate': { readonly hash: string };
  'certificate-expiry': { readonly certificate: 'cluster' | 'server'; readonly notAfter: number };
  /** The leader and the members according to one member's live database. */
  'cluster-view': { readonly leader: string | null; readonly members: readonly string[] };
  connection: { readonly address: string; readonly result: ConnectionResult };
  /** A storage pool or network. */
  resource: { readonly name: string; readonly state: string; readonly text: string | null };
  'own-address': { readonly address: string };
  'own-name': { readonly name: string };
  'other-name': { readonly configured: MemberName; readonly name: string };
  healing: { readonly thresholdS: number };
}

interface HostEvidence {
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
  'no-unit': unknown;
  process: { readonly pid: number; readonly state: string };
  'address-state': { readonly address: string; readonly state: 'missing' | 'unresolved' };
  orphan: { readonly active: string; readonly pid: number; readonly exe: string | null };
  'stopped-voter': { readonly active: string | null };
  /** Positive if the member's clock is ahead. */
  clock: { readonly offsetMs: number };
  disk: { readonly databaseBytes: number; readonly freeBytes: number; readonly neededBytes: number };
  'read-only': unknown;
  'no-lxcfs': { readonly instances: number };
  marker: { readonly marker: Extract<LockFacts, { readonly kind: 'held' }> };
  'no-marker': unknown;
  uid: { readonly uid: number };
  /** The hash of the code of the installed `lockstep-member`. */
  program: { readonly code: string };
  'patch-file': { readonly text: string };
  file: { readonly name: string };
  'lxd-debug': { readonly exe: string | null };
}

interface SnapEvidence {
  'no-lxd': unknown;
  'not-the-snap': unknown;
  /** The channel that a member tracks, and whether its refreshes are held. */
  tracking: { readonly channel: string | null; readonly held: boolean };
  'not-held': { readonly channel: string | null };
  'held-until': { readonly until: number };
  kernel: { readonly running: string };
  'store-closed': { readonly access: 'offline' };
  broken: { readonly text: string | null };
  change: { readonly id: string; readonly status: string; readonly text: string };
  offered: { readonly version: string; readonly revision: string; readonly channel: string };
  /** The installed snap on a member for which an update is available. */
  installed: {
    readonly version: string;
    readonly revision: string;
    readonly extensions: number | null;
    readonly held: boolean;
  };
}

export interface EvidenceParamsByKind
  extends MemberOutputEvidence,
    BuildEvidence,
    DatabaseEvidence,
    HostEvidence,
    SnapEvidence {}

export type EvidenceParams<K extends keyof EvidenceParamsByKind = keyof EvidenceParamsByKind> = {
  readonly [P in K]: { readonly shows: P } & EvidenceParamsByKind[P];
}[K];
