/**
 * Lockstep on Incus with Ceph, OVN, AppArmor and a virtual machine. Every result is read on the members.
 *
 * @covers commands/evacuate.ts commands/reboot.ts commands/remove.ts src/domain/maintenance src/lxd/*ceph*
 * @covers src/lxd/*noout* src/lxd/*ovn* src/lxd/*remov* src/lxd/*services* src/lxd/member/lib/dead-member.sh
 * @covers src/lxd/member/lib/maintenance.sh src/lxd/member/steps/evacuate.sh src/lxd/member/steps/reboot.sh
 * @covers src/lxd/member/steps/rescue-instances.sh src/lxd/member/steps/restore.sh src/probe/maintenance-reader.ts
 * @covers src/procedures/evacuate src/procedures/reboot src/procedures/remove
 */
import { expect, test } from 'vitest';
import { formatShellCommand } from '../../../src/text/shell-commands.ts';
import { requireLabScript } from '../../tools/lab/shell.ts';
import type { DataOf } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { createWorkstation } from '../../support/lab/workstation.ts';
import { AT_HOME, AWAY, ProductionCluster } from './cluster.ts';

const cluster = new ProductionCluster('incus');

async function readStatus(): Promise<DataOf<'status'>> {
  return (await cluster.operator.ask('status lab', 'status')).data;
}

async function paste(member: string, line: string): Promise<string> {
  const { code, stdout, stderr } = await cluster.lab.exec(member, ['runuser', '-l', 'ops', '-c', line]);
  expect(code, `${member}: ${line}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

/** The container's traffic passes OVN's router and leaves through the uplink. */
async function expectTraffic(member: string): Promise<void> {
  const setAddress = 'ip address replace 10.79.0.2/24 dev eth0 && ip route replace default via 10.79.0.1';
  const ping = `for try in $(seq 30); do ping -c 1 -W 2 ${cluster.lab.place.net}.254 >/dev/null && exit; done; exit 1`;
  await cluster.run(member, `exec web -- sh -c '${setAddress} && ${ping}'`);
}

test('init sets the members up, and status finds them healthy', async () => {
  const workstation = await createWorkstation(cluster.lab);
  const init = 'lockstep init admin@m1 --name prod --access restricted --allow all --yes --accept-new-host-keys';
  for (const command of [init, 'lockstep status']) {
    const { code, output } = await workstation.run(command);
    expect(code, output).toBe(0);
  }
  const profiles = await cluster.lab.must('m2', 'cat /proc/[0-9]*/attr/current 2>/dev/null | sort -u');
  expect(profiles).toMatch(/^incus-vm1_.*\(enforce\)$/m);
  expect(profiles).toMatch(/^incus-web_.*\((?:enforce|mixed)\)$/m);
});

test('evacuate and restore move the virtual machine live, and the container with its volume', async () => {
  await cluster.start();
  await cluster.evacuateAndRestore();
  await expectTraffic('m2');
});

test('a rolling reboot keeps the virtual machine, Ceph and OVN running', async () => {
  const { lab } = cluster;
  await cluster.start();
  const hosts = ['m1', 'm2'];
  const readBootIds = () => Promise.all(hosts.map((member) => lab.must(member, 'cat /proc/sys/kernel/random/boot_id')));
  const [before, start] = [await readBootIds(), new Date().toISOString()];
  const { data } = await cluster.operator.approve(await cluster.operator.ask(`reboot lab ${hosts.join(' ')}`, 'plan'));
  expect(data.instances).toBeNull();
  expect((await readBootIds()).filter((id) => before.includes(id))).toEqual([]);
  expect(await cluster.expectIntact()).toEqual(AT_HOME);
  cluster.expectLiveMoves();
  await expectTraffic('m2');

  // Ceph's own records: each OSD had the flag while it was down, and no two were down together.
  const lines = await lab.must('m1', 'ceph log last 2000 debug cluster; ceph log last 2000 debug audit');
  const log = lines
    .split('\n')
    .filter((line) => line > start)
    .join('\n');
  expect(log).toContain('3 total, 2 up');
  expect(log.match(/\d+ total, [01] up|\d+ total, \d+ up, [012] in/g)).toBeNull();
  for (const id of [1, 2]) expect(log).toMatch(new RegExp(`"osd set-group".*"(?:osd\\.)?${id}"`));
  expect(await lab.must('m1', 'ceph health')).toMatch(/^HEALTH_OK/);
  expect(await cluster.readAlerts()).toEqual([]);
});

test('after a kernel update a reboot is due, and reboot --needed reboots only that member', async () => {
  const { lab } = cluster;
  await cluster.start();
  const listDue = async () => (await readStatus()).findings.filter(({ kind }) => kind === 'reboot-due');
  const readBootIds = () => Promise.all(['m1', 'm2'].map((m) => lab.must(m, 'cat /proc/sys/kernel/random/boot_id')));
  const [oldKernel, bootIds] = [await lab.must('m3', 'uname -r'), await readBootIds()];
  expect(await listDue()).toEqual([]);

  await requireLabScript(lab.place, ['kernel', 'm3']);
  // linux-base from the backports creates this file, and Debian 13's own does not.
  await lab.must('m3', 'rm -f /run/reboot-required*');
  const newKernel = (await lab.must('m3', 'readlink /vmlinuz')).replace('boot/vmlinuz-', '');
  expect(newKernel).not.toBe(oldKernel);
  const due = await listDue();
  expect(due).toMatchObject([{ severity: 'info', members: ['m3'] }]);
  expect((await cluster.operator.ask('explain lab', 'explanation')).card).toContain(newKernel);

  const [, command] = /"\/lxd (reboot [^"]*)"/.exec((await cluster.operator.ask('status lab', 'status')).card);
  expect(command).toBe('reboot lab --needed');
  await cluster.operator.approve(await cluster.operator.ask(command, 'plan'));
  expect(await lab.must('m3', 'uname -r')).toBe(newKernel);
  expect(await readBootIds()).toEqual(bootIds);
  expect(await listDue()).toEqual([]);
  expect(await cluster.expectIntact()).toEqual(AT_HOME);
  // The later tests need the image's kernel.
  cluster.discard();
});

test('no member may stop while the Ceph and OVN servers of another are down', async () => {
  const { lab } = cluster;
  await cluster.start();
  const servers = 'ceph-osd@1 ceph-mon@m1 lab-ovn-nb';
  await lab.must('m1', `systemctl stop ${servers}`);
  await lab.waitUntil('Ceph has noticed', async () => {
    const health = await lab.must('m1', 'ceph health; ceph pg stat');
    return ['1 osds down', '1/3 mons down', 'undersized'].every((words) => health.includes(words));
  });
  const { findings } = await readStatus();
  expect(findings.map(({ kind }) => kind)).toEqual(['ceph-unhealthy', 'ovn-degraded']);
  expect(findings[0].title).toContain('1 osds down');
  const { data } = await cluster.operator.ask('ok-to-stop lab m2', 'ok-to-stop');
  expect(data).toMatchObject({ verdict: 'no', reasons: [{ code: 'ceph' }, { code: 'ceph' }, { code: 'ovn' }] });
  await cluster.operator.ask('reboot lab m2', 'refusal');

  const print = (command: Parameters<typeof formatShellCommand>[0]) =>
    formatShellCommand(command, LAB_PACKAGINGS.incus);
  await lab.must('m1', 'ceph osd set-group noout osd.1');
  expect(await paste('m1', print({ of: 'inspect', what: 'ceph' }))).toContain('NOOUT');
  await paste('m1', print({ of: 'unset-noout', osds: [1] }));
  expect(await lab.must('m1', 'ceph health')).not.toContain('NOOUT');
  expect(await paste('m2', print({ of: 'inspect', what: 'ovn' }))).toContain('geneve');

  await lab.must('m1', `systemctl start ${servers}`);
  const isSafe = async () => (await cluster.operator.ask('ok-to-stop lab m2', 'ok-to-stop')).data.verdict === 'yes';
  await lab.waitUntil('m2 may stop again', isSafe);
});

test('the advice ends the copies that automatic healing leaves running, and both instances return', async () => {
  const { lab } = cluster;
  await cluster.start('1m');
  const { operator } = cluster;
  // Healing then moves the virtual machine's record without starting it.
  await cluster.run('m2', 'config set vm1 boot.autostart=false');
  await cluster.run('m2', 'config set cluster.healing_threshold=60');
  const rules = `table inet lab { chain in { type filter hook input priority 0;
    tcp dport 8443 drop; tcp sport 8443 drop; icmp type echo-request drop; }; }`;
  await lab.must('m2', `nft '${rules}'`);
  const isHealed = async () => (await cluster.readProcesses())['web']?.length === 2;
  await lab.waitUntil('the container runs twice', isHealed, 600);
  await lab.waitUntil('healing has ended', async () => !(await cluster.run('m1', 'operation list')).includes('Heal'));
  const isReported = async () => (await cluster.readAlerts()).some((text) => text.includes('web runs on more than'));
  await lab.waitUntil('monitoring has reported the second copy', isReported);

  const { findings, remediation } = await readStatus();
  expect(findings.slice(0, 2)).toMatchObject([
    { kind: 'instance-duplicated', severity: 'critical' },
    { kind: 'instance-stray', severity: 'critical', members: ['m2'] },
  ]);
  const steps = remediation.filter(({ action }) => action === 'stop-instance-copy');
  let output = '';
  for (const { member, command } of steps.flatMap(({ commands }) => commands)) output += await paste(member!, command);
  expect(output).toContain('Use the restart command');
  expect(await cluster.readProcesses()).toEqual({ web: ['m3'] });
  expect(await lab.must('m2', 'ls /sys/devices/rbd; grep /dev/rbd /proc/mounts; true')).not.toMatch(/^\d|rbd\d/m);

  await lab.must('m2', 'nft delete table inet lab');
  const findOffer = async () => (await readStatus()).remediation.find((step) => step.ready && step.lockstep)?.lockstep;
  await lab.waitUntil('status offers the restore', async () => (await findOffer())?.includes('restore') === true, 300);
  await operator.approve(await operator.ask('restart lab m2', 'plan'));
  await cluster.run('m1', 'start vm1');
  await operator.approve(await operator.ask('restore lab m2', 'plan'));
  expect(await cluster.expectIntact()).toEqual(AT_HOME);
  expect((await readStatus()).findings).toMatchObject([{ kind: 'in-step' }]);
  // The container was idle, so only the advice could have written to its volumes from m2.
  await lab.must('m2', 'sync');
  for (const image of ['container_web', 'custom_default_data'])
    await lab.must('m1', `rbd export --no-progress incus/${image} - >/tmp/volume && e2fsck -fp /tmp/volume`);
  await cluster.run('m1', 'config unset cluster.healing_threshold');
  await cluster.run('m2', 'config unset vm1 boot.autostart');
});

test('remove rescues the container, the virtual machine and the custom volume of a dead member', async () => {
  const { lab } = cluster;
  await cluster.start();
  // Incus on m3 connects to the OVN database on m2. It also starts its networks, which healing stops on the leader.
  await lab.must('m1', 'systemctl stop lab-ovn-nb');
  await lab.must('m3', 'systemctl restart incus && incus admin waitready');
  await lab.must('m1', 'systemctl start lab-ovn-nb');
  expect(await lab.must('m3', `ss -Htp dst ${lab.members[1].host}:6641`)).toContain('incusd');
  await lab.powerOff('m2');
  const isOffline = async () => (await lab.sh('m1', 'incus cluster list -f csv | grep ^m2,.*,OFFLINE,')).code === 0;
  await lab.waitUntil('m2 is offline', isOffline, 300);
  const { findings } = await readStatus();
  expect(findings.map(({ members }) => members)).toContainEqual(['m2']);
  const { data, card } = await cluster.operator.approve(await cluster.operator.ask('remove lab m2', 'plan'), 'm2');
  expect(data.instances).toBeNull();
  expect(await cluster.run('m1', 'cluster list -f csv')).not.toContain('m2,');
  expect(await cluster.expectIntact(['m1', 'm3'])).toEqual(AWAY);
  expect((await cluster.operator.ask('incident list', 'incidents')).data.incidents).toHaveLength(1);

  const readChassis = () => lab.must('m1', 'ovn-sbctl --no-leader-only --bare --columns=hostname list chassis');
  const readGateways = async () =>
    (await lab.must('m1', 'ovn-nbctl --no-leader-only --bare --columns=chassis_name list ha_chassis')).split(/\s+/);
  const id = await lab.must('m1', 'ovn-sbctl --no-leader-only --bare --columns=name find chassis hostname=m2');
  const gateways = await readGateways();
  expect(gateways).toContain(id);
  await paste('m1', JSON.parse(`"${/sudo env OVN_.*? - m2/.exec(card)?.[0]}"`));
  expect(await readChassis()).toBe('m3');
  expect((await readGateways()).toSorted()).toEqual(gateways.filter((one) => one !== id).toSorted());
  // Only now for certain: a chassis that has lost its only tunnel does not take over the gateway.
  await expectTraffic('m3');
});
