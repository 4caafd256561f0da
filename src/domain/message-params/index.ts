/**
 * Message params for each finding kind: numbers, validated names and enums, from which `src/messages` builds the text.
 * Untrusted member output is kept in separate fields that are documented as such. The params of version and schema
 * findings are in `version-findings.ts`.
 */
import type { MemberName } from '../common/ids.ts';
import type { DaemonFindingParams } from './daemon.ts';
import type { DatabaseFindingParams } from './database.ts';
import type { HostFindingParams } from './host.ts';
import type { IncompleteProbeParams } from './incomplete.ts';
import type { LeftoverFindingParams } from './leftovers.ts';
import type { MembershipFindingParams } from './membership.ts';
import type { UpdateFindingParams } from './offer.ts';
import type { ConnectivityFindingParams } from './reach.ts';
import type { SchemaFindingParams } from './schema.ts';
import type { SnapFindingParams } from './snap.ts';
import type { VersionFindingParams } from './versions.ts';

type FindingParamsByKind = VersionFindingParams &
  SchemaFindingParams &
  DatabaseFindingParams &
  DaemonFindingParams &
  ConnectivityFindingParams &
  MembershipFindingParams &
  LeftoverFindingParams &
  SnapFindingParams &
  HostFindingParams &
  IncompleteProbeParams &
  UpdateFindingParams;

type FindingDataKind = keyof FindingParamsByKind;

/** The part of a finding that its messages are built from. `says` holds the message params. */
export type FindingData<K extends FindingDataKind = FindingDataKind> = {
  readonly [P in K]: {
    readonly kind: P;
    readonly members: readonly MemberName[];
    readonly says: FindingParamsByKind[P];
  };
}[K];
