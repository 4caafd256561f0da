/** Crashes, recurring errors, Ceph, OVN and MicroCloud's snaps, from raw output that no rule has a pattern for. */
import { expect, test } from 'vitest';
import { logPatterns } from '../../../../src/lxd/data/index.ts';
import { parseLogs } from '../../../../src/lxd/parse/log-history.ts';
import { parseServices } from '../../../../src/lxd/parse/services.ts';
import { diagnose } from '../../../../src/advice/triage.ts';
import { requireSingleFinding } from '../../../support/decisions/diagnosis.ts';
import { buildObservation, logLine, NOW, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';

function listFindings(added: Record<string, object>, specs = {}) {
  const observation = buildObservation({ members: threeMemberSpecs({}, specs) });
  const members = observation.members.map((one) => ({ ...one, facts: { ...one.facts, ...added[one.member] } }));
  return diagnose({ ...observation, members }, RELEASES).findings.map(({ severity, kind, members: names }) =>
    `${severity} ${kind} ${names.join()}`.trim(),
  );
}

const HEALTHY = ['info in-step m1,m2,m3'];
const time = (agoS: number) => new Date(NOW - agoS * 1000).toISOString();
const journal = (agoS: number, lines: readonly string[]) => lines.map((line) => `${time(agoS)} m2 ${line}`);
const START = ['systemd[1]: Starting incus.service - Incus...', 'systemd[1]: Started incus.service - Incus.'];
const KILLED = 'systemd[1]: incus.service: Main process exited, code=killed, status=9/KILL';
const EXITED = 'systemd[1]: incus.service: Main process exited, code=exited, status=2/INVALIDARGUMENT';
const snap = (...lines) => [...lines, '=> Starting LXD', '=> LXD is ready'].map((line) => `lxd.daemon[7]: ${line}`);

test.for([
  ['two kills', [600, 60], [KILLED, ...START], true],
  ['one kill', [60], [KILLED, ...START], false],
  ['one panic', [60], ['incusd[7]: panic: boom', KILLED, ...START], true],
  ['one crash whose cause is before the excerpt', [60], [EXITED, ...START], true],
  ['one kill of the snap', [60], snap('=> LXD failed with return code 137'), false],
  ['two kills yesterday', [90_000, 86_000], [KILLED, ...START], false],
  ['kills during a stop', [600, 60], ['systemd[1]: Stopping incus.service...', KILLED, ...START], false],
  ['failed starts', [600, 60], [START[0], KILLED, ...START], false],
  ['two crashes of the snap', [600, 60], snap('=> LXD failed with return code 137'), true],
  ['two reloads of the snap', [600, 60], snap('=> LXD is reloading'), false],
  ['a crash loop of the snap that was repaired', [600, 60], snap('=> LXD failed to start'), false],
])('decides about %s', ([, ages, lines, isReported]) => {
  const facts = parseLogs('', ages.flatMap((agoS) => journal(agoS, lines)).join('\n'), logPatterns);
  expect(listFindings({ m2: facts })).toEqual(isReported ? ['warning daemon-crashed m2'] : HEALTHY);
});

const RUNTIME = ['runtime.throw({0x1?, 0x2?})', '\truntime/panic.go:1 +0x48'];
const BYSTANDER = ['', 'goroutine 1 [select]:', 'main.(*cmdDaemon).Run(0xc0)'];

test.for([
  [
    'SIGSEGV: segmentation violation',
    ['goroutine 12 gp=0xc0 m=9 [syscall]:', ...RUNTIME, 'github.com/lxc/go-lxc._Cfunc_go_lxc_state(0x7f)'],
    { pattern: 'aborted', frame: 'go-lxc._Cfunc_go_lxc_state' },
  ],
  [
    'fatal error: stack overflow',
    ['runtime stack:', ...Array(5).fill(RUNTIME).flat(), 'goroutine 5 [running]:', 'main.expand(0xc0)'],
    { pattern: 'aborted', frame: 'main.expand' },
  ],
  [
    'panic: sql: Rows are closed',
    ['goroutine 8 [running]:', 'database/sql.(*Rows).Scan(0x1)', 'github.com/lxc/incus/v6/db.(*Tx).Get(...)'],
    { pattern: 'aborted', frame: 'db.(*Tx).Get' },
  ],
  ['SIGBUS: bus error', ['goroutine 0 [idle]:', ...RUNTIME], { pattern: 'aborted', frame: undefined }],
  ['fatal error: runtime: out of memory', RUNTIME, { pattern: 'out_of_memory', frame: undefined }],
])('finds the cause and the frame of "%s"', ([first, stack, expected]) => {
  const lines = [first, stack, BYSTANDER].flat().map((line: string) => `incusd[7]: ${line}`);
  const [{ cause }] = parseLogs('', journal(60, [...lines, EXITED, ...START]).join('\n'), logPatterns).crashes;
  expect({ pattern: cause.pattern, frame: cause.frame }).toEqual(expected);
  expect(cause.text).toContain(first);
});

function repeat(fields: (index: number) => string, fromS: number, toS = 0, everyS = 10) {
  const lines = Array.from(
    { length: (fromS - toS) / everyS },
    (_, index) => `time="${time(fromS - index * everyS)}" ${fields(index)}`,
  );
  return parseLogs(lines.join('\n'), '', logPatterns);
}

const NOTE = ['info error-recurring m2', ...HEALTHY];
const onInstances = (message: string, count: number) =>
  repeat((index) => `level=error msg="${message}" instance=${'abc'[index % count]} project=default`, 600);
const UNSEEN = (index: number) =>
  `level=error msg="Failed frobbing" err="widget \\"w${index}\\" at 0x${index}f is sour"`;

test.for([
  ['an error whose names and numbers vary', repeat(UNSEEN, 600), NOTE],
  ['one that comes every minute', repeat(UNSEEN, 600, 0, 60), NOTE],
  ['one instance that fails to start', onInstances('Failed starting instance', 1), NOTE],
  ['several that do', onInstances('Failed starting instance', 3), ['warning error-recurring m2']],
  ['another error about several', onInstances('Error getting disk usage', 3), NOTE],
  ['a burst', repeat(UNSEEN, 100), HEALTHY],
  ['one that has stopped', repeat(UNSEEN, 900, 200), HEALTHY],
  ['a notice', repeat(() => 'level=warning msg="Rejecting request from untrusted client"', 600), HEALTHY],
  [
    'timeouts every two seconds',
    repeat(() => 'level=warning msg="Transaction timed out. Retrying once" member=1', 300, 0, 2),
    ['warning database-slow m2'],
  ],
])('decides about %s in the log', ([, facts, expected]) => {
  expect(listFindings({ m2: facts })).toEqual(expected);
});

test('names the image that an error is about', () => {
  const facts = repeat(
    () => `level=error msg="Failed to update the image" err="EOF" fingerprint=${'ab'.repeat(32)}`,
    600,
  );
  const { title } = requireSingleFinding({ members: threeMemberSpecs({}, { m2: { facts } }) }, 'error-recurring');
  expect(title).toContain('about image abababababab:');
});

test('a stopped member explains errors about members, and hides no other', () => {
  const about = repeat(() => 'level=error msg="Failed rebalancing" err="a member is offline"', 600);
  expect(listFindings({ m1: about, m2: repeat(UNSEEN, 600) }, { m3: { daemon: 'stopped' } })).toEqual([
    'warning daemon-down m3',
    'info error-recurring m2',
  ]);
});

test.for<[string, object, RegExp]>([
  ['a package update', { installedAt: NOW - 300_000, uptimeMs: 60_000 }, /m2 had its package updated 5 min ago/],
  ['a boot', { installedAt: NOW - 9e8, uptimeMs: 120_000 }, /m2 was booted 2 min ago/],
  ['nothing, if the last change is old', { installedAt: NOW - 9e8, uptimeMs: 9e7 }, /^(?!.* ago)/],
])('an unknown error at start names %s', ([, changes, expected]) => {
  const log = [
    logLine('daemon_start_failed', 'fatal', 'level=error msg="Failed to start the daemon" err="The widget is sour"'),
  ];
  const members = threeMemberSpecs({}, { m2: { daemon: 'crash-looping', facts: { log, changes: [], ...changes } } });
  expect(requireSingleFinding({ members }, 'crash-loop-other-cause').cause).toMatch(expected);
});

const read = (name: string, text: string, code = 0) =>
  parseServices(new Map([[name, { code, bytes: Buffer.from(text) }]]), 0);
const ceph = (code: string, more = {}) =>
  read(
    'ceph-health',
    JSON.stringify({
      checks: { [code]: { severity: 'HEALTH_WARN', summary: { message: 'x' }, muted: false, ...more } },
    }),
  );
const ovn = (leader: string, ageMs: number) =>
  read(
    'ovn-nb',
    `Cluster ID: aaaa (a)\nServer ID: 1111 (b)\nStatus: cluster member\nLeader: ${leader}\nElection timer: 1000\nServers:
    1111 (1111 at tcp:a) (self)\n    2222 (2222 at tcp:b) last msg 200 ms ago\n    3333 (3333 at tcp:c) last msg ${ageMs} ms ago\n`,
  );
const microceph = (version: string, revision: number) =>
  read('companions', `Name Version Rev\nmicroceph  ${version}  ${revision}  squid/stable  canonical**  held\n`);

test.for([
  ['an OSD that is down', { m1: ceph('OSD_DOWN') }, ['warning ceph-unhealthy']],
  ['data that is not available', { m1: ceph('PG_AVAILABILITY') }, ['critical ceph-unhealthy']],
  ['noout on single OSDs', { m1: ceph('OSD_FLAGS') }, HEALTHY],
  ['a muted check', { m1: ceph('OSD_DOWN', { muted: true }) }, HEALTHY],
  ['a Ceph that does not answer', { m1: read('ceph-health', '', 124) }, ['warning ceph-unhealthy']],
  ['a client without a key', { m1: read('ceph-health', 'permission denied', 13) }, HEALTHY],
  ['a healthy OVN', { m1: ovn('self', 200), m2: ovn('2222', 900_000) }, HEALTHY],
  ['a silent OVN server', { m1: ovn('self', 60_000) }, ['warning ovn-degraded']],
  ['OVN without a leader', { m1: ovn('unknown', 60_000) }, ['critical ovn-degraded']],
  ['revisions that differ by architecture', { m1: microceph('19.2.0', 1), m2: microceph('19.2.0', 2) }, HEALTHY],
  [
    'a snap that has slipped',
    { m1: microceph('19.2.1', 3), m2: microceph('19.2.0', 2), m3: microceph('19.2.0', 2) },
    ['warning microcloud-skew m1'],
  ],
])('decides about %s', ([, added, expected]) => {
  expect(listFindings(added)).toEqual(expected);
});
