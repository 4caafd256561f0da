/** Message params for the reasons why a plan is refused. `src/messages` builds the text. */
import type { MemberName, ClusterName } from '../common/ids.ts';
import type { FindingTitleData } from '../finding/finding-kinds.ts';
import type { NodeRow, LockFacts } from '../observation/observation.ts';
import type { VersionMove } from './actions.ts';
import type { AccessRefusals } from './member-access.ts';
import type { StopBlocker } from '../maintenance/stop-results.ts';
import type { OperationRefusals } from './operations/requests.ts';
import type { PackagingTrait } from '../observation/packaging.ts';

interface FindingRefusals {
  /**
   * A finding is itself the reason for the refusal, and `as` selects its wording. `what-is-wrong` is used when the
   * recorded API extension counts are correct and the finding is the actual problem.
   */
  finding: {
    readonly finding: FindingTitleData;
    readonly as: 'title' | 'sentence' | 'what-is-wrong' | 'before-version-change';
  };
  /** A move in progress or an unread member hides whether these instances have a finding. `names` are process names. */
  'instances-unsettled': { readonly names: readonly string[] };
}

interface StopGateRefusals {
  'stop-blocked': { readonly member: MemberName; readonly blocker: StopBlocker };
}

type RefusalParamsByKind = FindingRefusals &
  StopGateRefusals &
  MemberRefusals &
  AccessRefusals &
  HealthRefusals &
  VersionRefusals &
  VersionChangeRefusals &
  StrategyRefusals &
  DeadRowRefusals &
  RollbackRefusals &
  OperationRefusals &
  UpgradeRefusals;

export type RefusalParams<K extends keyof RefusalParamsByKind = keyof RefusalParamsByKind> = {
  readonly [P in K]: { readonly of: P } & RefusalParamsByKind[P];
}[K];

export type TargetRefusalParams = RefusalParams<keyof TargetRefusals>;

interface WithMembers {
  readonly members: readonly MemberName[];
}

interface WithoutMembers {
  readonly members?: never;
}

export interface DeadRowRefusals {
  'all-answer': WithoutMembers;
  'several-silent': WithMembers;
  'host-answers': WithMembers;
  'heard-of': WithMembers;
  'remove-instead': WithMembers;
  'stopped-beside': WithMembers;
  'anything-newer': { readonly schema: number; readonly known: number };
  'schemas-differ': { readonly schema: number };
  'other-rows-odd': WithMembers;
  'not-held-back': WithMembers;
  'row-fits': { readonly member: MemberName };
  'row-not-compared': { readonly member: MemberName; readonly state: NodeRow['state'] };
}

export interface HealthRefusals {
  'patch-unread': WithMembers;
  'patch-there': WithMembers;
  'tarball-there': WithMembers;
  /** Members whose newest fatal log line does not show version skew as the cause. */
  'not-behind': WithMembers;
  'snapd-at-work': WithMembers;
  /** These members would have to download the target revision. */
  'store-needed': WithMembers;
  'voters-unreached': WithoutMembers;
  'voters-unread': WithoutMembers;
  'voters-stopped': { readonly stopped: number; readonly voters: number };
  /**
   * Cluster healing is on and cannot be turned off. If `waiting` is empty, the reason is that the live database could
   * not be read.
   */
  healing: { readonly thresholdS: number; readonly waiting: readonly MemberName[] };
  clocks: { readonly spreadMs: number; readonly limitMs: number };
  /** `factor` is the required free space as a multiple of the database size. */
  'disk-low': WithMembers & { readonly factor: number };
  'address-unread': WithMembers;
  'identity-unread': WithMembers;
  'binary-unread': WithMembers;
  'disk-unread': WithMembers;
  'changes-unread': WithMembers;
  'processes-unread': WithMembers;
  'records-unread': WithMembers;
  'log-unread': WithMembers;
  'stop-script-unread': WithMembers;
  'buckets-unread': WithoutMembers;
  'heartbeat-unread': WithMembers;
  'daemon-unclear': WithMembers;
}

export interface MemberRefusals {
  'no-lxd': WithMembers;
  'not-the-snap': WithMembers;
  'packaging-lacks': { readonly trait: PackagingTrait };
  'no-cluster': WithMembers;
  unread: WithMembers & {
    readonly why:
      | 'host-key-changed'
      | 'auth-failed'
      | 'sudo-refused'
      | 'program-missing'
      | 'program-refused'
      | 'member-unreachable';
  };
  'not-root': WithMembers;
  'no-table': WithoutMembers;
  /**
   * The database dump on disk has no rows in the nodes table for these members, and the live database could not be
   * read.
   */
  'no-row-in-copy': WithMembers;
  'no-row': WithMembers;
  /** The nodes table has rows for members that are not in the configuration. */
  strangers: { readonly rows: number };
  'rows-pending': WithMembers;
  'tables-differ': WithoutMembers;
  'somebody-else': WithMembers;
  'same-host': WithoutMembers;
  'certificates-differ': WithoutMembers;
  held: WithMembers & { readonly markers: readonly Extract<LockFacts, { readonly kind: 'held' }>[] };
  'no-marker': WithMembers;
}

/** Reasons why the requested target of a version change cannot be resolved to a build. */
interface TargetRefusals {
  'no-revision-kept': WithoutMembers;
  'no-version': WithoutMembers;
  'nobody-has': { readonly version: string };
  'several-highest': WithoutMembers;
  'nobody-measured': WithoutMembers;
  'nobody-keeps': { readonly extensions: number };
  'no-build': WithoutMembers;
  'several-binaries': WithoutMembers;
  'several-revisions': WithoutMembers;
  'no-patch-written': WithoutMembers;
}

export interface VersionChangeRefusals extends TargetRefusals {
  'same-already': WithoutMembers;
  /** `rows` holds member names from the nodes table. */
  'rows-above': { readonly rows: readonly string[]; readonly extensions: number };
  'no-target-named': { readonly cluster: ClusterName };
  'fix-unknown': WithoutMembers;
  'rows-stuck': WithoutMembers;
  'build-already': WithoutMembers;
  'rows-only': WithoutMembers;
  'not-lower': { readonly extensions: number };
  /** No revision is known for the architecture of these members. */
  'revision-unknown': WithMembers & { readonly version: string | null };
  'start-first': WithMembers;
  'target-schema-older': { readonly schema: number; readonly known: number };
  'target-local-schema-older': { readonly schema: number; readonly known: number };
  'target-contradicts': WithoutMembers;
  'tracks-unknown': WithMembers;
  'tracks-crossed': { readonly tracks: readonly string[] };
  'target-track-unknown': WithoutMembers;
  'track-no-lts': { readonly track: string };
}

export interface StrategyRefusals {
  'target-not-taken': WithoutMembers;
  'nobody-serves': WithoutMembers;
  'live-unread': WithMembers;
  'no-row-wrong': WithoutMembers;
  'row-schemas-differ': WithMembers;
  'nothing-to-patch': WithMembers;
  'nothing-to-repair': { readonly stopped: readonly MemberName[] };
  'live-instead': WithMembers;
  'has-fix': WithoutMembers;
  'nobody-loops': { readonly waiting: readonly MemberName[] };
  'one-file-not-enough': WithMembers;
  'stop-ends-lxcfs': WithMembers;
  'instances-uncounted': WithoutMembers;
  'confirm-stop': WithMembers & { readonly instances: number };
}

export interface RollbackRefusals {
  'no-run-named': WithoutMembers;
  'given-up': { readonly member: MemberName };
  'undone-already': WithoutMembers;
  'rows-above-undo': WithoutMembers;
}

export interface UpgradeRefusals {
  'not-staged': WithMembers;
  /** Members with the same architecture have staged different snap files. */
  'staged-differs': WithMembers;
  'base-missing': WithMembers & { readonly base: string };
  'snapd-too-old': WithMembers & { readonly wanted: string };
  'local-buckets': { readonly buckets: number; readonly version: string };
  /**
   * `module` is the loaded ZFS module version, such as `2.1`, or null if none is loaded. `tools` lists the versions
   * that the new snap supports.
   */
  'zfs-unsupported': WithMembers & { readonly module: string | null; readonly tools: readonly string[] };
  /**
   * The staged snap has no tools for these members' ZFS module, and no member could report whether a ZFS pool exists.
   */
  'zfs-unread': WithMembers;
  'certificate-expired': WithMembers;
  /** These members are neither online nor waiting for other members. */
  'not-up': WithMembers;
  'tracks-skipped': { readonly from: string; readonly to: string; readonly between: readonly string[] };
  'cannot-go-lower': { readonly from: string; readonly to: string };
}

export interface VersionRefusals {
  'count-unmeasured': WithMembers;
  'release-unread': WithMembers;
  'counts-disagree': WithMembers;
  'count-bumped': WithMembers;
  'lxd-debug': WithMembers;
  /** `builds` is sorted oldest first. */
  'binaries-differ': {
    readonly builds: readonly (WithMembers & { readonly version: string | null; readonly extensions: number | null })[];
  };
  'rows-latent': WithMembers;
  'wait-for-others': WithMembers & { readonly areOthersHigher: boolean };
  'roll-forward': { readonly byHand: VersionMove };
  'another-runs': WithMembers;
  'database-newer': { readonly schema: number; readonly known: number };
  'rows-contradict': { readonly schema: number };
  'schema-unread': WithoutMembers;
  'track-unknown': { readonly version: string };
  'no-lts': { readonly version: string };
  /** `isShared`: a release on the cluster's own track has the same API extension count. */
  'another-track': { readonly extensions: number; readonly track: string; readonly isShared: boolean };
}
