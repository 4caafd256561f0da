/** Errors about the configuration files and the files they refer to: keys, known_hosts and secrets. */
import type { Hint } from '../../text/hint.ts';

const UNREADABLE_REASONS: Readonly<Record<string, string>> = {
  'no-regular-file': 'it is not a regular file',
  'too-large': 'it is larger than 1 MiB',
  'not-ours': 'permission denied',
};

/** `reason` is a key of `UNREADABLE_REASONS`, or a system error code that is shown unchanged. */
function formatReadError(reason: string): string {
  return UNREADABLE_REASONS[reason] ?? reason;
}

function formatMissingFile(reason: string | null): string {
  return reason === null ? 'File not found.' : `Cannot read the file (${formatReadError(reason)}).`;
}

/** Another permission does not help if the path names the wrong thing. */
const UNREADABLE_ADVICE: Readonly<Record<string, string>> = {
  'no-regular-file': 'Use a regular file',
  'too-large': 'Check that this is the right file and make it smaller',
};

function formatAdvice(reason: string, otherwise = 'Make it readable'): string {
  return UNREADABLE_ADVICE[reason] ?? otherwise;
}

/** In these messages, `reason` is the reason a file cannot be read, or null if the file does not exist. */
export const CONFIG_FILE_ERRORS = {
  env: (reason: string | null): Hint => ({
    text: formatMissingFile(reason),
    next: `${reason === null ? 'Copy .env.example to this path' : formatAdvice(reason)}, or correct the path.`,
  }),
  clusters: (reason: string | null): Hint => ({
    text: formatMissingFile(reason),
    next: `${reason === null ? 'Create it with "lockstep init USER@MEMBER"' : formatAdvice(reason)}, or select another file with --config or LOCKSTEP_CONFIG.`,
  }),
  encoding: (file: string): Hint => ({
    text: `${file} is not encoded as UTF-8.`,
    next: 'Save the file as UTF-8.',
  }),
  knownHosts: (path: string, reason: string): Hint => ({
    text: `Cannot read ${path} (${formatReadError(reason)}).`,
    next: 'Specify a file in known_hosts format that this user can read.',
  }),
  sshConfig: (path: string, reason: string | null): Hint => ({
    text: reason === null ? `${path} does not exist.` : `Cannot read ${path} (${formatReadError(reason)}).`,
    next: 'Specify a file in ssh_config format that this user can read, or remove the key to use ~/.ssh/config.',
  }),
  keyUnreadable: (path: string, reason: string): Hint => ({
    text: `Cannot read the key file ${path} (${formatReadError(reason)}).`,
    next: 'Specify a regular file that contains the private key.',
  }),

  duplicateSecret: (name: string, by: 'value' | 'systemd'): Hint => ({
    text: by === 'value' ? `${name} is also set directly.` : `${name} is also provided as a systemd credential.`,
    next: 'Provide the secret in only one way.',
  }),
  secretUnreadable: (path: string, reason: string | null, variable: string): Hint => ({
    text: `The file ${path} ${reason === null ? 'does not exist' : `cannot be read (${formatReadError(reason)})`}.`,
    next: `Specify the file that contains the secret, or remove ${variable}.`,
  }),
  credentialUnreadable: (reason: string): Hint => ({
    text: `This credential cannot be read (${formatReadError(reason)}) and is ignored.`,
    next: `${formatAdvice(reason, 'Fix the owner and permissions of the credential file')}.`,
  }),
} as const;

/**
 * Reports a file or directory that other users can write to. `people` lists the group's members, or is null if they
 * are unknown.
 */
export function formatWritableByOthers(
  path: string,
  isFile: boolean,
  who: 'everybody' | { readonly group: string; readonly people: readonly string[] | null },
): Hint {
  const action = isFile ? `modify ${path}` : `replace files in ${path}`;
  const consequence = 'which gives them control over the clusters';
  if (who === 'everybody') {
    return { text: `All users on this machine can ${action}, ${consequence}.`, next: `Run chmod o-w '${path}'` };
  }
  const { group, people } = who;
  return {
    text: `Members of the group ${group} (${formatGroupMembers(people)}) can ${action}, ${consequence}.`,
    next: `If this is not intended, run chmod g-w '${path}'`,
  };
}

function formatGroupMembers(people: readonly string[] | null): string {
  if (people === null) return 'membership unknown';
  return people.length > 3 ? `${people.slice(0, 3).join(', ')} and others` : people.join(', ');
}
