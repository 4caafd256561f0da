import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { MemberObservation } from '../../src/domain/observation/observation.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import type { ExecOutcome, ExecRequest, Transport } from '../../src/ports/transport.ts';
import { createProber, type Prober } from '../../src/probe/prober.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';

const SERVING = readFileSync(new URL('../fixtures/probe/serving.frame', import.meta.url));
const NONE = new Uint8Array();

const CLUSTER: ClusterConfig = {
  name: requireClusterName('prod'),
  description: null,
  members: ['m1', 'm2', 'm3'].map((name) => ({ name: requireMemberName(name), host: `${name}.example`, port: 22 })),
  ssh: { user: 'u', keyPath: null, agent: true, knownHostsPath: '/k', sudo: true, jump: null, timeoutMs: 1000 },
  channels: { slack: null, discord: null },
  roles: { viewers: [], operators: [], approvers: [] },
  approvals: { required: 1, allowRequester: false, expiresMs: 1, console: true, breakGlass: [] },
  changeWindow: null,
  backups: { keep: 5, olderThanMs: 2_592_000_000 },
  watchEveryMs: null,
};

function exited(stdout: Uint8Array, code = 0, stderr = '', truncated = false): ExecOutcome {
  return { kind: 'exited', code, stdout, stderr: new TextEncoder().encode(stderr), truncated, durationMs: 1 };
}

/** The recorded frames have the nonce `n1`. */
function withNonce(outcome: ExecOutcome, nonce: string): ExecOutcome {
  if (!('stdout' in outcome)) return outcome;
  const text = Buffer.from(outcome.stdout).toString('latin1');
  return { ...outcome, stdout: Buffer.from(text.replaceAll(/^(lockstep-probe 1|end) n1/gm, `$1 ${nonce}`), 'latin1') };
}

type Responder = (request: ExecRequest, member: string) => ExecOutcome | Promise<ExecOutcome>;

interface Setup {
  readonly prober: Prober;
  readonly sent: { readonly member: string; readonly request: ExecRequest }[];
  tick(ms: number): void;
}

function setUp(respond: Responder): Setup {
  let now = 1_795_418_285_000;
  const sent: { member: string; request: ExecRequest }[] = [];
  const transport: Transport = {
    async exec(target, request) {
      sent.push({ member: target.member.name, request });
      return withNonce(await respond(request, target.member.name), request.call.args.nonce);
    },
    close: async () => undefined,
  };
  const clock = { nowMs: () => now, monotonicMs: () => now };
  const prober = createProber({
    transport,
    clock,
    ids: { token: () => 'n1' },
    log: SILENT_LOG,
    releases: releaseTable,
    patterns: logPatterns,
  });
  return {
    prober,
    sent,
    tick(ms) {
      now += ms;
    },
  };
}

function requireMember(members: readonly MemberObservation[], name: string): MemberObservation {
  const found = members.find(({ member }) => member === name);
  if (found === undefined) throw new Error(`no ${name}`);
  return found;
}

describe('cluster probe', () => {
  test('returns one observation per member in configuration order, regardless of response order', async () => {
    const release: (() => void)[] = [];
    const { prober } = setUp(async (_, member) => {
      if (member === 'm1') await new Promise<void>((resolve) => release.push(resolve));
      return exited(SERVING);
    });
    const responseOrder: string[] = [];
    const observed = await prober.probe(CLUSTER, {
      onMember: ({ member }) => {
        responseOrder.push(member);
        if (responseOrder.length === 2) release.forEach((go) => go());
      },
    });
    expect(responseOrder).toEqual(['m2', 'm3', 'm1']);
    expect(observed.members.map(({ member }) => member)).toEqual(['m1', 'm2', 'm3']);
    expect(observed.members.every(({ facts }) => facts?.ready === 'ready')).toBe(true);
  });

  test('asks for the link tests in the nonce, unless the caller skips them', async () => {
    const { prober, sent } = setUp(() => exited(SERVING));
    await prober.probe(CLUSTER, { skipsLinkTests: true });
    await prober.probe(CLUSTER);
    expect([sent[0], sent.at(-1)].map(({ request }) => request.call.args.nonce)).toEqual(['pools-n1', 'links-n1']);
  });

  test('sends each member its own cached binary keys and reuses the cached facts', async () => {
    const { prober, sent } = setUp((_, member) =>
      member === 'm1' ? exited(SERVING) : { kind: 'unreachable', reason: 'no route' },
    );
    const first = await prober.probe(CLUSTER);
    expect(sent[0]?.request.call).toEqual({ command: 'probe', args: { nonce: 'links-pools-n1' } });
    const second = await prober.probe(CLUSTER);
    expect(sent.find(({ member }, at) => at > 2 && member === 'm1')?.request.call.args).toEqual({
      nonce: 'links-n1',
      binaries: expect.stringMatching(/^502:\d+:\d+:\d+$/),
    });
    expect(sent.find(({ member }, at) => at > 2 && member === 'm2')?.request.call.args).toEqual({
      nonce: 'links-pools-n1',
    });
    expect(requireMember(second.members, 'm1').facts?.binaries).toEqual(
      requireMember(first.members, 'm1').facts?.binaries,
    );
  });

  test.each([
    [1000, undefined, 20_000],
    [10_000, undefined, 20_000],
    [60_000, undefined, 120_000],
    [60_000, 120_000, 220_000],
  ])('with an ssh.timeout of %i ms, extends the limit %s to %i ms', async (sshMs, timeoutMs, expected) => {
    const { prober, sent } = setUp(() => exited(SERVING));
    await prober.probe({ ...CLUSTER, ssh: { ...CLUSTER.ssh, timeoutMs: sshMs } }, { timeoutMs });
    expect(sent.map(({ request }) => request.timeoutMs)).toEqual([expected, expected, expected]);
  });

  test('corrects the clock offset by half of the round trip that the script did not use', async () => {
    const setup = setUp(() => {
      setup.tick(1156);
      return exited(SERVING);
    });
    const observed = await setup.prober.probe({ ...CLUSTER, members: CLUSTER.members.slice(0, 1) });
    // The member's clock read 1795418285894 when the script started. The script ran for 156 ms of the 1156 ms round
    // trip.
    expect(observed.members[0]?.facts?.clockOffsetMs).toBe(894 - 500);
    expect(observed.members[0]?.at).toBe(1_795_418_286_156);
  });

  test.each([
    ['no skew if a slow login explains the difference', -22_000, 0],
    ['the skew that no delay can explain', -32_000, 9_050],
  ])('reports %s', async (_, startMs, offsetMs) => {
    const setup = setUp(() => {
      setup.tick(24_000);
      return exited(SERVING);
    });
    setup.tick(startMs);
    const observed = await setup.prober.probe({ ...CLUSTER, members: CLUSTER.members.slice(0, 1) });
    expect(observed.members[0]?.facts?.clockOffsetMs).toBe(offsetMs);
  });
});

describe('member that returns no facts', () => {
  const SUDO = 'sudo: a password is required\n';
  const cases: readonly (readonly [string, ExecOutcome, object])[] = [
    ['unreachable', { kind: 'unreachable', reason: 'ECONNREFUSED' }, { kind: 'unreachable', text: 'ECONNREFUSED' }],
    ['auth', { kind: 'auth-failed', text: 'no key fits' }, { kind: 'auth-failed' }],
    [
      'host key',
      { kind: 'host-key-refused', reason: 'changed', fingerprint: 'x', text: 'changed' },
      { kind: 'host-key-refused', reason: 'changed' },
    ],
    [
      'timed out',
      { kind: 'timed-out', stdout: NONE, stderr: NONE, truncated: false, durationMs: 1 },
      { kind: 'timed-out' },
    ],
    [
      'lost',
      { kind: 'lost', reason: 'reset', stdout: NONE, stderr: NONE, truncated: false, durationMs: 1 },
      { kind: 'lost', text: 'reset' },
    ],
    [
      'signalled',
      { kind: 'signalled', signal: 'KILL', stdout: NONE, stderr: NONE, truncated: false, durationMs: 1 },
      { kind: 'lost' },
    ],
    ['sudo', exited(NONE, 1, SUDO), { kind: 'sudo-refused' }],
    ['sudo in German', exited(NONE, 1, 'sudo: Ein Passwort ist notwendig\n'), { kind: 'sudo-refused' }],
    ['sudo in Japanese', exited(NONE, 1, 'sudo: パスワードが必要です\n'), { kind: 'sudo-refused' }],
    [
      'a sudo warning, and a login script that consumed stdin',
      exited(NONE, 1, 'sudo: unable to resolve host m2\n'),
      { kind: 'garbled' },
    ],
    [
      'a forced command',
      exited(new TextEncoder().encode('This account is restricted.\n')),
      { kind: 'garbled', text: 'This account is restricted.' },
    ],
    ['a failing shell', exited(NONE, 127, 'sh: not found'), { kind: 'garbled', text: 'exit code 127: sh: not found' }],
    ['truncated output', exited(SERVING.subarray(0, 3000)), { kind: 'garbled' }],
    ['too much output', exited(SERVING, 0, '', true), { kind: 'garbled' }],
  ];

  test.each(cases)('records the failure without throwing: %s', async (_, outcome, reach) => {
    const { prober } = setUp((__, member) => (member === 'm2' ? outcome : exited(SERVING)));
    const observed = await prober.probe(CLUSTER);
    expect(requireMember(observed.members, 'm2')).toMatchObject({ reach, facts: null, host: 'm2.example', port: 22 });
    expect(requireMember(observed.members, 'm1').reach).toEqual({ kind: 'answered' });
  });
});

test('does not report a member that is busy with a step as unreachable', async () => {
  const { prober } = setUp(() => ({ kind: 'unreachable', reason: 'not sent in time', isBusy: true }));
  const { findings } = diagnose(await prober.probe(CLUSTER), releaseTable);
  expect(findings).toMatchObject([{ kind: 'probe-incomplete', severity: 'warning', says: { of: 'busy' } }]);
});

describe('Ceph', () => {
  const toPart = (name, text, code = 0) => `part ${name} ${code} ${text.length}\n${text}\n`;
  const columns = ['kind', 'member', 'project', 'name', 'state', 'type', 'count', 'seen', 'message', 'source'];
  const rows = [['pool', '', '', 'remote', 1, 'ceph', 0, '', '', '']];
  const resources = toPart('resources', JSON.stringify({ metadata: { Results: [{ type: 'select', columns, rows }] } }));
  const health = toPart('ceph-health', '{"checks":{}}');

  test.for([
    ['no other member if the leader has an answer', health, [], 'm1'],
    ['the member with a key if the leader has none', toPart('ceph-health', 'denied', 13), ['m3'], 'm3'],
    ['another member if the leader times out', toPart('ceph-health', '', 124), ['m3'], 'm3'],
  ])('asks %s', async ([, onLeader, asked, answering]) => {
    const own = { m1: onLeader, m2: toPart('ceph-client', ''), m3: toPart('ceph-client', 'key') };
    const { prober, sent } = setUp(({ call }, member) => {
      const parts = call.command === 'probe' ? resources + own[member] : health;
      return exited(Buffer.from(SERVING.toString('latin1').replace(/^end n1/m, `${parts}$&`), 'latin1'));
    });
    const { members } = await prober.probe(CLUSTER);
    expect(sent.filter(({ request }) => request.call.command === 'ceph-health').map(({ member }) => member)).toEqual(
      asked,
    );
    expect(members.filter(({ facts }) => facts.ceph.kind === 'answered')).toMatchObject([{ member: answering }]);
  });
});
