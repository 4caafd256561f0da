/** What is wrong with files that the configuration names, and with itself as files. */
import { shown } from '../../domain/common/shown.ts';
import type { Advice } from '../advice.ts';

const UNREADABLE: Readonly<Record<string, string>> = {
  'no-regular-file': 'it is not a regular file',
  'too-large': 'it is larger than 1 MiB',
  'not-ours': 'this user may not read it',
};

/** Why a file can't be read: one of ours, or the code of the system. */
function whyWords(why: string): string {
  return UNREADABLE[why] ?? why;
}

function missingWords(why: string | null): string {
  return why === null ? 'There is no such file.' : `It can't be read (${whyWords(why)}).`;
}

/** What people's programs call a file instead. */
function renameWords(beside: string, name: string): string {
  return `There is ${beside}: rename it to ${name}.`;
}

export interface Beside {
  readonly path: string;
  /** What it should be called. */
  readonly name: string;
}

/** `why`: null where there is no such file. */
export const FILE_FAULTS = {
  env: (why: string | null, beside: Beside | null): Advice => ({
    text: missingWords(why),
    next: beside === null ? 'Copy .env.example to it, or correct the path.' : renameWords(beside.path, beside.name),
  }),
  clusters: (why: string | null, beside: Beside | null): Advice => ({
    text: missingWords(why),
    next:
      beside === null
        ? 'Copy deploy/clusters.example.yaml there and fill it in, or name yours with --config or LOCKSTEP_CONFIG.'
        : renameWords(beside.path, beside.name),
  }),
  openTokens: (path: string): Advice => ({
    text: 'Others on this machine may read the tokens in this file.',
    next: `Run chmod 600 ${path}`,
  }),
  dataBelow: (written: string, path: string): Advice => ({
    text: `${shown(written)} is a folder below the one where Lockstep is started: from another one it finds none of its data.`,
    next: `Write ${path}.`,
  }),

  noKnownHosts: (path: string): Advice => ({
    text: `There is no ${path} yet: every member's host key will be refused.`,
    next: 'Run lockstep trust with the name of the cluster.',
  }),
  knownHosts: (path: string, why: string): Advice => ({
    text: `${path} can't be read (${whyWords(why)}).`,
    next: 'Name a file in the format of known_hosts that this user may read.',
  }),
  noLogin: (): Advice => ({
    text: 'Neither key nor agent is given.',
    next: 'Add key: with the path of a private key, or agent: true.',
  }),
  noAgent: (): Advice => ({
    text: 'No ssh-agent can be reached: SSH_AUTH_SOCK is not set.',
    next: 'Start ssh-agent and add the key, or write key: instead.',
  }),

  noKey: (path: string): Advice => ({
    text: `There is no key file ${path}.`,
    next: 'Name the private key, or make one with ssh-keygen -t ed25519.',
  }),
  keyUnreadable: (path: string, why: string): Advice => ({
    text: `The key file ${path} can't be read (${whyWords(why)}).`,
    next: 'Name the private key, a regular file.',
  }),
  keyNotOurs: (path: string): Advice => ({
    text: `The key file ${path} may not be read by this user.`,
    next: 'chown it to the user who runs Lockstep.',
  }),
  keyOpen: (path: string, mode: number): Advice => ({
    text: `The key file ${path} may be read by others (mode ${mode.toString(8).padStart(4, '0')}).`,
    next: `Run chmod 600 ${path}`,
  }),
  keyPublic: (path: string): Advice => ({
    text: `${path} is a public key.`,
    next: 'Name the private key, the file without .pub.',
  }),
  keyNone: (path: string): Advice => ({
    text: `${path} holds no private key.`,
    next: 'Name the private key that ssh -i would take.',
  }),
  keyLocked: (path: string): Advice => ({
    text: `The key ${path} has a passphrase, and nobody is there to type it.`,
    next: 'Load it into ssh-agent and write agent: true in place of key:, or use a key without a passphrase.',
  }),

  secretTwice: (name: string, by: 'value' | 'systemd'): Advice => ({
    text: by === 'value' ? `${name} is set as well.` : `systemd hands over a credential ${name} as well.`,
    next: 'Keep one of the two.',
  }),
  secretUnread: (path: string, why: string | null, variable: string): Advice => ({
    text: `The file ${path} ${why === null ? 'is not there' : `can't be read (${whyWords(why)})`}.`,
    next: `Name the file that holds the secret, or remove ${variable}.`,
  }),
  secretEmpty: (path: string, variable: string): Advice => ({
    text: `The file ${path} is empty.`,
    next: `Write the secret into it, or remove ${variable}.`,
  }),
  secretOpen: (written: string, path: string): Advice => ({
    text: `Everybody on this machine may read the secret in ${written}.`,
    next: `Run chmod o-r '${path}'`,
  }),
  credentialUnread: (why: string): Advice => ({
    text: `This credential can't be read (${whyWords(why)}), and counts as none.`,
    next: 'Correct its owner and mode.',
  }),
} as const;

/** `people`: of the group, or null where nobody knows who is in it. */
export function writersAdvice(
  place: string,
  isFile: boolean,
  who: 'everybody' | { readonly group: string; readonly people: readonly string[] | null },
): Advice {
  const what = isFile ? `change ${place}` : `put other files into ${place}`;
  const so = 'and so decide what happens to the clusters';
  if (who === 'everybody') {
    return { text: `Everybody on this machine may ${what}, ${so}.`, next: `Run chmod o-w '${place}'` };
  }
  const { group, people } = who;
  return {
    text: `The group ${group} (${peopleWords(people)}) may ${what}, ${so}.`,
    next: `If it is not meant to, run chmod g-w '${place}'`,
  };
}

function peopleWords(people: readonly string[] | null): string {
  if (people === null) return 'nobody here knows who is in it';
  return people.length > 3 ? `${people.slice(0, 3).join(', ')} and others` : people.join(', ');
}
