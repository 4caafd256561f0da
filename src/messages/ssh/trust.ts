/** What `lockstep trust` says and asks. `path`: of known_hosts. */
export const TRUST_MESSAGES = {
  untrustedJumpHost: (host: string) => `The members behind ${host} can't be asked before it is trusted.`,
  nothingToAdd: (path: string) => `Nothing to add: ${path} has every key that was shown. Next: lockstep doctor`,
  compare: () =>
    'Compare each fingerprint with what the host itself says: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub',
  ask: (keys: number, path: string) => `Add ${keys} new ${keys === 1 ? 'key' : 'keys'} to ${path}? (yes or no)`,
  /** `why`: null where the answer was no. */
  notWritten: (error: string | null) => `Nothing was written${error === null ? '.' : `: ${error}`}`,
  written: (keys: number, path: string) =>
    `Wrote ${keys} ${keys === 1 ? 'key' : 'keys'} to ${path}. Next: lockstep doctor`,
  known: () => '(known already)',
  newKey: () => '(new)',
  changed: (line: number) => `(CHANGED: line ${line} of the file has another key)`,
  revoked: (line: number) => `(REVOKED at line ${line} of the file)`,
  unreadable: (path: string, detail: string) => `${path} can't be read (${detail}).`,
  notAdded: (removeCommand: string) =>
    `  Not added. If the host was really reinstalled, run ${removeCommand} and try again.`,
} as const;

export const KNOWN_HOSTS_WRITE_ERRORS = {
  unwritable: (path: string, detail: string) => `${path} can't be written (${detail})`,
  utf16: (path: string) => `${path} was saved as UTF-16. Save it as UTF-8 first.`,
  invalidEntry: (name: string) => `not a host and key that known_hosts can hold: ${JSON.stringify(name)}`,
  /** `type`: of another key that stands there; null where this one is revoked. */
  conflict: (path: string, line: number, name: string, type: string | null) =>
    `${path}:${line} ${type === null ? 'revokes this key' : `has another ${type} key`} for ${name}. ` +
    `If the host was really reinstalled, run ssh-keygen -R '${name}' -f '${path}' first.`,
} as const;
