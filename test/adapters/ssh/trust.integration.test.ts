import { readFileSync, rmSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createHostKeyScanner, type ScanTarget } from '../../../src/adapters/ssh/host-keys.ts';
import { computeFingerprint } from '../../../src/adapters/ssh/known-hosts.ts';
import { trustCluster } from '../../../src/adapters/ssh/trust.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { requireClusterName } from '../../../src/domain/common/ids.ts';
import { useSshHarness } from '../../support/ssh/harness.ts';
import { generateTestKey, getSharedRsaKey } from '../../support/ssh/keys.ts';
import type { SshTestServer } from '../../support/ssh/ssh-server.ts';
import { realTimers } from '../../support/ssh/system.ts';

const harness = useSshHarness();

function scan(target: ScanTarget) {
  const scanner = createHostKeyScanner({ timers: realTimers });
  return scanner.scan(target).finally(() => scanner.close());
}

function buildCluster(servers: readonly SshTestServer[], jump: string | null = null): ClusterConfig {
  const targets = servers.map((server, index) =>
    harness.world().target({ port: server.port, name: `m${index + 1}` }, { jump }),
  );
  return {
    name: requireClusterName('prod'),
    description: null,
    members: targets.map((target) => target.member),
    ssh: targets[0]!.ssh,
    channels: { slack: null, discord: null },
    roles: { viewers: ['*'], operators: [], approvers: [] },
    approvals: { required: 1, allowRequester: false, expiresMs: 1000, console: true, breakGlass: [] },
    changeWindow: null,
    backups: { keep: 5, olderThanMs: 2_592_000_000 },
    watchEveryMs: null,
  };
}

async function trust(cluster: ClusterConfig, answer: boolean) {
  const printed: string[] = [];
  const asked: string[] = [];
  const ask = async (question: string) => {
    asked.push(question);
    return answer;
  };
  const summary = await trustCluster({ cluster, scan, ask, print: (line) => void printed.push(line) });
  return { summary, asked, text: printed.join('\n'), file: readKnownHosts() };
}

function readKnownHosts(): string {
  return readFileSync(harness.world().knownHostsPath, 'utf8');
}

describe('scanning host keys', () => {
  test('returns every key of the host with its fingerprint, without logging in', async () => {
    const hostKeys = [generateTestKey('ed25519'), generateTestKey('ecdsa'), getSharedRsaKey()];
    const server = await harness.serve({ hostKeys });
    const result = await scan({
      label: 'm1',
      host: server.host,
      port: server.port,
      ssh: harness.world().target(server).ssh,
    });
    expect(result).toEqual({
      kind: 'scanned',
      keys: hostKeys.map((key) => ({
        keyType: key.publicText.split(' ')[0],
        key: key.publicBlob,
        fingerprint: computeFingerprint(key.publicBlob),
      })),
    });
    expect(server.connections).toEqual([]);
  });

  test('fails when the host closes the connection', async () => {
    const server = await harness.serve({
      onSocket: (socket) => {
        socket.end();
        return false;
      },
    });
    const target = { label: 'm1', host: server.host, port: server.port, ssh: harness.world().target(server).ssh };
    expect(await scan(target)).toMatchObject({
      kind: 'failed',
      failure: { kind: 'unreachable', reason: expect.stringContaining('temporarily blocking this address') },
    });
  });

  test('opens one connection per host key and stops at the first known key', async () => {
    const hostKeys = [generateTestKey('ed25519'), generateTestKey('ecdsa'), getSharedRsaKey()];
    const server = await harness.serve({ hostKeys });
    const target = { label: 'm1', host: server.host, port: server.port, ssh: harness.world().target(server).ssh };
    const scanner = createHostKeyScanner({ timers: realTimers });
    await scanner.scan(target);
    expect(server.acceptedSockets()).toBe(3);
    const known = await scanner.scan(target, (key) => key.equals(hostKeys[0]!.publicBlob));
    scanner.close();
    expect(known).toMatchObject({ kind: 'scanned', keys: [{ keyType: 'ssh-ed25519' }] });
    expect(server.acceptedSockets()).toBe(4);
  });

  test('scans 30 hosts behind a jump host over a single connection to it', async () => {
    const bastion = await harness.serve({ allowForwarding: true });
    const member = await harness.serve();
    const { ssh } = harness.world().target(member, { jump: `127.0.0.1:${bastion.port}` });
    const scanner = createHostKeyScanner({ timers: realTimers });
    const onWarning = vi.fn();
    process.on('warning', onWarning);
    onTestFinished(() => void process.off('warning', onWarning));
    const results = await Promise.all(
      Array.from({ length: 30 }, () => scanner.scan({ label: 'm', host: member.host, port: member.port, ssh })),
    );
    scanner.close();
    expect(results.map(({ kind }) => kind)).toEqual(Array.from({ length: 30 }, () => 'scanned'));
    expect(bastion.acceptedSockets()).toBe(1);
    // Node.js would print process warnings between the prompts of `lockstep trust`.
    expect(onWarning.mock.calls).toEqual([]);
  });

  test('fails after the connect timeout when the host does not respond', async () => {
    const server = await harness.serve({ onSocket: () => false });
    const { ssh } = harness.world().target(server, { timeoutMs: 50 });
    const result = await scan({ label: 'm1', host: server.host, port: server.port, ssh });
    expect(JSON.stringify(result)).toMatch(/"failed".*"unreachable".*within 50 ms/);
  });
});

describe('lockstep trust', () => {
  test('shows the fingerprints, prompts once and writes keys that the transport then accepts', async () => {
    const servers = [await harness.serve(), await harness.serve()];
    harness.world().writeKnownHosts('# mine\n');
    const { summary, asked, text, file } = await trust(buildCluster(servers), true);
    expect(summary).toEqual({ added: 2, alreadyKnown: 0, problems: 0, declined: false });
    expect(asked).toHaveLength(1);
    for (const server of servers) expect(text).toContain(computeFingerprint(server.hostKeys[0]!.publicBlob));
    expect(file.startsWith('# mine\n')).toBe(true);
    const outcome = await harness
      .transport()
      .exec(harness.world().target(servers[0]!), { text: 'true', timeoutMs: 9000 });
    expect(outcome).toMatchObject({ kind: 'exited' });
  });

  test('writes nothing if the user declines', async () => {
    const server = await harness.serve();
    harness.world().writeKnownHosts('');
    const { summary, file } = await trust(buildCluster([server]), false);
    expect(summary).toMatchObject({ added: 0, declined: true });
    expect(file).toBe('');
  });

  test('creates known_hosts if it does not exist', async () => {
    const server = await harness.serve();
    rmSync(harness.world().knownHostsPath);
    expect((await trust(buildCluster([server]), true)).file).toBe(server.knownHostsText());
  });

  test('does not prompt when every key is already known', async () => {
    const server = await harness.serve();
    const { summary, asked } = await trust(buildCluster([server]), true);
    expect(summary).toEqual({ added: 0, alreadyKnown: 1, problems: 0, declined: false });
    expect(asked).toEqual([]);
  });

  test('adds no key of any type for a host whose key has changed', async () => {
    const server = await harness.serve({ hostKeys: [generateTestKey('ed25519'), generateTestKey('ecdsa')] });
    const before = `[127.0.0.1]:${server.port} ${generateTestKey().publicText}\n`;
    harness.world().writeKnownHosts(before);
    const { summary, asked, text, file } = await trust(buildCluster([server]), true);
    expect(summary).toMatchObject({ added: 0, problems: 1 });
    expect([asked, file]).toEqual([[], before]);
    expect(text).toMatch(/CHANGED[\s\S]*ssh-keygen -R/);
  });

  test('continues past an unreachable member and counts it as a problem', async () => {
    const up = await harness.serve();
    const down = await harness.serve();
    await down.close();
    harness.world().writeKnownHosts('');
    const { summary, text, file } = await trust(buildCluster([up, down]), true);
    expect(summary).toEqual({ added: 1, alreadyKnown: 0, problems: 1, declined: false });
    expect(text).toContain('scan failed');
    expect(file).toBe(up.knownHostsText());
  });

  test('prompts for the jump host first, then for the members behind it', async () => {
    const bastion = await harness.serve({ allowForwarding: true });
    const member = await harness.serve();
    harness.world().writeKnownHosts('');
    const { summary, asked, file } = await trust(buildCluster([member], `127.0.0.1:${bastion.port}`), true);
    expect(summary).toMatchObject({ added: 2, problems: 0 });
    expect(asked).toHaveLength(2);
    expect(file).toBe(bastion.knownHostsText() + member.knownHostsText());
  });

  test('does not contact the members if the jump host is not trusted', async () => {
    const bastion = await harness.serve({ allowForwarding: true });
    const member = await harness.serve();
    harness.world().writeKnownHosts('');
    const { summary } = await trust(buildCluster([member], `127.0.0.1:${bastion.port}`), false);
    expect(summary).toMatchObject({ added: 0, declined: true });
    expect([member.acceptedSockets(), bastion.forwarded]).toEqual([0, []]);
  });
});
