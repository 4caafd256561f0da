/**
 * Decides about the host key of one connection, failing closed. Owns the step from known_hosts entries to the algorithms that
 * we ask for and to the refusal that a person reads; parsing and verdicts are in `known-hosts.ts`.
 */
import type { ServerHostKeyAlgorithm } from 'ssh2';
import { assertNever } from '../../domain/common/assert-never.ts';
import { HOST_KEY_FAULTS } from '../../messages/ssh/login.ts';
import { HOST_KEY_ALGORITHMS, hostKeyAlgorithmsFor } from './algorithms.ts';
import { type ConnectFailure, hostKeyRefused, unreachable } from './connect-failure.ts';
import {
  type HostKeyVerdict,
  type KnownHosts,
  entriesFor,
  fingerprintOf,
  judgeHostKey,
  malformedFor,
} from './known-hosts.ts';

import { messageOf } from './remote-text.ts';

export interface HostCheck {
  /** What to ask the server for: the types that are known for this host, or all types when there is none. */
  readonly algorithms: ServerHostKeyAlgorithm[];
  /** For the handshake: true only for a known key. */
  verify(key: Buffer): boolean;
  /** Why the last key was refused, or null. */
  refusal(): ConnectFailure | null;
  /** The refusal for a server that offers none of the types asked for, but these. */
  noSharedType(offered: readonly string[]): ConnectFailure;
}

export interface CheckedHost {
  readonly host: string;
  readonly port: number;
  /** For the text of a refusal, such as `m1 (10.0.0.1:22)`. */
  readonly label: string;
}

export function createHostCheck(path: string, known: KnownHosts, checked: CheckedHost): HostCheck {
  const entries = entriesFor(known, checked.host, checked.port);
  const damaged = malformedFor(known, checked.host, checked.port);
  const plain = entries.filter((entry) => entry.marker === null);
  const types = new Set(plain.map((entry) => entry.keyType));
  const limited = hostKeyAlgorithmsFor(types);
  const all = hostKeyAlgorithmsFor(new Set(HOST_KEY_ALGORITHMS.keys()));
  let refused: ConnectFailure | null = null;
  return {
    // With no known key the handshake is still made, up to the refusal: it is how a person gets the fingerprint to compare.
    algorithms: limited.length > 0 ? limited : all,
    verify: (key) => {
      const verdict = judgeHostKey(entries, key);
      const isAsked = verdict.kind === 'unknown' && checked.port !== 22;
      const bare = isAsked ? judgeHostKey(entriesFor(known, checked.host, 22), key) : null;
      const bareLine = bare?.kind === 'known' ? bare.line : null;
      refused = refusalOf(verdict, fingerprintOf(key), path, { ...checked, damaged, bareLine });
      return refused === null;
    },
    refusal: () => refused,
    noSharedType: (offered) =>
      offered.length > 0 && !all.some((algorithm) => offered.includes(algorithm))
        ? outdated(checked, offered)
        : hostKeyRefused(
            'changed',
            null,
            HOST_KEY_FAULTS.noSharedType(checked.label, path, [...types], removal(checked, path)),
          ),
  };
}

/** Its keys may be the known ones; what they sign with has been broken since 2020. */
function outdated({ label }: CheckedHost, offered: readonly string[]): ConnectFailure {
  return unreachable(HOST_KEY_FAULTS.outdated(label, offered.map(messageOf)));
}

/** Lines of known_hosts. */
interface Searched extends CheckedHost {
  readonly damaged: number | null;
  /** Where this very key stands under the host's name alone, which OpenSSH takes for any port. */
  readonly bareLine: number | null;
}

function unknownWords(fingerprint: string, path: string, { label, damaged, bareLine }: Searched): string {
  if (bareLine !== null) return HOST_KEY_FAULTS.withoutPort(label, path, bareLine, fingerprint);
  return damaged === null
    ? HOST_KEY_FAULTS.unknown(label, path, fingerprint)
    : HOST_KEY_FAULTS.damaged(label, path, damaged, fingerprint);
}

function refusalOf(
  verdict: HostKeyVerdict,
  fingerprint: string,
  path: string,
  checked: Searched,
): ConnectFailure | null {
  switch (verdict.kind) {
    case 'known':
      return null;
    case 'unknown':
      return hostKeyRefused('unknown', fingerprint, unknownWords(fingerprint, path, checked));
    case 'changed':
      return hostKeyRefused(
        'changed',
        fingerprint,
        HOST_KEY_FAULTS.changed(checked.label, path, verdict.line, fingerprint, removal(checked, path)),
      );
    case 'revoked':
      return hostKeyRefused(
        'revoked',
        fingerprint,
        HOST_KEY_FAULTS.revoked(checked.label, path, verdict.line, fingerprint),
      );
    default:
      return assertNever(verdict);
  }
}

function removal(checked: CheckedHost, path: string): string {
  const name = checked.port === 22 ? checked.host : `[${checked.host}]:${checked.port}`;
  return `ssh-keygen -R '${name}' -f '${path}'`;
}

export function knownHostsUnreadable(path: string, reason: string): ConnectFailure {
  return hostKeyRefused('known-hosts-unreadable', null, HOST_KEY_FAULTS.unreadable(path, reason));
}
