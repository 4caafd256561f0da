/** Output and prompts of `lockstep trust`. `path` is the path of known_hosts. */
export const TRUST_MESSAGES = {
  untrustedJumpHost: (host: string) =>
    `The members behind the jump host ${host} cannot be scanned until it is trusted.`,
  nothingToAdd: (path: string) => `Nothing to add: all presented keys are already in ${path}. Next: lockstep doctor`,
  compare: () =>
    'Verify each fingerprint by running this on the host itself: ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub',
  ask: (keys: number, path: string) => `Add ${keys} new ${keys === 1 ? 'key' : 'keys'} to ${path}? (yes or no)`,
  /** `error` is the write error, or null if the user declined. */
  notWritten: (error: string | null) => `Nothing was written${error === null ? '.' : `: ${error}`}`,
  written: (keys: number, path: string) =>
    `Wrote ${keys} ${keys === 1 ? 'key' : 'keys'} to ${path}. Next: lockstep doctor`,
  known: () => '(already trusted)',
  newKey: () => '(new)',
  changed: (line: number) => `(CHANGED: known_hosts has a different key on line ${line})`,
  revoked: (line: number) => `(REVOKED on line ${line} of known_hosts)`,
  unreadable: (path: string, detail: string) => `Cannot read ${path} (${detail}).`,
  notAdded: (removeCommand: string) =>
    `  Not added. If the host really was reinstalled, run ${removeCommand} and try again.`,
} as const;

export const KNOWN_HOSTS_WRITE_ERRORS = {
  unwritable: (path: string, detail: string) => `Cannot write ${path} (${detail})`,
  utf16: (path: string) => `${path} is encoded as UTF-16. Convert it to UTF-8 first.`,
  invalidEntry: (name: string) => `invalid host or key for known_hosts: ${JSON.stringify(name)}`,
  /** `type` is the type of the conflicting key on that line, or null if the line revokes the key being added. */
  conflict: (path: string, line: number, name: string, type: string | null) =>
    `${path}:${line} ${type === null ? 'revokes this key' : `has a different ${type} key`} for ${name}. ` +
    `If the host really was reinstalled, run ssh-keygen -R '${name}' -f '${path}' first.`,
} as const;
