/** A cluster in a crash loop shows something else at every moment. The verdict must be the same at all of them. */
import { describe, expect, test } from 'vitest';
import { buildPatchHeader } from '../../../src/domain/common/ids.ts';
import { diagnose } from '../../../src/domain/diagnosis/index.ts';
import { planRecovery } from '../../../src/domain/planner/index.ts';
import { revalidatePlan } from '../../../src/domain/planner/revalidate.ts';
import { logPatterns } from '../../../src/lxd/data/index.ts';
import { parseLog } from '../../../src/lxd/parse/log.ts';
import { STEP_TYPES } from '../../../src/lxd/steps/index.ts';
import { NOW, observationOf, three } from '../../support/observation.ts';
import { codesOf, inputOf, plan, requirePlan, RUN } from '../../support/planning.ts';
import { RELEASES } from '../../support/releases.ts';

const START = 'Failed to initialize global database';
const LOST_LEADER = [
  `${START}: failed to ensure schema: Failed to apply triggers: no more rows available`,
  `${START}: failed to ensure schema: Failed to ensure schema: no more rows available`,
  `${START}: failed to ensure schema: Failed to ensure schema: not an error`,
  `${START}: failed to ensure schema: Failed to begin transaction: failed to create dqlite connection: no available dqlite leader server found`,
];
const DISK_ERROR = `${START}: failed to ensure schema: Failed to ensure schema: disk I/O error`;

/** The journal of starts that failed with these errors, each so many seconds ago. */
function failing(...attempts) {
  const lines = attempts.flatMap(([error, agoS]) => {
    const line = (ms, text) => `${new Date(NOW - agoS * 1000 + ms).toISOString()} m1 lxd.daemon[7]: ${text}`;
    return [line(0, '=> Starting LXD'), line(500, `Error: ${error}`), line(600, '=> LXD failed to start')];
  });
  return { facts: { log: parseLog(lines.join('\n'), 'journal', logPatterns) } };
}

const LOW = { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' };
const downgraded = (each) => observationOf({ members: three(LOW, each), rows: 402 });
const kindsOf = (seen) => diagnose(seen, RELEASES).findings.map(({ kind }) => kind);
const stagesOf = (told) =>
  requirePlan(told).stages.map(({ steps }) => `${steps[0].call.kind} ${steps.map(({ member }) => member).join(' ')}`);

describe.each(LOST_LEADER)('%s', (error) => {
  test('is no cause on the higher member while two lower voters fail the version check', () => {
    const seen = downgraded({ m1: { build: '5.21.3', ...failing([error, 9], [error, 3]) } });
    expect(kindsOf(seen)).toEqual(['mixed-binaries']);
    expect(requirePlan(plan(seen)).strategy).toBe('align-revision');
  });

  test('is no cause when all are downgraded', () => {
    const seen = downgraded({ m1: failing([error, 3]), m2: failing([error, 3]) });
    expect(kindsOf(seen)).toEqual(['stale-counter']);
    expect(requirePlan(plan(seen)).strategy).toBe('patch-in-place');
  });

  test('stays a cause where no voter fails the version check', () => {
    const all = failing([error, 3]);
    expect(codesOf(plan(downgraded({ m1: all, m2: all, m3: all })))).toContain('crash-loop-other-cause');
  });

  test('does not hide a recent failure of another kind, and does not revive an old one', () => {
    const after = (agoS) => codesOf(plan(downgraded({ m1: failing([DISK_ERROR, agoS], [error, 3]) })));
    expect([after(9), after(86_400)]).toEqual([['crash-loop-other-cause'], []]);
  });
});

describe('a dump that holds an old raft snapshot', () => {
  const current = downgraded();
  /** Written just now, with the rows of an hour before. */
  const outdated = (names) => ({
    ...current,
    members: current.members.map((one) => {
      const { nodes } = one.facts;
      const rows = nodes.rows.map((row) => ({ ...row, apiExtensions: 387, heartbeatMs: row.heartbeatMs - 3_600_000 }));
      return names.includes(one.member) ? { ...one, facts: { ...one.facts, nodes: { ...nodes, at: NOW, rows } } } : one;
    }),
  });

  test('is passed over for an older file with newer heartbeats', () => {
    expect(diagnose(outdated(['m1', 'm2']), RELEASES).rows.member).toBe('m3');
  });

  test('on every member is a reason to probe again, not to drop an approved plan', () => {
    const approved = requirePlan(planRecovery(inputOf(current), STEP_TYPES));
    expect(revalidatePlan(approved, inputOf(outdated(['m1', 'm2', 'm3'])), STEP_TYPES)).toMatchObject({
      mayBeTransient: true,
    });
  });
});

describe('a patch file on every member', () => {
  const file = (patchGlobal) => ({
    facts: { leftovers: { patchGlobal, patchLocal: false, recoveryTarball: false, lxdDebug: false } },
  });
  const OWN = file(`${buildPatchHeader(RUN)}\nUPDATE nodes …`);
  const undo = { strategy: 'rollback', undo: { run: RUN, count: 402 } };
  const patched = (each) => observationOf({ members: three({ ...LOW, daemon: 'serving' }, each) });

  test('is not written on a member that waits', () => {
    expect(stagesOf(plan(downgraded({ m2: { daemon: 'waiting' } })))).toContain('write-patch m1 m3');
  });

  test.each(['m1', 'm2', 'm3'])('is refused if %s has a foreign one', (member) => {
    expect(codesOf(plan(downgraded({ [member]: file('DELETE FROM nodes;') })))).toContain('patch-left-over');
  });

  test('is only removed by a rollback while no member has applied it', () => {
    expect(stagesOf(plan(downgraded({ m3: OWN }), undo))).toEqual(['remove-patch m1 m2 m3']);
  });

  test('is removed everywhere before a rollback refreshes, once it was applied', () => {
    const stages = stagesOf(plan(patched({ m3: OWN }), undo));
    expect([stages[0], stages.includes('refresh m1 m2 m3')]).toEqual(['remove-patch m1 m2 m3', true]);
    expect(codesOf(plan(patched({ m2: file('x'), m3: OWN }), undo))).toContain('patch-left-over');
  });
});
