/**
 * The service has neither the administrator's OpenSSH configuration nor their agent. A cluster that `init` adds to it
 * therefore gets a route that needs neither, and is saved only if Lockstep's key can log in that way.
 */
import { createSshTransport } from '../../adapters/ssh/transport.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { type ClusterConfig, extendTimeout } from '../../domain/observation/cluster-config.ts';
import { formatHop } from '../../domain/observation/ssh-route.ts';
import { buildCall } from '../../lxd/call.ts';
import { SERVICE_ROUTE_ERRORS } from '../../messages/cli/init.ts';
import { classifyExecFailure } from '../../probe/reachability.ts';
import type { Hint } from '../../text/hint.ts';
import { SILENT_LOG } from '../query/query-deps.ts';
import { SYSTEM_CONFIG } from './admin-ssh.ts';
import type { Route } from './routes.ts';

const LOGIN_TIMEOUT_MS = 20_000;

/** Returns the value of `ssh.jump` that replaces the proxies of these routes, or null if they are direct. */
export function chooseServiceJump(routes: readonly Route[]): Result<string | null, Hint> {
  const hops = routes.flatMap((route) => [...route.jumps, route]);
  if (hops.some(({ hasKeyAlias }) => hasKeyAlias)) return err(SERVICE_ROUTE_ERRORS.unsupported('a HostKeyAlias'));
  if (hops.some(({ proxy, jumps }) => proxy !== null && jumps.length === 0))
    return err(SERVICE_ROUTE_ERRORS.unsupported('a ProxyCommand'));
  const [chain = '', other] = new Set(routes.map(formatJumps));
  if (other !== undefined) return err(SERVICE_ROUTE_ERRORS.unsupported('different jump hosts for its members'));
  return ok(chain === '' ? null : chain);
}

function formatJumps({ jumps }: Route): string {
  return jumps
    .map(({ user, hostName, port }) => formatHop({ user, host: hostName, port: port === 22 ? null : port }))
    .join(',');
}

/** Logs in to one member after the other as the service would. Returns null once that works, or else the first error. */
export async function findLoginError({ name, members, ssh }: ClusterConfig): Promise<string | null> {
  const transport = createSshTransport({ clock: createClock(), timers: createTimers(), log: SILENT_LOG });
  // This process is root, whose own OpenSSH configuration the service does not read.
  const settings = { ...ssh, configPath: SYSTEM_CONFIG };
  const request = { call: buildCall('version'), timeoutMs: extendTimeout(LOGIN_TIMEOUT_MS, ssh) };
  let firstError: string | null = null;
  try {
    for (const member of members) {
      const failure = classifyExecFailure(await transport.exec({ cluster: name, member, ssh: settings }, request));
      if (failure === null) return null;
      firstError ??= failure.text;
    }
    return firstError;
  } finally {
    await transport.close();
  }
}
