/**
 * What findings say, as values: numbers, checked names and enums, by the kind of finding. Sentences are made of them in `src/messages`.
 * Text of a member stands in a field of its own that says so.
 */
import type { MemberName } from '../common/ids.ts';
import type { DaemonSays } from './daemon.ts';
import type { DatabaseSays } from './database.ts';
import type { HostSays } from './host.ts';
import type { IncompleteSays } from './incomplete.ts';
import type { LeftoverSays } from './leftovers.ts';
import type { MembershipSays } from './membership.ts';
import type { OfferSays } from './offer.ts';
import type { ReachSays } from './reach.ts';
import type { SchemaSays } from './schema.ts';
import type { SnapSays } from './snap.ts';
import type { VersionSays } from './versions.ts';

type Says = VersionSays &
  SchemaSays &
  DatabaseSays &
  DaemonSays &
  ReachSays &
  MembershipSays &
  LeftoverSays &
  SnapSays &
  HostSays &
  IncompleteSays &
  OfferSays;

type ToldKind = keyof Says;

/** A finding as far as its words go. */
export type Told<K extends ToldKind = ToldKind> = {
  readonly [P in K]: { readonly kind: P; readonly members: readonly MemberName[]; readonly says: Says[P] };
}[K];
