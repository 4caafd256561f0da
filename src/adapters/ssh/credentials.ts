/**
 * Turns the configured key or agent into what the login offers. Owns the refusals that OpenSSH makes too (a key that others
 * can read, a key with a passphrase and nobody to type it), each with the next step. A parsed key is kept per file.
 */
import ssh2, { type AnyAuthMethod, type AgentAuthMethod, type ParsedKey, type PublicKeyAuthMethod } from 'ssh2';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { SshSettings } from '../../domain/observation/cluster.ts';
import { type Result, err, ok } from '../../domain/common/result.ts';
import { LOGIN_FAULTS } from '../../messages/ssh/login.ts';
import { type ConnectFailure, authFailed } from './connect-failure.ts';
import { parsePrivateKey } from './private-key.ts';
import { messageOf, propertyOf } from './remote-text.ts';
import { type FileContent, createCachedReader } from './stat-cache.ts';

export interface Credentials {
  /** Login methods for one user, in the order in which they are tried. Never `none`: it would cost a round trip. */
  methodsFor(username: string): AnyAuthMethod[];
  /** Path of the key, or null for an agent. */
  readonly keyPath: string | null;
}

export type LoadCredentials = (ssh: SshSettings) => Promise<Result<Credentials, ConnectFailure>>;

type KeyFile =
  | { readonly kind: 'usable'; readonly key: ParsedKey }
  | { readonly kind: 'too-open'; readonly mode: string }
  | { readonly kind: 'passphrase' }
  | { readonly kind: 'unusable'; readonly reason: string | null };

/** `agentSocket` is the path in SSH_AUTH_SOCK, or null. */
export function createCredentialsLoader(agentSocket: string | null): LoadCredentials {
  const readKey = createCachedReader(parseKeyFile);
  return async (ssh) => {
    if (ssh.keyPath !== null) return keyCredentials(ssh.keyPath, readKey);
    if (!ssh.agent) return err(authFailed(LOGIN_FAULTS.none()));
    if (agentSocket === null || agentSocket === '') return err(authFailed(LOGIN_FAULTS.noAgent()));
    return ok(agentCredentials(agentSocket));
  };
}

function agentCredentials(agentSocket: string): Credentials {
  const agent = ssh2.createAgent(agentSocket);
  return {
    methodsFor: (username) => [{ type: 'agent', username, agent } satisfies AgentAuthMethod],
    keyPath: null,
  };
}

async function keyCredentials(
  path: string,
  readKey: (path: string) => Promise<KeyFile>,
): Promise<Result<Credentials, ConnectFailure>> {
  let file: KeyFile;
  try {
    file = await readKey(path);
  } catch (error) {
    return err(authFailed(unreadableKeyText(path, error)));
  }
  switch (file.kind) {
    case 'usable': {
      const { key } = file;
      return ok({
        methodsFor: (username) => [{ type: 'publickey', username, key } satisfies PublicKeyAuthMethod],
        keyPath: path,
      });
    }
    case 'too-open':
      return err(authFailed(LOGIN_FAULTS.openKey(path, file.mode)));
    case 'passphrase':
      return err(authFailed(LOGIN_FAULTS.lockedKey(path)));
    case 'unusable':
      return err(authFailed(LOGIN_FAULTS.unusableKey(path, file.reason)));
    default:
      return assertNever(file);
  }
}

function unreadableKeyText(path: string, error: unknown): string {
  const code = propertyOf(error, 'code');
  if (code === 'ENOENT') return LOGIN_FAULTS.noKey(path);
  return code === 'EACCES' ? LOGIN_FAULTS.forbiddenKey(path) : LOGIN_FAULTS.unreadKey(path, messageOf(error));
}

function parseKeyFile(content: FileContent): KeyFile {
  // As OpenSSH does: only for a file of ours; one that belongs to another user is that user's decision.
  const ours = content.uid === process.getuid?.();
  if (ours && (content.mode & 0o077) !== 0) return { kind: 'too-open', mode: `0${(content.mode & 0o777).toString(8)}` };
  const key = parsePrivateKey(content.bytes);
  if (key instanceof Error)
    return /passphrase|encrypted/i.test(key.message)
      ? { kind: 'passphrase' }
      : { kind: 'unusable', reason: messageOf(key) };
  if (!key.isPrivateKey()) return { kind: 'unusable', reason: null };
  return { kind: 'usable', key };
}
