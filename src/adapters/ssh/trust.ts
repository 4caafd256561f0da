/**
 * Implements `lockstep trust <cluster>`: shows the members' host keys and adds them to known_hosts after the operator
 * confirms. A jump host is handled first, because members behind it cannot be scanned until it is trusted. Scanning,
 * prompting and printing are injected.
 */
import { readFile } from 'node:fs/promises';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig, SshSettings } from '../../domain/observation/cluster-config.ts';
import { TRUST_MESSAGES } from '../../messages/ssh/trust.ts';
import { type NewKnownHost, appendKnownHosts } from './append-known-hosts.ts';
import type { PresentedHostKey, ScanResult, ScanTarget } from './host-keys.ts';
import { parseJump } from './jump.ts';
import {
  type HostKeyVerdict,
  type KnownHosts,
  findHostEntries,
  checkHostKey,
  formatKnownHostsName,
  parseKnownHosts,
} from './known-hosts.ts';
import { formatErrorMessage, getErrorProperty } from './error-text.ts';

export interface TrustOptions {
  readonly cluster: ClusterConfig;
  /** Scans a host's keys. May stop early at a key that `isKnown` accepts. */
  readonly scan: (target: ScanTarget, isKnown: (key: Buffer) => boolean) => Promise<ScanResult>;
  /** Prompts the operator and returns true only for an explicit yes. */
  readonly ask: (question: string) => Promise<boolean>;
  readonly print: (line: string) => void;
}

export interface TrustSummary {
  /** Number of keys added to known_hosts. */
  readonly added: number;
  /** Number of keys that were already in known_hosts. */
  readonly alreadyKnown: number;
  /** Number of hosts whose keys conflict with known_hosts, could not be scanned or could not be written. */
  readonly problems: number;
  /** Whether there were new keys and the operator did not confirm them. */
  readonly declined: boolean;
}

const EMPTY_SUMMARY: TrustSummary = { added: 0, alreadyKnown: 0, problems: 0, declined: false };

export async function trustCluster(options: TrustOptions): Promise<TrustSummary> {
  const { cluster, print } = options;
  const ssh = { ...cluster.ssh, user: cluster.ssh.user ?? cluster.members[0]?.user ?? null };
  const members = cluster.members.map(({ name, host, port }): ScanTarget => ({ label: name, host, port, ssh }));
  if (ssh.jump === null) return await trustHosts(members, options);
  const jump = toJumpTarget(ssh);
  if (typeof jump === 'string') {
    print(jump);
    return { ...EMPTY_SUMMARY, problems: 1 };
  }
  const jumpSummary = await trustHosts([jump], options);
  if (jumpSummary.declined || jumpSummary.problems > 0) {
    print(TRUST_MESSAGES.untrustedJumpHost(jump.host));
    return jumpSummary;
  }
  const memberSummary = await trustHosts(members, options);
  return {
    added: jumpSummary.added + memberSummary.added,
    alreadyKnown: jumpSummary.alreadyKnown + memberSummary.alreadyKnown,
    problems: memberSummary.problems,
    declined: memberSummary.declined,
  };
}

function toJumpTarget(ssh: SshSettings): ScanTarget | string {
  const jump = parseJump(ssh.jump ?? '', ssh.user ?? '');
  if (!jump.ok) return jump.error;
  return { label: 'jump host', host: jump.value.host, port: jump.value.port, ssh: { ...ssh, jump: null } };
}

async function trustHosts(targets: readonly ScanTarget[], options: TrustOptions): Promise<TrustSummary> {
  const { print, ask, scan } = options;
  const path = options.cluster.ssh.knownHostsPath;
  const knownHosts = await readKnownHosts(path);
  if (typeof knownHosts === 'string') {
    print(knownHosts);
    return { ...EMPTY_SUMMARY, problems: 1 };
  }
  const scans = await Promise.all(
    targets.map(async (target) => {
      const entries = findHostEntries(knownHosts, target.host, target.port);
      return { target, result: await scan(target, (key) => checkHostKey(entries, key).kind === 'known') };
    }),
  );
  const hosts = scans.map(({ target, result }) => reportHost(target, result, knownHosts, options));
  const newKeys = hosts.flatMap((host) => host.newKeys);
  const problems = hosts.filter((host) => host.problem).length;
  const alreadyKnown = hosts.reduce((sum, host) => sum + host.alreadyKnown, 0);
  if (newKeys.length === 0) {
    if (problems === 0) print(TRUST_MESSAGES.nothingToAdd(path));
    return { added: 0, alreadyKnown, problems, declined: false };
  }
  print(TRUST_MESSAGES.compare());
  if (!(await ask(TRUST_MESSAGES.ask(newKeys.length, path)))) {
    print(TRUST_MESSAGES.notWritten(null));
    return { added: 0, alreadyKnown, problems, declined: true };
  }
  const written = await appendKnownHosts(path, newKeys);
  if (!written.ok) {
    print(TRUST_MESSAGES.notWritten(written.error.text));
    return { added: 0, alreadyKnown, problems: problems + 1, declined: false };
  }
  print(TRUST_MESSAGES.written(written.value.added, path));
  return { added: written.value.added, alreadyKnown, problems, declined: false };
}

async function readKnownHosts(path: string): Promise<KnownHosts | string> {
  try {
    return parseKnownHosts(await readFile(path));
  } catch (error) {
    if (getErrorProperty(error, 'code') === 'ENOENT') return { entries: [], malformed: [] };
    return TRUST_MESSAGES.unreadable(path, formatErrorMessage(error));
  }
}

interface HostReport {
  readonly newKeys: readonly NewKnownHost[];
  readonly alreadyKnown: number;
  readonly problem: boolean;
}

function reportHost(target: ScanTarget, result: ScanResult, knownHosts: KnownHosts, options: TrustOptions): HostReport {
  const { host, port } = target;
  options.print(`${target.label} (${host}:${port})`);
  if (result.kind === 'failed') {
    const { failure } = result;
    options.print(`  scan failed: ${failure.kind === 'unreachable' ? failure.reason : failure.text}`);
    return { newKeys: [], alreadyKnown: 0, problem: true };
  }
  const checked = result.keys.map((key) => ({
    key,
    verdict: checkHostKey(findHostEntries(knownHosts, host, port), key.key),
  }));
  for (const { key, verdict } of checked) options.print(`  ${formatKey(key, verdict)}`);
  const hasConflict = checked.some(({ verdict }) => verdict.kind === 'changed' || verdict.kind === 'revoked');
  if (hasConflict) {
    const removalCommand = `ssh-keygen -R '${formatKnownHostsName(host, port)}' -f '${options.cluster.ssh.knownHostsPath}'`;
    options.print(TRUST_MESSAGES.notAdded(removalCommand));
  }
  return {
    // If one key conflicts with known_hosts, add none of the host's keys. They all come from the same untrusted source.
    newKeys: hasConflict
      ? []
      : checked.filter(({ verdict }) => verdict.kind === 'unknown').map(({ key }) => ({ host, port, key: key.key })),
    alreadyKnown: checked.filter(({ verdict }) => verdict.kind === 'known').length,
    problem: hasConflict,
  };
}

function formatKey(key: PresentedHostKey, verdict: HostKeyVerdict): string {
  const line = `${key.keyType} ${key.fingerprint}`;
  switch (verdict.kind) {
    case 'known':
      return `${line} ${TRUST_MESSAGES.known()}`;
    case 'unknown':
      return `${line} ${TRUST_MESSAGES.newKey()}`;
    case 'changed':
      return `${line} ${TRUST_MESSAGES.changed(verdict.line)}`;
    case 'revoked':
      return `${line} ${TRUST_MESSAGES.revoked(verdict.line)}`;
    default:
      return assertNever(verdict);
  }
}
