/**
 * What earlier probes have found and no probe has seen end. It is the part of the record of problems that the diagnosis
 * reads. Times are epoch ms.
 */
import type { MemberName } from '../common/ids.ts';

/** A problem is a kind and a subject. Counts and wording are not part of its identity. */
export interface ProblemId<Kind extends string = string> {
  readonly kind: Kind;
  /** Null if it concerns the whole cluster. */
  readonly member: MemberName | null;
  /** An instance, pool, network, Ceph check, OVN database or log message. Untrusted member output. */
  readonly subject: string | null;
}

/** Only `cleared` means that it was repaired. `obsolete`: its subject exists, but the rule no longer applies to it. */
export type ProblemEnd = 'cleared' | 'member-removed' | 'deleted' | 'stopped' | 'obsolete';

/** An operator's decision to live with a warning. See `problems/acceptance.ts`. */
export interface Acceptance {
  readonly by: string;
  readonly reason: string;
  readonly at: number;
  readonly until: number | null;
  /** The least extent that the problem has had since, and whether it kept a member offline when it was accepted. */
  readonly extent: number;
  readonly wasAlert: boolean;
}

export interface KnownProblem<Kind extends string = string> extends ProblemId<Kind> {
  readonly severity: 'info' | 'warning' | 'critical';
  /** The short name of the finding that last showed it. */
  readonly title: string;
  /** When a probe first showed it. */
  readonly since: number;
  /** When a probe last showed it. Null if the last probe did. Otherwise its state is unknown, and it stays open. */
  readonly lastSeenAt: number | null;
  /** When a probe last showed it after one that did not. */
  readonly shownAgainAt?: number | undefined;
  /** The members that did not respond to the probe that last showed it. Its end does not depend on them. */
  readonly unseen: readonly MemberName[];
  readonly accepted?: Acceptance | undefined;
  /** See `measureExtent`. It includes `stoppedInstances`. */
  readonly extent: number;
  /** How many instances of its member have stopped while it kept that member from managing them. */
  readonly stoppedInstances?: number | undefined;
}

/** `changing`: it has no process, which an operation in progress may explain. See `InstanceImpact` for the others. */
export const INSTANCE_CONDITIONS = ['down', 'unknown', 'duplicated', 'unmanaged', 'changing'] as const;

export interface AffectedInstance {
  /** In the form of `RunningInstance.name`. */
  readonly name: string;
  readonly member: string;
  readonly condition: (typeof INSTANCE_CONDITIONS)[number];
  readonly since: number;
  /** It was still unaffected, or still running, at this time. Absent if that was not observed. */
  readonly after?: number | undefined;
}

/** Whether the instance has no process, or may have none. */
export function mayBeStopped({ condition }: Pick<AffectedInstance, 'condition'>): boolean {
  return condition === 'down' || condition === 'unknown' || condition === 'changing';
}

/** The sources that a working cluster need not have, or need not let Lockstep read. */
export const OPTIONAL_SOURCES = ['ceph', 'northbound', 'southbound', 'instances'] as const;
export type OptionalSource = (typeof OPTIONAL_SOURCES)[number];

/** An operation on instances that is in progress. The database does not have its age. */
export interface KnownOperation {
  readonly member: string;
  readonly id: string;
  /** When a probe first showed it. */
  readonly since: number;
}

export interface KnownLinks {
  readonly broken: number;
  readonly repairedAt?: number | undefined;
}

/** `name` is a process name, and `error` is from the daemon's log. Both are untrusted member output. */
export interface InstanceFailure {
  readonly name: string;
  readonly error: string;
}

export interface KnownPower {
  /** For each member whose processes or log the last probe has not read, the start of the last probe that has. */
  readonly unreadSince: Readonly<Record<string, number>>;
  /** The instances that have failed, and that no probe has seen running or deleted since. */
  readonly failures: readonly InstanceFailure[];
  /** The instances that run although they are recorded as stopped, and when a probe first showed that. */
  readonly recordedStopped: readonly { readonly name: string; readonly since: number }[];
}

export interface KnownProblems<Problem extends KnownProblem = KnownProblem> {
  readonly problems: readonly Problem[];
  /** The end of the last recorded probe. Absent in answers that Lockstep 0.6.0 or earlier has saved. */
  readonly probedAt?: number | undefined;
  readonly probeStartedAt?: number | undefined;
  readonly instances: readonly AffectedInstance[];
  /** The optional sources that have answered before. */
  readonly sources: readonly OptionalSource[];
  /** The last time at which a member is known to have been without the database. Absent if that is over a day ago. */
  readonly lastOutageAt?: number | undefined;
  /** How many links the last probe found broken, and when a probe last found fewer than the one before it. */
  readonly links?: KnownLinks | undefined;
  /** The instances that a probe has seen running, and none has seen stopped or deleted since. */
  readonly seenRunning?: readonly string[] | undefined;
  readonly power?: KnownPower | undefined;
  readonly operations?: readonly KnownOperation[] | undefined;
}

export function toProblemKey({ kind, member, subject }: ProblemId): string {
  return `${kind}${member === null ? '' : `@${member}`}${subject === null ? '' : `:${subject}`}`;
}

export function findKnownProblem(known: KnownProblems | undefined, id: ProblemId): KnownProblem | undefined {
  return known?.problems.find((one) => one.kind === id.kind && one.member === id.member && one.subject === id.subject);
}
