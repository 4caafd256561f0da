/**
 * Measures the built service with Slack and 100 monitored, healthy clusters: its resident memory, and how soon the
 * overview appears. Each of the 300 members is an SSH server that repeats the latest answer of a simulated member.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cleanup, closeAll, loadChatClusters, openSlack, SLACK } from '../../support/e2e/chat-world.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { generateTestKey } from '../../support/ssh/keys.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { startSshServer } from '../../support/ssh/ssh-server.ts';
import { createSshWorld } from '../../support/ssh/world.ts';
import { printComparison, formatRatio, measureInTurns } from './stats.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { residentMb } from './memory-bench.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { createProber } from '../../../src/probe/prober.ts';

const CLUSTERS = 100;
const MAX_RESIDENT_MB = 250;
const MAX_GROWTH = 1.05;
const MAX_RATIO = 1.5;
const ROUNDS = 5;
/** About what a probe takes on a real member. */
const ANSWER_MS = 250;
const REFRESH_MS = 5_000;

/** Returns the simulated cluster, and the current frame of each member. */
async function recordFrames(cleanup: Cleanup, dir: string) {
  const simulator = await runSimulator({ scenario: 'healthy', dir, idleMs: 0, heartbeatMs: 1000 });
  const [cluster] = loadChatClusters(simulator.config, { slack: true, discord: false });
  const system = { clock: createClock(), timers: createTimers(), ids: createIds(), log: SILENT_LOG };
  const ssh = createSshTransport(system);
  const frames = new Map<string, string>();
  const exec = async (target, request) => {
    const outcome = await ssh.exec(target, request);
    if (outcome.kind === 'exited') frames.set(target.member.name, Buffer.from(outcome.stdout).toString('latin1'));
    return outcome;
  };
  // A new prober knows no binary, so that every frame is complete.
  const refresh = () =>
    createProber({ ...system, transport: { ...ssh, exec }, releases: releaseTable, patterns: logPatterns }).probe(
      cluster,
    );
  await refresh();
  const timer = setInterval(() => void refresh(), REFRESH_MS);
  cleanup.push(
    () => simulator.close(),
    () => ssh.close(),
    async () => clearInterval(timer),
  );
  return { cluster, frames };
}

function answer(exec, readFrame: () => string): void {
  exec.channel.once('data', (chunk: Buffer) => {
    const nonce = /^set -- probe nonce=([\w-]+)\s/.exec(chunk.toString('latin1'))?.[1];
    const frame = readFrame()
      .replace(/^(lockstep-probe 1) \S+ \d+/m, `$1 ${nonce} ${Date.now()}000000`)
      .replace(/\nend \S+ /, `\nend ${nonce} `);
    setTimeout(() => {
      if (nonce !== undefined) exec.stdout(Buffer.from(frame, 'latin1'));
      exec.exit(nonce === undefined ? 1 : 0);
    }, ANSWER_MS);
  });
}

async function startClusters(cleanup: Cleanup, world) {
  const { cluster, frames } = await recordFrames(cleanup, `${world.directory}/simulator`);
  const keys = { hostKeys: [generateTestKey()], authorizedKeys: [world.clientKey] };
  const { ssh } = world.target({ port: 22 }, { access: 'shell' });
  const [clusters, knownHosts] = [[], []];
  for (let index = 1; index <= CLUSTERS; index += 1) {
    const members = [];
    for (const { name } of cluster.members) {
      const server = await startSshServer({ ...keys, onExec: (exec) => answer(exec, () => frames.get(name)) });
      cleanup.push(() => server.close());
      knownHosts.push(server.knownHostsText());
      members.push({ name, host: '127.0.0.1', port: server.port });
    }
    clusters.push({ ...cluster, name: `c${index}`, ssh, members, watchEveryMs: 60_000 });
  }
  world.writeKnownHosts(knownHosts.join(''));
  return clusters;
}

/** The time runs until a card shows a healthy cluster. The card must then come to match `complete`. */
function createContestant(slack, line: string, complete: RegExp) {
  let from = 0;
  const until = async (pattern: RegExp): Promise<void> => {
    const read = (): string => JSON.stringify(slack.world.messages.slice(from).map(({ blocks }) => blocks));
    for (const deadline = Date.now() + 120_000; !pattern.test(read()); await sleep(5)) {
      if (Date.now() > deadline) throw new Error(`"${line}" did not report healthy clusters: ${read()}`);
    }
  };
  return {
    name: line,
    prepare: () => sleep(10_000),
    async run() {
      from = slack.world.messages.length;
      slack.command(SLACK.ada, SLACK.channel, line);
      await until(/healthy/);
    },
    cleanUp: () => until(complete),
  };
}

async function measureMemory(pid: number, minutes: number): Promise<boolean> {
  const samples = [];
  for (let minute = 0; minute < minutes; minute += 1) samples.push(await sleep(60_000).then(() => residentMb(pid)));
  const findPeak = (from: number, to: number): number =>
    Math.max(...samples.slice(Math.floor(from * minutes), Math.ceil(to * minutes)));
  const [peak, growth] = [findPeak(0.5, 1), findPeak(0.75, 1) / findPeak(0.5, 0.75)];
  process.stdout.write(
    `\nResident memory with ${CLUSTERS} clusters, by minute: ${samples.map(Math.round).join(' ')} MB\n`,
  );
  process.stdout.write(`  peak of the second half     ${peak.toFixed(0)} MB (at most ${MAX_RESIDENT_MB})\n`);
  process.stdout.write(`  last quarter / third        ${growth.toFixed(2)} (at most ${MAX_GROWTH})\n`);
  return peak <= MAX_RESIDENT_MB && growth <= MAX_GROWTH;
}

export async function benchFleet(minutes: number): Promise<boolean> {
  const world = createSshWorld();
  const cleanup: Cleanup = [async () => world.remove()];
  try {
    const clusters = await startClusters(cleanup, world);
    const slack = await openSlack(cleanup);
    const service = fork(new URL('fleet-service.js', import.meta.url), { execArgv: [] });
    cleanup.push(async () => service.kill('SIGKILL'));
    await once(service, 'message');
    const access = { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } };
    service.send({
      config: { clusters, slack: access, discord: null, agentSocket: null },
      dataDir: `${world.directory}/data`,
      codeVersion: '0.0.0',
      command: 'bench',
      endpoints: { slackApiUrl: slack.apiUrl },
    });
    await once(service, 'message');
    const isSmall = await measureMemory(service.pid, minutes);
    process.stdout.write(`  messages in the channel     ${slack.world.messages.length}\n`);
    const contestants = [
      createContestant(slack, 'status', /All \d+ clusters are healthy/),
      createContestant(slack, 'status c50', /c50: healthy/),
    ];
    const [all, one] = contestants.map(await measureInTurns(contestants, ROUNDS));
    return (
      printComparison(
        'Time to the first result in Slack',
        [all, one],
        [formatRatio('all / one', all, one, MAX_RATIO)],
      ) && isSmall
    );
  } finally {
    await closeAll(cleanup);
  }
}
