/**
 * The printed fence on real members of every packaging, pasted over SSH. The containers are real, and one has a real
 * systemd. Members have neither KVM nor shared storage, so a process stands in for QEMU and a tmpfs for a volume.
 *
 * @covers src/text/dead-host-commands.ts
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { formatShellCommand } from '../../../src/text/shell-commands.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { Session } from '../qualification/commands/session.ts';

const FENCE = { of: 'fence' } as const;
const FENCE_LIMIT_MS = 60_000;
const POLITE = Array.from({ length: 16 }, (_, index) => `polite${index}`);
const IDLE = 'while :; do sleep 3600 & wait; done';

/** Only this unit starts, so systemd leaves the kernel's settings alone. */
const SYSTEMD_UNIT = `[Unit]
DefaultDependencies=no
Conflicts=shutdown.target
Before=shutdown.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/touch /ready
ExecStop=/bin/touch /shut-down`;

/** Has QEMU's arguments, and exits when its monitor is told to press the power button. */
const FAKE_QEMU = String.raw`use IO::Socket::UNIX;
my $client = IO::Socket::UNIX->new(Local => $ARGV[3] =~ s/pid$/monitor/r, Listen => 1)->accept;
$text .= $_ while $text !~ /"qmp_capabilities".+"system_powerdown"/ && sysread $client, $_, 99;
open my $file, '>', '/root/vm-shut-down' if $text =~ /system_powerdown/;`;

describe.each(['incus', 'snap', 'lxd', 'zabbly'] as const)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  const rootOf = (name: string): string => `${pkg.dataDir}/storage-pools/local/containers/${name}/rootfs`;
  let lab: Lab;
  let session: Session;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
    session = new Session(lab, pkg);
  });
  beforeEach(() => lab.reset());
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  async function write(path: string, text: string): Promise<void> {
    const { code, stderr } = await lab.exec('m2', ['sh', '-c', 'mkdir -p "${0%/*}" && cat >"$0"', path], `${text}\n`);
    expect(code, stderr).toBe(0);
  }

  /** Adds 18 containers to c2. Each creates `/ready` once it handles signals, and `/shut-down` if it ends in good order. */
  async function addContainers(): Promise<void> {
    const names = [...POLITE, 'stubborn', 'systemd'];
    for (const name of names) await session.client(`init busybox ${name} --target m2 -c boot.autostart=true`, 'm2');
    const writeInit = (name: string, line: string) => write(`${rootOf(name)}/sbin/init`, `#!/bin/sh\n${line}`);
    for (const name of POLITE) await writeInit(name, `trap 'touch /shut-down; exit' PWR; touch /ready; ${IDLE}`);
    await writeInit('stubborn', `touch /ready; ${IDLE}`);
    await writeInit('systemd', 'exec /usr/lib/systemd/systemd --unit=marker.service');
    await write(`${rootOf('systemd')}/etc/systemd/system/marker.service`, SYSTEMD_UNIT);
    await lab.must('m2', `cd ${rootOf('systemd')} && ln -s usr/lib usr/lib64 . && mkdir run && sync -f .`);
    await session.client('config device add systemd usr disk source=/usr path=/usr readonly=true', 'm2');
  }

  async function startVirtualMachine(): Promise<void> {
    const folder = `${pkg.hasSnapd ? `${pkg.dataDir}/logs` : `/run/${pkg.product.toLowerCase()}`}/vm`;
    await write(`${folder}/qemu.pl`, FAKE_QEMU);
    const qemu = `exec -a qemu-system-x86_64 perl ${folder}/qemu.pl -name vm -pidfile ${folder}/qemu.pid`;
    await lab.must('m2', `systemd-run -q bash -c '${qemu}'`);
    await session.waitFor('m2', `test -S ${folder}/qemu.monitor`);
  }

  async function listMarked(file: string): Promise<readonly string[]> {
    const { stdout } = await lab.sh('m2', `ls ${rootOf('*')}/${file}`);
    return (stdout.match(/[^/]+(?=\/rootfs)/g) ?? []).toSorted();
  }

  /** A container's processes would show by their PID namespace, even without their monitor. */
  async function expectNothingRuns(member: string): Promise<void> {
    await session.expectFenced(member);
    expect(await lab.must(member, 'ps -eo pidns= | grep "[0-9]" | sort -u | wc -l')).toBe('1');
    expect(await session.succeeds(member, 'pgrep -f ^qemu')).toBe(false);
  }

  test('without a quorum, it ends 19 containers and a virtual machine within a minute, and for good', async () => {
    const options = { config: await setUpAccess(lab, 'restricted'), data: newDirectory(), as: 'alice' };
    const readStatus = async () =>
      requireLastData(await runConsole({ ...options, commands: ['status lab'] }), 'status');
    const expectAccepted = async (): Promise<void> => {
      const { findings, remediation } = await readStatus();
      expect(findings).toContainEqual(expect.objectContaining({ kind: 'declared-dead', members: ['m2'] }));
      expect(findings.filter(({ severity }) => severity === 'critical')).toEqual([]);
      expect(remediation.map(({ action }) => action)).not.toContain('fence-member');
    };
    await addContainers();
    await Promise.all(['m2', 'm3'].map((member) => lab.powerOff(member)));
    await session.waitFor('m1', `! timeout 3 ${pkg.admin} sql global 'SELECT 1'`);
    const commands = ['recover-quorum lab m2 m3', '/as bob', 'approve --confirm-dead m2,m3'];
    const recovery = await runConsole({ ...options, commands });
    expect(requireLastData(recovery, 'run').state, formatConsoleResult(recovery)).toBe('succeeded');

    await Promise.all(['m2', 'm3'].map((member) => lab.powerOn(member)));
    await lab.waitUntil('the containers are ready', async () => (await listMarked('ready')).length === 18);
    await session.expectRunning('m2');
    await startVirtualMachine();
    await lab.powerOff('m3');
    expect(await lab.instances('m2')).toHaveLength(19);
    const [step] = (await readStatus()).remediation;
    expect(step.commands).toEqual([{ member: 'm2', command: formatShellCommand(FENCE, pkg) }]);

    const startedAt = performance.now();
    const output = await session.paste('m2', FENCE);
    const tookMs = Math.round(performance.now() - startedAt);
    console.info(`${packaging}: the fence took ${tookMs} ms\n${output}`);
    expect(tookMs).toBeLessThan(FENCE_LIMIT_MS);
    await expectNothingRuns('m2');
    expect(await listMarked('shut-down')).toEqual([...POLITE, 'systemd'].toSorted());
    await lab.must('m2', 'test -e /root/vm-shut-down');
    await expectAccepted();

    await session.reboot('m2');
    await expectNothingRuns('m2');
    expect(await lab.must('m2', `journalctl -q -b -u ${pkg.service}`)).toBe('');
    await expectAccepted();
  });

  test('it fails while an instance does not end or a volume is in use, and can be repeated and undone', async () => {
    const inDaemon = pkg.hasSnapd ? 'nsenter -m/run/snapd/ns/lxd.mnt' : '';
    const volume = `${pkg.dataDir}/storage-pools/local/custom/default_data`;
    await lab.must('m3', `${inDaemon} sh -c 'mkdir -p ${volume} && mount -t tmpfs volume ${volume}'`);
    await lab.must('m3', `systemd-run -q -u reader ${inDaemon} sh -c 'cd ${volume} && exec sleep 600'`);
    // A suspended monitor stays, like that of a container with a process that waits for its storage.
    const monitor = await lab.must('m3', String.raw`pgrep -f '^\[lxc monitor\]'`);
    await lab.must('m3', `kill -STOP ${monitor}`);
    expect(await session.pasteRefused('m3', FENCE)).toMatch(/Not fenced: still running: c3\./);

    await lab.must('m3', `kill -CONT ${monitor}`);
    expect(await session.pasteRefused('m3', FENCE)).toMatch(/Not fenced: volumes/);

    await lab.must('m3', 'systemctl stop reader');
    await session.paste('m3', FENCE);
    await expectNothingRuns('m3');
    expect(await lab.must('m3', `${inDaemon} cat /proc/mounts`)).not.toContain(volume);

    await session.paste('m3', { of: 'enable-sockets' });
    await session.paste('m3', { of: 'start', isReset: false });
    await session.expectRunning('m3');
    await session.waitUntilHealthy();
  });
});
