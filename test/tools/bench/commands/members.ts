/**
 * The members of all clusters. Each is an SSH server in front of one of two simulators, and repeats its first answer to
 * the same read. Otherwise the members' scripts, which run on this machine, would take most of the time.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import pLimit from 'p-limit';
import { buildLayout } from '../../../../src/simulator/host/layout.ts';
import { findUnprefixedPath, spawnScript } from '../../../../src/simulator/host/run-script.ts';
import { endInstances, startInstance } from '../../../../src/simulator/model/daemon.ts';
import { runSimulator } from '../../../../src/simulator/run.ts';
import type { Cleanup } from '../../../support/e2e/chat-world.ts';
import { generateTestKey } from '../../../support/ssh/keys.ts';
import { type ScriptedExec, startSshServer } from '../../../support/ssh/ssh-server.ts';

export interface Members {
  /** The `members` and `ssh` of each cluster, for a configuration in `directory`. */
  readonly clusters: Readonly<Record<string, object>>;
  changeInstances(change: 'stop' | 'start'): void;
}

interface MemberOptions {
  readonly directory: string;
  readonly scenarios: readonly [string, string];
  readonly healthy: readonly string[];
  readonly instances: number;
}

const TIME = /\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/g;
const RECENT_MS = 20_000;
/** The exit codes of `curl` and `timeout`, or the probe's note that the host is slow. */
const TIMED_OUT = /^part \S+ (?:28|124|137) |^lockstep-progress [1-9]/m;
const inTurn = pLimit(2);
/** The prefixes of a nonce select what is read. */
const NONCE = /(?<=^set -- .* nonce=(?:links-)?(?:pools-)?)(?!links-|pools-)[\w-]+/;

/** Moves the member's clock and its recent events, such as heartbeats, to the present. The length stays the same. */
function renewTimes(answer: string, startedAt: number): string {
  const now = Date.now();
  const renew = (time: string): string =>
    Math.abs(Date.parse(`${time}Z`) - startedAt) < RECENT_MS ? new Date(now).toISOString().slice(0, 19) : time;
  return answer.replace(/^(lockstep-probe 1 \S+) \d+/m, `$1 ${now}000000`).replaceAll(TIME, renew);
}

async function startSimulator(cleanup: Cleanup, dir: string, scenario: string, instances: number) {
  const simulator = await runSimulator({ scenario, dir, idleMs: 0, heartbeatMs: 1000 });
  cleanup.push(() => simulator.close());
  const { world } = simulator;
  for (const member of world.state.members) {
    while (member.instances.length < instances / world.state.members.length) {
      const name = `app-${member.name}-${member.instances.length}`;
      member.instances.push({ name, pid: null, kind: 'container', autostart: true });
      startInstance(world, member, member.instances.at(-1));
    }
  }
  const answers = new Map<string, ReturnType<typeof runScript>>();

  async function runScript(member: string, command: string, script: string) {
    const startedAt = Date.now();
    const child = spawnScript(buildLayout(dir), member, command);
    const exited = new Promise<number>((resolve) => child.once('close', resolve));
    child.stdin.end(script, 'latin1');
    const [stdout, stderr, code] = await Promise.all([buffer(child.stdout), buffer(child.stderr), exited]);
    return { stdout: stdout.toString('latin1'), stderr, code, startedAt, nonce: NONCE.exec(script)?.[0] };
  }

  async function answer(member: string, exec: ScriptedExec): Promise<void> {
    const chunks: Buffer[] = [];
    await new Promise((resolve) => exec.channel.on('data', (chunk) => chunks.push(chunk)).once('end', resolve));
    const script = Buffer.concat(chunks).toString('latin1');
    const nonce = NONCE.exec(script)?.[0];
    const key = `${member} ${script.slice(0, script.indexOf('\n')).replace(NONCE, '')}`;
    if (nonce === undefined || !answers.has(key)) {
      if (findUnprefixedPath(script) !== null) return exec.exit(126);
      answers.set(
        key,
        inTurn(() => runScript(member, exec.command, script)),
      );
    }
    const first = await answers.get(key);
    if (TIMED_OUT.test(first.stdout)) answers.delete(key);
    const stdout = nonce === undefined ? first.stdout : first.stdout.replaceAll(first.nonce, nonce);
    exec.channel.write(renewTimes(stdout, first.startedAt), 'latin1');
    exec.stderr(first.stderr);
    exec.exit(first.code);
  }

  function changeInstances(change: 'stop' | 'start'): void {
    answers.clear();
    for (const member of world.state.members) {
      const fifth = member.instances.filter((_, index) => index % 5 === 0);
      if (change === 'stop') endInstances(world, member, fifth);
      else for (const instance of fifth) startInstance(world, member, instance);
    }
  }
  return { names: world.state.members.map(({ name }) => name), answer, changeInstances };
}

export async function startMembers(cleanup: Cleanup, options: MemberOptions): Promise<Members> {
  const { directory, scenarios, healthy, instances } = options;
  const prod = await startSimulator(cleanup, directory, scenarios[0], instances);
  const down = await startSimulator(cleanup, join(directory, 'down'), scenarios[1], instances);
  // With the simulator's own key and known_hosts, the shell and the console accept `--as`.
  const { clientKey, knownHosts } = buildLayout(directory);
  const publicBlob = Buffer.from(readFileSync(`${clientKey}.pub`, 'utf8').split(' ')[1], 'base64');
  const keys = { hostKeys: [generateTestKey()], authorizedKeys: [{ publicBlob }] };
  const [clusters, hostLines] = [{}, []];
  for (const cluster of [...healthy, 'down']) {
    const { names, answer } = cluster === 'down' ? down : prod;
    const members = [];
    for (const name of names) {
      const server = await startSshServer({ ...keys, onExec: (exec) => void answer(name, exec) });
      cleanup.push(() => server.close());
      hostLines.push(server.knownHostsText());
      members.push({ name, host: server.host, port: server.port });
    }
    clusters[cluster] = { members, ssh: { user: 'ops', key: clientKey, knownHosts, sudo: true } };
  }
  writeFileSync(knownHosts, hostLines.join(''));
  return { clusters, changeInstances: prod.changeInstances };
}
