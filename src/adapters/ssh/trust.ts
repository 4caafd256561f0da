/**
 * `lockstep trust <cluster>`: shows the host keys that the members present, and writes them down only after a person said so.
 * Owns the order (the bastion first, as nothing behind it can be asked before it is trusted), the words and the question.
 * Scanning, asking and printing come in as functions.
 */
import { readFile } from 'node:fs/promises';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig, SshSettings } from '../../domain/observation/cluster.ts';
import { TRUST_WORDS } from '../../messages/ssh/trust.ts';
import { type NewKnownHost, appendKnownHosts } from './append-known-hosts.ts';
import type { PresentedHostKey, ScanResult, ScanTarget } from './host-keys.ts';
import { parseJump } from './jump.ts';
import {
  type HostKeyVerdict,
  type KnownHosts,
  entriesFor,
  judgeHostKey,
  knownHostsName,
  parseKnownHosts,
} from './known-hosts.ts';
import { messageOf, propertyOf } from './remote-text.ts';

export interface TrustOptions {
  readonly cluster: ClusterConfig;
  /** May end at a key that is known. */
  readonly scan: (target: ScanTarget, isKnown: (key: Buffer) => boolean) => Promise<ScanResult>;
  /** True only for an explicit yes. */
  readonly ask: (question: string) => Promise<boolean>;
  readonly print: (line: string) => void;
}

export interface TrustSummary {
  /** Keys written. */
  readonly added: number;
  /** Keys that were known already. */
  readonly alreadyKnown: number;
  /** Hosts whose keys contradict the file, or that could not be asked, or whose keys could not be written. */
  readonly problems: number;
  /** True when there was something to write and the answer was not yes. */
  readonly declined: boolean;
}

const NOTHING: TrustSummary = { added: 0, alreadyKnown: 0, problems: 0, declined: false };

export async function trustCluster(options: TrustOptions): Promise<TrustSummary> {
  const { cluster, print } = options;
  const { ssh } = cluster;
  const members = cluster.members.map(({ name, host, port }): ScanTarget => ({ label: name, host, port, ssh }));
  if (ssh.jump === null) return await trustHosts(members, options);
  const jump = jumpTarget(ssh);
  if (typeof jump === 'string') {
    print(jump);
    return { ...NOTHING, problems: 1 };
  }
  const first = await trustHosts([jump], options);
  if (first.declined || first.problems > 0) {
    print(TRUST_WORDS.behind(jump.host));
    return first;
  }
  const rest = await trustHosts(members, options);
  return {
    added: first.added + rest.added,
    alreadyKnown: first.alreadyKnown + rest.alreadyKnown,
    problems: rest.problems,
    declined: rest.declined,
  };
}

function jumpTarget(ssh: SshSettings): ScanTarget | string {
  const jump = parseJump(ssh.jump ?? '', ssh.user);
  if (!jump.ok) return jump.error;
  return { label: 'jump host', host: jump.value.host, port: jump.value.port, ssh: { ...ssh, jump: null } };
}

async function trustHosts(targets: readonly ScanTarget[], options: TrustOptions): Promise<TrustSummary> {
  const { print, ask, scan } = options;
  const path = options.cluster.ssh.knownHostsPath;
  const known = await readKnownHosts(path);
  if (typeof known === 'string') {
    print(known);
    return { ...NOTHING, problems: 1 };
  }
  const scans = await Promise.all(
    targets.map(async (target) => {
      const entries = entriesFor(known, target.host, target.port);
      return { target, result: await scan(target, (key) => judgeHostKey(entries, key).kind === 'known') };
    }),
  );
  const hosts = scans.map(({ target, result }) => describeHost(target, result, known, options));
  const fresh = hosts.flatMap((host) => host.fresh);
  const problems = hosts.filter((host) => host.problem).length;
  const alreadyKnown = hosts.reduce((sum, host) => sum + host.alreadyKnown, 0);
  if (fresh.length === 0) {
    if (problems === 0) print(TRUST_WORDS.nothingToAdd(path));
    return { added: 0, alreadyKnown, problems, declined: false };
  }
  print(TRUST_WORDS.compare());
  if (!(await ask(TRUST_WORDS.ask(fresh.length, path)))) {
    print(TRUST_WORDS.notWritten(null));
    return { added: 0, alreadyKnown, problems, declined: true };
  }
  const written = await appendKnownHosts(path, fresh);
  if (!written.ok) {
    print(TRUST_WORDS.notWritten(written.error.text));
    return { added: 0, alreadyKnown, problems: problems + 1, declined: false };
  }
  print(TRUST_WORDS.written(written.value.added, path));
  return { added: written.value.added, alreadyKnown, problems, declined: false };
}

async function readKnownHosts(path: string): Promise<KnownHosts | string> {
  try {
    return parseKnownHosts(await readFile(path));
  } catch (error) {
    if (propertyOf(error, 'code') === 'ENOENT') return { entries: [], malformed: [] };
    return TRUST_WORDS.unreadable(path, messageOf(error));
  }
}

interface HostReport {
  readonly fresh: readonly NewKnownHost[];
  readonly alreadyKnown: number;
  readonly problem: boolean;
}

function describeHost(target: ScanTarget, result: ScanResult, known: KnownHosts, options: TrustOptions): HostReport {
  const { host, port } = target;
  options.print(`${target.label} (${host}:${port})`);
  if (result.kind === 'failed') {
    const { failure } = result;
    options.print(`  not asked: ${failure.kind === 'unreachable' ? failure.reason : failure.text}`);
    return { fresh: [], alreadyKnown: 0, problem: true };
  }
  const judged = result.keys.map((key) => ({ key, verdict: judgeHostKey(entriesFor(known, host, port), key.key) }));
  for (const { key, verdict } of judged) options.print(`  ${describeKey(key, verdict)}`);
  const contradiction = judged.some(({ verdict }) => verdict.kind === 'changed' || verdict.kind === 'revoked');
  if (contradiction) {
    const removal = `ssh-keygen -R '${knownHostsName(host, port)}' -f '${options.cluster.ssh.knownHostsPath}'`;
    options.print(TRUST_WORDS.notAdded(removal));
  }
  return {
    // A host that contradicts the file gets none of its keys added: the others come from whoever presented the wrong one.
    fresh: contradiction
      ? []
      : judged.filter(({ verdict }) => verdict.kind === 'unknown').map(({ key }) => ({ host, port, key: key.key })),
    alreadyKnown: judged.filter(({ verdict }) => verdict.kind === 'known').length,
    problem: contradiction,
  };
}

function describeKey(key: PresentedHostKey, verdict: HostKeyVerdict): string {
  const line = `${key.keyType} ${key.fingerprint}`;
  switch (verdict.kind) {
    case 'known':
      return `${line} ${TRUST_WORDS.known()}`;
    case 'unknown':
      return `${line} ${TRUST_WORDS.fresh()}`;
    case 'changed':
      return `${line} ${TRUST_WORDS.changed(verdict.line)}`;
    case 'revoked':
      return `${line} ${TRUST_WORDS.revoked(verdict.line)}`;
    default:
      return assertNever(verdict);
  }
}
