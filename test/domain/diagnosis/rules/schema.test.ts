/**
 * Positive and negative cases for findings about schema versions, unknown API extension counts and rows of unreachable
 * members.
 */
import { describe, expect, test } from 'vitest';
import { requireSingleFinding, listFindingKinds, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import { logLine, NOW, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';

describe('schema findings', () => {
  test('detects schema-newer from a fatal line if the nodes table could not be read', () => {
    const log = [logLine('schema_too_new', 'fatal_refuse', "schema version '73' is more recent than expected '60'")];
    const members = threeMemberSpecs({ daemon: 'crash-looping', facts: { log } });
    expect(listFindingKinds({ members, rows: null })).toEqual(['schema-newer', 'probe-incomplete']);
    expect(requireSingleFinding({ members, rows: null }, 'schema-newer').title).toContain('schema is too new');
    const captured = threeMemberSpecs({
      daemon: 'crash-looping',
      facts: { log: log.map((line) => ({ ...line, captures: ['73', '60'] })) },
    });
    expect(requireSingleFinding({ members: captured, rows: null }, 'schema-newer').title).toContain('schema 73');
  });

  test('suggests a version that supports the newer schema', () => {
    const spec = { members: threeMemberSpecs({ build: '5.0.1', daemon: 'stopped' }), databaseSchema: 62 } as const;
    expect(requireSingleFinding(spec, 'schema-newer').next).toMatch(/check prod --to 5\.4$/);
  });

  test('reports nothing for an older database schema', () => {
    expect(listFindingKinds({ members: threeMemberSpecs({}), databaseSchema: 59 })).toEqual(['in-step']);
  });

  test('reports schema-inconsistent when schema version and count differ in opposite directions', () => {
    const members = threeMemberSpecs({}, { m3: { build: '5.4', daemon: 'crash-looping' } });
    expect(listFindingKinds({ members, databaseSchema: 60 })).toContain('schema-inconsistent');
    expect(listFindingKinds({ members: threeMemberSpecs({}, { m3: { build: '5.0.1' } }) })).not.toContain(
      'schema-inconsistent',
    );
  });

  test('detects schema-inconsistent from the newest fatal line', () => {
    const log = [logLine('inconsistent', 'fatal_refuse', 'Cluster members have inconsistent versions')];
    const members = threeMemberSpecs({}, { m3: { daemon: 'crash-looping', facts: { log } } });
    expect(summarizeSpecFindings({ members })).toEqual(['critical schema-inconsistent m3']);
  });

  test('does not mistake a local schema error for a global one', () => {
    const text = "Failed to open local database: schema version '43' is more recent than expected '42'";
    const log = [
      logLine('schema_too_new_local', 'fatal_refuse', text),
      logLine('schema_too_new', 'fatal_refuse', text),
    ];
    const members = threeMemberSpecs({}, { m3: { daemon: 'crash-looping', facts: { log } } });
    expect(summarizeSpecFindings({ members })).toEqual(['critical local-schema-newer m3']);
  });

  test('ignores log lines from before the last successful start', () => {
    const text = "schema version '43' is more recent than expected '42'";
    const log = [
      logLine('schema_too_new_local', 'fatal_refuse', text, 60_000),
      logLine('notify_failed', 'info', 'Could not notify all nodes of database upgrade', 50_000),
    ];
    const stopped = threeMemberSpecs({}, { m3: { daemon: 'crash-looping', facts: { log } } });
    expect(listFindingKinds({ members: stopped })).not.toContain('local-schema-newer');
    const serving = threeMemberSpecs({ facts: { log: log.slice(0, 1) } });
    expect(listFindingKinds({ members: serving })).toEqual(['in-step']);
  });
});

describe('a row that is ahead of the database', () => {
  const row = { m3: { schema: 73, apiExtensions: 433 } };
  const cutOff = threeMemberSpecs({}, { m3: { reach: UNREACHABLE } });

  test('is no migration, and the member comes before an upgrade', () => {
    const spec = { members: cutOff, row, databaseSchema: 60 };
    expect(summarizeSpecFindings(spec)).toEqual(['critical row-ahead m3', 'warning member-unreachable m3']);
    const { cause, next } = requireSingleFinding(spec, 'row-ahead');
    expect(cause).toContain('still has schema 60');
    expect(next).toMatch(/^Bring m3 back.*upgrade all members.*cannot be undone/);
  });

  test('leaves a migration open if only a dump was read', () => {
    const members = threeMemberSpecs({ daemon: 'crash-looping' }, { m3: { reach: UNREACHABLE } });
    const spec = { members, row, databaseSchema: 60 };
    expect(listFindingKinds(spec)).not.toContain('schema-newer');
    expect(requireSingleFinding(spec, 'row-ahead').cause).toContain('unknown whether it was migrated');
  });

  test('is corrected by a start of its own member, which Lockstep plans', () => {
    const members = threeMemberSpecs({}, { m3: { daemon: 'stopped' } });
    expect(requireSingleFinding({ members, row, databaseSchema: 60 }, 'row-ahead').next).toMatch(
      /^Start LXD on m3: .*recover prod$/,
    );
  });

  test('is a migration once the database has its schema', () => {
    const kinds = listFindingKinds({ members: cutOff, row, databaseSchema: 73 });
    expect(kinds).toContain('schema-newer');
    expect(kinds).not.toContain('row-ahead');
  });

  test('from a feature track is rolled back, although its schema is the newest', () => {
    const members = threeMemberSpecs({}, { m3: { build: '5.4', daemon: 'crash-looping' } });
    expect(requireSingleFinding({ members, databaseSchema: 60 }, 'schema-inconsistent').next).toMatch(/^Roll m3 back/);
  });
});

describe('unknown-version', () => {
  const snap = aSnap({ version: 'git-1a2b3c4', revision: 'x1', tracking: null });

  test('is reported instead of a guess when no source gives a count', () => {
    const facts = { snap, binaries: [], process: null, api: null };
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { facts } }) })).toEqual([
      'warning unknown-version m2',
    ]);
  });

  test('is not reported for an unknown version label with a readable binary', () => {
    const binary = {
      revision: 'x1',
      path: '/snap/lxd/x1/bin/lxd',
      extensions: 318,
      schema: 60,
      localSchema: 42,
      names: null,
    };
    const process = { pid: 1, exe: binary.path, extensions: 318 };
    expect(listFindingKinds({ members: threeMemberSpecs({ facts: { snap, binaries: [binary], process } }) })).toEqual([
      'in-step',
    ]);
  });
});

describe('dead-row-blocks', () => {
  test("is critical when an unreachable member's row keeps all members down", () => {
    const members = threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { reach: UNREACHABLE } });
    expect(summarizeSpecFindings({ members, rows: { m1: 313, m2: 313, m3: 318 } })).toEqual([
      'critical member-unreachable m3',
      'critical dead-row-blocks m3',
    ]);
  });

  test('is a warning while a member is online, and is not reported if the row matches', () => {
    const members = threeMemberSpecs({}, { m3: { reach: UNREACHABLE } });
    const heartbeat = { m3: { heartbeatMs: NOW - 60_000 } };
    expect(summarizeSpecFindings({ members, row: heartbeat, rows: { m3: 336 } })).toContain(
      'warning dead-row-blocks m3',
    );
    expect(listFindingKinds({ members, row: heartbeat })).toEqual(['member-unreachable']);
  });
});
