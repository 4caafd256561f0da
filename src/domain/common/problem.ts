/**
 * Errors in Lockstep itself or in a command given to it. Each has a code, a message and a next step. Refusals and
 * findings are separate types.
 */
import type { RichText } from './rich-text.ts';

export const PROBLEM_CODES = [
  'unknown-command',
  'unknown-cluster',
  'unknown-member',
  'unknown-option',
  'unknown-run',
  'ambiguous-run',
  'unknown-incident',
  'ambiguous-incident',
  'bad-argument',
  'missing-argument',
  'line-too-long',
  'control-characters',
  'empty',
  'not-allowed',
  'duplicate',
  'data-in-use',
  'data-unwritable',
  'data-full',
  'data-busy',
  'data-newer',
  'data-corrupt',
  'config-invalid',
  'no-service',
  'not-implemented-here',
  'ending',
  'too-many-commands',
  'internal',
] as const;
export type ProblemCode = (typeof PROBLEM_CODES)[number];

export interface Problem {
  readonly code: ProblemCode;
  /** The error message, one sentence. */
  readonly text: string;
  /** The next step for the user, as a command where possible. */
  readonly next: RichText;
}
