/** What became of a step, in one line. */
import type { StepSays } from '../../domain/message-params/step.ts';
import { laterWords } from '../later.ts';
import { reasonInWords } from './reasons.ts';

export function stepWords(says: StepSays): string {
  switch (says.code) {
    case 'answer':
      return answerWords(says);
    case 'exit':
      return `exit code ${says.exit}`;
    case 'cut-off':
      return 'cut off by its time limit';
    case 'signal':
      return `the command was ended by ${says.signal}`;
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
      return `the host key is ${says.reason}`;
    case 'not-sent':
      return `${stepWords(says.why)}; nothing was sent`;
    case 'look':
      return says.found;
    case 'look-exit':
      return `the look ended with exit code ${says.exit}`;
    case 'unseen':
      return 'not looked';
    case 'looked':
      return `Looked: ${stepWords(says.look)}`;
    case 'looked-in-vain':
      return `A look did not tell: ${stepWords(says.look)}`;
    case 'attempts':
      return `not done after ${says.attempts} attempts`;
    case 'word':
      return `taken as done by ${says.by}`;
    case 'text':
      return says.text;
    default:
      return laterWords(says);
  }
}

/** `the disk may be full (reason=write)`: words for people, and the text's own for whoever looks into it. */
function answerWords({ status, values }: Extract<StepSays, { readonly code: 'answer' }>): string {
  const details = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  const words = reasonInWords(values['reason'] ?? '');
  return words === null ? [status, ...details].join(' ') : `${words} (${details.join(' ')})`;
}
