/** `upgrade`, `check` and `status` on members with packages: failed sources, differing builds and replaced binaries. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { sha256 } from '../../src/domain/common/canonical-json.ts';
import { assessDiagnosis } from '../../src/domain/watch/assessment.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { repackage } from '../support/observation/repackage.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';
import { createWorld, only } from './world.ts';

const OLD = '1:6.0.4-debian13-202601010101';
const UPDATE = '1:6.0.4-debian13-202602020202';
const NEW = '1:7.0.2-debian13-202612030303';
const NEW_ON_UBUNTU = '1:7.0.2-ubuntu24.04-202612030404';
const FAILED_SOURCE = { kind: 'refused', reason: 'apt-update', values: { error: 'E:~Failed~to~fetch~mirror' } };

const HEALTHY = repackage(buildObservation({ members: threeMemberSpecs({}) }), 'zabbly-incus');
const [OLD_BINARY] = HEALTHY.members[0].facts.binaries;
const NEW_BINARY = {
  ...OLD_BINARY,
  schema: OLD_BINARY.schema + 4,
  extensions: OLD_BINARY.extensions + 50,
  names: null,
};

function mapFacts(observation, change) {
  const members = observation.members.map((one, at) => ({ ...one, facts: { ...one.facts, ...change(one.facts, at) } }));
  return { ...observation, members };
}

function withVersions(...versions) {
  return mapFacts(HEALTHY, (facts, at) => ({ package: { ...facts.package, version: versions[at] } }));
}

/** `mirror.versions` is what each member stages. */
function setUp(observation, mirror) {
  const addStaged = (facts, at) => {
    const version = mirror.versions[at];
    const apt = { packages: 2, offersInstalled: false, hasFailedSource: mirror.sourceFailure !== undefined };
    const { staged } = stagedMemberSpec('5.21.3', { revision: version, version, sha256: sha256(version), apt }).facts;
    const binary = { ...(version.startsWith('1:7') ? NEW_BINARY : OLD_BINARY), revision: '1', path: '/staged' };
    return { staged, binaries: [...facts.binaries, binary] };
  };
  const stage = async () => {
    world.observation = mapFacts(observation, addStaged);
    const { versions, sourceFailure } = mirror;
    return new Map(
      versions.map((version, at) => [`m${at + 1}`, { kind: 'ready', version, sha256: sha256(version), sourceFailure }]),
    );
  };
  const channels = async () => mirror.versions.map((version) => ({ channel: '', version, revision: version }));
  const stager = { stage, sessions: async () => [], unstage: async () => [] };
  const world = createWorld({ observation, staging: { stager, offers: { channels } } });
  onTestFinished(() => world.close());
  return (line: string) => world.type('alice', line);
}

function listInstallations(lines): readonly string[] {
  return only(lines, 'plan').steps.flatMap(({ id, member }) => (id.endsWith('-install-staged') ? member : []));
}

describe('with a source that failed', () => {
  test('only a request for exactly the installed version has nothing to do', async () => {
    const type = setUp(withVersions(OLD, OLD, OLD), { versions: [OLD, OLD, OLD], sourceFailure: FAILED_SOURCE });
    const reason = { code: 'not-staged', text: expect.stringContaining('Failed to fetch mirror') };
    expect(only(await type('upgrade prod --to 6.0'), 'refusal').reasons).toEqual([reason, reason, reason]);
    expect(only(await type(`upgrade prod --to ${OLD}`), 'refusal').reasons).toMatchObject([{ code: 'in-step' }]);
  });

  test('a plan warns that there may be a newer version', async () => {
    const type = setUp(withVersions(OLD, OLD, OLD), { versions: [NEW, NEW, NEW], sourceFailure: FAILED_SOURCE });
    expect(JSON.stringify(await type('upgrade prod --to 7.0'))).toContain('apt source failed on m1, m2 and m3');
  });
});

describe('differing builds', () => {
  test.for([
    ['one platform', [UPDATE, OLD, UPDATE]],
    ['two releases', [UPDATE, UPDATE, NEW_ON_UBUNTU]],
  ])('of %s are refused, and the next request stages again', async ([, versions]) => {
    const mirror = { versions };
    const type = setUp(withVersions(OLD, OLD, OLD), mirror);
    expect(only(await type('upgrade prod'), 'refusal')).toMatchObject({
      reasons: [{ code: 'not-staged' }],
      next: expect.stringMatching(/upgrade prod$/),
    });
    mirror.versions = [UPDATE, UPDATE, UPDATE];
    expect(listInstallations(await type('upgrade prod'))).toHaveLength(3);
  });

  test.for(['', '--to 7.0', `--to ${NEW_ON_UBUNTU}`])('for two OS releases are planned by "upgrade %s"', async (to) => {
    const type = setUp(withVersions(OLD, OLD, OLD), { versions: [NEW, NEW, NEW_ON_UBUNTU] });
    const lines = await type(`upgrade prod ${to}`);
    expect(listInstallations(lines)).toHaveLength(3);
    expect(JSON.stringify(lines)).toContain(`to ${NEW} and ${NEW_ON_UBUNTU}`);
  });

  test('for two OS releases are no finding', async () => {
    const type = setUp(withVersions(NEW, NEW, NEW_ON_UBUNTU), {});
    expect(only(await type('status prod'), 'status').findings).toMatchObject([{ kind: 'in-step' }]);
  });

  test('are no substitute for a version that no member offers', async () => {
    const type = setUp(withVersions(OLD, OLD, OLD), { versions: [OLD, OLD, OLD] });
    expect(only(await type(`upgrade prod --to ${UPDATE}`), 'refusal').reasons[0].text).toContain('does not offer');
  });

  test.for([
    ['7.0', 'safe'],
    [OLD, 'unknown'],
  ])('of which one has left the archive make check --to %s %s', async ([to, verdict]) => {
    const type = setUp(withVersions(OLD, UPDATE, OLD), { versions: [NEW, OLD] });
    expect(only(await type(`check prod --to ${to}`), 'check').verdict).toBe(verdict);
  });
});

describe.for([
  { members: ['m1'], isConfigured: false },
  { members: ['m3'], isConfigured: true },
  { members: ['m1', 'm2', 'm3'], isConfigured: true },
])('an old daemon with a new binary: %o', ({ members, isConfigured }) => {
  const observation = mapFacts(withVersions(OLD, OLD, OLD), (facts, at) =>
    members.includes(`m${at + 1}`)
      ? {
          package: { ...facts.package, version: NEW, isConfigured },
          binaries: [NEW_BINARY, { ...OLD_BINARY, revision: null, path: '/proc/4242/exe' }],
        }
      : {},
  );

  test('is an outage, with what not to do', async () => {
    const { out } = assessDiagnosis(diagnose(observation, RELEASES), NOW);
    expect(out).toMatchObject([{ kind: 'running-differs-from-installed', severity: 'critical', members }]);
    const type = setUp(observation, {});
    const status = JSON.stringify(await type('status prod'));
    expect(status).toContain('do not stop or restart instances');
    expect(status).not.toContain(`"${members[0]}","✓`);
    expect(JSON.stringify(await type('members prod')).match(/✗ half upgraded/g)).toHaveLength(members.length);
  });

  test('makes it unsafe to stop or evacuate any member', async () => {
    const type = setUp(observation, {});
    expect(only(await type('ok-to-stop prod m2'), 'ok-to-stop')).toMatchObject({
      verdict: 'no',
      reasons: expect.arrayContaining([expect.objectContaining({ code: 'half-upgraded' })]),
    });
    expect(JSON.stringify(only(await type('evacuate prod m2'), 'refusal').reasons)).toContain('half upgraded');
  });

  test('is repaired first by the advised upgrade, which announces its downtime', async () => {
    const type = setUp(observation, { versions: [NEW, NEW, NEW] });
    const { remediation } = only(await type('status prod'), 'status');
    expect(remediation).toMatchObject([{ lockstep: `upgrade prod --to ${NEW}` }]);
    const lines = await type(remediation[0].lockstep);
    expect(listInstallations(lines)).toEqual([members[0], expect.any(String), expect.any(String)]);
    expect(JSON.stringify(lines)).toContain('API unavailable');
  });
});
