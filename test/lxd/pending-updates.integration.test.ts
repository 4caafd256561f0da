/** Reading a host's pending updates with the real apt and dpkg, and dummy packages. */
import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { buildPendingUpdatesCall } from '../../src/lxd/probe-calls.ts';
import { formatCallWords } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseHostUpdates } from '../../src/lxd/parse/pending-updates.ts';
import { installProgram } from '../support/member/installed-program.ts';
import { publishSuite, writeSources } from '../support/member/apt-archive.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { probe } from '../support/member/probe.ts';
import { hasProgram } from '../support/runner/programs.ts';
import { hashDirectory } from '../support/system/directory-contents.ts';

const SECURITY = { suite: 'stable-security' };
const DATE = Date.UTC(2026, 0, 5, 8, 30);
const VALID_UNTIL = Date.UTC(2099, 0, 12, 8, 30);

function createMember() {
  const member = new AptMember('6.0.4');
  addUpdate(member, { name: 'libssl3', ...SECURITY });
  addUpdate(member, { name: 'tzdata' });
  return member;
}

function addUpdate(member, dummy) {
  member.install({ name: dummy.name, source: dummy.source, version: '1' });
  member.offer({ ...dummy, version: '2' });
}

function updateLists(member) {
  const suite = 'repository/dists/stable-security';
  const index = member.root.read(`${suite}/main/binary-amd64/Packages`);
  const formatDate = (at) => new Date(at).toUTCString().replace('GMT', 'UTC');
  const release = [
    'Suite: stable-security',
    `Date: ${formatDate(DATE)}`,
    `Valid-Until: ${formatDate(VALID_UNTIL)}`,
    'SHA256:',
    ` ${createHash('sha256').update(index).digest('hex')} ${index.length} main/binary-amd64/Packages`,
  ];
  member.root.put(`${suite}/Release`, `${release.join('\n')}\n`);
  member.must('apt-get update');
}

const parse = ({ stdout }) => parseHostUpdates(parseFrame(stdout, 'nonce').value.parts);
const read = (member, extent = 'all') => parse(member.root.call(buildPendingUpdatesCall('nonce', extent)));
const listPackages = (member) =>
  read(member).apt.updates.map(
    ({ name, isSecurity, obstacle }) => `${name} ${obstacle}${isSecurity ? ' security' : ''}`,
  );

describe.skipIf(!hasProgram('apt-get'))('pending updates', () => {
  test("are listed with the dates of the security suite's lists, and nothing is written", () => {
    const member = createMember();
    updateLists(member);
    const hashFiles = () => ['var', 'etc'].map((path) => hashDirectory(member.root.at(path)));
    const before = hashFiles();
    expect(read(member).apt).toEqual({
      kind: 'listed',
      updates: [
        { name: 'libssl3', isSecurity: true, obstacle: null },
        { name: 'tzdata', isSecurity: false, obstacle: null },
      ],
      lists: [{ date: DATE, validUntil: VALID_UNTIL }],
    });
    expect(hashFiles()).toEqual(before);
  });

  test('are read by an installed program that allows no step group', () => {
    const member = createMember();
    updateLists(member);
    const { root } = member;
    installProgram(root, null);
    const words = formatCallWords(buildPendingUpdatesCall('nonce', 'all'));
    expect(parse(root.run(`${root.at('usr/local/bin/lockstep-member')} ${words}`)).apt.updates).toHaveLength(2);
  });

  test('that update-hosts leaves out have their obstacle, and a new dependency is no update', () => {
    const member = createMember();
    addUpdate(member, { name: 'librados2', source: 'ceph', ...SECURITY });
    addUpdate(member, { name: 'qemu', depends: 'librados2 (>= 2)' });
    addUpdate(member, { name: 'sudo', ...SECURITY });
    addUpdate(member, { name: 'vim', depends: 'helper' });
    member.offer({ name: 'helper', version: '1' });
    member.must('echo sudo hold | dpkg --set-selections');
    updateLists(member);
    expect(listPackages(member).toSorted()).toEqual([
      'librados2 cluster security',
      'libssl3 null security',
      'qemu dependent',
      'sudo hold security',
      'tzdata null',
      'vim null',
    ]);
  });

  test.each([
    ['6.12.48+deb13-amd64', '6.12.57+deb13-amd64', '6.12.101+deb13+1-amd64', '6.12.102+deb13-cloud-amd64', 'amd64'],
    ['6.8.0-79-generic', '6.8.0-83-generic', '6.8.0-100-generic', '6.14.0-27-generic', 'generic'],
  ])('include the fix of kernel %s after its metapackage was removed', (running, newer, newest, other, flavor) => {
    const member = new AptMember('6.0.4');
    member.root.put('proc/sys/kernel/osrelease', `${running}\n`);
    member.install({ name: `linux-image-${running}`, version: '1' });
    for (const release of [newest, newer, other])
      member.offer({ name: `linux-image-${release}`, version: '2', ...SECURITY });
    updateLists(member);
    expect(listPackages(member)).toEqual([`linux-image-${newest} no-metapackage security`]);
    member.install({ name: `linux-image-${flavor}`, version: '1' });
    expect(listPackages(member)).toEqual([]);
  });

  test('are gone once a version is installed that is newer than the lists', () => {
    const member = createMember();
    updateLists(member);
    for (const name of ['libssl3', 'tzdata']) member.install({ name, version: '3' });
    expect(read(member).apt).toMatchObject({ updates: [], lists: [{ date: DATE }] });
  });

  test.each([
    ['were never fetched', 'rm -r var/lib/apt/lists/*'],
    ['have only their release file', 'rm var/lib/apt/lists/*-security_*Packages*'],
    ['belong to a source that was removed', 'rm etc/apt/sources.list.d/*'],
  ])('have no dates if the security lists %s', (_, command) => {
    const member = createMember();
    updateLists(member);
    member.must(command);
    expect(read(member).apt).toMatchObject({ kind: 'listed', lists: [] });
  });

  test.each([
    ['corp-security', 'Corp', false],
    ['corp-security', 'Debian', true],
    ['trixie-security', 'Corp', true],
  ])("have the dates of %s from %s only if that is the distribution's", (name, Origin, isOwn) => {
    const member = new AptMember('6.0.4');
    member.root.put('etc/os-release', 'ID=debian\nVERSION_CODENAME=trixie\n');
    const { record } = member.build({ name: 'agent', version: '1' });
    publishSuite(member, { site: 'corp', name, release: { Origin }, indexes: { amd64: [record] } });
    writeSources(member, 'corp.list', 'corp', [[name]]);
    member.must('apt-get update');
    expect(read(member).apt.lists).toHaveLength(isOwn ? 1 : 0);
    expect(member.stage({ isPreview: true }).hasSecuritySource).toBe(isOwn);
  });

  test.each([
    ['sources', 'etc/apt/sources.list', 'deb nonsense\n', /^E: Malformed entry 1 in list file/],
    ['preferences', 'etc/apt/preferences', 'Pin: version 1\n', /^E: Invalid record in the preferences file/],
  ])("are unknown, with apt's error, if its %s are broken", (_, path, content, error) => {
    const member = createMember();
    updateLists(member);
    member.root.put(path, content);
    expect(read(member)).toEqual({ apt: { kind: 'failed', text: expect.stringMatching(error) }, outdatedServices: [] });
  });

  test('are left out if only the services are requested', () => {
    const member = createMember();
    member.root.put('proc/700/cgroup', '0::/system.slice/ssh.service\n');
    member.root.put('proc/700/maps', '7f00-7f01 r-xp 00000000 08:01 42 /usr/lib/libssl.so.3 (deleted)\n');
    expect(read(member, 'services')).toEqual({ apt: null, outdatedServices: ['ssh'] });
  });
});

describe.skipIf(!hasProgram('apt-get'))("the probe's stamp", () => {
  test('changes with the lists, the packages, a hold and a pin, and not with a reading', () => {
    const member = createMember();
    const stamps = [
      () => undefined,
      () => updateLists(member),
      () => member.install({ name: 'tzdata', version: '2' }),
      () => member.must('echo libssl3 hold | dpkg --set-selections'),
      () => member.root.put('etc/apt/preferences.d/local', 'Package: vim\nPin: version 1\nPin-Priority: 1001\n'),
    ].map((change) => {
      change();
      return probe(member.root).aptStamp;
    });
    expect(new Set(stamps).size).toBe(stamps.length);
    read(member);
    expect(probe(member.root).aptStamp).toBe(stamps.at(-1));
  });

  test('is null on a host without apt', () => {
    const member = createMember();
    member.root.remove('etc/apt');
    expect(probe(member.root).aptStamp).toBeNull();
  });
});
