/** Tests the finding for an available LXD update: when it is raised and what it tells the operator. */
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../src/domain/planner/triage.ts';
import { groupByChannel, type UpdateCheckState, withUpdateCheck } from '../../../src/domain/watch/update-checks.ts';
import { listUpdateFindings, type UpdateFinding } from '../../../src/domain/watch/update-findings.ts';
import { BUILDS, type BuildName } from '../../support/builds.ts';
import { withFindingText } from '../../support/diagnosis.ts';
import type { MemberSpec } from '../../support/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs } from '../../support/observation.ts';
import { RELEASES } from '../../support/releases.ts';
import { buildSnapFacts } from '../../support/version-changes.ts';

interface UpdateScenario {
  readonly members: readonly MemberSpec[];
  /** The members that queried the snap store and the update that each one reported, oldest first. */
  readonly results: readonly (readonly [member: string, version: string, revision: string])[];
}

function listUpdates({ members, results }: UpdateScenario): readonly UpdateFinding[] {
  const observation = buildObservation({ members });
  const followers = groupByChannel(observation).flat();
  const memory = results.reduce<UpdateCheckState>((cache, [name, version, revision], at) => {
    const follower = followers.find(({ member }) => member === name);
    if (follower === undefined) throw new Error(`${name} follows no channel`);
    return withUpdateCheck(cache, follower, { kind: 'offered', version, revision }, NOW - 60_000 + at);
  }, {});
  return listUpdateFindings({ observation, diagnosis: diagnose(observation, RELEASES), memory, releases: RELEASES });
}

function requireOnlyFinding(scenario: UpdateScenario) {
  const [first, ...others] = listUpdates(scenario);
  expect(others).toEqual([]);
  if (first === undefined) throw new Error('expected one finding, but got none');
  return withFindingText(first.finding);
}

const available = (build: BuildName): UpdateScenario['results'] => [
  ['m1', BUILDS[build].version, BUILDS[build].revision],
];
const unheld = (build: BuildName): Omit<MemberSpec, 'name'> => ({
  build,
  facts: { snap: buildSnapFacts(build, { held: false }) },
});

describe('a newer release in the channel', () => {
  test('is a warning with the channel, revision, both counts and the next command if it has more API extensions and no refresh hold is set', () => {
    const finding = requireOnlyFinding({ members: threeMemberSpecs(unheld('5.21.3')), results: available('5.21.4') });
    expect(finding).toMatchObject({
      kind: 'newer-in-channel',
      severity: 'warning',
      members: ['m1', 'm2', 'm3'],
      title:
        'The channel 5.21/stable offers LXD 5.21.4 (revision 38767, 433 API extensions); m1, m2 and m3 have 5.21.3 (402 API extensions)',
      cause:
        'It has more: a member that gets it waits, and its API hangs, until every other member has it too; running instances go on. ' +
        'Refreshes of LXD are not held on m1, m2 and m3: snapd brings it there by itself, on each at another moment, and from the first one on the cluster is out of step. ' +
        '(433 is the number of release 5.21.4: no member has this build to read it from.)',
      next: 'Hold it before it comes, on m1, m2 and m3: sudo snap refresh --hold lxd. Then all members get it in one approved step: upgrade prod',
    });
    expect(finding.evidence.map(({ member, text }) => `${member}: ${text}`)).toEqual([
      'm1: snap refresh --list: lxd 5.21.4-aee7e08 (rev 38767), tracking 5.21/stable',
      ...['m1', 'm2', 'm3'].map((name) => `${name}: 5.21.3-75def3c (rev 32455): 402 extensions, refreshes not held`),
    ]);
  });

  test('is informational, with its schema impact and the next command, if all members hold refreshes', () => {
    const finding = requireOnlyFinding({
      members: threeMemberSpecs({ build: '5.21.3' }),
      results: available('5.21.4'),
    });
    expect(finding).toMatchObject({
      severity: 'info',
      title: 'LXD 5.21.4 is in the channel 5.21/stable: safe, schema unchanged',
      cause:
        'It is revision 38767, 433 API extensions; m1, m2 and m3 have 5.21.3 (402 API extensions). ' +
        'Refreshes of LXD are held on m1, m2 and m3, so it does not come by itself; but once one member is moved, LXD has the others follow, hold or not.',
      next: 'All members get it in one approved step: upgrade prod',
    });
  });

  test('names the member without a refresh hold separately from the others', () => {
    const finding = requireOnlyFinding({
      members: threeMemberSpecs({ build: '5.21.3' }, { m2: unheld('5.21.3') }),
      results: available('5.21.4'),
    });
    expect(finding.cause).toContain('not held on m2: snapd brings it there by itself, at a moment of its own choice');
    expect(finding.cause).toContain('held on m1 and m3: there LXD itself fetches it once another member is ahead');
    expect(finding.next).toContain('on m2: sudo snap refresh --hold lxd.');
  });

  test('is reported under the same key for the remaining members once one member has it', () => {
    const before: UpdateScenario = { members: threeMemberSpecs({ build: '5.0.1' }), results: available('5.0.2') };
    const after: UpdateScenario = {
      members: threeMemberSpecs({ build: '5.0.1' }, { m2: { build: '5.0.2', daemon: 'waiting' } }),
      results: available('5.0.2'),
    };
    expect(requireOnlyFinding(after)).toMatchObject({ members: ['m1', 'm3'] });
    expect(listUpdates(after)[0]?.key).toBe(listUpdates(before)[0]?.key);
  });

  test('is not reported if all members have it', () => {
    expect(listUpdates({ members: threeMemberSpecs({ build: '5.0.2' }), results: available('5.0.2') })).toEqual([]);
  });

  test('with the same count and schema is reported only if refreshes are held', () => {
    expect(
      requireOnlyFinding({ members: threeMemberSpecs({ build: '5.0.4' }), results: available('5.0.5') }),
    ).toMatchObject({
      title: 'LXD 5.0.5 is in the channel 5.0/stable: safe, schema unchanged',
      next: 'All members get it in one approved step: upgrade prod',
    });
    expect(listUpdates({ members: threeMemberSpecs(unheld('5.0.4')), results: available('5.0.5') })).toEqual([]);
  });

  test('with an unknown API extension count is reported as such', () => {
    const finding = requireOnlyFinding({
      members: threeMemberSpecs(unheld('5.21.3')),
      results: [['m1', '5.21.9-0000000', '41000']],
    });
    expect(finding.title).toContain('LXD 5.21.9 (revision 41000, number of API extensions not known)');
    expect(finding.cause).toMatch(
      /^How many API extensions it has is not known here, so take it that the number differs/,
    );
    expect(finding.next).toMatch(/An upgrade reads it before anybody approves: upgrade prod$/);
  });

  test('with an invalid version string is named by revision, with the count from a retained binary', () => {
    const build = {
      revision: '32455',
      path: '/snap/lxd/32455/bin/lxd',
      extensions: 402,
      schema: 73,
      localSchema: 43,
      names: null,
    };
    const kept = { build: '5.21.2', facts: { binaries: [build] } } as const;
    const invalidVersion: UpdateScenario = {
      members: threeMemberSpecs({ build: '5.21.2' }, { m2: kept }),
      results: [['m1', 'git-reboot', '32455']],
    };
    const finding = requireOnlyFinding(invalidVersion);
    expect(finding.title).toBe('Revision 32455 is in the channel 5.21/stable: safe, schema unchanged');
    expect(finding.cause).toMatch(/^It is revision 32455, 402 API extensions; /);
    expect(finding.cause).not.toContain('is the number of release');
  });

  test('with fewer API extensions is not recommended, and its described effect depends on whether it self-corrects', () => {
    const below = requireOnlyFinding({
      members: threeMemberSpecs(unheld('5.21.3'), { m3: { facts: { snap: buildSnapFacts('5.21.3') } } }),
      results: available('5.21.2'),
    });
    expect(below.cause).toContain('It has fewer: a member that gets it exits and is restarted over and over');
    expect(below.cause).toContain('They are held on m3: there it does not come by itself.');
    expect(below.next).toMatch(
      /^Hold it before it comes, on m1 and m2: sudo snap refresh --hold lxd\. Let no member have it before .* --to 5\.21\.2$/,
    );
    const fixed = requireOnlyFinding({ members: threeMemberSpecs({ build: '5.21.5' }), results: available('5.21.4') });
    expect(fixed.cause).toContain('It has fewer: a member that gets it waits, and its API hangs');
    expect(fixed.cause).toContain('held on m1, m2 and m3, so it does not come by itself. ');
  });

  test('is reported with the name of a member whose own count could not be read', () => {
    const snap = buildSnapFacts('5.21.3', { version: 'git-1a2b3c4', revision: '33111' });
    const unread = { facts: { snap, binaries: [], api: null, process: null } };
    const finding = requireOnlyFinding({
      members: threeMemberSpecs({ build: '5.21.3' }, { m2: unread }),
      results: available('5.21.4'),
    });
    expect(finding.cause).toMatch(/^The number of API extensions on m2 could not be read, so take it that it differs/);
    expect(finding.next).toMatch(/^Let no member have it before/);
  });

  test('is reported if only its schema is newer, and is described as unable to start if its schema is older', () => {
    const same = { ...BUILDS['5.21.3'], schema: 72 };
    const binary = { revision: same.revision, path: '/x', extensions: 402, schema: 72, localSchema: 43, names: null };
    const members = threeMemberSpecs({ build: '5.21.3', facts: { binaries: [binary] } });
    const raised = requireOnlyFinding({ members, results: [['m1', '5.21.3-c5ae129', '33110']] });
    expect(raised.title).toMatch(/: it raises the database schema, for good$/);
    expect(raised.next).toMatch(/upgrade prod$/);
    expect(
      requireOnlyFinding({ members: threeMemberSpecs({ build: '6.6' }), results: available('5.21.4') }).cause,
    ).toContain('does not start with it at all');
    expect(
      requireOnlyFinding({ members: threeMemberSpecs({ build: '6.6' }), results: available('5.21.4') }).next,
    ).toMatch(/^Let no member have it/);
  });
});

describe('the source of an update finding', () => {
  test('is the newer of two results for the same channel', () => {
    const results = [...available('5.21.4'), ['m2', BUILDS['5.21.5'].version, BUILDS['5.21.5'].revision] as const];
    const found = listUpdates({ members: threeMemberSpecs({ build: '5.21.3' }), results });
    expect(found.map(({ key }) => key)).toEqual(['newer-in-channel@5.21/stable:38800']);
  });

  test('does not cover members of another channel or architecture', () => {
    const members = threeMemberSpecs(
      { build: '5.21.3' },
      {
        m2: { build: '5.21.3', facts: { snap: buildSnapFacts('5.21.3', { tracking: '5.21/edge' }) } },
        m3: { build: '5.21.3', facts: { architecture: 'aarch64' } },
      },
    );
    expect(requireOnlyFinding({ members, results: available('5.21.4') }).members).toEqual(['m1']);
  });

  test('is not quoted if the channel name is invalid', () => {
    const members = threeMemberSpecs({
      build: '5.21.3',
      facts: { snap: buildSnapFacts('5.21.3', { tracking: '`@everyone`' }) },
    });
    const { title, cause, next } = requireOnlyFinding({ members, results: available('5.21.4') });
    expect(`${title} ${cause} ${next}`).not.toContain('everyone');
    expect(title).toMatch(/^LXD 5\.21\.4 is in the channel of the snap: /);
  });
});
