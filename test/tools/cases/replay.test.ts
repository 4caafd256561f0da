/** Pins the output format of `npm run case`, which is used to analyze externally reported incidents. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { replay } from './replay.ts';

const toJsonBytes = (value) => Buffer.from(JSON.stringify(value));

test('replays an observation and parses its log text again', () => {
  const observation = buildObservation({
    members: threeMemberSpecs({}, { m2: { daemon: 'crash-looping', facts: { log: [] } } }),
  });
  const logText = {
    m2: { journal: ["2026-11-23T04:39:57.300000+0000 m2 lxd.daemon[208]: Error: Required tool 'zpool' is missing"] },
  };
  const line = replay('tools', toJsonBytes({ expected: 'names the tool', observation, logText }));
  expect(Object.keys(line)).toEqual(['case', 'expected', 'health', 'posted', 'findings', 'planned']);
  expect(line).toMatchObject({
    case: 'tools',
    expected: 'names the tool',
    planned: { refusal: [{ code: 'crash-loop-other-cause' }] },
  });
  expect(Object.keys(line.findings[0])).toEqual(['kind', 'severity', 'members', 'title', 'cause', 'next', 'evidence']);
  expect(line.findings[0].title).toContain("m2: “Required tool 'zpool' is missing”");
});

test('parses a captured member response as a live probe would', () => {
  const frame = readFileSync(new URL('../../fixtures/probe/crash-loop.frame', import.meta.url));
  const line = replay('crash-loop', frame);
  expect(line.findings.map(({ kind }) => kind)).toContain('member-unreachable');
  expect(line.planned.refusal.length).toBeGreaterThan(0);
});

test("returns the parser's result for each typed command", () => {
  expect(replay('typed', toJsonBytes({ typed: ['status prod', 'nonsense'] }))).toEqual({
    case: 'typed',
    expected: null,
    findings: [],
    planned: [
      { typed: 'status prod', command: 'status', values: expect.objectContaining({ cluster: 'prod' }) },
      { typed: 'nonsense', problem: expect.objectContaining({ code: 'unknown-command' }) },
    ],
  });
});
