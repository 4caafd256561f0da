/**
 * What an exec's outcome says about reaching a member. Owns the mapping alone. A member that can't be reached is data: the words
 * that say why go into the observation, clipped, and stay hostile.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { Reach } from '../domain/observation/observation.ts';
import { clipText, decodeText } from '../lxd/parse/bytes.ts';
import { isSudoRefusal } from '../lxd/parse/sudo.ts';
import type { ExecOutcome } from '../ports/transport.ts';
import { UNREAD } from '../messages/unread.ts';

/** Null when the text ran to its end and its output is to be read. */
export function reachOf(outcome: ExecOutcome): Reach | null {
  switch (outcome.kind) {
    case 'exited':
      return reachOfExit(outcome);
    case 'signalled':
      return { kind: 'lost', text: UNREAD.signalled(clipText(outcome.signal)) };
    case 'timed-out':
      return { kind: 'timed-out', text: UNREAD.timedOut() };
    case 'lost':
      return { kind: 'lost', text: clipText(outcome.reason) };
    case 'host-key-refused':
      return { kind: 'host-key-refused', reason: outcome.reason, text: clipText(outcome.text) };
    case 'auth-failed':
      return { kind: 'auth-failed', text: clipText(outcome.text) };
    case 'unreachable':
      return { kind: outcome.isBusy === true ? 'busy' : 'unreachable', text: clipText(outcome.reason) };
    default:
      return assertNever(outcome);
  }
}

function reachOfExit(outcome: Extract<ExecOutcome, { kind: 'exited' }>): Reach | null {
  const stderr = decodeText(outcome.stderr.subarray(0, 16_384));
  if (outcome.code !== 0 && (isSudoRefusal(stderr) || isLastWordOfSudo(outcome, stderr))) {
    return { kind: 'sudo-refused', text: clipText(stderr) };
  }
  if (outcome.truncated) return { kind: 'garbled', text: UNREAD.tooLong() };
  // A probe always has an answer; without one the text never ran, and what was said instead is the reason.
  if (outcome.code === 0 && (outcome.stdout.length > 0 || stderr === '')) return null;
  const said = clipText(stderr) || clipText(decodeText(outcome.stdout.subarray(0, 2000)));
  return { kind: 'garbled', text: `exit code ${String(outcome.code)}${said === '' ? '' : `: ${said}`}` };
}

/**
 * Sudo is asked to speak English, but something in its place may not pass that on. A probe that ran has an answer: where there is none
 * and sudo spoke last, it ran nothing, in whatever language it says so. That it can't resolve its host is a mere warning.
 */
function isLastWordOfSudo({ code, stdout }: Extract<ExecOutcome, { kind: 'exited' }>, stderr: string): boolean {
  return code === 1 && stdout.length === 0 && /(?:^|\n)sudo(?:-rs)?: (?!unable to resolve host)[^\n]+\s*$/.test(stderr);
}
