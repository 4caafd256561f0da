/**
 * What became of a step, as it is stored with its run: a code keeps its meaning, and its fields only grow. `src/messages/runs/step.ts`
 * makes the line of it.
 */
import type { Reach } from '../observation/observation.ts';

export type StepSays =
  /** The last line that the step's own text printed: how it ended, and values that are the member's own text. */
  | { readonly code: 'answer'; readonly status: string; readonly values: Readonly<Record<string, string>> }
  /** It ended without such a line. */
  | { readonly code: 'exit'; readonly exit: number }
  | {
      readonly code:
        | 'cut-off'
        | 'no-answer'
        | 'connection-lost'
        | 'unreachable'
        | 'login-refused'
        | 'sudo-refused'
        /** Nobody looked. */
        | 'unseen';
    }
  | { readonly code: 'signal'; readonly signal: string }
  | { readonly code: 'host-key'; readonly reason: Extract<Reach, { readonly kind: 'host-key-refused' }>['reason'] }
  /** Certainly nothing ran. */
  | { readonly code: 'not-sent'; readonly why: StepSays }
  /** A look at the member: what it found, or what came of it instead. */
  | { readonly code: 'look'; readonly found: 'done' | 'not-done' }
  | { readonly code: 'look-exit'; readonly exit: number }
  /** Its outcome was lost, and a look told it, or did not. */
  | { readonly code: 'looked' | 'looked-in-vain'; readonly look: StepSays }
  | { readonly code: 'attempts'; readonly attempts: number }
  /** A person's word, as described. */
  | { readonly code: 'word'; readonly by: string }
  /** As an older Lockstep wrote it. */
  | { readonly code: 'text'; readonly text: string };
