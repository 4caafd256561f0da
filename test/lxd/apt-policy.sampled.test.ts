/**
 * Host updates with the real apt, on hosts with any mix of pins, holds, default releases, phases, pockets, display options
 * and dead sources. What a host lacks is decided from what the suites publish and from dpkg's status file, never by apt.
 *
 * @covers src/lxd/*update* src/lxd/member/lib/private-lists.sh
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { hashPackageList } from '../../src/domain/plan/operations/host-updates.ts';
import { publishSuite, writeSources } from '../support/member/apt-archive.ts';
import { AptMember } from '../support/member/apt-member.ts';
import { hasProgram } from '../support/runner/programs.ts';
import { propertyRuns } from '../support/runner/sampling.ts';

const RUN = 'r123abc';
const STORIES = propertyRuns(100, 6);

/** Every package starts at this version. Versions are whole numbers, so the oracle can compare them. */
const INSTALLED = 10;
const SUITES = { release: 'noble', updates: 'noble-updates', security: 'noble-security', backports: 'noble-backports' };

const DISPLAY_OPTIONS = [
  'APT::Get::Show-Versions "true";',
  'APT::Get::Show-Upgraded "false";',
  'APT::Cache::AllVersions "false";',
  'APT::Color "true";',
  'APT::Output-Version "30";',
  'APT::Get::Assume-Yes "true";',
  'quiet "2";',
];

const rarely = (arbitrary) => fc.oneof({ weight: 2, arbitrary: fc.constant(null) }, { weight: 1, arbitrary });

const PACKAGE = fc.record({
  release: fc.constantFrom(INSTALLED, INSTALLED, 11, 5),
  security: fc.constantFrom(13, 13, 13, 9, null),
  updates: fc.constantFrom(null, 12, 13, 14, 14),
  phase: fc.constantFrom(null, null, 0, 10),
  backports: rarely(fc.constant(20)),
  vendor: rarely(fc.constant(15)),
  relation: rarely(fc.constantFrom('needs-new', 'needs-next', 'conflicts')),
  policy: rarely(fc.constantFrom('hold', 'pin-installed', 'pin-release', 'forbid-security', 'prefer-vendor')),
  isOfCeph: fc.integer({ min: 0, max: 7 }).map((draw) => draw === 7),
});

const STORY = fc.record({
  packages: fc.array(PACKAGE, { minLength: 5, maxLength: 6 }),
  /** Ubuntu's pockets share a codename, and Debian's do not. */
  system: fc.constantFrom('ubuntu', 'debian'),
  format: fc.constantFrom('list', 'sources'),
  preferences: fc.constantFrom('preferences', 'preferences.d/local'),
  defaultRelease: fc.constantFrom(null, null, null, 'noble', 'noble-updates', '/^noble(|-security|-updates)$/'),
  display: fc.subarray(DISPLAY_OPTIONS),
  vendor: fc.constantFrom('alive', 'alive', 'alive', 'gone', 'never-fetched', 'renamed'),
  isSecurityOnly: fc.boolean(),
});

function buildRelation({ relation }, next) {
  if (relation === 'needs-new') return { Depends: 'helper' };
  if (relation === 'needs-next') return { Depends: `${next.name} (>= ${next.updates ?? next.security ?? INSTALLED})` };
  return relation === 'conflicts' ? { Conflicts: 'legacy' } : {};
}

/** Installs the packages, and returns the records of each suite. */
function buildPackages(member, packages) {
  const records = { release: [], updates: [], security: [], backports: [], vendor: [] };
  const installed = [member.build({ name: 'legacy', version: String(INSTALLED) }).file];
  records.release.push(member.build({ name: 'helper', version: '1' }).record);
  for (const [index, each] of packages.entries()) {
    const built = new Map();
    const build = (version) => {
      const fields = version > INSTALLED ? buildRelation(each, packages[(index + 1) % packages.length]) : {};
      const dummy = { name: each.name, source: each.isOfCeph ? 'ceph' : each.name, version: String(version), fields };
      if (!built.has(version)) built.set(version, member.build(dummy));
      return built.get(version);
    };
    installed.push(build(INSTALLED).file);
    for (const suite of Object.keys(records).filter((name) => each[name] !== null)) {
      const isPhased = suite === 'updates' && each.phase !== null && each.updates !== each.security;
      records[suite].push(build(each[suite]).record + (isPhased ? `Phased-Update-Percentage: ${each.phase}\n` : ''));
    }
  }
  member.must(`dpkg -i ${installed.join(' ')}`);
  return records;
}

function formatPin({ name, policy }) {
  const pins = {
    'pin-installed': [`version ${INSTALLED}`, 1001],
    'pin-release': ['release a=noble', 1001],
    'forbid-security': ['release a=noble-security', -1],
    'prefer-vendor': ['release o=vendor', 700],
  };
  return policy in pins ? `Package: ${name}\nPin: ${pins[policy][0]}\nPin-Priority: ${pins[policy][1]}\n\n` : '';
}

function createHost(story, packages) {
  const member = new AptMember('6.0.4');
  const { root } = member;
  const records = buildPackages(member, packages);
  for (const [pocket, name] of Object.entries(SUITES)) {
    const release = {
      ...(story.system === 'ubuntu' && { Codename: 'noble' }),
      ...(pocket === 'backports' && { NotAutomatic: 'yes', ButAutomaticUpgrades: 'yes' }),
    };
    publishSuite(member, { site: 'archive', name, release, indexes: { amd64: records[pocket] } });
  }
  const vendor = { site: 'vendor', name: 'stable', indexes: { amd64: records.vendor } };
  publishSuite(member, vendor);
  const pockets = [[SUITES.release, SUITES.updates, SUITES.backports], [SUITES.security]];
  writeSources(member, `system.${story.format}`, 'archive', pockets);
  const addVendor = () => writeSources(member, `vendor.${story.format}`, 'vendor', [['stable']]);
  if (story.vendor !== 'never-fetched') addVendor();
  member.must('apt-get update');
  addVendor();
  if (story.vendor === 'renamed') publishSuite(member, { ...vendor, release: { Origin: 'buyer' } });
  if (story.vendor !== 'alive') root.remove(story.vendor === 'renamed' ? 'vendor/pool' : 'vendor');

  const settings = [
    ...story.display,
    ...(story.defaultRelease === null ? [] : [`APT::Default-Release "${story.defaultRelease}";`]),
    // apt does not phase in a chroot.
    'APT::Machine-ID "00000000000000000000000000000001"; Dir::Bin::ischroot "/bin/false";',
  ];
  root.put('etc/apt/apt.conf.d/99local', `${settings.join('\n')}\n`);
  root.put(`etc/apt/${story.preferences}`, packages.map(formatPin).join(''));
  for (const { name } of packages.filter(({ policy }) => policy === 'hold'))
    member.must(`echo ${name} hold | dpkg --set-selections`);
  root.put('var/lib/incus/lockstep/marker', `lockstep 1 test ${RUN} 9999999999\n`);
  return member;
}

function readVersions(member) {
  const records = member.root.read('var/lib/dpkg/status').trim().split('\n\n');
  const installed = records.filter((record) => /^Status: \w+ ok installed$/m.test(record));
  return Object.fromEntries(
    installed.map((record) => [/^Package: (.*)/m, /^Version: (.*)/m].map((field) => field.exec(record)[1])),
  );
}

const listFixes = (entries: readonly { name: string; isSecurity: boolean }[]) =>
  [...new Set(entries.filter(({ isSecurity }) => isSecurity).map(({ name }) => name))].toSorted();

function checkStory(story) {
  const packages = story.packages.map((each, index) => ({ ...each, name: `p${index}` }));
  const member = createHost(story, packages);
  const listLacking = (versions) =>
    packages.filter(({ name, security }) => security > Number(versions[name])).map(({ name }) => name);
  const before = readVersions(member);

  const plan = member.stage({ isSecurityOnly: story.isSecurityOnly });
  const sha256 = hashPackageList(plan.packages);
  if (plan.packages.length > 0)
    expect(member.call('install-updates', { run: RUN, sha256, lock: `test:${RUN}` })).toMatchObject({ status: 'done' });
  const after = readVersions(member);
  const planned = Object.fromEntries(plan.packages.map(({ name, version }) => [name, version]));
  expect(after, 'exactly the plan is installed').toEqual({ ...before, ...planned });
  expect(listFixes(plan.leftOut), 'the plan names what stays').toEqual(listLacking(after));

  for (const { name, policy, relation, isOfCeph, security } of packages) {
    const version = Number(after[name]);
    if (policy === 'hold' || policy === 'pin-installed' || isOfCeph) expect(version, name).toBe(INSTALLED);
    expect(version, name).toBeGreaterThanOrEqual(INSTALLED);
    const isFree =
      policy === null && !isOfCeph && story.defaultRelease === null && [null, 'needs-new'].includes(relation);
    if (isFree && security > INSTALLED) expect(version, `nothing keeps ${name} back`).toBeGreaterThanOrEqual(security);
  }

  const { updates, failedSources } = member.tidy();
  expect(listFixes(updates), 'the result names what stays').toEqual(listLacking(after));
  expect(listFixes(member.readUpdates().updates), 'status names what stays').toEqual(listLacking(after));
  for (const { name, obstacle } of updates.filter(({ isSecurity }) => isSecurity)) {
    const { policy } = packages.find((each) => each.name === name);
    expect(obstacle, name).not.toBeNull();
    expect(obstacle === 'hold', name).toBe(policy === 'hold');
    if (policy === 'pin-installed') expect(obstacle, name).toBe('pin');
    if (policy === null && story.defaultRelease === null) expect(obstacle, name).not.toBe('pin');
  }
  const dead = story.vendor === 'alive' ? [] : [`vendor.${story.format} (stable)`];
  expect([plan.failedSources ?? [], failedSources]).toEqual([dead, dead]);
}

describe.skipIf(!hasProgram('apt-get'))('on a host with its own apt policy', () => {
  const stories = fc.sample(STORY, STORIES).map((story, index) => ({ story, index: index + 1 }));
  test.for(stories)(
    'every security fix is installed or named in story $index',
    ({ story, index }, { onTestFailed }) => {
      onTestFailed(() =>
        console.error(`story ${index} of seed ${fc.readConfigureGlobal().seed}: ${JSON.stringify(story)}`),
      );
      checkStory(story);
    },
  );
});

// Debian 12's apt has no architecture variants, and a skipped test fails the release check.
if (process.env['LOCKSTEP_TEST_APT'] !== undefined)
  test('the build for an architecture variant is staged and installed', () => {
    const member = new AptMember('6.0.4');
    const build = (version, fields) =>
      member.build({
        name: 'sudo',
        version,
        fields: { Architecture: 'amd64', ...fields },
        files: { 'usr/build': fields['Architecture-Variant'] ?? 'plain' },
      });
    member.must(`dpkg -i ${build('1', {}).file}`);
    const indexes = {
      amd64: [build('2', {}).record],
      amd64v3: [build('2', { 'Architecture-Variant': 'amd64v3' }).record],
    };
    publishSuite(member, { site: 'archive', name: 'resolute-security', indexes });
    writeSources(member, 'ubuntu.sources', 'archive', [['resolute-security']]);
    member.root.put(
      'etc/apt/apt.conf.d/99variant',
      'APT::Architecture-Variants "amd64v3"; binary::apt-get::APT::Solver "3.0";\n',
    );
    member.root.put('var/lib/incus/lockstep/marker', `lockstep 1 test ${RUN} 9999999999\n`);
    const { packages } = member.stage({ isSecurityOnly: true });
    const call = { run: RUN, sha256: hashPackageList(packages), lock: `test:${RUN}` };
    expect(member.call('install-updates', call)).toMatchObject({ status: 'done', installed: '1' });
    expect(member.root.read('usr/build')).toBe('amd64v3');
    expect(member.tidy().updates).toEqual([]);
  });
