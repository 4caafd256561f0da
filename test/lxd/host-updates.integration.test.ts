/** Staging and installing host updates with the real apt and dpkg, and dummy packages. */
import { describe, expect, test } from 'vitest';
import { hashPackageList } from '../../src/domain/plan/operations/host-updates.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { readIncusState, setUnit } from '../support/member/incus-member.ts';
import { hasProgram } from '../support/runner/programs.ts';

const RUN = 'r123abc';
const STAGED = `var/cache/lockstep-updates-${RUN}`;
const SECURITY = { suite: 'stable-security' };
const FAIL = '[ -e "$DPKG_ROOT/fixed" ] || { echo "Error! Bad return status for module build" >&2; exit 1; }';

/** A member with one security update and one other. */
function createMember(security = {}) {
  const member = new AptMember('6.0.4');
  member.install({ name: 'libssl3', version: '1:3.0', files: { 'usr/lib/libssl.so.3': 'old' } });
  member.install({ name: 'tzdata', version: '2026a', files: { 'etc/timezones': 'old' } });
  member.offer({
    name: 'libssl3',
    version: '1:3.1~deb13u1',
    files: { 'usr/lib/libssl.so.3': 'new' },
    ...SECURITY,
    ...security,
  });
  member.offer({ name: 'tzdata', version: '2026b', files: { 'etc/timezones': 'new' } });
  member.root.put('var/lib/incus/lockstep/marker', `lockstep 1 test ${RUN} 9999999999\n`);
  return member;
}

function install(member, { packages }, args = {}) {
  const call = { run: RUN, sha256: hashPackageList(packages), lock: `test:${RUN}`, ...args };
  return member.call('install-updates', call);
}

const listNames = (packages) => packages.map(({ name }) => name);
const readVersion = (member, name) => member.must(`dpkg-query -W -f '\${Version}' ${name}`);

function runService(member, unit, pid, mapping) {
  member.root.put(`proc/${pid}/cgroup`, `0::${unit}\n`);
  member.root.put(`proc/${pid}/maps`, `7f00-7f01 r-xp 00000000 08:01 42    ${mapping}\n`);
}

describe.skipIf(!hasProgram('apt-get'))('staging host updates', () => {
  test('lists each package with its versions and the hash of its file, and installs nothing', () => {
    const member = createMember();
    runService(member, '/system.slice/dbus.service', 700, '/lib/libssl.so.3');
    const staged = member.stage();
    const hash = member.must(`sha256sum ${STAGED}/archives/libssl3_*.deb`).slice(0, 64);
    expect(staged).toEqual({
      packages: [
        { name: 'libssl3', from: '1:3.0', version: '1:3.1~deb13u1', sha256: hash, isSecurity: true, isLoaded: true },
        expect.objectContaining({ name: 'tzdata', isSecurity: false, isLoaded: false }),
      ],
      leftOut: [],
      hasSecuritySource: true,
    });
    expect(readVersion(member, 'libssl3')).toBe('1:3.0');
    expect(member.must('ls var/lib/apt/lists')).toBe('');
  });

  test("leaves out the cluster's packages, whatever needs them, and held ones", () => {
    const member = createMember();
    for (const dummy of [
      { name: 'librados2', source: 'ceph' },
      { name: 'libcowsql0', source: 'cowsql' },
      { name: 'libdqlite1', source: 'dqlite1.17' },
      { name: 'qemu' },
    ]) {
      member.install({ ...dummy, version: '1' });
      member.offer({
        ...dummy,
        version: '2',
        ...SECURITY,
        ...(dummy.name === 'qemu' && { depends: 'librados2 (>= 2)' }),
      });
    }
    member.offer({ name: 'helper', version: '1' });
    member.offerIncus('6.0.5', { depends: 'incus-client (= 6.0.5), helper' });
    member.must('echo tzdata hold | dpkg --set-selections');
    for (const isSecurityOnly of [false, true]) {
      const { packages, leftOut } = member.stage({ isSecurityOnly });
      expect(listNames(packages)).toEqual(['libssl3']);
      expect(leftOut.map(({ name, reason, isSecurity }) => [name, reason, isSecurity])).toEqual([
        ['incus-base', 'cluster', false],
        ['incus-client', 'cluster', false],
        ['libcowsql0', 'cluster', true],
        ['libdqlite1', 'cluster', true],
        ['librados2', 'cluster', true],
        ['qemu', 'dependent', true],
        ['tzdata', 'held', false],
      ]);
    }
  });

  test('parses the package lists once, and then reads its own cache', () => {
    const member = createMember();
    const debug = '-o Debug::pkgCacheGen=1 2>>"$LOCKSTEP_ROOT/cache.log"';
    member.root.standIn('apt-cache', `${member.root.read('bin/apt-cache').trimEnd()} ${debug}\n`);
    member.stage({ isSecurityOnly: true });
    const log = member.root.read('cache.log');
    expect(log).toContain('pkgcache.bin is valid');
    expect(log).not.toContain('NOT valid');
  });

  test("honors the host's own pins, and names the security update that one keeps back", () => {
    const member = createMember();
    member.root.put('etc/apt/preferences', 'Package: libssl3\nPin: version 1:3.0\nPin-Priority: 1001\n');
    const { packages, leftOut } = member.stage();
    expect(listNames(packages)).toEqual(['tzdata']);
    expect(leftOut).toEqual([{ name: 'libssl3', isSecurity: true, reason: 'held', obstacle: 'pin' }]);
  });

  test("goes on without a vendor's dead source, and names it without the token in its path", () => {
    const member = createMember();
    member.root.put(
      'etc/apt/sources.list.d/vendor.list',
      'deb [trusted=yes] http://ada:pw@127.0.0.1:1/TOKEN stable main\n',
    );
    const failedSources = ['vendor.list (127.0.0.1:1 stable)'];
    const staged = member.stage();
    expect(staged).toMatchObject({ packages: [{ name: 'libssl3' }, { name: 'tzdata' }], failedSources });
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '2' });
    expect(member.tidy()).toEqual({ code: 'counted', updates: [], failedSources });
  });

  test("does not mark the host's own lists as current", () => {
    const member = createMember();
    member.root.put(
      'etc/apt/apt.conf.d/15stamp',
      `APT::Update::Post-Invoke-Success { "touch ${member.root.at('stamp')}"; };\n`,
    );
    member.stage({ isPreview: true });
    expect(member.root.has('stamp')).toBe(false);
    member.must('apt-get update');
    expect(member.root.has('stamp')).toBe(true);
  });

  test.each([
    ['has the unit of a running service', { files: { 'usr/lib/systemd/system/fail2ban.service': '' } }, true],
    ['has the template of one', { files: { 'lib/systemd/system/tunnel@.service': '' } }, true],
    ['has the unit of a stopped service', { files: { 'usr/lib/systemd/system/idle.service': '' } }, false],
    ['can ask for a reboot', { scripts: { postinst: ': /var/run/reboot-required' } }, true],
  ])('forecasts whether a package makes a reboot due that %s', (_, content, isLoaded) => {
    const member = new AptMember('6.0.4');
    member.install({ name: 'tool', version: '1', ...content });
    member.offer({ name: 'tool', version: '2', ...content });
    runService(member, '/system.slice/fail2ban.service', 700, '/usr/bin/python3');
    runService(member, '/system.slice/system-tunnel.slice/tunnel@office.service', 701, '/usr/bin/python3');
    expect(member.stage({ isPreview: true }).packages).toMatchObject([{ name: 'tool', isLoaded }]);
  });

  test('takes only security updates and what they need, also if another suite has a later version', () => {
    const member = createMember();
    member.offer({ name: 'libssl3', version: '1:3.2', depends: 'zlib' });
    member.offer({ name: 'zlib', version: '1' });
    const { packages, leftOut } = member.stage({ isSecurityOnly: true });
    expect(packages).toMatchObject([
      { name: 'libssl3', version: '1:3.2', isSecurity: true },
      { name: 'zlib', from: null },
    ]);
    expect(leftOut).toEqual([{ name: 'tzdata', isSecurity: false, reason: 'not-security' }]);
  });

  test('keeps no file after a preview, and leaves what is staged alone', () => {
    const member = createMember();
    const staged = member.stage({ isSecurityOnly: true });
    expect(listNames(member.stage({ isPreview: true }).packages)).toEqual(['libssl3', 'tzdata']);
    expect(member.must('ls -d var/cache/lockstep*')).toBe(STAGED);
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '1' });
  });

  test('removes what an interrupted preview has left, but not the files of one that has just begun', () => {
    const member = createMember();
    const [old, recent] = ['AbC123', 'xyZ789'].map((suffix) => `var/cache/lockstep-updates.${suffix}`);
    member.must(`mkdir -p ${old}/lists ${recent} && touch -d '1 hour ago' ${old}`);
    member.stage({ isPreview: true });
    expect(member.must('ls -d var/cache/lockstep*')).toBe(recent);
  });

  test.each([
    ['unsupported-system', (member) => member.root.put('etc/os-release', 'ID="rocky"\nID_LIKE="rhel"\n')],
    ['apt-update', (member) => member.root.remove('repository/dists')],
    ['apt', (member) => member.root.put('etc/apt/sources.list.d/typo.list', 'deb nonsense\n')],
    [
      'usr-full',
      (member) => member.offer({ name: 'libssl3', version: '1:4', fields: { 'Installed-Size': '9000000000' } }),
    ],
    ['no-security-source', (member) => member.must('rm -r etc/apt/sources.list.d repository')],
    ['disk-low', (member) => member.root.standIn('du', '#!/bin/sh\necho 9000000000000\n')],
    [
      'dpkg-unfinished',
      (member) => member.must(`! dpkg -i ${member.offer({ name: 'zfs', version: '2', scripts: { postinst: FAIL } })}`),
    ],
    ['apt-download', (member) => member.must('rm repository/*.deb')],
    ['in-use', (member) => setUnit(member.root, 'lockstep-updates.service', 'active', 900)],
  ])('refuses with %s', (reason, arrange) => {
    const member = createMember();
    arrange(member);
    expect(member.call('stage-updates', { run: RUN, security: 'yes' })).toMatchObject({ reason });
    expect(member.root.has(`${STAGED}/manifest`)).toBe(false);
  });

  test('refuses a kernel that would not fit into /boot', () => {
    const member = createMember({ depends: 'linux-image-6.12.2' });
    member.offer({ name: 'linux-image-6.12.2', version: '1' });
    member.root.put('proc/sys/kernel/osrelease', '6.12.1\n');
    member.root.put('boot/vmlinuz-6.12.1', 'kernel');
    const staged = member.stage();
    member.must('truncate -s 4T boot/initrd.img-6.12.1');
    expect(install(member, staged)).toMatchObject({ status: 'refused', reason: 'boot-full' });
    expect(member.call('stage-updates')).toMatchObject({ status: 'refused', reason: 'boot-full' });
    expect(readVersion(member, 'libssl3')).toBe('1:3.0');
  });
});

describe.skipIf(!hasProgram('apt-get'))('installing host updates', () => {
  test('installs the approved versions after the mirror has moved on, and counts what is then pending', () => {
    const member = createMember({ depends: 'zlib' });
    member.offer({ name: 'zlib', version: '1' });
    const staged = member.stage();
    member.must('rm repository/*.deb');
    member.offer({ name: 'libssl3', version: '1:3.5', ...SECURITY });
    member.must('apt-get update');
    expect(install(member, staged)).toEqual({ status: 'done', installed: '3', error: '' });
    expect(readVersion(member, 'libssl3')).toBe('1:3.1~deb13u1');
    expect(member.root.read('var/lib/apt/extended_states').match(/^Package: .*/gm)).toEqual(['Package: zlib']);
    expect(member.tidy()).toEqual({
      code: 'counted',
      updates: [{ name: 'libssl3', isSecurity: true, obstacle: null }],
      failedSources: [],
    });
    expect(member.root.has(STAGED)).toBe(false);
  });

  test('gives no count of pending updates if the lists cannot be fetched', () => {
    const member = createMember();
    member.stage();
    member.must('rm -r repository');
    expect(member.call('tidy-updates', { run: RUN })).toEqual({ status: 'done', error: '' });
  });

  test('downgrades nothing, and skips a package that has since been held', () => {
    const member = createMember();
    const staged = member.stage();
    member.install({ name: 'libssl3', version: '1:3.5' });
    member.must('echo tzdata hold | dpkg --set-selections');
    expect(install(member, staged)).toMatchObject({
      status: 'done',
      installed: '0',
      present: 'libssl3',
      skipped: 'tzdata',
    });
    expect([readVersion(member, 'libssl3'), readVersion(member, 'tzdata')]).toEqual(['1:3.5', '2026a']);
  });

  test('skips a package that has since been pinned', () => {
    const member = createMember();
    const staged = member.stage();
    member.root.put(
      'etc/apt/preferences.d/apt-listbugs',
      'Package: libssl3\nPin: version 1:3.0\nPin-Priority: 30000\n',
    );
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '1', skipped: 'libssl3' });
    expect(member.tidy().updates).toEqual([{ name: 'libssl3', isSecurity: true, obstacle: 'pin' }]);
  });

  test.each([
    [
      "a kernel's hook that others follow",
      [
        'Error! Bad return status for module build on kernel: 6.17.1-zabbly+ (x86_64)',
        'Consult /var/lib/dkms/zfs/2.3.4/build/make.log for more information.',
        'run-parts: /etc/kernel/postinst.d/dkms exited with return code 11',
        'Generating grub configuration file ...',
        'Adding boot menu entry for UEFI Firmware Settings ...',
        'done',
      ],
      { reason: 'updates-dkms', error: expect.stringMatching(/^Error! Bad return.*make\.log.*return code 11 \[dpkg/) },
    ],
    [
      'another script',
      ['adduser: The UID 107 is already in use.'],
      { reason: 'updates-failed', error: expect.stringMatching(/^adduser: The UID 107 is already in use\. \[dpkg/) },
    ],
  ])('quotes the cause if %s fails', (_, lines, failure) => {
    const member = createMember({ scripts: { postinst: `cat <<END\n${lines.join('\n')}\nEND\nexit 1` } });
    expect(install(member, member.stage())).toMatchObject(failure);
  });

  test('installs no update that the approval does not cover, whatever the pins say', () => {
    const member = createMember();
    const staged = member.stage({ isSecurityOnly: true });
    member.root.put('etc/apt/preferences.d/tz', 'Package: tzdata\nPin: version 2026b\nPin-Priority: 1001\n');
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '1' });
    expect(readVersion(member, 'tzdata')).toBe('2026a');
  });

  test('refuses a changed file of the same size, which a new request downloads again', () => {
    const member = createMember();
    const staged = member.stage();
    member.must(`printf X | dd of="$(ls ${STAGED}/archives/tzdata_*)" bs=1 seek=1000 conv=notrunc`);
    const changed = { status: 'refused', reason: 'updates-changed', packages: 'tzdata' };
    expect(member.call('verify-updates', { run: RUN, sha256: hashPackageList(staged.packages) })).toMatchObject(
      changed,
    );
    expect(install(member, staged)).toMatchObject(changed);
    expect(readVersion(member, 'libssl3')).toBe('1:3.0');
    expect(install(member, member.stage())).toMatchObject({ status: 'done', installed: '2' });
  });

  test('refuses the files of another request', () => {
    const member = createMember();
    const staged = member.stage({ isSecurityOnly: true });
    member.stage();
    expect(install(member, staged)).toMatchObject({ status: 'refused', reason: 'updates-replaced' });
    expect(member.call('unstage-updates').status).toBe('done');
    expect(install(member, staged)).toMatchObject({ status: 'refused', reason: 'updates-gone' });
  });

  test('keeps a changed configuration file, and names the new one', () => {
    const member = createMember();
    member.root.put('etc/timezones', 'mine');
    member.root.put('etc/older.dpkg-dist', 'from an earlier update');
    expect(install(member, member.stage())).toMatchObject({ 'kept-count': '1', kept: '/etc/timezones.dpkg-dist' });
    expect(member.root.read('etc/timezones')).toBe('mine');
  });

  test.each([
    ['a running service', 'incus.service', true],
    ['a stopped service', 'incus-user.service', false],
  ])('restarts nothing if a package wants to restart %s', (_, unit, isRebootRequired) => {
    const member = createMember({ scripts: { postinst: `systemctl try-restart ${unit}` } });
    expect(install(member, member.stage()).status).toBe('done');
    expect(member.root.calls().filter((call) => call.includes('restart'))).toEqual([]);
    expect(readIncusState(member.root)).toMatchObject({ service: 'active', isInstanceRunning: true });
    expect(member.root.has('var/run/reboot-required')).toBe(isRebootRequired);
    expect(member.must('cat var/run/reboot-required.pkgs || :')).toBe(isRebootRequired ? 'libssl3' : '');
  });

  test('quotes a failing script, and a retry finishes the installation', () => {
    const member = createMember({ scripts: { postinst: FAIL } });
    const staged = member.stage();
    const failure = { status: 'failed', reason: 'updates-dkms', error: expect.stringContaining('module build') };
    expect(install(member, staged)).toMatchObject(failure);
    expect(install(member, staged, { mode: 'check' })).toMatchObject(failure);
    member.root.put('fixed', '');
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '2' });
    expect(member.must('dpkg --audit')).toBe('');
  });

  test('completes an installation that was interrupted before a new dependency was unpacked', () => {
    const member = createMember({ depends: 'zlib' });
    member.offer({ name: 'zlib', version: '1' });
    const staged = member.stage();
    member.must(`dpkg --unpack ${STAGED}/archives/libssl3_*.deb`);
    member.root.put(`var/lib/incus/lockstep/${RUN}/updates-outcome`, 'running\n');
    expect(install(member, staged, { mode: 'check' })).toMatchObject({ reason: 'updates-interrupted' });
    expect(install(member, staged).status).toBe('done');
    expect(member.must('dpkg --audit')).toBe('');
    expect(readVersion(member, 'zlib')).toBe('1');
  });
});

test("only the host's own services count as running a replaced file", () => {
  const member = new AptMember('6.0.4');
  runService(member, '/init.scope', 1, '/usr/lib/libc.so.6 (deleted)');
  runService(member, '/system.slice/ssh.service', 700, '/usr/sbin/sshd (deleted)');
  runService(member, '/system.slice/cron.service', 701, '/usr/lib/libc.so.6');
  runService(member, '/system.slice/java.service', 702, '/memfd:jit (deleted)');
  runService(member, '/lxc.payload.web1/system.slice/nginx.service', 703, '/usr/lib/libc.so.6 (deleted)');
  runService(member, '/user.slice/user-0.slice/user@0.service/init.scope', 704, '/usr/lib/libc.so.6 (deleted)');
  const { stdout } = member.root.call({ command: 'maintenance-facts', args: { nonce: 'n' } });
  expect(stdout.toString()).toContain('part outdated 0 12\nssh\nsystemd\n');
});
