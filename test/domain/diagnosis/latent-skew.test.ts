/**
 * Tests problems that only show at the next restart: recorded counts that differ from what online members run, daemons
 * that differ from the installed binary, and LXD processes outside the systemd unit.
 */
import { describe, expect, test } from 'vitest';
import type { MemberFacts } from '../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds } from '../../support/diagnosis.ts';
import { buildBinaryFacts, type MemberSpec, type ObservationSpec } from '../../support/observation-spec.ts';
import { threeMemberSpecs } from '../../support/observation.ts';

type Spec = Omit<MemberSpec, 'name'>;

describe('latent-skew', () => {
  test('explains that a restarted member will wait if the recorded counts are too low', () => {
    const finding = requireSingleFinding({ members: threeMemberSpecs({}), rows: 313 }, 'latent-skew');
    expect(finding).toMatchObject({
      severity: 'critical',
      members: ['m1', 'm2', 'm3'],
      title:
        'All looks well, but the database does not record what m1, m2 and m3 run: 318 API extensions, recorded 313',
    });
    expect(finding.cause).toBe(
      'The numbers of API extensions in the database were changed by hand or by a repair of one member: m1 runs 318, its row says 313; m2 runs 318, its row says 313; m3 runs 318, its row says 313. ' +
        'On its next restart such a member writes its true number back, finds the others lower and waits; its API then hangs while the cluster still shows it as online. ' +
        'LXD then also refreshes the lower members by itself, which undoes a downgrade. ' +
        'Restart nothing before the rows and the binaries agree.',
    );
  });

  test('explains that restarted members will exit if a recorded count is too high', () => {
    const finding = requireSingleFinding({ members: threeMemberSpecs({}), rows: { m2: 336 } }, 'latent-skew');
    expect(finding.title).toBe(
      'All looks well, but the database does not record what m2 runs: 318 API extensions, recorded 336',
    );
    expect(finding.cause).toContain(
      "any other member that restarts thinks it is outdated and exits. The member's own restart would correct its row.",
    );
    expect(finding.evidence.map(({ member, source }) => `${member} ${source}`)).toEqual([
      'm2 api',
      'm2 row',
      'm2 binary',
    ]);
    expect(finding.extensionsMissing).toEqual([]);
  });

  test('does not say that the cluster looks healthy if a member already fails to start', () => {
    const members = threeMemberSpecs({}, { m3: { daemon: 'crash-looping' } });
    const finding = requireSingleFinding({ members, rows: { m2: 336 } }, 'latent-skew');
    expect(finding.title).toMatch(/^The database does not record what m2 runs/);
    expect(finding.cause).toContain('m3 compares itself with these rows and does not come up.');
  });

  test('omits the count if the rows differ, and explains the too-low case first', () => {
    const finding = requireSingleFinding({ members: threeMemberSpecs({}), rows: { m1: 313, m2: 336 } }, 'latent-skew');
    expect(finding.title).toContain('what m1 and m2 run: the numbers of API extensions differ');
    expect(finding.cause).toContain('writes its true number back');
  });

  test('lists the extensions missing from an older member', () => {
    const members = threeMemberSpecs({}, { m3: { build: '5.0.1' } });
    expect(requireSingleFinding({ members, rows: 313 }, 'latent-skew').extensionsMissing).toHaveLength(5);
    expect(requireSingleFinding({ members: threeMemberSpecs({}), rows: 313 }, 'latent-skew').extensionsMissing).toEqual(
      [],
    );
    const builds = threeMemberSpecs({}, { m2: { build: '5.0.4' }, m3: { build: '5.0.1' } });
    expect(requireSingleFinding({ members: builds, rows: 300 }, 'latent-skew').extensionsMissing).toHaveLength(22);
  });

  test.each<readonly [string, Spec, Partial<ObservationSpec>]>([
    ['a member that waits', { daemon: 'waiting' }, { rows: { m2: 313 } }],
    ['a member whose count is unknown', { facts: { api: null, process: null } }, { rows: { m2: 313 } }],
    ['a member without a row', {}, { row: { m2: null } }],
    ['a member that is still joining', {}, { rows: { m2: 313 }, row: { m2: { state: 'pending' } } }],
    ['a dump on disk', {}, { rows: { m2: 313 }, source: 'disk' }],
    ['an extension bump that the row reflects', { facts: { extensionBump: 7 } }, { rows: { m2: 325 } }],
  ])('is not reported for %s', (_, m2, spec) => {
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m2 }), ...spec })).not.toContain('latent-skew');
  });

  test('is reported for an evacuated member, and for an extension bump that the row does not reflect', () => {
    expect(
      listFindingKinds({ members: threeMemberSpecs({}), rows: { m2: 313 }, row: { m2: { state: 'evacuated' } } }),
    ).toContain('latent-skew');
    expect(
      requireSingleFinding({ members: threeMemberSpecs({}, { m2: { facts: { extensionBump: 7 } } }) }, 'latent-skew')
        .cause,
    ).toContain('m2 runs 325, its row says 318');
  });
});

describe('daemon that differs from the installed binary', () => {
  const differs = (facts: Partial<MemberFacts>, spec: Spec = {}): boolean =>
    listFindingKinds({ members: threeMemberSpecs({}, { m2: { ...spec, facts } }) }).includes(
      'running-differs-from-installed',
    );
  const process = (extensions: number | null, exe = '/snap/lxd/502/bin/lxd') => ({ pid: 1, exe, extensions });

  test('is reported for one or several members, with the effect of the next restart', () => {
    const one = requireSingleFinding(
      { members: threeMemberSpecs({}, { m2: { runs: '5.0.1' } }), rows: { m2: 313 } },
      'running-differs-from-installed',
    );
    expect(one).toMatchObject({ severity: 'warning', title: 'm2 still runs another LXD than the installed one' });
    expect(one.cause).toBe(
      "The snap was replaced, but the running daemon was not restarted, or it is not the snap's own. " +
        'The next restart of m2 brings up the installed LXD, which counts another number of API extensions. ' +
        'What is in step now may not be in step after that restart.',
    );
    expect(one.evidence.map(({ source }) => source)).toEqual(['api', 'binary']);
    const partly = threeMemberSpecs({ build: '5.0.5' }, { m2: { runs: '5.0.4' }, m3: { runs: '5.0.2' } });
    expect(
      requireSingleFinding({ members: partly, rows: { m3: 318 } }, 'running-differs-from-installed').cause,
    ).toContain('which counts another number of API extensions.');
    const two = threeMemberSpecs({ build: '5.0.5' }, { m2: { runs: '5.0.4' }, m3: { runs: '5.0.4' } });
    const same = requireSingleFinding({ members: two }, 'running-differs-from-installed');
    expect(same.title).toBe('m2 and m3 still run another LXD than the installed one');
    expect(same.cause).toContain(
      'The next restart of m2 and m3 brings up the installed LXD. Nothing is wrong at this moment.',
    );
  });

  test.each<readonly [string, Partial<MemberFacts>, boolean]>([
    ['its executable is from another revision', { process: process(318, '/snap/lxd/501/bin/lxd') }, true],
    ['its executable was replaced in place', { process: process(313) }, true],
    ['its executable has the same count', { process: process(318) }, false],
    ['its executable could not be read', { process: process(null) }, false],
    ['its count differs but the installed binary could not be read', { process: process(313), binaries: [] }, false],
    ['it has no process', { process: null }, false],
  ])('decides whether the daemon differs when %s: %j', (_, facts, expected) => {
    expect(differs(facts)).toBe(expected);
  });

  test('is reported only as an orphaned process if the unit is inactive', () => {
    const facts = { process: process(313, '/snap/lxd/501/bin/lxd') };
    const members = threeMemberSpecs({}, { m2: { daemon: 'stopped', facts } });
    expect(requireSingleFinding({ members }, 'running-differs-from-installed')).toMatchObject({
      severity: 'critical',
      title: 'm2 has an LXD process although the service is not active',
      evidence: [{ member: 'm2', text: 'unit inactive, process 1 /snap/lxd/501/bin/lxd' }],
    });
  });
});

describe('LXD process outside the systemd unit', () => {
  const process = { pid: 77, exe: null, extensions: null };

  test('is reported for one or several members, including when the unit has failed', () => {
    const members = threeMemberSpecs(
      { daemon: 'stopped', facts: { process } },
      { m1: { daemon: 'serving', facts: {} } },
    );
    expect(requireSingleFinding({ members, source: 'live' }, 'running-differs-from-installed')).toMatchObject({
      title: 'm2 and m3 have an LXD process although the service is not active',
      next: 'Look at the process on m2 and m3, then: status prod',
    });
    const failed = threeMemberSpecs({}, { m2: { daemon: 'failed', facts: { process, log: [] } } });
    expect(requireSingleFinding({ members: failed }, 'running-differs-from-installed').evidence[0]?.text).toBe(
      'unit failed, process 77',
    );
  });

  test('is not reported if the unit could not be read or there is no process', () => {
    const withoutUnit = threeMemberSpecs({}, { m2: { facts: { unit: null, binaries: [buildBinaryFacts('5.0.2')] } } });
    expect(listFindingKinds({ members: withoutUnit })).not.toContain('running-differs-from-installed');
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m2: { daemon: 'stopped' } }) })).not.toContain(
      'running-differs-from-installed',
    );
  });
});
