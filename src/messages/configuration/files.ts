/** What is wrong with files that the configuration names, and with itself as files. */
import { quoteForError } from '../../domain/common/quoting.ts';
import type { Hint } from '../hint.ts';

const UNREADABLE_REASONS: Readonly<Record<string, string>> = {
  'no-regular-file': 'it is not a regular file',
  'too-large': 'it is larger than 1 MiB',
  'not-ours': 'this user may not read it',
};

/** Why a file can't be read: one of ours, or the code of the system. */
function formatReadError(reason: string): string {
  return UNREADABLE_REASONS[reason] ?? reason;
}

function formatMissingFile(reason: string | null): string {
  return reason === null ? 'There is no such file.' : `It can't be read (${formatReadError(reason)}).`;
}

/** What people's programs call a file instead. */
function formatRenameHint(similar: string, name: string): string {
  return `There is ${similar}: rename it to ${name}.`;
}

export interface SimilarFile {
  readonly path: string;
  /** What it should be called. */
  readonly name: string;
}

/** `why`: null where there is no such file. */
export const CONFIG_FILE_ERRORS = {
  env: (reason: string | null, similar: SimilarFile | null): Hint => ({
    text: formatMissingFile(reason),
    next:
      similar === null ? 'Copy .env.example to it, or correct the path.' : formatRenameHint(similar.path, similar.name),
  }),
  clusters: (reason: string | null, similar: SimilarFile | null): Hint => ({
    text: formatMissingFile(reason),
    next:
      similar === null
        ? 'Copy deploy/clusters.example.yaml there and fill it in, or name yours with --config or LOCKSTEP_CONFIG.'
        : formatRenameHint(similar.path, similar.name),
  }),
  tokensExposed: (path: string): Hint => ({
    text: 'Others on this machine may read the tokens in this file.',
    next: `Run chmod 600 ${path}`,
  }),
  relativeDataDir: (written: string, path: string): Hint => ({
    text: `${quoteForError(written)} is a folder below the one where Lockstep is started: from another one it finds none of its data.`,
    next: `Write ${path}.`,
  }),

  noKnownHosts: (path: string): Hint => ({
    text: `There is no ${path} yet: every member's host key will be refused.`,
    next: 'Run lockstep trust with the name of the cluster.',
  }),
  knownHosts: (path: string, reason: string): Hint => ({
    text: `${path} can't be read (${formatReadError(reason)}).`,
    next: 'Name a file in the format of known_hosts that this user may read.',
  }),
  noLogin: (): Hint => ({
    text: 'Neither key nor agent is given.',
    next: 'Add key: with the path of a private key, or agent: true.',
  }),
  noAgent: (): Hint => ({
    text: 'No ssh-agent can be reached: SSH_AUTH_SOCK is not set.',
    next: 'Start ssh-agent and add the key, or write key: instead.',
  }),

  noKey: (path: string): Hint => ({
    text: `There is no key file ${path}.`,
    next: 'Name the private key, or make one with ssh-keygen -t ed25519.',
  }),
  keyUnreadable: (path: string, reason: string): Hint => ({
    text: `The key file ${path} can't be read (${formatReadError(reason)}).`,
    next: 'Name the private key, a regular file.',
  }),
  keyPermissionDenied: (path: string): Hint => ({
    text: `The key file ${path} may not be read by this user.`,
    next: 'chown it to the user who runs Lockstep.',
  }),
  keyExposed: (path: string, mode: number): Hint => ({
    text: `The key file ${path} may be read by others (mode ${mode.toString(8).padStart(4, '0')}).`,
    next: `Run chmod 600 ${path}`,
  }),
  keyPublic: (path: string): Hint => ({
    text: `${path} is a public key.`,
    next: 'Name the private key, the file without .pub.',
  }),
  notAPrivateKey: (path: string): Hint => ({
    text: `${path} holds no private key.`,
    next: 'Name the private key that ssh -i would take.',
  }),
  keyHasPassphrase: (path: string): Hint => ({
    text: `The key ${path} has a passphrase, and nobody is there to type it.`,
    next: 'Load it into ssh-agent and write agent: true in place of key:, or use a key without a passphrase.',
  }),

  duplicateSecret: (name: string, by: 'value' | 'systemd'): Hint => ({
    text: by === 'value' ? `${name} is set as well.` : `systemd hands over a credential ${name} as well.`,
    next: 'Keep one of the two.',
  }),
  secretUnreadable: (path: string, reason: string | null, variable: string): Hint => ({
    text: `The file ${path} ${reason === null ? 'is not there' : `can't be read (${formatReadError(reason)})`}.`,
    next: `Name the file that holds the secret, or remove ${variable}.`,
  }),
  secretEmpty: (path: string, variable: string): Hint => ({
    text: `The file ${path} is empty.`,
    next: `Write the secret into it, or remove ${variable}.`,
  }),
  secretExposed: (written: string, path: string): Hint => ({
    text: `Everybody on this machine may read the secret in ${written}.`,
    next: `Run chmod o-r '${path}'`,
  }),
  credentialUnreadable: (reason: string): Hint => ({
    text: `This credential can't be read (${formatReadError(reason)}), and counts as none.`,
    next: 'Correct its owner and mode.',
  }),
} as const;

/** `people`: of the group, or null where nobody knows who is in it. */
export function formatWritableByOthers(
  path: string,
  isFile: boolean,
  who: 'everybody' | { readonly group: string; readonly people: readonly string[] | null },
): Hint {
  const action = isFile ? `change ${path}` : `put other files into ${path}`;
  const consequence = 'and so decide what happens to the clusters';
  if (who === 'everybody') {
    return { text: `Everybody on this machine may ${action}, ${consequence}.`, next: `Run chmod o-w '${path}'` };
  }
  const { group, people } = who;
  return {
    text: `The group ${group} (${formatGroupMembers(people)}) may ${action}, ${consequence}.`,
    next: `If it is not meant to, run chmod g-w '${path}'`,
  };
}

function formatGroupMembers(people: readonly string[] | null): string {
  if (people === null) return 'nobody here knows who is in it';
  return people.length > 3 ? `${people.slice(0, 3).join(', ')} and others` : people.join(', ');
}
