/**
 * Does each repair by hand on real members. Every line runs exactly as printed, one after the other, in an SSH login
 * of a user with sudo. Every result is read on the members.
 *
 * @covers src/procedures/*by-hand.ts src/procedures/shared/manual-commands.ts src/text/shell-commands.ts
 */
import { requirePage } from '../docs/pages.ts';
import { listVariants, RUN_BY_HAND } from './commands/cases.ts';
import { nameVariant } from './commands/variants.ts';
import { explanationData } from '../../../src/chat/views/explanation.ts';
import { findHealing } from '../../../src/domain/cluster/freshness.ts';
import { findPerformingCommand, findRequest } from '../../../src/domain/remediation/remediation-step.ts';
import { execFile } from 'node:child_process';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { RunType } from '../../../src/domain/common/operation-names.ts';
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import { formatShellCommand } from '../../../src/text/shell-commands.ts';
import { buildStatusContext, findStepsByHand } from '../../support/decisions/by-hand.ts';
import { type CertificatePair, computeFingerprint, createPair } from '../../support/system/certificate-pair.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import type { LabPackaging } from '../../tools/lab/shell.ts';
import { areCrashLooping, killMember, readHealingThreshold, readNodeRows, setHealing } from '../../tools/lab/state.ts';
import { readMemberPids, type WorkloadPids } from '../../support/lab/cluster.ts';
import { probeLab } from '../../support/lab/probe.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

interface Line {
  readonly member: string | null;
  readonly command: string;
}

const ALL = ['m1', 'm2', 'm3'];
const RAISE_COUNTS = 'UPDATE nodes SET api_extensions = api_extensions + 15';

let lab: Lab;
let pkg: Packaging;
let workloads: readonly WorkloadPids[];
/** The last test has left the cluster healthy and on its first version, so the next one needs no reset. */
let isReusable = false;

/** One entry for each SIGKILL that a test has sent since the last reset. */
let killed: readonly string[] = [];

const printed = new Set<string>();

function useMembers(packaging: LabPackaging): void {
  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
    pkg = LAB_PACKAGINGS[packaging];
    printed.clear();
    killed = [];
  });
  beforeEach(async () => {
    if (!isReusable) {
      await lab.reset();
      killed = [];
    }
    isReusable = true;
    workloads = await readMemberPids(lab, ALL);
    expect(workloads).toMatchObject(ALL.map(() => ({ lxcfs: expect.any(Number), instances: [expect.any(String)] })));
  });
  afterEach(({ task }) => {
    isReusable &&= task.result?.state === 'pass';
  });
  afterAll(() => lab?.down());
}

async function probe() {
  const context = buildStatusContext(await probeLab(lab), releaseTable);
  return { context, findings: context.input.diagnosis.findings.map(({ kind }) => kind) };
}

/** Waits until a probe has the finding and allows the repair, and returns its lines, which `explain` has too if it advises it. */
async function readLines(
  finding: string | null,
  name: RunType,
  ...members: readonly string[]
): Promise<readonly Line[]> {
  let [steps, found, advised] = [null, [], undefined];
  const isOffered = async (): Promise<boolean> => {
    const { context, findings } = await probe();
    found = findings;
    const { diagnosis } = context.input;
    const at = diagnosis.remediation.findIndex(
      (step) => findPerformingCommand(step) !== null && findRequest(step)?.name === name,
    );
    advised = explanationData('lab', diagnosis).remediation[at];
    steps = finding === null || findings.includes(finding) ? findStepsByHand(context, name, ...members) : null;
    return steps !== null;
  };
  await lab.waitUntil(`${name} is offered`, isOffered, 90).catch((error) => expect.fail(`${error}: ${found.join()}`));
  expect(steps).not.toEqual([]);
  const commands = steps.flatMap((step) => step.commands);
  for (const { run } of commands) for (const one of [run, ...(run.commands ?? [])]) printed.add(nameVariant(one));
  const lines = commands.map(({ member, run }) => ({ member, command: formatShellCommand(run, pkg) }));
  if (advised !== undefined) expect(advised.commands).toEqual(lines);
  return lines;
}

function testCoverage(packaging: LabPackaging): void {
  test('these repairs have run every command that no other lab file runs', () => {
    expect([...printed]).toEqual(expect.arrayContaining(listVariants(RUN_BY_HAND, packaging)));
  });
}

function paste({ member, command }: Line): Promise<{ readonly code: number | null; readonly output: string }> {
  const options = '-F none -o BatchMode=yes -o IdentitiesOnly=yes -o UserKnownHostsFile="$hosts" -i "$key" -l ops';
  const script = `ssh() { command ssh ${options} "$@"; }; ${member === null ? command : 'ssh "$host" "$line"'}`;
  const host = lab.members.find(({ name }) => name === member)?.host;
  const env = { PATH: '/usr/bin:/bin', key: lab.key, hosts: lab.knownHosts, host, line: command };
  return new Promise((resolve) => {
    const child = execFile('bash', ['--norc', '-o', 'pipefail', '-c', script], { env }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, output: stdout + stderr }),
    );
    child.stdin?.end();
  });
}

async function repair(finding: string | null, name: RunType, ...members: readonly string[]): Promise<void> {
  for (const line of await readLines(finding, name, ...members)) {
    const { code, output } = await paste(line);
    expect(code, `${line.member}: ${line.command}\n${output}`).toBe(0);
  }
}

function onEach(command: string, members: readonly string[] = ALL): Promise<readonly string[]> {
  return Promise.all(members.map((member) => lab.must(member, command)));
}

function sql(member: string, statement: string): Promise<string> {
  return lab.must(member, `timeout 20 ${pkg.admin} sql global "${statement}"`);
}

async function expectNoTraces(members: readonly string[]): Promise<void> {
  expect(await readMemberPids(lab, members)).toEqual(workloads.filter(({ member }) => members.includes(member)));
  const leftovers = `find ${pkg.commonDir} ${pkg.dataDir}/database -maxdepth 1 -name 'patch.*' -o -name 'tmp.*'`;
  expect(await onEach(leftovers, members)).toEqual(members.map(() => ''));
}

/** Repeated SIGKILLs are rightly reported as crashes for an hour, but a repair must not add one. */
function reportsOnlyOwnKills({ kind, members, says }): boolean {
  return kind === 'daemon-crashed' && says.count <= killed.filter((member) => members.includes(member)).length;
}

async function expectHealthy(): Promise<void> {
  let found = [];
  const isHealthy = async (): Promise<boolean> => {
    const { context, findings } = await probe();
    found = findings;
    return context.input.diagnosis.findings.every((one) => one.kind === 'in-step' || reportsOnlyOwnKills(one));
  };
  await lab
    .waitUntil('the cluster is healthy', isHealthy, 60)
    .catch((error) => expect.fail(`${error}: ${found.join()}`));
  await expectNoTraces(ALL);
}

function killDaemons(members: readonly string[]): Promise<unknown> {
  killed = [...killed, ...members];
  return onEach(formatShellCommand({ of: 'kill' }, pkg), members);
}

async function writePair(member: string, prefix: string, { certificate, key }: CertificatePair): Promise<void> {
  await lab.exec(member, ['tee', `${prefix}cluster.crt`], certificate);
  await lab.exec(member, ['tee', `${prefix}cluster.key`], key);
}

async function readServedCertificate(): Promise<string> {
  const served = await Promise.all(
    lab.members.map(({ name, host }) =>
      lab.must(name, `openssl s_client -connect ${host}:8443 </dev/null | openssl x509`),
    ),
  );
  expect(new Set(served).size).toBe(1);
  return computeFingerprint(served[0]);
}

function testOperations(): void {
  test.for([
    ['the founder, without valid raft metadata', 'm1', 'for f in metadata1 metadata2; do printf %032d 7 >$f; done'],
    ['a member with a truncated segment', 'm3', 'for f in 0*-0*; do truncate -s 20 $f; done'],
  ])('resync refills %s', async ([, member, damage]) => {
    const start = `systemctl start --no-block ${pkg.service}`;
    const stop = pkg.hasSnapd
      ? `p=$(cat ${pkg.commonDir}/lxd.pid); kill $p; while systemctl -q is-active ${pkg.service}; do sleep 0.2; done`
      : `systemctl stop ${pkg.service}`;
    // Each stop closes a segment, and LXD discards a damaged last one by itself.
    await lab.must(member, `${stop}; ${start}; ${pkg.admin} waitready --timeout 60`);
    await sql('m2', `INSERT INTO projects (name, description) VALUES ('before-${member}', '')`);
    await lab.must(member, `${stop}; cd ${pkg.dataDir}/database/global && ${damage}`);
    await sql('m2', `INSERT INTO projects (name, description) VALUES ('without-${member}', '')`);
    await lab.must(member, start);
    // LXD 5.0.2 crashes on damaged metadata without naming the cause.
    await lab.waitUntil(`${member} has failed`, async () =>
      (await probe()).findings.some((kind) => kind === 'raft-damaged' || kind === 'unit-failed-or-disabled'),
    );
    await repair(null, 'resync', member);
    await expectHealthy();
    const copy = `grep -rlaF without-${member} ${pkg.dataDir}/database/global`;
    await lab.waitUntil(
      `${member} has the write that it missed`,
      async () => (await lab.sh(member, copy)).code === 0,
      30,
    );
  });

  test('renew-certificate replaces a valid certificate with a new one, and then with a supplied one', async () => {
    const first = await readServedCertificate();
    await repair('in-step', 'renew-certificate');
    expect(await readServedCertificate()).not.toBe(first);
    await expectHealthy();
    const supplied = createPair();
    await lab.must('m2', `mkdir ${pkg.commonDir}/lockstep`);
    await writePair('m2', `${pkg.commonDir}/lockstep/new-`, supplied);
    await repair('in-step', 'renew-certificate');
    expect(await readServedCertificate()).toBe(supplied.fingerprint);
    await lab.must('m2', `rm -r ${pkg.commonDir}/lockstep`);
    await expectHealthy();
  });

  test('renew-certificate replaces an expired certificate with a supplied one', async () => {
    const [expired, supplied] = [createPair({ validUntil: -DAY_MS }), createPair()];
    for (const member of ALL) await writePair(member, `${pkg.dataDir}/`, expired);
    await lab.must('m2', `mkdir ${pkg.commonDir}/lockstep`);
    await writePair('m2', `${pkg.commonDir}/lockstep/new-`, supplied);
    await killDaemons(['m2', 'm3']);
    await repair('certificate-expired', 'renew-certificate');
    expect(await readServedCertificate()).toBe(supplied.fingerprint);
    await lab.must('m2', `rm -r ${pkg.commonDir}/lockstep`);
    await expectHealthy();
  });

  test('renew-certificate replaces an expired certificate, and then repairs a member with another one', async () => {
    const expired = createPair({ validUntil: -DAY_MS });
    for (const member of ALL) await writePair(member, `${pkg.dataDir}/`, expired);
    await killDaemons(['m2', 'm3']);
    await repair('certificate-expired', 'renew-certificate');
    const renewed = await readServedCertificate();
    expect(renewed).not.toBe(expired.fingerprint);
    await expectHealthy();

    await writePair('m3', `${pkg.dataDir}/`, createPair());
    await killDaemons(['m3']);
    await repair('certificate-mismatch', 'renew-certificate', 'm3');
    expect(await readServedCertificate()).toBe(renewed);
    await expectHealthy();
  });
}

describe('the snap', () => {
  useMembers('snap');

  testOperations();

  test('stop-patch-start recovers a crash-looping cluster', async () => {
    await sql('m1', RAISE_COUNTS);
    await killDaemons(ALL);
    await repair('stale-counter', 'stop-patch-start');
    await expectHealthy();
  });

  test('the patch file turns automatic healing off', async () => {
    await setHealing(lab, 'm1', 300);
    await sql('m1', RAISE_COUNTS);
    await killDaemons(ALL);
    // Until a start has failed again, the dumps on disk are those of the previous test.
    await lab.waitUntil('a dump has the setting', async () => findHealing((await probe()).context.reached) !== null);
    // This release rejects the setting in its API, so the last line runs on Incus below.
    const lines = await readLines('stale-counter', 'patch-in-place');
    expect(lines.at(-1).command).toMatch(/cluster\.healing_threshold 300$/);
    for (const line of lines.slice(0, -1)) expect(await paste(line)).toMatchObject({ code: 0 });
    expect(await readHealingThreshold(lab, 'm1')).toBe('0');
    await expectHealthy();
  });

  test('sql-live brings a crash-looping member back', async () => {
    await sql('m1', `${RAISE_COUNTS} WHERE name != 'm1'`);
    await killDaemons(['m3']);
    await lab.waitUntil('m3 crash-loops', () => areCrashLooping(lab, ['m3'], 'version is behind'));
    await repair(null, 'sql-live');
    await expectHealthy();
  });

  test('align-revision refreshes the downgraded member', async () => {
    // snapd numbers sideloaded revisions per member, so m3 would get another number for the next one.
    isReusable = false;
    await reachScenario(lab, 'downgraded-one');
    await repair('mixed-binaries', 'align-revision');
    await expectHealthy();
    expect(await onEach('lxd --version')).toEqual(ALL.map(() => '5.0.2'));
  });

  test('patch-in-place recovers the downgraded cluster', async () => {
    isReusable = false;
    await reachScenario(lab, 'downgraded-all');
    await repair('stale-counter', 'patch-in-place');
    await expectHealthy();
    expect(await readNodeRows(lab, 'm1')).toEqual(ALL.map((name) => ({ name, schema: 60, extensions: 313 })));
  });

  test("the manual's repair without Lockstep recovers the downgraded cluster", async () => {
    isReusable = false;
    await reachScenario(lab, 'downgraded-all');
    const { text } = requirePage('on-call.md').blocks.find(({ marks }) => marks.includes('for=skew'));
    const command = text.replace('=387', '=313').replace('=73', '=60').replace('=402', '=318');
    expect(await paste({ member: 'm2', command })).toMatchObject({ code: 0 });
    await expectHealthy();
    expect(await readNodeRows(lab, 'm1')).toEqual(ALL.map((name) => ({ name, schema: 60, extensions: 313 })));
  });

  test.for([
    ['crash-loop', 333],
    ['wait', 313],
  ])('unblock-dead-row starts the survivors that %s', async ([, count]) => {
    isReusable = false;
    const survivors = ['m1', 'm2'];
    const waitUntilDead = await killMember(lab, 'm3', 'm1');
    await lab.waitUntil('there is a leader', () => sql('m1', 'SELECT 1').then(Boolean, () => false));
    await sql('m1', `UPDATE nodes SET api_extensions=${count} WHERE name='m3'`);
    await killDaemons(survivors);
    await waitUntilDead();
    await repair('dead-row-blocks', 'unblock-dead-row');
    expect(await readNodeRows(lab, 'm2')).toEqual(ALL.map((name) => ({ name, schema: 60, extensions: 318 })));
    await expectNoTraces(survivors);
  });

  testCoverage('snap');
});

describe('Incus', () => {
  useMembers('incus');

  testOperations();

  test('the healing threshold can be turned off and on', async () => {
    for (const thresholdS of [300, 0]) {
      const command = formatShellCommand({ of: 'set-healing', thresholdS }, pkg);
      expect(await paste({ member: 'm1', command })).toMatchObject({ code: 0 });
      expect(Number(await lab.must('m2', 'incus config get cluster.healing_threshold'))).toBe(thresholdS);
    }
  });

  testCoverage('incus');
});

describe("Debian's LXD", () => {
  useMembers('lxd');

  // Debian has only one build per release, so the rows are raised as a newer build would have left them.
  test('stop-patch-start recovers a cluster that does not start', async () => {
    await sql('m1', RAISE_COUNTS);
    await onEach(`systemctl restart --no-block ${pkg.service}`);
    await repair('stale-counter', 'stop-patch-start');
    await expectHealthy();
  });

  test('sql-live corrects the counts of a working cluster', async () => {
    await sql('m1', RAISE_COUNTS);
    await repair('latent-skew', 'sql-live');
    await expectHealthy();
  });

  testOperations();
  testCoverage('lxd');
});
