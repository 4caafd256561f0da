/** What a kind of finding means as a problem: for the record, for runs and for incidents. Every trait is required. */

/** What a run does to a member. Each includes those before it. */
export const RUN_EFFECTS = ['instances', 'daemon', 'host'] as const;
export type RunEffect = (typeof RUN_EFFECTS)[number];

/** `restart` is any start of the member's daemon, and `version-change` a recovery or an upgrade. */
export type Repair = 'restart' | 'version-change' | 'certificate' | 'restore' | 'removal';

export interface ProblemTraits {
  /** Something is broken now, unlike a risk such as a certificate that will expire. */
  readonly isFault: boolean;
  /** It is one problem of the cluster, whichever members show it. */
  readonly isClusterWide: boolean;
  /** Its subjects have names that a reader knows. */
  readonly hasNamedSubjects: boolean;
  /** Its members cannot serve requests, even if they report that they are ready. */
  readonly blocksRequests: boolean;
  /** The service beside LXD that it is about. */
  readonly service: 'ceph' | 'ovn' | null;
  /** The absence of one member can make the others show it. */
  readonly followsAbsence: boolean;
  /** It shows only that members do not work, and not why. See `problems/symptoms.ts`. */
  readonly isSymptom: boolean;
  /** The least that a run must do to a member to cause it there. Null if no run causes it. */
  readonly causedBy: RunEffect | null;
  /** If it appears after an upgrade, the release may be its cause, or it may hide what the release has broken. */
  readonly mayFollowRelease: boolean;
  /** What a run must do to end it. Null if no run does. */
  readonly repairedBy: Repair | null;
}

export const FAULT: ProblemTraits = {
  isFault: true,
  isClusterWide: false,
  hasNamedSubjects: false,
  blocksRequests: false,
  service: null,
  followsAbsence: false,
  isSymptom: false,
  causedBy: 'daemon',
  mayFollowRelease: true,
  repairedBy: null,
};
export const RISK: ProblemTraits = { ...FAULT, isFault: false, mayFollowRelease: false };
export const SUSPECT_RISK: ProblemTraits = { ...RISK, mayFollowRelease: true };
export const DAEMON_FAULT: ProblemTraits = { ...FAULT, repairedBy: 'restart' };
export const VERSION_FAULT: ProblemTraits = { ...FAULT, repairedBy: 'version-change' };

/** The subject of a problem that is a symptom, because version skew has kept its daemon from starting. */
export const FAILED_FOR_SKEW = 'version-skew';
