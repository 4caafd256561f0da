/** Applies `--as`, which only a simulated cluster accepts. */
import { formatNameIgnored } from '../../messages/cli/console.ts';
import { printStderr } from '../shared/usage-error.ts';

interface Circumstances {
  readonly login: string;
  readonly isSimulated: boolean;
}

/** Returns the self-declared name if it applies. Otherwise the user is their login, and is told so. */
export function acceptName(as: string | undefined, { login, isSimulated }: Circumstances): string | undefined {
  if (isSimulated) return as;
  if (as !== undefined && as !== login) printStderr(`lockstep: warning: ${formatNameIgnored(as, login)}`);
  return undefined;
}
