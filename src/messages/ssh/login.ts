/** Why a login or a host key was refused, with the next step. `label`: `m1 (10.0.0.1:22)`. */

/** What is offered: a key by its path, or an agent. */
type OfferedCredentials = { readonly keyPath: string | null };

export const SSH_LOGIN_ERRORS = {
  none: () => 'Neither a key nor the agent is configured. Set ssh.key, or ssh.agent: true.',
  noAgent: () =>
    'ssh.agent is true, but no agent is reachable: SSH_AUTH_SOCK is not set. Start ssh-agent, or set ssh.key.',
  agent: (label: string, detail: string) =>
    `The agent can't be used for ${label} (${detail}). Check that ssh-agent runs and holds the key (ssh-add -l).`,
  moreFactors: (label: string, username: string, factors: readonly string[]) =>
    `${label} took the key and wants a second factor (${factors.join(', ')}), which nobody is there to give. ` +
    `Let ${username} in with the key alone: in sshd_config there, Match User ${username} with AuthenticationMethods publickey.`,
  refused: (label: string, username: string, { keyPath }: OfferedCredentials) =>
    keyPath === null
      ? `${label} refused the keys of the agent for user ${username}. Load the right key with ssh-add.`
      : `${label} refused the key ${keyPath} for user ${username}. Add its public half to ~${username}/.ssh/authorized_keys there.`,
  insecureKey: (path: string, mode: string) =>
    `The key ${path} is open to others (mode ${mode}), so it is not used. Run chmod 600 '${path}'.`,
  encryptedKey: (path: string) =>
    `The key ${path} has a passphrase, and nobody is there to type it. Load it with ssh-add and set ssh.agent: true, ` +
    `or use a key without a passphrase (ssh-keygen -p -f '${path}').`,
  /** `said`: null where it holds none. */
  unusableKey: (path: string, detail: string | null) =>
    `${path} is not a usable private key (${detail ?? 'it holds no private key'}). If ssh takes it, ssh-keygen -p -f '${path}' writes it anew; else make one with ssh-keygen -t ed25519.`,
  noKey: (path: string) =>
    `The key ${path} does not exist. Make one with ssh-keygen -t ed25519 -f '${path}', or correct ssh.key.`,
  forbiddenKey: (path: string) => `The key ${path} can't be read by this user. Correct its owner and mode (600).`,
  unreadableKey: (path: string, detail: string) => `The key ${path} can't be read (${detail}).`,
} as const;

/** `known`: the path of known_hosts. `key`: the fingerprint that was presented. */
export const HOST_KEY_ERRORS = {
  noSharedType: (label: string, knownHostsPath: string, types: readonly string[], removeCommand: string) =>
    `${label} offers none of the host key types that ${knownHostsPath} has for it (${types.join(', ')}). ` +
    `If its keys were replaced, remove the old ones with ${removeCommand} and run lockstep trust.`,
  outdated: (label: string, offered: readonly string[]) =>
    `${label} proves its host key in an outdated way alone (${offered.join(', ')}; ssh-rsa is SHA-1), which is not ` +
    'accepted. Update its SSH server (OpenSSH 7.2 or later), or give it an Ed25519 host key',
  unknown: (label: string, knownHostsPath: string, key: string) =>
    `The host key of ${label} is not in ${knownHostsPath} (presented: ${key}). Compare it and run lockstep trust.`,
  withoutPort: (label: string, knownHostsPath: string, line: number, key: string) =>
    `The host key of ${label} stands at ${knownHostsPath}:${line} without its port, and so counts for port 22 alone ` +
    `(presented: ${key}). Compare it and run lockstep trust.`,
  damaged: (label: string, knownHostsPath: string, line: number, key: string) =>
    `The host key of ${label} can't be read at ${knownHostsPath}:${line}: that line is cut or damaged (presented: ` +
    `${key}). Remove the line, compare the key and run lockstep trust.`,
  changed: (label: string, knownHostsPath: string, line: number, key: string, removeCommand: string) =>
    `The host key of ${label} is not the one at ${knownHostsPath}:${line} (presented: ${key}). ` +
    `Someone may be listening in. If it was replaced, remove the old one with ${removeCommand} and run lockstep trust.`,
  revoked: (label: string, knownHostsPath: string, line: number, key: string) =>
    `The host key of ${label} is marked @revoked at ${knownHostsPath}:${line} (presented: ${key}).`,
  unreadable: (knownHostsPath: string, detail: string) =>
    `${knownHostsPath} can't be read (${detail}), so no host key can be trusted. Make it readable, or run lockstep trust to create it.`,
  /** Whoever may write it may stand between us and a member. */
  worldWritable: (knownHostsPath: string) =>
    `Everybody on this machine may change ${knownHostsPath}, so no host key in it is trusted. Run chmod o-w '${knownHostsPath}', and see whether its keys are the right ones.`,
} as const;
