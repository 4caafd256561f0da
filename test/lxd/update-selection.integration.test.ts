/** The selection by name, the directory of each run and the removal of old kernels, with the real apt and dpkg. */
import { describe, expect, test } from 'vitest';
import { hashPackageList } from '../../src/domain/plan/operations/host-updates.ts';
import { AptMember, type DummyPackage, STAGED_RUN } from '../support/member/apt-member.ts';
import { hasProgram } from '../support/runner/programs.ts';

const OTHER_RUN = 'r999zzz';

const listNames = ({ packages }) => packages.map(({ name }) => name);
const listReasons = ({ leftOut }) => Object.fromEntries(leftOut.map(({ name, reason }) => [name, reason]));
const listDirectories = (member: AptMember) => member.must('ls var/cache | grep lockstep-updates || true');

function createMember(...updated: readonly Omit<DummyPackage, 'version'>[]): AptMember {
  const member = new AptMember('6.0.4');
  for (const { depends, ...dummy } of updated) {
    member.install({ ...dummy, version: '1', files: { [`usr/lib/${dummy.name}`]: '1' } });
    member.offer({ ...dummy, ...(depends && { depends }), version: '2', files: { [`usr/lib/${dummy.name}`]: '2' } });
  }
  return member;
}

function install(member: AptMember, { packages, removals }, run = STAGED_RUN) {
  return member.call('install-updates', { run, sha256: hashPackageList(packages, removals) });
}

describe.skipIf(!hasProgram('apt-get'))('names', () => {
  const createServer = () =>
    createMember(
      { name: 'openssh-client' },
      { name: 'openssh-server', depends: 'openssh-client (= 2)' },
      { name: 'openssh-tests' },
      { name: 'sudo' },
      { name: 'libstdc++6', source: 'gcc-14' },
    );

  test('only takes a source, or a binary package with what it needs', () => {
    const member = createServer();
    const bySource = member.stage({ only: 'openssh,nginx' });
    expect(listNames(bySource)).toEqual(['openssh-client', 'openssh-server', 'openssh-tests']);
    expect(bySource.unmatchedNames).toEqual(['nginx']);
    const byBinary = member.stage({ only: 'openssh-server,libstdc++6' });
    expect(listReasons(byBinary)).toEqual({ 'openssh-tests': 'not-named', sudo: 'not-named' });
    expect(install(member, byBinary)).toMatchObject({ status: 'done', installed: '3' });
    expect(member.stage({ only: 'openssh-server' })).toMatchObject({ packages: [] });
  });

  test('only gives the reason for a held package', () => {
    const member = createServer();
    member.must('apt-mark hold sudo');
    const staged = member.stage({ only: 'sudo' });
    expect(staged.packages).toEqual([]);
    expect(staged.leftOut).toContainEqual({ name: 'sudo', isSecurity: false, reason: 'held', obstacle: 'hold' });
  });

  test('except keeps back what needs the package, also at the installation', () => {
    const member = createServer();
    const staged = member.stage({ except: 'openssh-client,gcc-14' });
    expect(listReasons(staged)).toEqual({
      'libstdc++6': 'excepted',
      'openssh-client': 'excepted',
      'openssh-server': 'needs-excepted',
    });
    expect(install(member, staged)).toMatchObject({ status: 'done', installed: '2' });
    expect(member.stage({ only: 'openssh-server', except: 'openssh-client' }).packages).toEqual([]);
  });

  test.for([
    ['linux', 'linux-signed-amd64', 'linux-signed-amd64'],
    ['linux', 'linux-meta', 'linux-signed'],
    ['linux-hwe-6.8', 'linux-meta-hwe-6.8', 'linux-signed-hwe-6.8'],
  ])('%s is a kernel from %s, and no firmware', ([name, metaSource, imageSource]) => {
    const image = 'linux-image-6.8.0-2-generic';
    const member = createMember(
      { name: 'linux-image-generic', source: metaSource, depends: image },
      { name: 'linux-firmware', source: 'linux-firmware' },
    );
    member.offer({ name: image, source: imageSource, version: '2' });
    expect(listNames(member.stage({ only: name }))).toEqual([image, 'linux-image-generic']);
    expect(listNames(member.stage({ except: name }))).toEqual(['linux-firmware']);
  });
});

describe.skipIf(!hasProgram('apt-get'))('the directory of a run', () => {
  test('shares the files of another run, which still installs after the first has', () => {
    const member = createMember({ name: 'sudo' }, { name: 'curl' });
    const month = member.stage({ run: OTHER_RUN });
    member.must('rm repository/*.deb');
    const fix = member.stage({ only: 'sudo', keep: [OTHER_RUN] });
    expect(install(member, fix)).toMatchObject({ status: 'done', installed: '1' });
    member.tidy();
    expect(listDirectories(member)).toBe(`lockstep-updates-${OTHER_RUN}`);
    expect(install(member, month, OTHER_RUN)).toMatchObject({ status: 'done', installed: '1', present: 'sudo' });
  });

  test('replaces that of 0.8.0 without a download, and is removed unless it is kept', () => {
    const member = createMember({ name: 'sudo' });
    member.stage();
    member.must(`mv var/cache/lockstep-updates-${STAGED_RUN} var/cache/lockstep-updates && rm repository/*.deb`);
    member.stage({ run: OTHER_RUN });
    expect(listDirectories(member)).toBe(`lockstep-updates-${OTHER_RUN}`);

    member.must(
      'mkdir var/cache/lockstep-updates var/cache/lockstep-updates-r000aaa var/cache/lockstep-updates-r000bbb',
    );
    expect(member.call('unstage-updates', { run: 'r000aaa' }).status).toBe('done');
    expect(listDirectories(member).split('\n')).toHaveLength(3);
    expect(member.call('unstage-updates', { keep: [OTHER_RUN] }).status).toBe('done');
    expect(listDirectories(member)).toBe(`lockstep-updates-${OTHER_RUN}`);
    expect(member.call('unstage-updates', { keep: [OTHER_RUN] }).status).toBe('already');
  });
});

describe.skipIf(!hasProgram('apt-get'))('old kernels', () => {
  const getImage = (abi: number): string => `linux-image-6.1.0-${abi}-amd64`;
  const getHeaders = (abi: number): string => `linux-headers-6.1.0-${abi}-common`;
  const listKernels = (member: AptMember) => member.must('ls boot').split('\n');

  /** It has the kernels 1 to 4 and an orphaned library, and is offered the kernel 5. */
  function createHost(running: number): AptMember {
    const member = new AptMember('6.0.4');
    const build = (abi: number) => ({
      name: getImage(abi),
      version: `6.1.${abi}`,
      files: { [`boot/vmlinuz-6.1.0-${abi}-amd64`]: 'x'.repeat(1000) },
    });
    for (const abi of [1, 2, 3, 4]) member.install(build(abi));
    for (const name of [getHeaders(1), getHeaders(2), 'liborphan1'])
      member.install({ name, version: '1', files: { [`usr/${name}`]: '' } });
    member.install({ name: 'linux-image-amd64', version: '4', depends: getImage(4) });
    member.must(`apt-mark auto ${[1, 2, 3, 4].map(getImage).join(' ')} ${getHeaders(1)} ${getHeaders(2)} liborphan1`);
    member.root.put('etc/apt/apt.conf.d/01autoremove', 'APT::VersionedKernelPackages { "linux-.*"; };\n');
    member.root.put('proc/sys/kernel/osrelease', `6.1.0-${running}-amd64\n`);
    member.offer(build(5));
    member.offer({ name: 'linux-image-amd64', version: '5', depends: getImage(5) });
    return member;
  }

  test("go before a new one, but neither the running one's packages nor any other", () => {
    const member = createHost(2);
    const staged = member.stage();
    expect(staged.removals).toEqual([getHeaders(1), getImage(1)]);
    expect(install(member, { ...staged, removals: [] })).toMatchObject({ reason: 'updates-replaced' });
    expect(install(member, staged)).toMatchObject({ status: 'done', removed: `${getImage(1)},${getHeaders(1)}` });
    expect(listKernels(member)).toEqual([2, 3, 4, 5].map((abi) => `vmlinuz-6.1.0-${abi}-amd64`));
    expect(member.root.has('usr/liborphan1')).toBe(true);
  });

  test('stay if the host runs one by now, or an operator has kept it', () => {
    const member = createHost(4);
    const staged = member.stage();
    expect(staged.removals).toEqual([getHeaders(1), getHeaders(2), getImage(1), getImage(2)]);
    member.root.put('proc/sys/kernel/osrelease', '6.1.0-1-amd64\n');
    member.must(`apt-mark manual ${getImage(2)}`);
    expect(install(member, staged)).toMatchObject({ status: 'done', removed: getHeaders(2) });
    expect(listKernels(member)).toHaveLength(5);
  });

  test('stay without a new kernel, and if another package would go with them', () => {
    const member = createHost(4);
    member.offer({ name: 'liborphan1', version: '2' });
    expect(member.stage({ except: 'linux' }).removals).toBeUndefined();
    member.install({ name: 'driver', version: '1', depends: getImage(1) });
    member.must('apt-mark auto driver');
    expect(member.stage().removals).toBeUndefined();
  });

  test('count as free space in /boot', () => {
    const member = createHost(4);
    member.root.standIn('stat', '#!/bin/sh\ncase $* in -f*/boot) echo 0 1 ;; *) exec /usr/bin/stat "$@" ;; esac\n');
    expect(member.call('stage-updates').status).toBe('done');
    member.must(`apt-mark manual ${getImage(1)} ${getImage(2)}`);
    expect(member.call('stage-updates')).toMatchObject({ reason: 'boot-full', need: '1000' });
  });
});
