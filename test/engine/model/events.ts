/**
 * The event log of the model-based tests: every store change and every script sent to a member, in order. The
 * invariants are checked against this log only, never against what the engine reports about itself.
 */
import type { MemberName, RunId } from '../../../src/domain/common/ids.ts';
import type { Run, RunState } from '../../../src/domain/run/run.ts';
import type { NewTimelineEntry } from '../../../src/domain/timeline/timeline.ts';

/** The actual state of a member, regardless of what a probe reported. */
interface ActualMemberState {
  readonly name: MemberName;
  readonly serves: boolean;
  readonly row: number;
  readonly patch: boolean;
}

export type Event =
  /**
   * A run was created (`from` is null) or its state was written. `entries` holds the run's timeline entries from the
   * same commit.
   */
  | {
      readonly kind: 'state';
      readonly run: RunId;
      readonly from: RunState | null;
      readonly to: RunState;
      readonly after: Run;
      readonly entries: readonly NewTimelineEntry[];
    }
  | { readonly kind: 'intent'; readonly run: RunId; readonly step: string }
  | { readonly kind: 'abort-asked'; readonly run: RunId }
  /**
   * A step's script was sent to a member. `step` is `kind@member`. `ran` is false if the connection failed. `heldBy` is
   * the owner of the member's unexpired lock.
   */
  | {
      readonly kind: 'exec';
      readonly run: RunId;
      readonly step: string;
      readonly ran: boolean;
      readonly heldBy: string | null;
    }
  /** A postcondition check. If `early` is set, the step may still take effect, so a negative result is inconclusive. */
  | { readonly kind: 'look'; readonly step: string; readonly verdict: string; readonly early: boolean }
  /** The engine or the `recover` command probed all members. The other fields hold the actual state at that time. */
  | {
      readonly kind: 'probe';
      readonly by: 'engine' | 'recover';
      readonly members: readonly ActualMemberState[];
      readonly healingS: number;
      readonly facts: string;
    }
  /** This installation wrote lock files for the run on members that had no unexpired lock of that run. */
  | { readonly kind: 'acquired'; readonly run: RunId }
  | { readonly kind: 'reapproved'; readonly run: RunId; readonly by: string; readonly isBreakGlass: boolean }
  /** The configuration that applies from this event on. */
  | { readonly kind: 'config'; readonly approvers: readonly string[]; readonly isWindowOpen: boolean }
  /**
   * The store was restored from a backup. The events after that backup are removed from this log and checked
   * separately.
   */
  | { readonly kind: 'restored' }
  /** A new Lockstep process replaced the previous one. */
  | { readonly kind: 'process'; readonly codeVersion: string };
