import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { MemberFacts } from '../../../src/domain/observation/observation.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseMember } from '../../../src/lxd/parse/member.ts';

function loadFacts(name: string): MemberFacts {
  const bytes = readFileSync(new URL(`../../fixtures/probe/${name}.frame`, import.meta.url));
  const frame = parseFrame(bytes, 'n1');
  if (!frame.ok) throw new Error(frame.error.text);
  const context = { sentAt: 0, receivedAt: 0, knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
  return parseMember(frame.value, context).facts;
}

describe('probe responses captured from real daemons (LXD 5.0.2, and 5.0.2 shortened to the extensions of 5.0.1)', () => {
  test.each(['serving', 'serving-without-curl', 'crash-loop', 'waiting', 'stopped'])(
    'parses %s without failed parts',
    (name) => {
      const facts = loadFacts(name);
      expect(facts.failedParts).toEqual([]);
      expect(facts.install).toBe('snap');
      expect(facts.raft?.map(({ role }) => role)).toEqual(['voter', 'voter', 'voter']);
      expect(facts.instances?.running).toHaveLength(1);
      expect(facts.stopKnowsCrashed).toBe(true);
      expect(facts.clustered).toBe(true);
    },
  );

  test('reads extension names from the binaries that match the release table', () => {
    const { binaries } = loadFacts('crash-loop');
    expect(
      binaries.map(({ revision, extensions, schema, localSchema }) => [revision, extensions, schema, localSchema]),
    ).toEqual([
      ['501', 313, 60, 42],
      ['502', 318, 60, 42],
    ]);
    expect(binaries[0]?.names).toEqual(releaseTable.extensionNames('5.0.1'));
    expect(binaries[1]?.names).toEqual(releaseTable.extensionNames('5.0.2'));
  });

  test('reads the live rows, extensions and cluster list of an online member', () => {
    const facts = loadFacts('serving');
    expect(facts).toMatchObject({ ready: 'ready', process: { extensions: 318, exe: '/snap/lxd/502/bin/lxd' } });
    expect(facts.api?.extensions).toEqual(releaseTable.extensionNames('5.0.2'));
    expect(facts.nodes).toMatchObject({ source: 'live', databaseSchema: 60 });
    expect(facts.nodes?.rows.map(({ apiExtensions, state }) => [apiExtensions, state])).toEqual([
      [318, 'created'],
      [318, 'created'],
      [318, 'created'],
    ]);
    expect(facts.clusterList?.map(({ status }) => status)).toEqual(['Online', 'Online', 'Online']);
  });

  test('reads the same facts from the lxd sql output when curl is missing', () => {
    const facts = loadFacts('serving-without-curl');
    expect(facts).toMatchObject({
      ready: 'ready',
      nodes: { source: 'live', databaseSchema: 60 },
      clusterAddress: '10.80.0.2:8443',
    });
    expect(facts.nodes?.rows).toHaveLength(3);
    expect(facts.nodes?.rows.every(({ heartbeatMs }) => heartbeatMs !== null)).toBe(true);
  });

  test('reads the log and the dump on disk of a crash-looping member', () => {
    const facts = loadFacts('crash-loop');
    expect(facts).toMatchObject({
      ready: 'not-ready',
      api: null,
      nodes: { source: 'disk', databaseSchema: 60 },
      unit: { restarts: 1, restartsLater: 2 },
    });
    expect(facts.nodes?.rows.map(({ apiExtensions }) => apiExtensions)).toEqual([318, 318, 318]);
    const fatal = facts.log.filter(({ pattern }) => pattern === 'behind_fatal');
    expect(new Set(fatal.map(({ source }) => source))).toEqual(new Set(['lxd.log', 'journal']));
    expect(fatal.every(({ at }) => at !== null)).toBe(true);
  });

  test('reads the live rows of a waiting member although its public API hangs', () => {
    const facts = loadFacts('waiting');
    expect(facts).toMatchObject({
      ready: 'not-ready',
      api: null,
      nodes: { source: 'live' },
      process: { extensions: 318 },
    });
    expect(facts.nodes?.rows.map(({ apiExtensions }) => apiExtensions)).toEqual([318, 313, 313]);
    expect(facts.log.map(({ pattern }) => pattern)).toContain('ahead_wait_old');
  });

  test('does not query a stopped member, and still lists its running instances', () => {
    const facts = loadFacts('stopped');
    expect(facts).toMatchObject({
      ready: 'not-asked',
      process: null,
      stateFile: 'shutdown',
      nodes: { source: 'disk' },
      lxcfsPid: 4,
    });
    expect(facts.instances?.running.map(({ name }) => name)).toEqual(['c3']);
  });
});

test('the duration of a slow probe does not add to the age of the heartbeats', () => {
  const frame = parseFrame(readFileSync(new URL('../../fixtures/probe/serving.frame', import.meta.url)), 'n1');
  const readAge = (elapsedMs: number): number => {
    const times = { sentAt: 0, receivedAt: elapsedMs + 100 };
    const context = { ...times, knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns };
    const { nodes, clockOffsetMs } = parseMember({ ...frame.value, elapsedMs }, context).facts;
    return nodes.at + clockOffsetMs - nodes.rows[0].heartbeatMs;
  };
  expect(readAge(200)).toBeLessThan(20_000);
  expect(readAge(8000)).toBe(readAge(200));
});
