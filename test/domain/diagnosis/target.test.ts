/** What a version or a revision that somebody names comes to in numbers, and which command is offered to ask about a move. */
import { describe, expect, test } from 'vitest';
import { type DiagnosisContext, buildDiagnosisContext } from '../../../src/domain/diagnosis/situation.ts';
import {
  suggestCheckCommand,
  findFirstFixedRelease,
  type VersionTarget,
  type VersionTargetResult,
  resolveVersionTarget,
} from '../../../src/domain/diagnosis/target.ts';
import type { BinaryFacts, SnapFacts } from '../../../src/domain/observation/observation.ts';
import { listInstalledSeries, type ReleaseTable } from '../../../src/domain/observation/release.ts';
import { binaryOf, type MemberSpec, type ObservationSpec } from '../../support/observation-spec.ts';
import { observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import { extensionNamesOf, RELEASES } from '../../support/releases.ts';
import { formatNextCommand } from '../../../src/domain/finding/remediation.ts';
import { aSnap } from '../../support/member-facts.ts';

function situation(members: ObservationSpec['members'], releases: ReleaseTable = RELEASES): DiagnosisContext {
  return buildDiagnosisContext(observationOf({ members }), releases);
}

function answer(
  members: ObservationSpec['members'],
  to: string,
  releases: ReleaseTable = RELEASES,
): VersionTargetResult {
  return resolveVersionTarget(situation(members, releases), to);
}

function known(members: ObservationSpec['members'], to: string, releases: ReleaseTable = RELEASES): VersionTarget {
  const found = answer(members, to, releases);
  if (found.kind !== 'known') throw new Error(found.reason.of);
  return found.target;
}

function snap(version: string, revision: string): SnapFacts {
  return aSnap({ version, revision, tracking: null });
}

/** A member with that binary beside the one it has. */
function keeps(...parts: readonly Partial<BinaryFacts>[]): Omit<MemberSpec, 'name'> {
  const kept = parts.map((one) => ({ ...binaryOf('5.0.1'), ...one }));
  return { facts: { binaries: [binaryOf('5.0.2'), ...kept] } };
}

describe('a version', () => {
  test('is looked up, with or without the words that snaps add to it', () => {
    const target = {
      version: '5.0.4',
      series: '5.0',
      lts: true,
      extensions: 340,
      schema: 60,
      localSchema: 42,
      hasFix: false,
      names: extensionNamesOf('5.0', 340),
      notes: [],
    };
    for (const to of ['5.0.4', ' 5.0.4 ', '5.0.4-a3c1b2d']) {
      expect(answer(three({}), to)).toEqual({ kind: 'known', target });
    }
  });

  test('is measured where a member has it, and a number that differs from the table is told', () => {
    const binary = { ...binaryOf('5.0.2'), extensions: 320, schema: 61, names: ['a'] };
    expect(known(three({}, { m2: { facts: { binaries: [binary] } } }), '5.0.2')).toMatchObject({
      extensions: 318,
      notes: [],
    });
    const all = three({ facts: { binaries: [binary], process: null, api: null } });
    expect(known(all, '5.0.2')).toMatchObject({
      extensions: 320,
      schema: 61,
      names: ['a'],
      notes: [{ of: 'other-count', version: '5.0.2', extensions: 320, usual: 318 }],
    });
  });

  test('is not measured on a member of another version, of no version, or whose number was not read from a binary', () => {
    const binary = { ...binaryOf('5.0.2'), extensions: 320 };
    const other = { facts: { snap: snap('5.0.3-x', '502'), binaries: [binary], process: null, api: null } };
    const none = { facts: { snap: null, binaries: [binary], process: null, api: null } };
    const unread = { daemon: 'stopped', facts: { binaries: [] } } as const;
    for (const one of [other, none, unread]) {
      expect(known(three({}, { m1: one }), '5.0.2')).toMatchObject({ extensions: 318, notes: [] });
    }
  });

  test.each([
    ['5.0.99', 'unlisted'],
    ['latest', 'no-version'],
    ['x12y', 'no-version'],
    ['502 503', 'no-version'],
  ])('"%s" is unknown, with the reason', (to, of) => {
    expect(answer(three({}), to)).toEqual({ kind: 'unknown', reason: { of } });
  });
});

describe('a revision', () => {
  test('is known from the binary that members keep', () => {
    for (const to of ['501', ' 501 ']) {
      expect(answer(three({ kept: ['5.0.1'] }), to)).toEqual({
        kind: 'known',
        target: {
          extensions: 313,
          schema: 60,
          localSchema: 42,
          hasFix: false,
          series: '5.0',
          lts: true,
          names: extensionNamesOf('5.0', 313),
          notes: [],
        },
      });
    }
  });

  test('that only some keep must be downloaded on the others', () => {
    const some = three({}, { m2: { kept: ['5.0.1'] } });
    const note = { of: 'not-downloaded' };
    expect(known(some, '501').notes).toEqual([note]);
    expect(known(three({ kept: ['5.0.1'] }, { m3: { reach: UNREACHABLE } }), '501').notes).toEqual([note]);
  });

  test.each<readonly [string, ObservationSpec['members'], string]>([
    ['that nobody keeps', three({}), 'no-binary'],
    ['whose binary could not be read', three(keeps({ extensions: null })), 'no-binary'],
    ['with two counts', three(keeps({}), { m2: keeps({ extensions: 314 }) }), 'several-binaries'],
    ['with two schemas', three(keeps({}), { m2: keeps({ schema: 61 }) }), 'several-binaries'],
    [
      'in a cluster of two architectures',
      three(keeps({}), { m3: { facts: { architecture: 'aarch64' } } }),
      'several-architectures',
    ],
  ])('%s is unknown', (_, members, of) => {
    expect(answer(members, '501')).toEqual({ kind: 'unknown', reason: { of } });
  });

  test('fits the releases with its numbers, of the members’ own series', () => {
    // 387 extensions are 5.21.2 and 6.1.
    const kept = keeps({ revision: '900', extensions: 387, schema: 73, names: null });
    const facts = (version: string) => ({ facts: { ...kept.facts, snap: snap(version, '502') } });
    expect(known(three(facts('5.21.3-1')), '900')).toMatchObject({
      series: '5.21',
      lts: true,
      hasFix: false,
      names: [],
    });
    expect(known(three(facts('6.3')), '900')).toMatchObject({ series: '6', lts: false });
    expect(known(three(facts('5.0.2-1')), '900')).toMatchObject({ series: null, lts: false, hasFix: null });
  });

  test('that is installed somewhere fits the releases of the label there', () => {
    const binary = { ...binaryOf('5.21.2'), revision: '900' };
    const installed = { facts: { snap: snap('6.1-1', '900'), binaries: [binary], process: null, api: null } };
    const keeping = { build: '5.21.3', facts: { binaries: [binaryOf('5.21.3'), binary] } } as const;
    expect(known(three(keeping, { m1: installed }), '900')).toMatchObject({ series: '6', lts: false });
    const elsewhere = { build: '5.21.3', facts: { binaries: [binary] } } as const;
    const unlabelled = { ...installed, facts: { ...installed.facts, snap: snap('git-1', '900') } };
    expect(known(three(elsewhere, { m1: unlabelled }), '900')).toMatchObject({ series: '5.21', lts: true });
  });

  test('fits by its count alone where its schema could not be read, and never by its schema alone', () => {
    expect(known(three(keeps({ schema: null })), '501')).toMatchObject({ schema: null, series: '5.0' });
    expect(known(three(keeps({ schema: 61 })), '501')).toMatchObject({ schema: 61, series: null });
    expect(known(three(keeps({ extensions: 300 })), '501')).toMatchObject({
      extensions: 300,
      series: null,
      hasFix: null,
    });
  });
});

describe('the series that are present', () => {
  const presentOf = (members: ObservationSpec['members']) => listInstalledSeries(RELEASES, situation(members).reached);

  test('are those of the members that answered, each once', () => {
    expect(presentOf(three({}, { m3: { build: '5.4' } }))).toEqual(['5.0', '5']);
    expect(presentOf(three({ build: '5.4' }, { m3: { reach: UNREACHABLE } }))).toEqual(['5']);
    expect(presentOf(three({ facts: { snap: null } }))).toEqual([]);
  });

  test('have a first release that waits instead of failing, or none', () => {
    expect(['5.0', '5.21', '6', '7', null].map((series) => findFirstFixedRelease(RELEASES, series))).toEqual([
      null,
      '5.21.4',
      '6.4',
      null,
      null,
    ]);
  });
});

describe('the command that asks about a move', () => {
  const unlabelled = (): ObservationSpec['members'] => three({ facts: { snap: snap('git-1', 'x1') } });

  test.each<readonly [string, () => ObservationSpec['members'], number, string]>([
    ['names the newest release of the members’ own series', () => three({}), 0, 'check prod --to 5.0.5'],
    ['that knows the schema', () => three({}), 60, 'check prod --to 5.0.5'],
    ['else the first of all that knows it', () => three({}), 61, 'check prod --to 5.4'],
    ['also when no member has a known series', unlabelled, 62, 'check prod --to 5.4'],
    ['or nothing, without a series or a schema to go by', unlabelled, 0, 'explain prod'],
    ['or nothing, when no release knows the schema', () => three({}), 99, 'explain prod'],
  ])('%s', (_, members, schema, command) => {
    expect(formatNextCommand(suggestCheckCommand(situation(members()), schema))).toBe(command);
  });

  test('names no candidate of a release', () => {
    const [plain] = RELEASES.releases.filter(({ version }) => version === '5.0.5');
    const releases = { ...RELEASES, releases: [...RELEASES.releases, { ...plain!, version: '5.0.6~candidate' }] };
    expect(formatNextCommand(suggestCheckCommand(situation(three({}), releases)))).toBe('check prod --to 5.0.5');
  });
});
