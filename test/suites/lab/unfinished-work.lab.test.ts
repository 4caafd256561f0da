/**
 * Work that stops halfway on real members, in `restricted` mode. An operator does only what `status` says, and every
 * result is read on the members.
 *
 * @covers src/domain/diagnosis src/advice src/procedures/restart src/lxd/member/probe/queries.sh
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import type { RemediationStepData } from '../../../src/json/data.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { waitForFinding } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  type DataOf,
  formatConsoleResult,
  getRunCardJson,
  listData,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { COLD_BUILD_MS, type Lab, type LabOptions, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { DATABASE } from '../../tools/lab/machines.ts';

let lab: Lab;
let config: string;
let data: string;

function useLab(options: LabOptions): void {
  if (options.packaging !== undefined) beforeAll(() => preparePackaging(options.packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab(options);
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());
}

async function resetLab(): Promise<void> {
  await lab.reset();
  data = newDirectory();
  config = await setUpAccess(lab, 'restricted');
}

function type(...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config, data, as: 'alice', commands });
}

async function readStatus(): Promise<DataOf<'status'>> {
  return requireLastData(await type('status lab'), 'status');
}

/** Does the first step of `status` whenever it is a new one that needs no person, until `last` is done. Returns their actions. */
async function followUntil(last: string): Promise<readonly string[]> {
  const done: string[] = [];
  const seen = new Set<string>();
  const doNextStep = async (): Promise<boolean> => {
    const { findings, remediation } = await readStatus();
    const [step] = remediation;
    seen.add(`${findings.map(({ kind }) => kind).join()}: ${step?.instructions}`);
    if (step === undefined || done.includes(step.action)) return false;
    if (findRequest(step) === null && (step.manual || step.commands.length === 0)) return false;
    await follow(step);
    done.push(step.action);
    return step.action === last;
  };
  try {
    await lab.waitUntil(`${last} is done`, doNextStep, 150);
  } finally {
    console.log([...seen].join('\n'));
  }
  return done;
}

/** A command that declares a member dead has to be typed from the instructions. */
function findRequest({ lockstep, instructions }: RemediationStepData): string | null {
  return lockstep ?? /(?<!gone for good): ((?:recover-quorum|remove) lab \S+)$/.exec(instructions)?.[1] ?? null;
}

/** Runs the step's commands, or else requests its run and approves it with the command on the plan's card. */
async function follow(step: RemediationStepData): Promise<void> {
  const request = findRequest(step);
  if (request === null) {
    for (const { member, command } of step.commands) await lab.must(member, command);
    return;
  }
  const planned = await type(request);
  const card = JSON.stringify(planned.lines.map(({ message }) => message));
  const approval = new RegExp(`approve ${requireLastData(planned, 'plan').run}[\\w ,-]*`).exec(card)?.[0] ?? 'approve';
  const end = await type('/as bob', approval.replace('NAMES', request.split(' ').at(-1)));
  expect(listData(end, 'run').at(-1)?.state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
}

/** Needs a build with newer schemas of both databases, such as LXD 5.9, in `LOCKSTEP_LAB_BUILDS`. CI fails on a skipped test. */
const BUILD_DIRECTORIES = [process.env.LOCKSTEP_LAB_BUILDS].filter(Boolean);

describe.each(BUILD_DIRECTORIES)('a member tries a newer track', () => {
  useLab({ kind: 'stand-in' });
  const readSchemas = (): Promise<string> =>
    lab.runSql('m1', "SELECT 'schemas=' || (SELECT MAX(version) FROM schema) || ',' || MAX(schema) FROM nodes");

  test('and the cluster stays on its own', async () => {
    await resetLab();
    await lab.refresh('m3', lab.revisions.at(-1));
    await lab.waitUntil('m3 has written its row', async () => !(await readSchemas()).includes('schemas=60,60'));
    await lab.powerOff('m3');
    const { findings, remediation } = await readStatus();
    expect.soft(findings.map(({ kind }) => kind)).toEqual(['row-ahead', 'member-unreachable']);
    expect.soft(remediation[0]).toMatchObject({ action: 'reach-host', members: ['m3'] });

    await lab.powerOn('m3');
    expect.soft(await followUntil('fix-startup-failure')).toEqual(['change-version', 'fix-startup-failure']);
    await waitForFinding(lab, readStatus, 'in-step');
    expect(await readSchemas()).toContain('schemas=60,60');
    await lab.must('m3', `test -s ${DATABASE}/local.db.saved-* && lxc profile create written`);
    await lab.must('m1', 'systemctl reload snap.lxd.daemon && sleep 5 && lxd waitready --timeout 60');
    expect(await lab.must('m1', 'lxc profile list -f csv')).toContain('written');
  });
});

describe('the only voter of two members is reinstalled', () => {
  useLab({ kind: 'real', packaging: 'incus', members: 2 });

  test('and the other one takes over', async () => {
    await resetLab();
    await lab.must('m1', 'incus profile create before');
    const before = await readMemberPids(lab, ['m2']);
    await lab.powerOff('m1');
    await lab.runOnDisk('m1', 'rm -rf /var/lib/incus/*');
    await lab.powerOn('m1');
    await lab.must('m1', 'incus admin waitready --timeout 60');
    expect.soft(await followUntil('remove-member')).toEqual(['fence-member', 'recover-quorum', 'remove-member']);
    expect((await readStatus()).remediation.filter(({ optional }) => !optional)).toEqual([]);
    expect(await lab.must('m2', 'incus cluster list -f csv -c ns')).toBe('m2,ONLINE');
    expect(await lab.must('m2', 'incus profile create after && incus profile list -f csv')).toContain('before');
    expect(await readMemberPids(lab, ['m2'])).toEqual(before);
  });
});

describe('Incus 7', () => {
  useLab({ kind: 'real', packaging: 'incus-7' });

  /** A frozen init ignores the request to shut down, so the operation waits for it. */
  async function holdOperation(command: string, host: string): Promise<string> {
    await lab.must('m1', 'incus config set c2 boot.host_shutdown_timeout=3600');
    const init = await lab.must(host, "incus info c2 | sed -n 's/^PID: //p'");
    await lab.must(host, `kill -STOP ${init}`);
    await lab.must('m2', `systemd-run -q ${command}`);
    return init;
  }

  async function killDaemon(): Promise<void> {
    await lab.must('m2', 'systemctl kill --kill-whom=main -s KILL incus.service');
  }

  // This release reverts the state when its daemon starts, so the test sets the one that earlier releases leave behind.
  test.for([
    ['evacuation', 3, ['restore-member']],
    ['restore', 4, ['fix-membership', 'restore-member']],
  ] as const)('an unfinished %s is reported, and the cards bring the instance back', async ([, state, steps]) => {
    await resetLab();
    await readStatus();
    await lab.must('m2', 'incus config set c2 cluster.evacuate=stop && incus cluster evacuate m2 --force');
    await lab.runSql('m1', `UPDATE nodes SET state=${state} WHERE name='m2'`, 'incus admin');
    await waitForFinding(lab, readStatus, 'evacuation-unfinished');
    expect(await followUntil('restore-member')).toEqual(steps);
    await waitForFinding(lab, readStatus, 'in-step');
    expect(await lab.must('m1', 'incus list c2 -f csv -c sL')).toBe('RUNNING,m2');
  });

  test('an operation that hangs becomes a warning', async () => {
    await resetLab();
    await holdOperation('incus stop c2', 'm2');
    await lab.waitUntil('the operation runs', async () =>
      (await lab.must('m2', 'incus operation list')).includes('Stopping'),
    );
    expect.soft((await readStatus()).findings).toMatchObject([{ kind: 'in-step' }]);
    backdateOperations();
    expect((await readStatus()).findings[0].kind).toBe('operation-stuck');
  });

  test('a read-only file system comes first', async () => {
    await resetLab();
    const database = '/var/lib/incus/database';
    await lab.must('m2', `mount --bind ${database} ${database} && mount -o remount,bind,ro ${database}`);
    await killDaemon();
    const { findings, remediation } = await readStatus();
    expect([findings[0], remediation[0]]).toMatchObject([
      { kind: 'disk-read-only', members: ['m2'] },
      { action: 'repair-disk' },
    ]);
  });

  /** Moves the first sighting of every operation back by three hours. */
  function backdateOperations(): void {
    const database = openDatabase(`${data}/lockstep.db`, { timeout: 5000 });
    const { key, value } = database.prepare("SELECT key, value FROM meta WHERE key LIKE 'problems:%'").get();
    const stored = JSON.parse(value);
    for (const operation of stored.record.operations) operation.since -= 3 * 3_600_000;
    database.prepare('UPDATE meta SET value = ? WHERE key = ?').run(JSON.stringify(stored), key);
    database.close();
  }
});
