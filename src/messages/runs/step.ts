/** What became of a step, in one line. */
import type { StepNote } from '../../domain/message-params/run-details.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { explainStepReason } from './reasons.ts';

export function formatStepNote(note: StepNote): string {
  switch (note.code) {
    case 'answer':
      return formatAnswerInFull(note);
    case 'exit':
      return `exit code ${note.exit}`;
    case 'cut-off':
      return 'cut off by its time limit';
    case 'signal':
      return `the command was ended by ${note.signal}`;
    case 'no-answer':
      return 'no answer in time';
    case 'connection-lost':
      return 'the connection was lost';
    case 'unreachable':
      return 'no connection';
    case 'login-refused':
      return 'SSH refused the login';
    case 'sudo-refused':
      return 'sudo refuses the login user';
    case 'host-key':
      return `the host key is ${note.reason}`;
    case 'not-sent':
      return `${formatStepNote(note.why)}; nothing was sent`;
    case 'look':
      return note.found;
    case 'look-exit':
      return `the look ended with exit code ${note.exit}`;
    case 'unseen':
      return 'not looked';
    case 'looked':
      return `Looked: ${formatStepNote(note.look)}`;
    case 'looked-in-vain':
      return `A look did not tell: ${formatStepNote(note.look)}`;
    case 'attempts':
      return `not done after ${note.attempts} attempts`;
    case 'word':
      return `taken as done by ${note.by}`;
    case 'text':
      return note.text;
    default:
      return formatUnknownCode(note);
  }
}

/** `the disk may be full (reason=write)`: words for people, and the text's own for whoever looks into it. */
function formatAnswerInFull({ status, values }: Extract<StepNote, { readonly code: 'answer' }>): string {
  const details = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  const explanation = explainStepReason(values['reason'] ?? '');
  return explanation === null ? [status, ...details].join(' ') : `${explanation} (${details.join(' ')})`;
}
