/**
 * An upgrade and its reboot, scheduled for the same time. The reboot is approved on the old version, and its plan must
 * still hold on the new one.
 *
 * @covers src/engine/admission src/planner/follow-upgrade.ts
 */
import { readFile } from 'node:fs/promises';
import { afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import { COLD_BUILD_MS, fetchPair, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { Operator } from '../production/operator.ts';

const LEAD_MS = 120_000;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
afterEach(cleanUpTest);

async function runPair(lab: Lab): Promise<void> {
  const readBootId = () => lab.must('m2', 'cat /proc/sys/kernel/random/boot_id');
  const bootId = await readBootId();
  const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
  const operator = new Operator(await writeConfig(`${yaml}    reboot: {settleTime: 2s}\n`), newDirectory());
  onTestFinished(() => operator.close());
  const at = new Date(Date.now() + LEAD_MS).toISOString().slice(0, 16);
  await operator.approveScheduled(await operator.ask(`upgrade lab --at ${at}Z`, 'plan'));
  await operator.approve(await operator.ask(`reboot lab m2 --at ${at}Z`, 'plan'));
  expect(await readBootId()).not.toBe(bootId);
}

test('with apt, across a schema change', async () => {
  const lab = await startLab({ kind: 'real', packaging: 'incus' });
  onTestFinished(() => lab.down());
  await offerIncus7(lab);
  await runPair(lab);
  expect(await lab.must('m2', 'incus version')).toMatch(/Server version: 7\.0/);
  expect(await lab.must('m1', 'incus list -f csv -c nsL')).toBe('c1,RUNNING,m1\nc2,RUNNING,m2\nc3,RUNNING,m3');
});

test('with the snap', async () => {
  await fetchPair();
  const lab = await startLab();
  onTestFinished(() => lab.down());
  await lab.removeFakeInstances();
  await Promise.all(lab.members.map(({ name }) => lab.offer(name, '503')));
  await runPair(lab);
  expect(await lab.must('m2', 'readlink /snap/lxd/current')).toBe('503');
  expect((await lab.must('m1', 'lxc cluster list -f csv')).match(/ONLINE/g)).toHaveLength(3);
});
