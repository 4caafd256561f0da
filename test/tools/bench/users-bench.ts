/**
 * Compares the share of the users' requests that fail during a rolling `restart` with that during a shell loop that
 * reloads each member in turn and waits until it is ready. Both sides of a round get the same seed. Requires root, because
 * it uses real members, whose packaging LOCKSTEP_LAB_PACKAGING selects.
 */
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { newDirectory, removeDirectories } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { formatViolation } from '../lab/users-judge.ts';
import { formatRequest, startUsers, type UserRequest } from '../lab/users.ts';
import { median, printComparison } from './stats.ts';

const MAX_RATIO = 0.5;
const WARM_UP_MS = 12_000;
/** The members reconnect at the next heartbeat, and requests fail until then although the loop has ended. */
const AFTERMATH_MS = 10_000;

/** Its arguments are the hosts. A reload of the snap returns before the old daemon has exited. */
const SHELL_LOOP = `set -e
for host in "$@"; do
  ssh -F /dev/null -i "$KEY" -o UserKnownHostsFile="$KNOWN_HOSTS" -o BatchMode=yes "ops@$host" sudo -n sh -e <<'END'
if [ -e /snap/lxd ]; then
  pid=$(cat /var/snap/lxd/common/lxd.pid)
  systemctl reload snap.lxd.daemon || true
  tail -s 0.2 --pid "$pid" -f /dev/null
  /snap/bin/lxd waitready
elif [ -e /usr/bin/incus ]; then
  systemctl restart incus && incus admin waitready
else
  systemctl restart lxd && lxd waitready
fi
END
done`;

interface Round {
  readonly durationMs: number;
  /** Those that were open at some time between the start and the end of the aftermath. */
  readonly requests: readonly UserRequest[];
}

/** Resolves to true if Lockstep stayed within its limit. */
export async function benchUsers(rounds: number): Promise<boolean> {
  ensureBuilt();
  const lab = await startLab({ kind: 'real' });
  const lockstep: Round[] = [];
  const loop: Round[] = [];
  try {
    for (let seed = 1; seed <= rounds; seed += 1) {
      const turns = [
        async () => lockstep.push(await measure(lab, seed, 'restart', restartWithLockstep)),
        async () => loop.push(await measure(lab, seed, 'shell loop', restartWithLoop)),
      ];
      for (const turn of seed % 2 === 0 ? turns.toReversed() : turns) await turn();
    }
  } finally {
    await lab.down();
    removeDirectories();
  }
  const ratio = computeFailedShare(lockstep) / computeFailedShare(loop);
  const met = ratio <= MAX_RATIO;
  const lines = [
    formatRounds('restart', lockstep),
    formatRounds('shell loop', loop),
    `share of failed requests, restart / shell loop: ratio ${ratio.toFixed(2)} (at most ${MAX_RATIO.toFixed(2)})${met ? '' : '   OVER'}`,
  ];
  const title = `Users' requests during a rolling restart of 3 members, ${rounds} rounds`;
  return printComparison(
    title,
    [],
    lines.map((text) => ({ text, met })),
  );
}

async function measure(lab: Lab, seed: number, name: string, restart: (lab: Lab) => Promise<void>): Promise<Round> {
  await lab.reset();
  const users = await startUsers(lab, { seed });
  let from: number;
  let durationMs: number;
  try {
    await pause(WARM_UP_MS);
    from = Date.now();
    await restart(lab);
    durationMs = Date.now() - from;
    await pause(AFTERMATH_MS);
  } finally {
    await users.stop();
  }
  const round = { durationMs, requests: users.requests.filter((request) => request.at + request.durationMs >= from) };
  const lines = [
    formatRounds(`seed ${seed}, ${name}`, [round]),
    ...listFailed([round]).map(formatRequest),
    ...(await users.judge()).map(formatViolation),
  ];
  process.stderr.write(`${lines.join('\n  ')}\n`);
  return round;
}

async function restartWithLockstep(lab: Lab): Promise<void> {
  const commands = ['restart lab', '/as bob', 'approve'];
  const end = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
}

async function restartWithLoop({ key, knownHosts, members }: Lab): Promise<void> {
  const env = { PATH: process.env['PATH'], KEY: key, KNOWN_HOSTS: knownHosts };
  await promisify(execFile)('sh', ['-c', SHELL_LOOP, 'sh', ...members.map(({ host }) => host)], { env });
}

function listFailed(rounds: readonly Round[]): readonly UserRequest[] {
  return rounds.flatMap(({ requests }) => requests).filter(({ error }) => error !== null);
}

function countRequests(rounds: readonly Round[]): number {
  return rounds.flatMap(({ requests }) => requests).length;
}

function computeFailedShare(rounds: readonly Round[]): number {
  return listFailed(rounds).length / countRequests(rounds);
}

/** A longer run dilutes the share, so the counts and the duration are shown with it. */
function formatRounds(name: string, rounds: readonly Round[]): string {
  const share = (100 * computeFailedShare(rounds)).toFixed(1);
  const seconds = (median(rounds.map(({ durationMs }) => durationMs)) / 1000).toFixed(0);
  return `${name.padEnd(20)} ${listFailed(rounds).length} of ${countRequests(rounds)} requests failed (${share}%), median duration ${seconds} s`;
}
