/** Holds the probe to a budget of processes and of waiting. Neither test measures real time. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { getDaemonPhase } from '../../src/domain/diagnosis/facts/daemon-phase.ts';
import { buildProbeCall } from '../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import {
  addSnapdApi,
  createOnlineMember,
  LXD_DATABASE_DIR,
  type FakeMemberRoot,
} from '../support/member/member-root.ts';
import { PROBE_CALL, parseProbeOutput } from '../support/member/probe.ts';
import { hasProgram } from '../support/runner/programs.ts';

function createMember(): FakeMemberRoot {
  const root = createOnlineMember({ current: new Uint8Array(), kept: new Uint8Array() });
  onTestFinished(() => root.dispose());
  addSnapdApi(root);
  root.put('proc/4300/task/4300/children', '4310');
  return root;
}

const toEnvironment = (root: FakeMemberRoot) => ({ PATH: `${root.at('bin')}:/usr/bin:/bin`, LOCKSTEP_ROOT: root.path });

const MAX_PROCESSES = 41;

test.skipIf(!hasProgram('strace'))(`a healthy probe starts at most ${MAX_PROCESSES} processes`, () => {
  const root = createMember();
  // On a busy machine, the timer for a slow daemon would otherwise expire and start the connection tests.
  // It ends with its parent, because strace waits for every process.
  root.put('bin/sleep', '#!/bin/sh\nexec tail -s 0.1 --pid=$PPID -f /dev/null\n', 0o755);
  const knownBinaries = root
    .call(PROBE_CALL)
    .stdout.toString()
    .match(/(?<=^binary )\S+/gm);
  const script = buildCallScript(buildProbeCall({ nonce: 'nonce', knownBinaries }));
  const args = ['-f', '-qq', '-o', root.at('trace'), '-e', 'trace=process', 'dash', '-c', script];
  const { stdout } = spawnSync('strace', args, { env: toEnvironment(root) });
  expect(parseProbeOutput(stdout)).toMatchObject({ ready: 'ready', snap: { revision: '30131' } });
  const lines = root.read('trace').split('\n');
  const parents = new Map(
    lines.flatMap((line) => {
      const [, parent, child] = /^(\d+) .*\b(?:clone3?|v?fork)\b.* = (\d+)$/.exec(line) ?? [];
      return child === undefined ? [] : [[child, parent]];
    }),
  );
  // A fake command is a script, whose own children the real program would not have.
  const fakes = new Set(
    lines
      .filter((line) => line.includes(`execve("${root.at('bin')}/`) && !line.includes('ENOENT'))
      .map((line) => line.split(' ')[0]),
  );
  const isInsideFake = (pid): boolean =>
    parents.has(pid) && (fakes.has(parents.get(pid)) || isInsideFake(parents.get(pid)));
  const count = [...parents.keys()].filter((pid) => !isInsideFake(pid)).length;
  expect(count).toBeGreaterThan(10);
  expect(count).toBeLessThanOrEqual(MAX_PROCESSES);
});

/** Registers its duration and suspends itself, until the test's virtual clock has advanced that far. */
const VIRTUAL_SLEEP = '#!/bin/sh\necho "$$ $1" >>"$LOCKSTEP_ROOT/sleeps"\nkill -STOP $$\n';

/** Describes the state and the context switches of a process and its descendants. */
function describeTree(pid: number): string {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8').match(/^(?:State|\w+_ctxt_switches):.*/gm);
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    return [`${pid} ${status.join(' ')}`, ...children.map((child) => describeTree(Number(child)))].join('\n');
  } catch {
    return `${pid} State:\tR`;
  }
}

/** Runs the probe. Whenever all its processes are blocked, the clock jumps to the end of the earliest sleep. */
async function probeInVirtualTime(root: FakeMemberRoot) {
  root.standIn('sleep', VIRTUAL_SLEEP);
  root.put('sleeps', '');
  const child = spawn('dash', ['-c', buildCallScript(PROBE_CALL)], { env: toEnvironment(root), detached: true });
  const chunks: Buffer[] = [];
  child.stdout.on('data', (chunk) => chunks.push(chunk));
  const closed = once(child, 'close');
  const ends = new Map<string, number>();
  let [seconds, previous] = [0, ''];
  while (child.exitCode === null) {
    await sleep(10);
    const tree = describeTree(child.pid);
    const isBlocked = tree === previous && !/State:\t[RD]/.test(tree);
    previous = tree;
    if (!isBlocked) continue;
    const sleeping = [...root.read('sleeps').matchAll(/^(\d+) (.+)$/gm)].filter(([, pid]) =>
      new RegExp(`^${pid} State:\\tT`, 'm').test(tree),
    );
    for (const [, pid, duration] of sleeping) if (!ends.has(pid)) ends.set(pid, seconds + Number(duration));
    const [first] = sleeping.map(([, pid]) => pid).sort((a, b) => ends.get(a) - ends.get(b));
    if (first === undefined) continue;
    seconds = ends.get(first);
    process.kill(Number(first), 'SIGCONT');
  }
  // A canceled timer leaves its sleep behind, in the probe's process group.
  try {
    process.kill(-Number(child.pid), 'SIGKILL');
  } catch {
    // Nothing was left.
  }
  await closed;
  return { seconds, facts: parseProbeOutput(Buffer.concat(chunks)) };
}

const PEER_HANGS = '*https://*) sleep 2; exit 28 ;;';
/** A starting LXD leaves every request unanswered that reaches its own code. */
const PEER_STARTS = '*OPTIONS\\ --request-target*) exit 0 ;;\n*https://*) sleep 2; exit 28 ;;';

interface Scenario {
  readonly seconds: number;
  /** Branches of a shell `case` on curl's arguments. */
  readonly curl: string;
  readonly facts: object;
  readonly answers?: Readonly<Record<string, string>>;
}

const TESTED = { connectivity: { peers: [{ name: 'm2', result: 'timed-out' }] } };
const NOT_READY = { 'curl.ready.code': '503' };
const SCENARIOS: Readonly<Record<string, Scenario>> = {
  healthy: { seconds: 0, curl: PEER_HANGS, facts: { ready: 'ready' } },
  'in a crash loop': {
    seconds: 1,
    curl: PEER_STARTS,
    answers: NOT_READY,
    facts: { ready: 'not-ready', unit: { restartsLater: 0 }, connectivity: { peers: [{ result: 'connected' }] } },
  },
  'waiting, with a dead peer': { seconds: 2, curl: PEER_HANGS, answers: NOT_READY, facts: TESTED },
  'stopped, with a dead peer': {
    seconds: 2,
    curl: PEER_HANGS,
    answers: { 'systemctl.show': 'LoadState=loaded\nActiveState=inactive\nNRestarts=0\n' },
    facts: TESTED,
  },
  frozen: {
    seconds: 3,
    curl: `*/internal/ready*) sleep 2; echo ready 000; exit 28 ;;\n${PEER_HANGS}`,
    facts: { ...TESTED, notReadyReason: 'timed-out', unit: { restartsLater: 0 } },
  },
  'ready, but without a quorum': {
    seconds: 3,
    curl: `*/internal/ready*) sleep 3; echo ready 200; exit 28 ;;\n${PEER_HANGS}`,
    facts: { ...TESTED, ready: 'ready' },
  },
  'healthy, but slow': { seconds: 1, curl: `*/internal/ready*) sleep 1 ;;\n${PEER_STARTS}`, facts: { ready: 'ready' } },
  'healthy, with a frozen snapd': {
    seconds: 10,
    curl: '*snapd.socket*) sleep 10; exit 124 ;;',
    answers: { 'snap.sh': 'sleep 10; exit 124' },
    facts: {
      snap: null,
      failedParts: expect.arrayContaining([expect.objectContaining({ part: 'snap', reason: 'timed-out' })]),
    },
  },
};

/** Answers the queries of the local database with two members. */
const FAKE_SQLITE = `#!/bin/sh
while read -r word path; do
  case $word:$path in
    .output:*/disk-raft) printf 'id,address,role,name\\n1,10.0.0.1:8443,0,m1\\n2,10.0.0.2:8443,0,m2\\n' >"$path" ;;
    .output:*/disk-address) printf 'key,value\\ncluster.https_address,10.0.0.1:8443\\n' >"$path" ;;
    .output:*/disk-local-schema) printf 'version\\n43\\n' >"$path" ;;
  esac
done
`;

function createMemberFor({ answers = {}, curl }: Pick<Scenario, 'answers' | 'curl'>): FakeMemberRoot {
  const root = createMember();
  root.remove(`${LXD_DATABASE_DIR}/global`);
  root.answer('curl.local', root.read('answers/curl.local').replace('"m1"]', '"m1"],[2,"10.0.0.2:8443",0,"m2"]'));
  for (const [key, text] of Object.entries(answers)) root.answer(key, text);
  root.standIn('timeout', '#!/bin/sh\n[ "$1" != -k ] || shift 2\nshift\nexec "$@"\n');
  root.standIn('sqlite3', FAKE_SQLITE);
  root.standIn('curl-api', root.read('bin/curl'));
  root.standIn('curl', `#!/bin/sh\ncase $* in\n${curl}\nesac\nexec curl-api "$@"\n`);
  return root;
}

const FAILED = `lxd.daemon[42]: level=error msg="Failed to start the daemon" err="This cluster member's version is behind, please upgrade"`;
const RESTARTED = 'systemd[1]: snap.lxd.daemon.service: Scheduled restart job, restart counter is at 7.';
const WAITS =
  'lxd.daemon[42]: level=warning msg="Wait for other cluster nodes to upgrade their versions, cluster not started yet"';

describe.skipIf(process.platform !== 'linux')('the timeouts that a probe waits out in sequence', () => {
  test.each(Object.entries(SCENARIOS))('on a member that is %s', async (name, scenario) => {
    const { seconds, facts } = await probeInVirtualTime(createMemberFor(scenario));
    expect(facts).toMatchObject(scenario.facts);
    expect(facts.connectivity === undefined).toBe(name.startsWith('healthy'));
    expect(seconds).toBe(scenario.seconds);
  });

  test.each([
    ['has failed its previous start', [FAILED, RESTARTED], 3, 0, 'crash-looping'],
    ['is exiting after a failed start', [RESTARTED, FAILED], 3, 0, 'crash-looping'],
    ['has failed only an earlier start', [FAILED, RESTARTED, RESTARTED], 3, 1, 'crash-looping'],
    ['has been starting for 40 s', [FAILED, RESTARTED], 40, 1, 'crash-looping'],
    ['waits for the others after a failed start', [FAILED, RESTARTED, WAITS], 3, 1, 'waiting'],
    ['has logged no failure', [RESTARTED], 3, 1, 'unknown'],
  ])('on a restarted daemon that %s', async (_, journal, ageS, expectedSeconds, phase) => {
    const answers = {
      ...NOT_READY,
      'systemctl.show': `LoadState=loaded\nActiveState=active\nNRestarts=7\nStateChangeTimestampMonotonic=1000000\n`,
      'journalctl.-u': journal.map((line, index) => `2026-11-23T04:35:5${index}.000000+0000 m1 ${line}\n`).join(''),
    };
    const root = createMemberFor({ answers, curl: PEER_STARTS });
    root.put('proc/uptime', `${1 + ageS}.00 0.00\n`);
    const { seconds, facts } = await probeInVirtualTime(root);
    expect(seconds).toBe(expectedSeconds);
    expect(getDaemonPhase(facts)).toBe(phase);
    expect(facts).toMatchObject({ unit: { restartsLater: 7 }, connectivity: { peers: [{ result: 'connected' }] } });
  });

  test.each([
    ['a crash', '', 0, 'crash-looping'],
    ['a reload', 'reload', 1, 'unknown'],
  ])('on a daemon that is about to be restarted after %s', async (_, stateFile, expectedSeconds, phase) => {
    const answers = {
      'systemctl.show': 'LoadState=loaded\nActiveState=activating\nSubState=auto-restart\nNRestarts=7\n',
    };
    const root = createMemberFor({ answers, curl: PEER_STARTS });
    root.put('var/snap/lxd/common/state', `${stateFile}\n`);
    const { seconds, facts } = await probeInVirtualTime(root);
    expect(seconds).toBe(expectedSeconds);
    expect(getDaemonPhase(facts)).toBe(phase);
    expect(facts).toMatchObject({ unit: { restartsLater: 7 }, connectivity: { peers: [{ result: 'connected' }] } });
  });

  test('on a starting daemon with an empty dump, whose second reading overlaps the connection tests', async () => {
    const root = createMemberFor({ answers: NOT_READY, curl: PEER_HANGS });
    root.put(`${LXD_DATABASE_DIR}/global/db.bin`, '');
    const { seconds, facts } = await probeInVirtualTime(root);
    expect(root.read('sleeps')).toContain(' 0.3\n');
    expect(seconds).toBe(2);
    expect(facts).toMatchObject(TESTED);
  });
});
