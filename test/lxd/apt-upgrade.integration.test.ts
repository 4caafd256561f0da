/** Staging and installing with the real apt and dpkg, and dummy packages whose scripts misbehave. */
import { describe, expect, test } from 'vitest';
import { AptMember, type MaintainerScripts } from '../support/member/apt-member.ts';
import { readIncusState, setUnit } from '../support/member/incus-member.ts';
import { hasProgram } from '../support/runner/programs.ts';

const OLD = '1:6.0.4-debian13-202601010101';
const NEW = '1:7.0.2-debian13-202612030303';
const STEP = { revision: NEW, lock: 'test:r123abc' };
const LOG = 'var/lib/incus/lockstep/r123abc/apt.log';

/** Both fail only until the file `fixed` exists. */
const FAIL = '[ -e "$DPKG_ROOT/fixed" ] || { echo "groupadd: cannot lock /etc/group" >&2; exit 1; }';
const HANG = '[ -e "$DPKG_ROOT/fixed" ] || sleep 200';

/** dpkg runs prerm and postrm from the old package, and from the new one if that fails. */
function createMember(scripts: MaintainerScripts = {}): AptMember {
  const { preinst: _, postinst: __, ...removal } = scripts;
  const member = new AptMember(OLD, removal);
  member.offerIncus(NEW, { scripts });
  return member;
}

function prepare(member: AptMember): AptMember {
  expect(member.call('stage')).toMatchObject({ status: 'done', version: NEW, sources: 'current' });
  member.root.put('var/lib/incus/lockstep/marker', 'lockstep 1 test r123abc 9999999999\n');
  expect(member.call('prepare-upgrade', { ...STEP, member: 'm1' }).status).toBe('done');
  return member;
}

function install(member: AptMember) {
  return member.call('install-staged', { ...STEP, wait: 30 });
}

function shortenScriptTimeout(member: AptMember): void {
  member.must("sed -i 's/^SCRIPT_TIMEOUT_S=.*/SCRIPT_TIMEOUT_S=2/' var/lib/lockstep/upgrade/install");
}

function expectUpgraded(member: AptMember): void {
  expect(member.readRunningVersion()).toBe(NEW);
  expect(member.must('dpkg --audit')).toBe('');
  expect(readIncusState(member.root)).toMatchObject({ service: 'active', socket: 'active', isInstanceRunning: true });
  const changes = member.root.calls().filter((call) => /^systemctl (?:restart|start|stop) incus/.test(call));
  expect(changes).toEqual(['systemctl restart incus.service']);
}

function breakOtherPackage(member: AptMember): void {
  member.must(`! dpkg -i ${member.offer({ name: 'zfs-dkms', version: '2.3', scripts: { postinst: FAIL } })}`);
}

describe.skipIf(!hasProgram('apt-get'))('the installer', () => {
  test('has a timer that can be stopped and restarted until the packages are installed', () => {
    const member = prepare(createMember());
    const setTimer = (action: string) => [
      member.call('upgrade-timer', { installation: 'test', run: 'r123abc', action }).status,
      member.root.has('timer'),
    ];
    expect(member.root.has('timer')).toBe(true);
    expect(setTimer('stop')).toEqual(['done', false]);
    expect(setTimer('restart')).toEqual(['done', true]);
    expect(member.readRunningVersion()).toBe(OLD);
    expect(install(member).status).toBe('done');
    expect(setTimer('restart')).toEqual(['already', false]);
  });

  test('lets the scripts of every phase enable units, but not start or stop them', () => {
    const script = `systemctl enable --now "\${0##*[./]}.service"
      systemctl stop incus.socket
      ! systemctl is-active incus.service || systemctl restart incus.service`;
    const member = prepare(createMember({ preinst: script, postinst: script, prerm: script, postrm: script }));
    expect(install(member).status).toBe('done');
    expectUpgraded(member);
    expect(member.root.read('enabled').match(/\w+(?=\.service)/g)).toEqual(['prerm', 'preinst', 'postrm', 'postinst']);
  });

  test('tells a script that the daemon is down, and then starts it', () => {
    const member = prepare(createMember({ postinst: 'if systemctl is-active incus.service; then exit 1; fi' }));
    member.root.remove('proc/4242');
    setUnit(member.root, 'incus.service', 'failed');
    expect(install(member).status).toBe('done');
    expectUpgraded(member);
  });

  describe.for([
    ['fails', FAIL, /^groupadd: cannot lock \/etc\/group .*incus-base.* script/],
    ['hangs', HANG, /^E: Lockstep killed a package script.*incus-base.* script/],
  ] as const)('if a script %s', ([, code, error]) => {
    test.for([
      ['prerm', 'old', OLD],
      ['preinst', 'old', OLD],
      ['postrm', 'old', OLD],
      ['postinst', 'new', NEW],
    ])('in %s, leaves a working %s daemon and quotes the error, and a retry finishes', ([phase, daemon, version]) => {
      const member = prepare(createMember({ [phase]: `case $1 in abort-*) exit 0 ;; esac\n${code}` }));
      if (code === HANG) shortenScriptTimeout(member);
      expect(install(member)).toMatchObject({ reason: 'apt', daemon, error: expect.stringMatching(error) });
      expect([member.readRunningVersion(), member.must('usr/libexec/incus/incusd')]).toEqual([version, version]);

      member.root.put('fixed', '');
      expect(install(member).status).toBe('done');
      expectUpgraded(member);
    });
  });

  test('restarts the daemon if another package breaks after the checks, and keeps the log after an abort', () => {
    const member = prepare(createMember());
    breakOtherPackage(member);
    const error = expect.stringMatching(/cannot lock.*zfs-dkms/);
    expect(install(member)).toMatchObject({ status: 'failed', reason: 'apt-other', daemon: 'new', error });
    expect(member.readRunningVersion()).toBe(NEW);
    expect(install(member).status).toBe('already');

    expect(member.call('tidy-upgrade', { ...STEP, wait: 5, mode: 'cleanup' }).status).toBe('done');
    expect(member.must("find var -name 'lockstep-*' -o -name upgrade")).toBe('');
    expect(member.root.read(LOG)).toContain('cannot lock /etc/group');
  });

  test("restarts the daemon if one of apt's hooks hangs", () => {
    const member = prepare(createMember());
    member.root.put('etc/apt/apt.conf.d/hook', 'DPkg::Post-Invoke {"sleep 200";};\n');
    shortenScriptTimeout(member);
    expect(install(member)).toMatchObject({ reason: 'apt-other', error: expect.stringContaining('Post-Invoke') });
    expectUpgraded(member);
  });

  test('keeps the old daemon if a dependency of the new one is missing', () => {
    const member = new AptMember(OLD);
    member.offer({ name: 'libcowsql', version: '2', scripts: { preinst: FAIL } });
    member.offerIncus(NEW, { depends: 'libcowsql' });
    expect(install(prepare(member))).toMatchObject({ status: 'failed', reason: 'apt', daemon: 'replaced' });
    expect(member.readRunningVersion()).toBe(OLD);

    member.root.put('fixed', '');
    expect(install(member).status).toBe('done');
    expectUpgraded(member);
  });

  test('keeps the old daemon if the new one does not run', () => {
    const member = new AptMember(OLD);
    member.offerIncus(NEW, { daemon: 'echo "libraft.so.3: cannot open shared object file"; exit 127' });
    const error = expect.stringContaining('libraft.so.3');
    expect(install(prepare(member))).toMatchObject({ status: 'failed', reason: 'apt', daemon: 'replaced', error });
    expect(member.readRunningVersion()).toBe(OLD);
  });

  test('finishes an installation that has failed under SYSTEMD_OFFLINE alone', () => {
    const member = createMember({ postinst: 'systemctl enable --now incus.socket' });
    member.must('! SYSTEMD_OFFLINE=1 dpkg -i repository/2.deb repository/3.deb');
    expect(install(prepare(member)).status).toBe('done');
    expectUpgraded(member);
  });
});

describe.skipIf(!hasProgram('apt-get'))('staging', () => {
  function pin(member: AptMember, name: string, version: string, priority: number): void {
    member.root.put('etc/apt/preferences', `Package: ${name}\nPin: version ${version}\nPin-Priority: ${priority}\n`);
  }

  test('refuses an unfinished package, and so does the check after the approval', () => {
    const member = createMember();
    const { sha256 } = member.call('stage');
    breakOtherPackage(member);
    const refusal = { status: 'refused', reason: 'dpkg-unfinished', packages: 'zfs-dkms' };
    expect(member.call('check-staged', { ...STEP, sha256, wait: 1 })).toMatchObject(refusal);
    expect(member.call('stage')).toMatchObject(refusal);
  });

  test.for([
    ['incus*', '1:6.0*', 1001, { reason: 'pinned', packages: 'incus-base', version: OLD, priority: '1001' }],
    ['incus-client', '1:6.0*', 1000, { reason: 'pinned', packages: 'incus-client' }],
    ['incus*', '1:7.*', -1, { reason: 'pinned', version: NEW }],
    ['incus*', '1:6.0*', 990, { status: 'done' }],
    ['incus*', '*', 1001, { status: 'done' }],
  ] as const)('with %s %s pinned at %i gives %o', ([name, version, priority, expected]) => {
    const member = createMember();
    pin(member, name, version, priority);
    expect(member.call('stage', { revision: '7.0' })).toMatchObject(expected);
  });

  test('reports a source that fails, whatever is requested', () => {
    const member = createMember();
    member.root.remove('repository');
    const error = expect.stringMatching(/Failed to fetch .*repository/);
    for (const revision of [undefined, '7.0', NEW])
      expect(member.call('stage', { revision })).toMatchObject({ status: 'failed', reason: 'apt-update', error });
    expect(member.call('stage', { revision: '6.0' })).toMatchObject({ version: OLD, sources: 'failed', error });
  });

  test('finds a requested version despite an unrelated source that fails', () => {
    const member = createMember();
    member.must('echo "deb [trusted=yes] copy:$PWD/gone ./" >>etc/apt/sources.list');
    expect(member.call('stage', { revision: NEW })).toMatchObject({ status: 'done', version: NEW, sources: 'failed' });
  });

  test('reports that no source has the package', () => {
    const member = new AptMember(OLD);
    member.root.put('etc/apt/sources.list', '');
    expect(member.call('stage')).toMatchObject({ version: OLD, sources: 'none' });
  });

  test("takes the member's own build of a requested release, and no other release", () => {
    const member = createMember();
    expect(member.call('stage', { revision: '1:7.0.2-debian12-202612030404' }).version).toBe(NEW);
    expect(member.call('stage', { revision: '1:7.0-debian12-202612030404' }).reason).toBe('no-package-version');
  });
});
