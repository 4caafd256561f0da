/** Provides each SSH test with client keys, transports and servers, and cleans them up afterward. */
import dns from 'node:dns';
import { isIP } from 'node:net';
import { afterEach, beforeEach, describe, onTestFinished, vi } from 'vitest';
import { type SshTransportOptions, createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { SSH_CLIENTS, type SshClient } from '../../../src/domain/observation/cluster-config.ts';
import type { ExecOutcome, Transport } from '../../../src/ports/transport.ts';
import { hasOpenSshClient } from './openssh.ts';
import { type SshServerOptions, type SshTestServer, startSshServer } from './ssh-server.ts';
import { createMemoryLog, realClock, realTimers } from './system.ts';
import { type SshWorld, createSshWorld } from './world.ts';

export interface SshHarness {
  world(): SshWorld;
  /** Starts a server that authorizes the test's client key, and adds its host keys to the test's known_hosts. */
  serve(options?: Partial<SshServerOptions>): Promise<SshTestServer>;
  transport(options?: Partial<SshTransportOptions>): Transport;
}

/** Runs a suite once for each SSH client. The suite is skipped for OpenSSH if `ssh` is not installed. */
export function describeEachClient(define: (harness: SshHarness, client: SshClient) => void): void {
  for (const client of SSH_CLIENTS) {
    const isSkipped = client === 'openssh' && !hasOpenSshClient();
    describe.skipIf(isSkipped)(isSkipped ? `${client} (skipped: ssh is not installed)` : client, () =>
      define(useSshHarness(client), client),
    );
  }
}

export function useSshHarness(client: SshClient = 'node-ssh'): SshHarness {
  let world: SshWorld | null = null;
  const servers: SshTestServer[] = [];
  const transports: Transport[] = [];
  const current = (): SshWorld => {
    if (world === null) throw new Error('the SSH harness can only be used inside a test');
    return world;
  };
  beforeEach(() => {
    world = createSshWorld(client);
    // Neither client may see the OpenSSH configuration of the user who runs the tests.
    vi.stubEnv('HOME', world.directory);
  });
  afterEach(async () => {
    await Promise.all(transports.splice(0).map((transport) => transport.close()));
    await Promise.all(servers.splice(0).map((server) => server.close()));
    vi.unstubAllEnvs();
    world?.remove();
    world = null;
  });
  return {
    world: current,
    serve: async (options = {}) => {
      const server = await startSshServer({ authorizedKeys: [current().clientKey], ...options });
      servers.push(server);
      current().writeKnownHosts(servers.map((each) => each.knownHostsText()).join(''));
      return server;
    },
    transport: (options = {}) => {
      const transport = createSshTransport({
        clock: realClock,
        timers: realTimers,
        log: createMemoryLog(),
        ...options,
      });
      transports.push(transport);
      return transport;
    },
  };
}

/** Makes every host name unknown for the rest of the test, without sending a query. */
export function failNameResolution(): void {
  const resolve = dns.lookup;
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((host, ...rest) => {
    if (isIP(host) !== 0) return resolve(host, ...rest);
    return process.nextTick(rest.at(-1), Object.assign(new Error('not found'), { code: 'ENOTFOUND' }));
  });
  onTestFinished(() => lookup.mockRestore());
}

/** Returns stdout as text. Throws if the outcome has no output. */
export function requireStdout(outcome: ExecOutcome): string {
  if (!('stdout' in outcome)) throw new Error(`no output: ${JSON.stringify(outcome)}`);
  return Buffer.from(outcome.stdout).toString();
}

export function requireStderr(outcome: ExecOutcome): string {
  if (!('stderr' in outcome)) throw new Error(`no output: ${JSON.stringify(outcome)}`);
  return Buffer.from(outcome.stderr).toString();
}
