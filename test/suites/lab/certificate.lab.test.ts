/**
 * `renew-certificate` on real daemons: a valid certificate, an expired one, and a member that missed a renewal. It also
 * covers the file transfer with both SSH clients and both access modes. Every result is read on the members.
 *
 * @covers commands/renew-certificate.ts src/*certificate* src/engine/relay-file.ts src/lxd/*transfer*
 * @covers src/procedures/renew-certificate
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { type CertificatePair, computeFingerprint, createPair } from '../../support/system/certificate-pair.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, areListedAs, journalContains } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import {
  cleanUpTest,
  newDirectory,
  readImpact,
  readWorkloadPids,
  type WorkloadPids,
  writeConfig,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleOptions,
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';

const ALL = ['m1', 'm2', 'm3'];
const APPROVE = ['/as bob', 'approve'];
const RENEW = ['renew-certificate lab', ...APPROVE];
const COMMON = '/var/snap/lxd/common';
const CLUSTER_PAIR = `${COMMON}/lxd/cluster`;
const DAEMON_PID = `$(cat ${COMMON}/lxd.pid)`;
const API_STEPS = [
  'stage-certificate',
  'receive-file',
  'prepare-certificate',
  'update-certificate',
  'await-certificate',
];
/** A step is sent at most three times, so a run would pause if a third attempt were interrupted. */
const FAILPOINTS_DURING: Readonly<Record<string, readonly HoldPoint['failpoint'][]>> = {
  'receive-file': ['after-intent', 'mid-transfer'],
  'update-certificate': ['after-intent', 'after-exec', 'before-look'],
  'await-certificate': ['after-exec', 'before-look'],
};

let lab: Lab;
let config: string;
let data: string;
let workloads: readonly WorkloadPids[];

beforeAll(async () => {
  lab = await startLab();
});

beforeEach(async () => {
  data = newDirectory();
  await lab.scenario('healthy');
  config = await setUpAccess(lab, 'restricted', { groups: ['disaster', 'service'] });
  workloads = await readWorkloadPids(lab);
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function asAlice(...commands: readonly string[]): ConsoleOptions {
  return { config, data, as: 'alice', commands };
}

function onEach(command: string): Promise<readonly string[]> {
  return Promise.all(ALL.map((member) => lab.must(member, command)));
}

function useOpenSsh(path: string): Promise<string> {
  return writeConfig(readFileSync(path, 'utf8').replace('    ssh:\n', '    ssh:\n      client: openssh\n'));
}

function readDaemonPids(): Promise<readonly string[]> {
  return onEach(`cat ${COMMON}/lxd.pid`);
}

async function readFingerprints(path = `${CLUSTER_PAIR}.crt`): Promise<readonly string[]> {
  return (await onEach(`cat ${path}`)).map(computeFingerprint);
}

async function putPair(member: string, stem: string, { certificate, key }: CertificatePair): Promise<void> {
  for (const [path, text] of Object.entries({ [`${stem}.crt`]: certificate, [`${stem}.key`]: key })) {
    const write = `umask 077 && mkdir -p ${dirname(path)} && cat >${path}`;
    expect(await lab.exec(member, ['sh', '-c', write], text)).toMatchObject({ code: 0, stderr: '' });
  }
}

/** Restarts LXD with this pair, and waits until it has failed to connect with it. Instances keep running. */
async function restartWith(pair: CertificatePair, members: readonly string[]): Promise<void> {
  await Promise.all(members.map((member) => putPair(member, CLUSTER_PAIR, pair)));
  await Promise.all(members.map((member) => lab.must(member, `kill -KILL ${DAEMON_PID}`)));
  for (const member of members)
    await lab.waitUntil(`${member} cannot connect`, () => journalContains(lab, member, 'x509: certificate'));
}

/** Kills Lockstep at each point in turn, and lets the next process continue the run. */
async function runWithKills(commands: readonly string[], points: readonly HoldPoint[]): Promise<ConsoleResult> {
  for (const [index, point] of points.entries()) {
    const held = await holdConsole(index === 0 ? asAlice(...commands) : asAlice(), point);
    await held.kill();
  }
  return runConsole(asAlice());
}

/** The points at which a step's outcome is unknown. */
function during(...steps: readonly string[]): readonly HoldPoint[] {
  return steps.flatMap((step) =>
    (FAILPOINTS_DURING[step] ?? (['after-intent', 'after-exec'] as const)).map((failpoint) => ({ failpoint, step })),
  );
}

function around(...steps: readonly string[]): readonly HoldPoint[] {
  return steps.flatMap((step) =>
    (['before-intent', 'after-outcome'] as const).map((failpoint) => ({ failpoint, step })),
  );
}

function listTransferFiles(): Promise<readonly string[]> {
  return onEach(
    `for file in ${COMMON}/lockstep/*/transfer-* ${CLUSTER_PAIR}.*.*; do [ ! -e $file ] || echo $file; done`,
  );
}

/** Returns the fingerprint that all members now have. */
async function expectHealthy(end: ConsoleResult): Promise<string> {
  const report = `${formatConsoleResult(end)}\n${getRunCardJson(end)}`;
  expect(requireLastData(end, 'run'), report).toMatchObject({ strategy: 'renew-certificate', state: 'succeeded' });
  expect(await allDaemonsReady(lab, ALL)).toBe(true);
  const [fingerprint = '', ...others] = await readFingerprints();
  expect(others).toEqual([fingerprint, fingerprint]);
  for (const target of ALL)
    for (const answer of await onEach(`lxc query /1.0?target=${target}`)) expect(answer).toContain(fingerprint);
  expect(getRunCardJson(end)).toMatch(new RegExp(`${fingerprint}. Expires 20\\d\\d-`));
  expect(await listTransferFiles()).toEqual(['', '', '']);
  expect(await onEach(`cat ${COMMON}/state`)).toEqual(['', '', '']);
  expect((await readWorkloadPids(lab)).map(({ instances }) => instances)).toEqual(
    workloads.map(({ instances }) => instances),
  );
  expect((await readImpact(lab)).filter((event) => !event.includes('daemon-killed'))).toEqual([]);
  const status = await runConsole(asAlice('status lab'));
  // The lab's snap tracks 5.0, whichever build it runs.
  const findings = requireLastData(status, 'status').findings.filter(({ kind }) => kind !== 'channel-mismatch');
  expect(findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
  return fingerprint;
}

/** Searches Lockstep's output, files and timeline, and the members' logs of its commands, for the installed key. */
async function expectKeyKeptSecret(end: ConsoleResult): Promise<void> {
  const exported = await runConsole(asAlice('timeline lab --format json', `runs ${requireLastData(end, 'run').run}`));
  const files = readdirSync(data, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const texts = [
    JSON.stringify([end, exported]),
    files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1')).join(),
    (await onEach('journalctl --no-pager -t lockstep-member; cat /lab/state/sudo.log')).join(),
  ];
  for (const text of texts) expect(text).toContain('receive-file');
  const key = await lab.must('m1', `cat ${CLUSTER_PAIR}.key`);
  for (const line of key.split('\n').filter((one) => one.length > 20))
    expect(texts.map((text) => text.includes(line))).toEqual([false, false, false]);
}

test('renews a valid certificate without a restart, although Lockstep is killed during every step', async () => {
  config = await setUpAccess(lab, 'restricted', { groups: ['disaster'] });
  const [pids, before] = [await readDaemonPids(), await readFingerprints()];
  const end = await runWithKills(RENEW, during(...API_STEPS));
  expect(await expectHealthy(end)).not.toBe(before[0]);
  expect(await readDaemonPids()).toEqual(pids);
  expect(await readFingerprints(`${COMMON}/lockstep/*/previous-certificate/cluster.crt`)).toEqual(before);
  await expectKeyKeptSecret(end);
});

test('installs a supplied pair from a member without curl, with OpenSSH and kills between the steps', async () => {
  config = await useOpenSsh(config);
  const pair = createPair();
  await putPair('m2', `${COMMON}/lockstep/new-cluster`, pair);
  await lab.must('m2', 'mv /usr/bin/curl /usr/bin/curl.off');
  let end: ConsoleResult;
  try {
    end = await runWithKills(RENEW, around(...API_STEPS));
  } finally {
    await lab.must('m2', 'mv /usr/bin/curl.off /usr/bin/curl');
  }
  expect(await expectHealthy(end)).toBe(pair.fingerprint);
  await expectKeyKeptSecret(end);
});

test('replaces a certificate that expired while the daemons were running, in shell access mode', async () => {
  config = lab.configPath;
  // LXD does not check the dates of a new certificate, and keeps the connections that it has.
  await putPair('m1', '/tmp/expired', createPair({ validUntil: -DAY_MS }));
  await lab.must('m1', 'lxc cluster update-certificate /tmp/expired.crt /tmp/expired.key');
  const haveFailed = async (): Promise<boolean> =>
    (await Promise.all(ALL.map((member) => journalContains(lab, member, 'certificate has expired')))).includes(true);
  await lab.waitUntil('a connection has failed', haveFailed);
  const end = await runWithKills(RENEW, [
    { failpoint: 'after-exec', step: 'receive-file' },
    ...around('install-certificate'),
  ]);
  await expectHealthy(end);
  await expectKeyKeptSecret(end);
});

test('replaces an expired certificate that keeps all daemons from starting, although Lockstep is killed', async () => {
  await restartWith(createPair({ validUntil: -DAY_MS }), ALL);
  await expectHealthy(await runWithKills(RENEW, during('install-certificate', 'reload')));
});

test('repairs the mixed state that an aborted renewal of an expired certificate has left', async () => {
  const expired = createPair({ validUntil: -DAY_MS });
  await restartWith(expired, ALL);
  const held = await holdConsole(asAlice(...RENEW), { failpoint: 'before-intent', step: 'install-certificate' });
  // A directory in place of the draft makes the installation fail.
  for (const member of ['m1', 'm3']) await lab.must(member, `mkdir ${CLUSTER_PAIR}.key.lockstep`);
  expect(requireLastData(await held.release(), 'run').state).toBe('paused');
  for (const member of ['m1', 'm3']) await lab.must(member, `rmdir ${CLUSTER_PAIR}.key.lockstep`);
  expect(requireLastData(await runConsole(asAlice('abort')), 'run').state).toBe('aborted');
  expect(await listTransferFiles()).toEqual(['', '', '']);
  const [m1, m2, m3] = await readFingerprints();
  expect([m1, m3]).toEqual([expired.fingerprint, expired.fingerprint]);
  expect(await expectHealthy(await runConsole(asAlice(...RENEW)))).toBe(m2);
});

test('repairs a member that missed a renewal after a transfer was cut halfway, with OpenSSH and a shell', async () => {
  config = await useOpenSsh(lab.configPath);
  const [current] = await readFingerprints();
  const missed = createPair();
  await restartWith(missed, ['m3']);
  await lab.waitUntil('m3 is offline', () => areListedAs(lab, 'm1', ['m3'], 'OFFLINE'));
  const pids = await readDaemonPids();
  const held = await holdConsole(asAlice('renew-certificate lab m3', ...APPROVE), { failpoint: 'mid-transfer' });
  await lab.must('m3', `truncate -s 500 ${COMMON}/lockstep/*/transfer-certificate.draft`);
  expect(requireLastData(await held.release(), 'run').state).toBe('paused');
  expect(await readFingerprints()).toEqual([current, current, missed.fingerprint]);
  const end = await runConsole(asAlice('resume retry'));
  expect(await expectHealthy(end)).toBe(current);
  expect((await readDaemonPids()).slice(0, 2)).toEqual(pids.slice(0, 2));
  await expectKeyKeptSecret(end);
});
