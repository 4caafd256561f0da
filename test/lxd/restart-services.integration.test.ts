/** The step `restart-services` and the command `automatic-reboot`, with the real apt and a stand-in for systemd. */
import { describe, expect, test } from 'vitest';
import { hashPackageList } from '../../src/domain/plan/operations/host-updates.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseAutomaticReboot } from '../../src/lxd/parse/maintenance.ts';
import { AptMember, STAGED_RUN } from '../support/member/apt-member.ts';
import { setUnit } from '../support/member/incus-member.ts';
import { hasProgram } from '../support/runner/programs.ts';

/** A restart gives the service a process without replaced files, unless the file `fails` exists. */
const RESTART = `read -r _ pid <"units/$2"; rm -rf "proc/$pid"
if [ -e fails ]; then echo 'failed 0' >"units/$2"; exit 1; fi
echo "active $((pid + 1000))" >"units/$2"; exit 0`;

function addProcess({ root }: AptMember, service: string, pid: number, file = '/usr/lib/libold.so (deleted)'): void {
  root.put(`proc/${pid}/cgroup`, `0::/system.slice/${service}.service\n`);
  root.put(`proc/${pid}/maps`, `7f00-7f01 r-xp 00000000 08:01 42 ${file}\n`);
}

function createMember(...outdated: readonly string[]): AptMember {
  const member = new AptMember('6.0.4');
  member.root.put('answers/systemctl.restart.sh', RESTART);
  member.root.standIn(
    'sshd',
    '#!/bin/sh\n[ ! -e "$LOCKSTEP_ROOT/bad-config" ] || { echo "line 3: Bad option" >&2; exit 255; }\n',
  );
  member.root.standIn('sleep', '#!/bin/sh\n');
  for (const [index, service] of outdated.entries()) {
    setUnit(member.root, `${service}.service`, 'active', 700 + index);
    addProcess(member, service, 700 + index);
  }
  return member;
}

const restart = (member: AptMember, args = {}) => member.call('restart-services', { run: STAGED_RUN, ...args });
const listRestarts = ({ root }: AptMember) => root.read('calls').match(/(?<=systemctl restart )\S+/g) ?? [];

describe.skipIf(!hasProgram('apt-get'))('restart-services', () => {
  test('restarts only the harmless services, and none before a reboot', () => {
    const member = createMember('ssh', 'cron', 'lxcfs', 'systemd-networkd', 'ceph-osd@1');
    expect(restart(member, { 'unless-reboot': 'yes' }).status).toBe('already');
    expect(restart(member)).toMatchObject({ status: 'done', restarted: 'cron,ssh' });
    expect(listRestarts(member)).toEqual(['cron.service', 'ssh.service']);
  });

  test('does not count an open SSH session as the service', () => {
    const member = createMember('ssh');
    addProcess(member, 'ssh', 800);
    addProcess(member, 'ssh@3-10.0.0.1:22', 801);
    expect(restart(member, { 'unless-reboot': 'yes' })).toMatchObject({ restarted: 'ssh' });
    expect(member.stage().restarts).toBeUndefined();
  });

  test('leaves sshd running if its configuration is broken', () => {
    const member = createMember('ssh');
    member.root.put('bad-config', '');
    expect(restart(member)).toMatchObject({ status: 'refused', reason: 'sshd-config', error: 'line 3: Bad option' });
    expect(listRestarts(member)).toEqual([]);
  });

  test('fails for a service that is not back, and a retry starts it', () => {
    const member = createMember('cron');
    member.root.put('fails', '');
    expect(restart(member)).toMatchObject({ status: 'failed', reason: 'service-down', service: 'cron' });
    member.root.remove('fails');
    expect(restart(member)).toMatchObject({ status: 'done', restarted: 'cron' });
  });

  test('fails for a service that ends just after its start', () => {
    const member = createMember('cron');
    member.root.standIn('sleep', '#!/bin/sh\necho "active 9" >"$LOCKSTEP_ROOT/units/cron.service"\n');
    expect(restart(member)).toMatchObject({ status: 'failed', reason: 'service-down', service: 'cron' });
  });

  test('makes the restart that a package has asked for, which then needs no reboot', () => {
    const member = createMember();
    setUnit(member.root, 'rsyslog.service', 'active', 700);
    addProcess(member, 'rsyslog', 700, '/usr/sbin/rsyslogd');
    member.install({ name: 'rsyslog', version: '1', files: { 'usr/sbin/rsyslogd': '1' } });
    member.offer({ name: 'rsyslog', version: '2', scripts: { postinst: 'systemctl try-restart rsyslog.service' } });
    const { packages, restarts } = member.stage();
    expect({ packages, restarts }).toMatchObject({ packages: [{ isLoaded: false }], restarts: ['rsyslog'] });
    member.call('install-updates', { run: STAGED_RUN, sha256: hashPackageList(packages) });
    expect(member.root.has('var/run/reboot-required')).toBe(false);
    expect(restart(member, { 'unless-reboot': 'yes' })).toMatchObject({ restarted: 'rsyslog' });
  });
});

describe.skipIf(!hasProgram('apt-get'))('automatic-reboot', () => {
  const [DAILY, REBOOT] = ['APT::Periodic::Unattended-Upgrade "1";', 'Unattended-Upgrade::Automatic-Reboot "true";'];

  function read(files: readonly string[], { isInstalled = true, timer = 'active' } = {}) {
    const { root } = new AptMember('6.0.4');
    if (isInstalled) root.put('usr/bin/unattended-upgrade', '', 0o755);
    setUnit(root, 'apt-daily-upgrade.timer', timer);
    for (const [index, text] of files.entries()) root.put(`etc/apt/apt.conf.d/5${index}test`, `${text}\n`);
    const { stdout } = root.call(buildCall('automatic-reboot', { nonce: 'nonce' }));
    return parseAutomaticReboot(parseFrame(stdout, 'nonce').value.parts);
  }

  test.for([
    [true, [DAILY, REBOOT]],
    [true, ['APT { Periodic { Unattended-Upgrade "always"; }; };', 'unattended-upgrade::automatic-reboot "yes";']],
    [false, [DAILY]],
    [false, [DAILY, `// ${REBOOT}`]],
    [false, [DAILY, REBOOT, REBOOT.replace('true', 'false')]],
    [false, [REBOOT]],
    [false, [DAILY.replace('1', '0'), REBOOT]],
    [false, [DAILY, REBOOT, 'APT::Periodic::Enable "0";']],
  ] as const)('is %s with %s', ([value, files]) => {
    expect(read(files)).toEqual({ ok: true, value });
  });

  test('needs the program and its timer, and a configuration that apt can read', () => {
    expect(read([DAILY, REBOOT], { isInstalled: false })).toEqual({ ok: true, value: null });
    expect(read([DAILY, REBOOT], { timer: 'inactive' })).toEqual({ ok: true, value: false });
    expect(read(['APT::Periodic "1" extra'])).toMatchObject({ ok: false });
  });
});
