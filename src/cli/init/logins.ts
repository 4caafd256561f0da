/** Logs the administrator in to hosts: first their jump hosts, then their host keys, and then a root shell. */
import pLimit from 'p-limit';
import { err, type Result } from '../../domain/common/result.ts';
import { DISCOVERY_MESSAGES, HOST_KEY_MESSAGES, LOGIN_MESSAGES } from '../../messages/cli/init.ts';
import type { Hint } from '../../text/hint.ts';
import type { AdminSsh } from './admin-ssh.ts';
import type { Dialog } from './dialog.ts';
import type { HostKey, HostKeys } from './host-keys.ts';
import { createRootShells, type RootShell } from './root-shell.ts';
import type { Route } from './routes.ts';

export interface LoginDeps {
  readonly ssh: AdminSsh;
  readonly dialog: Dialog;
  readonly hostKeys: HostKeys;
}

interface Host {
  readonly label: string;
  /** The routes that may lead to it, best first. */
  readonly routes: readonly Route[];
}

export interface Logins {
  /** Returns the key of the first route that answers. After a rejected key, no other route is tried. */
  scan(host: Host): Promise<Result<HostKey, Hint>>;
  scanAll<H extends Host>(hosts: readonly H[]): Promise<readonly (H & { readonly key: Result<HostKey, Hint> })[]>;
  /** May prompt, so only one call may be in progress. `trusted` is the result of the keys' review. */
  open(key: HostKey, trusted: readonly HostKey[]): Promise<Result<RootShell, Hint>>;
}

/** Below sshd's default limit of ten connections that have not logged in yet. */
export const MAX_CONCURRENT_HOSTS = 8;

export function createLogins({ ssh, dialog, hostKeys }: LoginDeps): Logins {
  const openRootShell = createRootShells(ssh, dialog);
  /** The result of the login to each jump host, by the name of its key. */
  const jumpLogins = new Map<string, Hint | null>();

  /** Returns the failure of the first jump host that cannot be used, or null. Each is tried only once. */
  async function connectJumpHosts({ jumps }: Route): Promise<Hint | null> {
    for (const jump of jumps) {
      if (!jumpLogins.has(jump.keyName)) jumpLogins.set(jump.keyName, await connectJumpHost(jump));
      const failure = jumpLogins.get(jump.keyName) ?? null;
      if (failure !== null) return failure;
    }
    return null;
  }

  async function connectJumpHost(jump: Route): Promise<Hint | null> {
    const label = `jump host ${jump.destination.host}`;
    const key = await scan({ label, routes: [jump] });
    if (!key.ok) return key.error;
    if ((await hostKeys.review([key.value])).length === 0) return explainUntrusted(key.value);
    const connected = await ssh.connect(jump.destination);
    return connected.ok ? null : LOGIN_MESSAGES.jumpFailed(label, connected.error, jump.command);
  }

  async function scan({ label, routes }: Host): Promise<Result<HostKey, Hint>> {
    let firstFailure: Hint | null = null;
    for (const route of routes) {
      const jumpFailure = await connectJumpHosts(route);
      firstFailure ??= jumpFailure;
      if (jumpFailure !== null) continue;
      const key = await hostKeys.scan(label, route);
      if (key.ok) return key;
      if (key.error.rejection !== null) return err(key.error.rejection);
      firstFailure ??= LOGIN_MESSAGES.unreachable(label, key.error.text, route.command);
    }
    return err(firstFailure ?? DISCOVERY_MESSAGES.noValidHost(label));
  }

  function explainUntrusted({ label, route }: HostKey): Hint {
    return HOST_KEY_MESSAGES.untrusted(label, dialog.isInteractive ? null : route.command);
  }

  return {
    scan,
    async scanAll(hosts) {
      // A login may prompt, so jump hosts are connected one at a time and before the parallel scans.
      for (const { routes } of hosts) for (const route of routes) await connectJumpHosts(route);
      return pLimit(MAX_CONCURRENT_HOSTS).map(hosts, async (host) => ({ ...host, key: await scan(host) }));
    },
    open: async (key, trusted) =>
      trusted.includes(key) ? openRootShell(key.label, key.route) : err(explainUntrusted(key)),
  };
}
