/**
 * Maps the outcome of an exec to a member's reachability. An unreachable member is a normal result, not an exception.
 * The error text is truncated and stored in the observation, and remains untrusted.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { FailedReach } from '../domain/observation/observation.ts';
import { clipText, decodeText } from '../lxd/parse/bytes.ts';
import { parseProgress } from '../lxd/parse/frame.ts';
import { isSudoRefusal } from '../lxd/parse/sudo.ts';
import type { ExecOutcome } from '../ports/transport.ts';
import { PROBE_READ_ERRORS } from '../messages/probe-errors.ts';

/** How dash, bash, sudo, sudo-rs and zsh report that `lockstep-member` does not exist. */
const PROGRAM_NOT_FOUND =
  /lockstep-member'?: (?:(?:command )?not found|no such file)|(?:not found|no such file or directory): \S*lockstep-member/i;
/** `lockstep-member` rejects a request with this exit code, and with a line that starts with its name. */
const PROGRAM_USAGE_EXIT = 64;
const PROGRAM_ERROR = /^lockstep-member: /m;

/** Returns why the exec failed, or null if the script completed and its output can be parsed. */
export function classifyExecFailure(outcome: ExecOutcome): FailedReach | null {
  switch (outcome.kind) {
    case 'exited':
      return classifyExit(outcome);
    case 'signalled':
      return { kind: 'lost', text: PROBE_READ_ERRORS.killed(clipText(outcome.signal)) };
    case 'timed-out':
      if (outcome.isLoggedIn !== true) return { kind: 'timed-out', text: PROBE_READ_ERRORS.timedOut() };
      return { kind: 'slow', text: PROBE_READ_ERRORS.timedOut(parseProgress(outcome.stdout).text) };
    case 'lost':
      return { kind: 'lost', text: clipText(outcome.reason) };
    case 'host-key-refused':
      return { kind: 'host-key-refused', reason: outcome.reason, text: clipText(outcome.text) };
    case 'auth-failed':
      return { kind: 'auth-failed', text: clipText(outcome.text) };
    case 'unreachable':
      if (outcome.isBusy === true) return { kind: 'busy', text: clipText(outcome.reason) };
      return { kind: 'unreachable', text: clipText(outcome.reason), ...(outcome.sign && { sign: outcome.sign }) };
    default:
      return assertNever(outcome);
  }
}

function classifyExit(outcome: Extract<ExecOutcome, { kind: 'exited' }>): FailedReach | null {
  const stderr = decodeText(outcome.stderr.subarray(0, 16_384));
  const ranNothing = outcome.code !== 0 && outcome.stdout.length === 0;
  // Checked first, because sudo reports a missing program in the same form as a refusal.
  if (ranNothing && PROGRAM_NOT_FOUND.test(stderr)) return { kind: 'program-missing', text: clipText(stderr) };
  if (outcome.code === PROGRAM_USAGE_EXIT && PROGRAM_ERROR.test(stderr)) {
    return { kind: 'program-refused', text: clipText(stderr) };
  }
  if (outcome.code !== 0 && (isSudoRefusal(stderr) || endsWithSudoError(outcome, stderr))) {
    return { kind: 'sudo-refused', text: clipText(stderr) };
  }
  if (outcome.truncated) return { kind: 'garbled', text: PROBE_READ_ERRORS.tooLong() };
  // A probe always prints output. If there is none, the script never ran, and stderr holds the reason.
  if (outcome.code === 0 && (outcome.stdout.length > 0 || stderr === '')) return null;
  const output = clipText(stderr) || clipText(decodeText(outcome.stdout.subarray(0, 2000)));
  return { kind: 'garbled', text: `exit code ${String(outcome.code)}${output === '' ? '' : `: ${output}`}` };
}

/**
 * Detects a sudo refusal in any language. Lockstep asks sudo for English messages, but a wrapper around sudo may not
 * pass the locale setting on. If there is no probe output and the last line on stderr comes from sudo, then sudo ran
 * nothing. "unable to resolve host" is excluded because it is only a warning.
 */
function endsWithSudoError({ code, stdout }: Extract<ExecOutcome, { kind: 'exited' }>, stderr: string): boolean {
  return code === 1 && stdout.length === 0 && /(?:^|\n)sudo(?:-rs)?: (?!unable to resolve host)[^\n]+\s*$/.test(stderr);
}
