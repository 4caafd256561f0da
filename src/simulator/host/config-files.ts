/**
 * Writes the files that Lockstep needs to connect to the simulator, all in the simulator's directory: the client key,
 * the host keys, known_hosts and clusters.yaml. Keys are generated once and reused, so the cluster keeps its identity
 * across restarts.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { writeAtomic } from './files.ts';
import type { SimulatorLayout } from './layout.ts';

export interface MemberEndpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

interface KeyPair {
  /** The private key in OpenSSH format. */
  readonly private: string;
  /** The public key, as `ssh-ed25519 AAAA…`. */
  readonly public: string;
}

/** ssh2 1.17 cannot parse about 1 in 250 of the keys that it generates, so this function retries until a key parses. */
function generateKeyPair(): KeyPair {
  for (;;) {
    const keyPair = ssh2.utils.generateKeyPairSync('ed25519', { comment: 'rehearsal' });
    if (!(ssh2.utils.parseKey(keyPair.private) instanceof Error)) return keyPair;
  }
}

export function ensureKey(layout: SimulatorLayout, name: string): KeyPair {
  mkdirSync(layout.keys, { recursive: true, mode: 0o700 });
  const path = join(layout.keys, name);
  if (!existsSync(path)) {
    const keyPair = generateKeyPair();
    writeFileSync(`${path}.pub`, `${keyPair.public}\n`);
    writeFileSync(path, keyPair.private, { mode: 0o600 });
  }
  return { private: readFileSync(path, 'utf8'), public: readFileSync(`${path}.pub`, 'utf8').trim() };
}

/** `changed` names the members whose known_hosts entry should differ from the key that they present. */
export function writeKnownHosts(
  layout: SimulatorLayout,
  endpoints: readonly MemberEndpoint[],
  changed: ReadonlySet<string>,
): void {
  const lines = endpoints.map((endpoint) => {
    const key = ensureKey(layout, changed.has(endpoint.name) ? `${endpoint.name}-before` : endpoint.name);
    const [type = '', blob = ''] = key.public.split(' ');
    return `[${endpoint.host}]:${String(endpoint.port)} ${type} ${blob}\n`;
  });
  writeAtomic(layout.knownHosts, lines.join(''), 0o644);
}

/**
 * Writes clusters.yaml. The current OS user is an operator too, so that a new user can try the commands. Requesters
 * cannot approve their own plans, and carol has break-glass access.
 */
export function writeClustersConfig(
  layout: SimulatorLayout,
  cluster: string,
  endpoints: readonly MemberEndpoint[],
  description: string,
): void {
  const user = userInfo().username;
  const currentUser = /^[A-Za-z0-9][A-Za-z0-9._-]*$/.test(user) && user !== 'alice' ? [`console:${user}`] : [];
  const members = endpoints.map(
    ({ name, host, port }) => `      - {name: ${name}, host: ${host}, port: ${String(port)}}\n`,
  );
  const text = `# Written by the rehearsal; members are simulated and listen on this machine alone.
clusters:
  ${cluster}:
    description: ${JSON.stringify(description)}
    members:
${members.join('')}    ssh:
      user: ops
      key: ${JSON.stringify(layout.clientKey)}
      knownHosts: ${JSON.stringify(layout.knownHosts)}
      sudo: true
      timeout: 3s
    roles:
      viewers: ["*"]
      operators: [${['console:alice', ...currentUser].join(', ')}]
      approvers: [console:bob]
    approvals: {breakGlass: [console:carol]}
`;
  writeAtomic(layout.config, text, 0o644);
}
