/** The result of a step. It is stored with the run, so a code must keep its meaning and fields may only be added. */
import type { Reachability } from '../observation/observation.ts';

export type StepNote =
  /** The result line that the step's script printed last: a status, and values that are untrusted member output. */
  | { readonly code: 'answer'; readonly status: string; readonly values: Readonly<Record<string, string>> }
  /** The script exited without printing a result line. */
  | { readonly code: 'exit'; readonly exit: number }
  | {
      readonly code:
        | 'cut-off'
        | 'no-answer'
        | 'connection-lost'
        | 'unreachable'
        | 'login-refused'
        | 'sudo-refused'
        /** The step's outcome was not checked. */
        | 'unseen';
    }
  | { readonly code: 'signal'; readonly signal: string }
  | {
      readonly code: 'host-key';
      readonly reason: Extract<Reachability, { readonly kind: 'host-key-refused' }>['reason'];
    }
  /** The script was not sent, so it certainly did not run. */
  | { readonly code: 'not-sent'; readonly why: StepNote }
  /** The result of a postcondition check. `look-exit` means that the check itself exited without a result. */
  | { readonly code: 'look'; readonly found: 'done' | 'not-done' }
  | { readonly code: 'look-exit'; readonly exit: number }
  /**
   * The step's outcome was lost, and a postcondition check determined it (`looked`) or was inconclusive
   * (`looked-in-vain`).
   */
  | { readonly code: 'looked' | 'looked-in-vain'; readonly look: StepNote }
  | { readonly code: 'attempts'; readonly attempts: number }
  /** The step was manually marked as done. `by` is the user's display name. */
  | { readonly code: 'word'; readonly by: string }
  /** A result that an older Lockstep version stored as text. */
  | { readonly code: 'text'; readonly text: string };
