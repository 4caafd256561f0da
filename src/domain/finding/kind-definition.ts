/** What each kind of finding must declare about itself, in its family's file in `kinds`. */
import type { CheckId } from './check-ids.ts';
import type { ProblemTraits, RunEffect } from './problem-traits.ts';
import type { RefusalCode } from './refusal-codes.ts';

export interface FindingTraits {
  /** The check that the finding belongs to, if any. */
  readonly check: CheckId | null;
  /** The finding says that something could not be determined, so its check is unknown rather than failed. */
  readonly inconclusive?: true;
  /**
   * - `root-cause`: a possible root cause of a member being offline.
   * - `trouble`: never the root cause, but warrants an incident while its member is down.
   * - `advisory`: a note about a host or about work in progress, which alone warrants no incident.
   */
  readonly role: 'root-cause' | 'trouble' | 'advisory';
  /**
   * Whether a starting LXD would fail, wait for other members, refresh itself or change the database: on any member,
   * only on the finding's own, or only on the others. Null if it would not, or if `guardStart` tests the underlying fact itself.
   */
  readonly startHazard: { readonly on: 'any' | 'own' | 'others'; readonly refusal: RefusalCode } | null;
  /** If set, database changes are refused with this code while the finding is present. */
  readonly refusal?: RefusalCode;
  /**
   * The finding must be resolved before a version change, because the change would not fix it or cannot be assessed
   * while it is present.
   */
  readonly blocksVersionChange?: true;
  /**
   * `always`: monitoring reports the finding even at `info` severity, because it sets the stage for an outage. `never`:
   * monitoring posts no warning, because it reflects deliberate work on the cluster.
   * `urgent`: monitoring reports it even
   * during a run, because no run causes it and the damage grows with every write.
   * `note`: at `info` severity, monitoring posts it once, however often it comes and goes.
   */
  readonly watch?: 'always' | 'never' | 'urgent' | 'note';
  /** The finding is expected while a rolling refresh is in progress. */
  readonly rolling?: true;
  /** The cluster counts as unhealthy while the finding is present, even if every member is online. */
  readonly unhealthy?: true;
  /** The problem is beyond Lockstep's reach, so no recovery is offered. */
  readonly recoverable?: false;
  /**
   * LXD is not affected, so the finding fails no check and has the severity `info`. It still counts as a warning on
   * cards and for the cluster's health, because every run would be refused.
   */
  readonly blocksRuns?: true;
  /** The finding is listed before all others of its severity, and before those with a lower precedence. */
  readonly precedence?: 1 | 2;
}

/** The functions are for what depends on a finding's params. Most kinds need none of them. */
export interface KindDefinition<Params> extends FindingTraits {
  readonly problem: ProblemTraits;
  /** Refines `check`. */
  readonly findCheck?: (says: Params) => CheckId | null;
  /** Returns a second check that the finding fails, because it names that as its cause. */
  readonly findNamedCause?: (says: Params) => CheckId | null;
  /** Returns the earliest check whose failure the finding explains, if that can differ from its own check. */
  readonly findExplainedCheck?: (says: Params) => CheckId | null;
  /** Whether the finding goes on the record of problems. By default, it does. */
  readonly isProblem?: (says: Params) => boolean;
  /** Returns what tells this problem from others of its kind on the same member. */
  readonly findSubject?: (says: Params) => string | null;
  /** Returns a number that grows by one when the problem gets worse. */
  readonly measureExtent?: (says: Params, member: string | null) => number;
  /** Refines `problem.causedBy`. */
  readonly findRunEffect?: (says: Params) => RunEffect | null;
  /** Whether it is version skew that a recovery corrects, or something that a recovery deals with as it goes. */
  readonly suggestsRecovery?: (says: Params) => boolean;
  /** Whether only clients are affected. The finding is then no root cause, and blocks no version change. */
  readonly affectsOnlyClients?: (says: Params) => boolean;
  /**
   * Whether an instance runs twice, or the member that has its record would start a second copy or the wrong disk. Only
   * an operator can end that, and no run may move or start instances until then.
   */
  readonly risksSecondCopy?: (says: Params) => boolean;
}

/** `Params` maps each kind of a family to its params, so the compiler reports a kind without a definition. */
export type KindTable<Params> = { readonly [K in keyof Params]: KindDefinition<Params[K]> };
