/** Tests the formatting helpers for name lists, builds, remote text and evidence that findings share. */
import { describe, expect, test } from 'vitest';
import {
  binaryEvidence,
  getInstalledBuild,
  logEvidence,
  getInstalledRelease,
  rowEvidence,
  runningEvidence,
  sshEvidence,
} from '../../../../src/domain/diagnosis/shared/rule-helpers.ts';
import { listTruncated } from '../../../../src/text/grammar.ts';
import { type DiagnosisContext, buildDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import type { MemberFacts, Reachability, SnapFacts } from '../../../../src/domain/observation/observation.ts';
import { formatBuild } from '../../../../src/text/grammar.ts';
import {
  buildBinaryFacts,
  type MemberSpec,
  type ObservationSpec,
} from '../../../support/observation/observation-spec.ts';
import { logLine, NOW, buildObservation, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import { aSnap } from '../../../support/observation/member-facts.ts';
import { withEvidenceText } from '../../../support/decisions/diagnosis.ts';
import { toSingleLine } from '../../../../src/domain/common/truncate.ts';

function buildContext(spec: ObservationSpec): DiagnosisContext {
  return buildDiagnosisContext(buildObservation(spec), RELEASES);
}

function buildMember(spec: Omit<MemberSpec, 'name'>): DiagnosisContext['reached'][number] {
  return buildContext({ members: [{ ...spec, name: 'm1' }] }).reached[0]!;
}

function snap(version: string): SnapFacts {
  return aSnap({ version, tracking: null });
}

const UNREADABLE: Partial<MemberFacts> = { binaries: [], process: null, api: null };

describe('name list', () => {
  test.each([
    [[], 'none'],
    [['a'], 'a'],
    [['a', 'b'], 'a and b'],
    [['a', 'b', 'c'], 'a, b and c'],
    [['a', 'b', 'c', 'd', 'e', 'f'], 'a, b, c, d, e and f'],
    [['a', 'b', 'c', 'd', 'e', 'f', 'g'], 'a, b, c, d, e and 2 more'],
    [['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'], 'a, b, c, d, e and 3 more'],
  ])('formats %j', (strings, text) => {
    expect(listTruncated(strings)).toBe(text);
  });
});

describe('build description', () => {
  test.each<readonly [string, Partial<MemberFacts>, string]>([
    ['release and count', {}, '5.0.2 (318 API extensions)'],
    ['a release that the table does not know', { ...UNREADABLE, snap: snap('9.9-x') }, '9.9'],
    ['a count alone', { snap: snap('git-1') }, 'a build with 318 API extensions'],
    ['a build with no known release or count', { ...UNREADABLE, snap: snap('git-1') }, 'an unknown release'],
    ['a snap that could not be read', { ...UNREADABLE, snap: null }, 'an unknown release'],
  ])('formats %s', (_, facts, strings) => {
    expect(formatBuild(getInstalledBuild(buildMember({ daemon: 'stopped', facts })))).toBe(strings);
  });

  test('keeps only the release number, because the rest of a version string is untrusted', () => {
    const strings = ['5.0.2-838e1b2', '6.4', 'git-1', null].map((version) =>
      getInstalledRelease({ ...buildMember({}), version }),
    );
    expect(strings).toEqual(['5.0.2', '6.4', null, null]);
  });
});

describe('remote text', () => {
  test('replaces each run of control characters and line breaks with one space', () => {
    expect(toSingleLine(' a\r\n\tb\u001b[31mc\u2028\u2029d\u200b\u202ee\u0000 ')).toBe('a b [31mc d e');
  });

  test('is truncated to 500 characters with an ellipsis', () => {
    expect(toSingleLine('x'.repeat(500))).toBe('x'.repeat(500));
    expect(toSingleLine('x'.repeat(501))).toBe(`${'x'.repeat(200)} … ${'x'.repeat(297)}`);
  });
});

describe('evidence', () => {
  test('shows a log line with its own timestamp', () => {
    const line = { ...logLine('no_leader', 'blocked', 'no\nleader'), at: 7 };
    const evidence = withEvidenceText(logEvidence(buildMember({}).member, line));
    expect(evidence).toEqual({ member: 'm1', source: 'log', at: 7, text: 'no leader' });
  });

  test.each<readonly [Reachability, string]>([
    [{ kind: 'answered' }, 'responded'],
    [{ kind: 'timed-out', text: 'after 10 s' }, 'timed-out: after 10 s'],
  ])('shows the SSH result %o', (reach, text) => {
    const [memberContext] = buildContext({ members: [{ name: 'm1', reach }] }).members;
    expect(withEvidenceText(sshEvidence(memberContext!))).toEqual({ member: 'm1', source: 'ssh', at: NOW, text });
  });

  test.each<readonly [string, Omit<MemberSpec, 'name'>, string]>([
    ['as read from the binary', {}, '5.0.2-838e1b2 (rev 502): 318 API extensions, schema 60'],
    [
      'without a schema',
      { daemon: 'stopped', facts: { snap: snap('git-1'), binaries: [{ ...buildBinaryFacts('5.0.2'), schema: null }] } },
      'git-1 (rev 502): 318 API extensions, schema unknown',
    ],
    [
      'as reported by the daemon',
      { facts: { binaries: [], process: { pid: 1, exe: '/snap/lxd/502/bin/lxd', extensions: null } } },
      '5.0.2-838e1b2 (rev 502): 318 API extensions, schema 60 (reported by the daemon)',
    ],
    [
      'as assumed from the release table',
      { daemon: 'stopped', facts: { binaries: [] } },
      '5.0.2-838e1b2 (rev 502): 318 API extensions, schema 60 (assumed from the release table)',
    ],
    [
      'with the sources that disagree',
      { daemon: 'stopped', facts: { binaries: [{ ...buildBinaryFacts('5.0.2'), extensions: 320 }] } },
      '5.0.2-838e1b2 (rev 502): 320 API extensions, schema 60 (read from the binary; but 318 assumed from the release table)',
    ],
    [
      'as unknown',
      { daemon: 'stopped', facts: { ...UNREADABLE, snap: null } },
      'unknown version (rev unknown): API extension count unknown',
    ],
  ])("shows a binary's extension count %s", (_, spec, text) => {
    const evidence = withEvidenceText(binaryEvidence(buildMember(spec)));
    expect(evidence).toEqual({ member: 'm1', source: 'binary', at: NOW, text });
  });

  test('names a peer with the same revision as the source of a count', () => {
    const members = threeMemberSpecs({}, { m1: { daemon: 'stopped', facts: { binaries: [] } } });
    expect(withEvidenceText(binaryEvidence(buildContext({ members }).members[0]!)).text).toContain(
      'a member with the same revision',
    );
  });

  test("shows the running daemon's executable if known", () => {
    const formatRunning = (facts: Partial<MemberFacts>, daemon: MemberSpec['daemon'] = 'serving'): readonly string[] =>
      runningEvidence(buildMember({ daemon, facts }))
        .map(withEvidenceText)
        .map(({ source, text }) => `${source}: ${text}`);
    expect(formatRunning({})).toEqual(['api: running daemon: 318 API extensions (/snap/lxd/502/bin/lxd)']);
    expect(formatRunning({ process: null })).toEqual(['api: running daemon: 318 API extensions']);
    expect(formatRunning({ process: { pid: 1, exe: null, extensions: 313 } }, 'waiting')).toEqual([
      'binary: running daemon: 313 API extensions',
    ]);
    expect(formatRunning({ process: null, api: null })).toEqual([]);
  });

  test("shows each row's count and state, and whether it comes from a dump on disk", () => {
    const row = { m2: { state: 'evacuated' }, m3: { state: 'pending', name: 'stranger' } } as const;
    const live = buildContext({ members: threeMemberSpecs({}), row });
    expect(rowEvidence(live, live.rows!.rows).map(withEvidenceText)).toEqual([
      { member: 'm1', source: 'row', at: NOW, text: 'm1: schema 60, api_extensions 318' },
      { member: 'm2', source: 'row', at: NOW, text: 'm2: schema 60, api_extensions 318, evacuated' },
      { member: 'm1', source: 'row', at: NOW, text: 'stranger: schema 60, api_extensions 318, pending' },
    ]);
    const fromDump = buildContext({ members: threeMemberSpecs({}), source: 'disk' });
    expect(rowEvidence(fromDump, fromDump.rows!.rows.slice(2)).map(withEvidenceText)).toEqual([
      {
        member: 'm3',
        source: 'row',
        at: NOW - 3_600_000,
        text: 'm3: schema 60, api_extensions 318 (from the on-disk dump on m1)',
      },
    ]);
    expect(rowEvidence(buildContext({ members: threeMemberSpecs({}), rows: null }), live.rows!.rows)).toEqual([]);
  });
});
