/**
 * Tests edge cases of schema findings: where a newer schema version comes from, which members are affected, and when
 * schema version and API extension count contradict each other.
 */
import { describe, expect, test } from 'vitest';
import type { LogFact, MemberFacts } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { logLine, NOW, buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';

type Spec = Omit<MemberSpec, 'name'>;

function tooNew(...captures: readonly string[]): LogFact {
  return { ...logLine('schema_too_new', 'fatal_refuse', 'schema version is more recent than expected'), captures };
}

/** Returns the spec of a member with a custom build that has the given extension count and schema version. */
function customBuild(extensions: number, schema: number | null, daemon: MemberSpec['daemon'] = 'stopped'): Spec {
  const binary = { ...buildBinaryFacts('5.0.2'), revision: 'x1', extensions, schema, names: null };
  const defaults = { tracking: null, held: true, inCohort: false, disabled: false, broken: false };
  const facts: Partial<MemberFacts> = {
    snap: { version: 'git', revision: 'x1', ...defaults },
    binaries: [binary],
    process: null,
    api: null,
  };
  return { ...(daemon === undefined ? {} : { daemon }), facts };
}

describe('schema-newer', () => {
  test('names each member with an older binary, and shows the source of the schema version', () => {
    const one = requireSingleFinding(
      { members: threeMemberSpecs({ build: '5.4' }, { m3: { build: '5.0.2' } }), databaseSchema: 62 },
      'schema-newer',
    );
    expect(one.members).toEqual(['m3']);
    expect(one.title).toMatch(/schema 62 .* on m3$/);
    expect(one.cause).toContain('m3 will fail on its next restart');
    expect(one.evidence.map(({ member, source, text }) => `${member} ${source} ${text}`)).toContain(
      'm1 row database schema 62',
    );
    const two = requireSingleFinding({ members: threeMemberSpecs({}), databaseSchema: 61 }, 'schema-newer');
    expect(two.cause).toContain('m1, m2 and m3 will fail on their next restart');
  });

  test("is not concluded from a row whose schema version exceeds that of its own member's binary", () => {
    expect(
      summarizeSpecFindings({ members: threeMemberSpecs({}), row: { m2: { schema: 61 } }, databaseSchema: 60 }),
    ).toEqual(['critical row-ahead m2']);
    const upgrade = threeMemberSpecs({}, { m2: { build: '5.21.2', daemon: 'waiting' } });
    expect(listFindingKinds({ members: upgrade, databaseSchema: 60 })).not.toContain('schema-newer');
  });

  test('is not reported for a binary whose schema version is unknown or equal', () => {
    const members = threeMemberSpecs(customBuild(318, null), { m1: { facts: {} } });
    expect(requireSingleFinding({ members, databaseSchema: 61, source: 'disk' }, 'schema-newer').members).toEqual([
      'm1',
    ]);
    expect(listFindingKinds({ members: threeMemberSpecs({}), databaseSchema: 60 })).toEqual(['in-step']);
  });

  test('takes the schema version from the newest fatal line if the line has a valid one', () => {
    const fromLog = (...captures: readonly string[]): string => {
      const members = threeMemberSpecs({ daemon: 'crash-looping', facts: { log: [tooNew(...captures)] } });
      return requireSingleFinding({ members, rows: null }, 'schema-newer').title;
    };
    expect(fromLog('73', '60')).toMatch(/schema 73 .* on m1, m2 and m3$/);
    expect(fromLog('9999')).toContain('schema 9999');
    for (const captures of [[], [''], ['12345'], ['7x'], ['x7'], ['60']]) {
      expect(fromLog(...captures)).toMatch(/schema is too new .* on m1, m2 and m3$/);
    }
  });

  test('ignores a number captured from an unrelated fatal line', () => {
    const line = { ...logLine('behind_fatal', 'fatal', 'version is behind'), captures: ['73'] };
    const members = threeMemberSpecs({ daemon: 'crash-looping', facts: { log: [line] } });
    expect(listFindingKinds({ members, rows: null })).not.toContain('schema-newer');
  });

  test('includes both a member that logs the error and one with an older binary', () => {
    const fromLog = { daemon: 'crash-looping', facts: { log: [tooNew()] } } as const;
    const members = threeMemberSpecs({ build: '5.4' }, { m2: fromLog, m3: { ...fromLog, build: '5.0.2' } });
    const finding = requireSingleFinding({ members, databaseSchema: 62 }, 'schema-newer');
    expect(finding.members).toEqual(['m2', 'm3']);
    expect(finding.title).toContain('schema is too new');
    expect(finding.evidence.filter(({ source }) => source === 'log').map(({ member }) => member)).toEqual(['m2', 'm3']);
  });

  test('shows the database schema version with the time of the read, and omits it if unknown', () => {
    const schemaEvidence = (
      spec: ObservationSpec,
      kind: 'schema-newer' | 'row-ahead' = 'schema-newer',
    ): readonly unknown[] =>
      requireSingleFinding(spec, kind).evidence.filter(({ text }) => text.startsWith('database schema'));
    expect(schemaEvidence({ members: threeMemberSpecs({}), databaseSchema: 61 })).toEqual([
      { member: 'm1', source: 'row', at: NOW, text: 'database schema 61' },
    ]);
    const members = threeMemberSpecs({ daemon: 'crash-looping', facts: { log: [tooNew('73')] } });
    expect(schemaEvidence({ members, rows: null })).toEqual([]);
    const table = buildObservation({ members: threeMemberSpecs({}), row: { m2: { schema: 61 } } }).members[0]!.facts!
      .nodes!;
    const withoutSchema = threeMemberSpecs({ facts: { nodes: { ...table, databaseSchema: null } } });
    expect(schemaEvidence({ members: withoutSchema, row: { m2: { schema: 61 } } }, 'row-ahead')).toEqual([]);
  });
});

describe('schema-inconsistent', () => {
  const isInconsistent = (
    m1Spec: Spec,
    row: { readonly schema: number; readonly apiExtensions: number },
    overrides: Partial<ObservationSpec> = {},
  ): boolean => {
    const members = [
      { ...m1Spec, name: 'm1' },
      { name: 'm2', daemon: 'stopped' as const },
    ];
    return listFindingKinds({ members, row: { m2: row }, databaseSchema: 60, source: 'disk', ...overrides }).includes(
      'schema-inconsistent',
    );
  };

  test.each([
    [318, 60, 317, 61, true],
    [318, 60, 319, 59, true],
    [318, 60, 319, 61, false],
    [318, 60, 317, 59, false],
    [318, 60, 318, 61, false],
    [318, 60, 317, 60, false],
    [318, 60, 318, 60, false],
  ])(
    'compares %i extensions at schema %i with a row of %i at schema %i: %j',
    (extensions, schema, apiExtensions, rowSchema, expected) => {
      expect(isInconsistent(customBuild(extensions, schema), { apiExtensions, schema: rowSchema })).toBe(expected);
    },
  );

  test("requires the binary's schema version and a row that is not evacuated", () => {
    expect(isInconsistent(customBuild(318, null), { apiExtensions: 317, schema: 61 })).toBe(false);
    const row = { m2: { apiExtensions: 317, schema: 61, state: 'evacuated' } } as const;
    expect(isInconsistent(customBuild(318, 60), { apiExtensions: 317, schema: 61 }, { row })).toBe(false);
  });

  test('does not compare a member with its own row', () => {
    const members = [{ ...customBuild(318, 60), name: 'm1' }];
    expect(
      listFindingKinds({ members, row: { m1: { apiExtensions: 317, schema: 61 } }, source: 'disk' }),
    ).not.toContain('schema-inconsistent');
  });

  test('is reported for one or several members, with the log line of the failure', () => {
    const log = [logLine('inconsistent', 'fatal_refuse', 'inconsistent versions')];
    const fromLog = { daemon: 'crash-looping', facts: { log } } as const;
    const one = requireSingleFinding({ members: threeMemberSpecs({}, { m2: fromLog }) }, 'schema-inconsistent');
    expect(one.title).toMatch(/^Mixed snap tracks.* on m2$/);
    expect(one.cause).toContain('m2 will fail on restart');
    expect(one.evidence.at(-1)).toMatchObject({ member: 'm2', source: 'log', text: 'inconsistent versions' });
    const two = requireSingleFinding(
      { members: threeMemberSpecs(fromLog, { m1: { daemon: 'serving', facts: {} } }) },
      'schema-inconsistent',
    );
    expect(two.cause).toContain('m2 and m3 will fail on restart');
  });
});

test('reports local-schema-newer with the binary and the log line', () => {
  const log = [logLine('schema_too_new_local', 'fatal_refuse', 'local schema')];
  const finding = requireSingleFinding(
    { members: threeMemberSpecs({}, { m2: { daemon: 'crash-looping', facts: { log } } }) },
    'local-schema-newer',
  );
  expect(finding.title).toContain('local database on m2');
  expect(finding.evidence.map(({ source, text }) => `${source} ${text}`)).toEqual([
    'binary 5.0.2-838e1b2 (rev 502): 318 API extensions, schema 60',
    'log local schema',
  ]);
  expect(finding.next).toMatch(/^Restore local\.db\.bak on m2.*only a newer version opens the file/);
});
