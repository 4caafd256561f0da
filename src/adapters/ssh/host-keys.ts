/**
 * Asks a host for all its host keys, without logging in to it, for `lockstep trust`. Owns no decision: whether a key is to be
 * trusted is a person's word (`trust.ts`). Each key is taken only after the host proved that it holds the private half.
 */
import type { Duplex } from 'node:stream';
import ssh2, { type ServerHostKeyAlgorithm } from 'ssh2';
import type { SshSettings } from '../../domain/observation/cluster.ts';
import type { Timers } from '../../ports/system.ts';
import { CONNECT_FAULTS } from '../../messages/ssh/connect.ts';
import { HOST_KEY_ALGORITHMS, algorithmsWith } from './algorithms.ts';
import { orStopped } from '../../ports/abortable.ts';
import { stopReasonOf, withBound } from './timeout.ts';
import { type ConnectFailure, unreachable } from './connect-failure.ts';
import { hostKeyTypesIn } from './connection.ts';
import { type Connector, createConnector } from './connector.ts';
import { fingerprintOf, keyTypeOf } from './known-hosts.ts';
import { messageOf } from './remote-text.ts';

export interface ScanTarget {
  /** For texts, such as the member's name. */
  readonly label: string;
  readonly host: string;
  readonly port: number;
  /** The way there (`jump`, with the login for it) and `timeoutMs`. The host's own login is not used. */
  readonly ssh: SshSettings;
}

export interface PresentedHostKey {
  readonly keyType: string;
  /** Wire format. */
  readonly key: Buffer;
  /** `SHA256:…`, as OpenSSH prints it. */
  readonly fingerprint: string;
}

export type ScanResult =
  | { readonly kind: 'scanned'; readonly keys: readonly PresentedHostKey[] }
  | { readonly kind: 'failed'; readonly failure: ConnectFailure };

export interface ScanOptions {
  readonly timers: Timers;
  /** As for the transport; used only to log in to a jump host. */
  readonly agentSocket?: string | null;
}

export interface HostKeyScanner {
  /** Resolves, never rejects. Ends early at a key of which `isKnown` says so: the host is the right one, and no question is left. */
  scan(target: ScanTarget, isKnown?: (key: Buffer) => boolean): Promise<ScanResult>;
  close(): void;
}

/**
 * All hosts behind a bastion are asked over one connection to it. A host is asked for one key after the other, and only for those that
 * it has: each question is a connection without a login, and OpenSSH shuts out an address that makes many.
 */
export function createHostKeyScanner(options: ScanOptions): HostKeyScanner {
  const life = new AbortController();
  const connector = createConnector({
    timers: options.timers,
    agentSocket: options.agentSocket ?? null,
    keepaliveMs: 10_000,
    maxConcurrentConnects: 16,
    life: life.signal,
  });
  return {
    scan: (target, isKnown = () => false) =>
      withBound(options.timers, target.ssh.timeoutMs, life.signal, (signal) =>
        askInTurn({ connector, target, signal, isKnown }),
      ),
    close() {
      life.abort('closed');
      connector.close();
    },
  };
}

/** For one host. */
export async function scanHostKeys(target: ScanTarget, options: ScanOptions): Promise<ScanResult> {
  const scanner = createHostKeyScanner(options);
  try {
    return await scanner.scan(target);
  } finally {
    scanner.close();
  }
}

interface Question {
  readonly connector: Connector;
  readonly target: ScanTarget;
  readonly signal: AbortSignal;
  readonly isKnown: (key: Buffer) => boolean;
}

async function askInTurn({ connector, target, signal, isKnown }: Question): Promise<ScanResult> {
  const keys: PresentedHostKey[] = [];
  let offered: readonly string[] | null = null;
  for (const type of HOST_KEY_ALGORITHMS.values()) {
    if (offered !== null && !type.some((algorithm) => offered?.includes(algorithm))) continue;
    const answer = await presentedKey(connector, target, [...type], signal);
    if (answer === null) break;
    if ('failure' in answer) {
      if (keys.length === 0) return { kind: 'failed', failure: answer.failure };
      break;
    }
    offered = answer.offered;
    if (answer.key === null) continue;
    keys.push(answer.key);
    if (isKnown(answer.key.key)) break;
  }
  return keys.length > 0 ? { kind: 'scanned', keys } : { kind: 'failed', failure: silent(target, signal) };
}

function silent(target: ScanTarget, signal: AbortSignal): ConnectFailure {
  const label = `${target.label} (${target.host}:${target.port})`;
  return unreachable(
    stopReasonOf(signal) === null
      ? CONNECT_FAULTS.noKeyType(label)
      : CONNECT_FAULTS.within(CONNECT_FAULTS.noAnswer(label), target.ssh.timeoutMs),
  );
}

type Answer =
  /** `key`: null when the host has none of that type. `offered`: the algorithms that it has keys for. */
  { readonly key: PresentedHostKey | null; readonly offered: readonly string[] } | { readonly failure: ConnectFailure };

/** The host's key of one type; null when time was up. */
async function presentedKey(
  connector: Connector,
  target: ScanTarget,
  type: ServerHostKeyAlgorithm[],
  signal: AbortSignal,
): Promise<Answer | null> {
  const stream = await connector.openStream(target, target.ssh, signal);
  if (!stream.ok) return stopReasonOf(signal) === null ? { failure: stream.error } : null;
  const key = await orStopped(handshakeOnly(stream.value, type), signal);
  stream.value.destroy();
  return key ?? null;
}

function handshakeOnly(stream: Duplex, type: ServerHostKeyAlgorithm[]): Promise<Answer> {
  return new Promise((resolve) => {
    const client = new ssh2.Client();
    let presented: Buffer | null = null;
    let offered: readonly string[] = [];
    const fail = (reason: string): void => resolve({ failure: unreachable(reason) });
    client.on('error', (error: Error) => {
      if (error.message.includes('no matching host key format')) resolve({ key: null, offered });
      else fail(CONNECT_FAULTS.handshake(null, messageOf(error), true));
    });
    client.on('close', () => fail(CONNECT_FAULTS.closedDuring()));
    // Comes after the host's signature was verified, and before any login.
    client.on('handshake', () => {
      const keyType = presented === null ? undefined : keyTypeOf(presented);
      if (presented === null || keyType === undefined) fail(CONNECT_FAULTS.noKey());
      else resolve({ key: { keyType, key: presented, fingerprint: fingerprintOf(presented) }, offered });
      stream.destroy();
    });
    client.connect({
      sock: stream,
      username: 'none',
      authHandler: [],
      algorithms: algorithmsWith(type),
      readyTimeout: 0,
      debug: (line) => {
        offered = hostKeyTypesIn(line) ?? offered;
      },
      hostVerifier: (key: Buffer) => {
        presented = Buffer.from(key);
        return true;
      },
    });
  });
}
