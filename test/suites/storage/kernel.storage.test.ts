/**
 * `update-hosts` installs Debian's newest kernel on an emulated member that boots from its disk through GRUB, in
 * `restricted` mode. The member starts with the kernel of the release suite, and the newer one is a security update.
 *
 * @covers src/domain/diagnosis/facts/kernels.ts src/domain/diagnosis/shared/next-boot.ts src/lxd/parse/boot.ts
 * @covers src/text/next-boot.ts src/text/storage-commands.ts src/procedures/update-hosts test/tools/lab/grub
 * @covers src/domain/run/way-back.ts src/domain/run/host-boots.ts src/chat/views/way-back.ts
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectExplained, expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  findApproval,
  getRunCardJson,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { listRebooted, readBootIds } from '../../support/lab/host-updates.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { startMirror } from '../../tools/lab/updates/mirror.ts';
import { Session } from '../qualification/commands/session.ts';

const METAPACKAGE = 'linux-image-cloud-amd64';
const BOOT_SECONDS = 600;
/** The reboot can end the session before ssh has the exit code. */
const SSH_DISCONNECTED = 255;

/** Other updates would only make the run longer. apt keeps a kernel back if it cannot install what that recommends. */
const OFFER_ONLY_KERNELS = `echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/lab
cat >/etc/apt/preferences.d/lab <<END
Package: linux-image-*
Pin: release n=trixie-security
Pin-Priority: 500

Package: *
Pin: release n=trixie-security
Pin-Priority: -1
END`;

let lab: Lab;
let config: string;
let data: string;
let older: string;
let newer: string;

beforeAll(async () => {
  lab = await startLab({ kind: 'grub', packaging: 'incus', members: 1 });
});
beforeEach(async () => {
  await lab.reset();
  const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
  config = await writeConfig(`${yaml}    reboot: {settleTime: 0s}\n`);
  data = newDirectory();
  older = await readRunningKernel();
  newer = await offerKernel();
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

function type(as: string, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config, data, as, commands });
}

function readRunningKernel(): Promise<string> {
  return lab.must('m1', 'uname -r');
}

/** Returns the release of the pending kernel. */
async function offerKernel(): Promise<string> {
  const mirror = await startMirror(lab);
  await lab.must('m1', OFFER_ONLY_KERNELS);
  await mirror.addSources('security');
  await mirror.fetchFilesFor('upgrade --with-new-pkgs');
  const dependencies = await lab.must('m1', `apt-cache depends ${METAPACKAGE}`);
  const release = /Depends: linux-image-(\S+)/.exec(dependencies)?.[1] ?? older;
  if (release === older) throw new Error(`Debian's security suite has no kernel that is newer than ${older} yet`);
  return release;
}

async function updateHost(): Promise<ConsoleResult> {
  return type('bob', findApproval(await type('alice', 'update-hosts lab')));
}

async function expectRunning(kernel: string): Promise<void> {
  expect(await readRunningKernel()).toBe(kernel);
  expect(await lab.must('m1', 'incus list -f csv -c ns')).toBe('c1,RUNNING');
}

async function waitForContainerAfter(bootId: string): Promise<void> {
  const script = `! grep -q ${bootId} /proc/sys/kernel/random/boot_id && incus list -f csv -c s | grep -q RUNNING`;
  await lab.waitUntil('c1 runs after the reboot', async () => (await lab.sh('m1', script)).code === 0, BOOT_SECONDS);
}

function readHostResult(end: ConsoleResult) {
  return requireLastData(end, 'run').hosts[0].result;
}

test('a new kernel is installed and booted', async () => {
  const end = await updateHost();

  expectSucceeded(end);
  await expectRunning(newer);
  expect(readHostResult(end).unusedKernel).toBeNull();
});

test('the result names a host that GRUB_DEFAULT keeps on the older kernel', async () => {
  const entry = `Advanced options for Debian GNU/Linux>Debian GNU/Linux, with Linux ${older}`;
  await lab.must('m1', `sed -i 's|^GRUB_DEFAULT=.*|GRUB_DEFAULT="${entry}"|' /etc/default/grub`);
  const bootIds = await readBootIds(lab);

  const end = await updateHost();

  expectSucceeded(end);
  expect(await listRebooted(lab, bootIds)).toEqual(['m1']);
  await lab.must('m1', `test -e /boot/vmlinuz-${newer}`);
  await expectRunning(older);
  expect(readHostResult(end).unusedKernel).toEqual({ running: older, installed: newer });
  expect(getRunCardJson(end)).toContain(`m1 runs kernel ${older}, although ${newer}`);
  const { hosts } = requireLastData(await type('alice', 'status lab'), 'status');
  expect(hosts).toMatchObject([{ unusedKernel: { running: older, installed: newer }, needsReboot: false }]);
});

test('the commands of a run that has paused on the new kernel go back to the older one', async () => {
  const check = `#!/bin/sh\n[ "$(uname -r)" = ${older} ]\n`;
  await lab.runOnDisk('m1', `install -D /dev/stdin /etc/lockstep/checks/after-start <<'END'\n${check}END\n`);

  const paused = await updateHost();

  expect(requireLastData(paused, 'run').state, getRunCardJson(paused)).toBe('paused');
  expectExplained(data, { reason: 'site-check-failed' });
  await expectRunning(newer);
  const card = JSON.parse(getRunCardJson(paused));
  const commands = card.blocks.find(({ isVerbatim }) => isVerbatim).text;
  const [bootId] = await readBootIds(lab);

  const { code, output } = await new Session(lab, LAB_PACKAGINGS.incus).pasteLine('m1', commands, 'y\n');

  expect([0, SSH_DISCONNECTED], `${commands}\n${output}`).toContain(code);
  await waitForContainerAfter(bootId);
  await expectRunning(older);
  expect(await lab.must('m1', 'dpkg --audit')).toBe('');
  const retried = await type('alice', 'resume retry');
  expect(readHostResult(retried).reverted?.kernel, getRunCardJson(retried)).toBe(newer);
});
