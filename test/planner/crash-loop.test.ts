/**
 * A crash-looping cluster looks different in every probe. These tests check that the diagnosis and the plan stay the
 * same.
 */
import { describe, expect, test } from 'vitest';
import { buildPatchHeader } from '../../src/domain/common/ids.ts';
import { planRecovery } from '../../src/planner/index.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { logPatterns } from '../../src/lxd/data/index.ts';
import { parseLog } from '../../src/lxd/parse/log.ts';
import { NOW, buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { getPlannedRefusalCodes, aPlanInput, planAndFormat, requirePlan, RUN } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';

const START = 'Failed to initialize global database';
const LOST_LEADER = [
  `${START}: failed to ensure schema: Failed to apply triggers: no more rows available`,
  `${START}: failed to ensure schema: Failed to ensure schema: no more rows available`,
  `${START}: failed to ensure schema: Failed to ensure schema: not an error`,
  `${START}: failed to ensure schema: Failed to begin transaction: failed to create dqlite connection: no available dqlite leader server found`,
  `${START}: context deadline exceeded`,
  `${START}: failed to ensure schema: Failed to ensure schema: database is locked`,
  'Failed initializing global database: driver: bad connection',
  `${START}: a wording that no release has used yet`,
];
const DISK_ERROR = `${START}: failed to ensure schema: Failed to ensure schema: disk I/O error`;

/** Builds member facts with a journal of failed starts. Each attempt is an error message and its age in seconds. */
function failing(...attempts) {
  const lines = attempts.flatMap(([error, agoS]) => {
    const line = (ms, text) => `${new Date(NOW - agoS * 1000 + ms).toISOString()} m1 lxd.daemon[7]: ${text}`;
    return [line(0, '=> Starting LXD'), line(500, `Error: ${error}`), line(600, '=> LXD failed to start')];
  });
  return { facts: { log: parseLog(lines.join('\n'), 'journal', logPatterns) } };
}

const DOWNGRADED = { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' };
const downgraded = (overrides = {}) =>
  buildObservation({ members: threeMemberSpecs(DOWNGRADED, overrides), rows: 402 });
const listFindingKinds = (observation) => diagnose(observation, RELEASES).findings.map(({ kind }) => kind);
const listStages = (planned) =>
  requirePlan(planned).stages.map(
    ({ steps }) => `${steps[0].call.kind} ${steps.map(({ member }) => member).join(' ')}`,
  );

describe.each(LOST_LEADER)('%s', (error) => {
  test('is not treated as the cause on the newer member while two older voters fail the version check', () => {
    const observation = downgraded({ m1: { build: '5.21.3', ...failing([error, 9], [error, 3]) } });
    expect(listFindingKinds(observation)).toEqual(['mixed-binaries']);
    expect(requirePlan(planAndFormat(observation)).strategy).toBe('align-revision');
  });

  test('is not treated as the cause when all members were downgraded', () => {
    const observation = downgraded({ m1: failing([error, 3]), m2: failing([error, 3]) });
    expect(listFindingKinds(observation)).toEqual(['stale-counter']);
    expect(requirePlan(planAndFormat(observation)).strategy).toBe('patch-in-place');
  });

  test('is treated as the cause when no voter fails the version check', () => {
    const all = failing([error, 3]);
    expect(getPlannedRefusalCodes(planAndFormat(downgraded({ m1: all, m2: all, m3: all })))).toContain(
      'crash-loop-other-cause',
    );
  });

  test('neither hides a recent unrelated failure nor revives an old one', () => {
    const after = (agoS) =>
      getPlannedRefusalCodes(planAndFormat(downgraded({ m1: failing([DISK_ERROR, agoS], [error, 3]) })));
    expect([after(9), after(86_400)]).toEqual([['crash-loop-other-cause'], []]);
  });
});

test.each([
  DISK_ERROR,
  `${START}: failed to ensure schema: database disk image is malformed`,
  `${START}: database disk image is malformed`,
  `${START}: database or disk is full`,
  `${START}: write db.bin: no space left on device`,
  `${START}: open db.bin: read-only file system`,
  `${START}: no such table: nodes`,
  `${START}: x509: certificate signed by unknown authority`,
  `${START}: schema version '75' is more recent than expected '73'`,
  'Failed to start dqlite server: raft_start(): io: load closed segment 1-9: entries count in preamble is zero',
  'Failed to mount the storage: context deadline exceeded',
])('an independent fault is reported and blocks the patch: %s', (error) => {
  const observation = downgraded({ m1: failing([error, 3]) });
  expect(listFindingKinds(observation)).not.toEqual(['stale-counter']);
  expect(getPlannedRefusalCodes(planAndFormat(observation))).not.toEqual([]);
});

test('a timeout is a cause of its own if the rows match the binaries', () => {
  const members = threeMemberSpecs(DOWNGRADED, { m1: failing([`${START}: context deadline exceeded`, 3]) });
  expect(diagnose(buildObservation({ members, rows: 387 }), RELEASES).findings).toContainEqual(
    expect.objectContaining({ kind: 'crash-loop-other-cause', members: ['m1'] }),
  );
});

describe('a dump that contains an outdated raft snapshot', () => {
  const current = downgraded();
  /** Gives the named members a dump that was just written but contains rows from an hour ago. */
  const outdated = (names) => ({
    ...current,
    members: current.members.map((one) => {
      const { nodes } = one.facts;
      const rows = nodes.rows.map((row) => ({ ...row, apiExtensions: 387, heartbeatMs: row.heartbeatMs - 3_600_000 }));
      return names.includes(one.member) ? { ...one, facts: { ...one.facts, nodes: { ...nodes, at: NOW, rows } } } : one;
    }),
  });

  test('is ignored in favor of an older dump with newer heartbeats', () => {
    expect(diagnose(outdated(['m1', 'm2']), RELEASES).rows.member).toBe('m3');
  });

  test('on every member causes another probe instead of invalidating an approved plan', () => {
    const approved = requirePlan(planRecovery(aPlanInput(current)));
    expect(revalidatePlan(approved, aPlanInput(outdated(['m1', 'm2', 'm3'])))).toMatchObject({
      mayBeTransient: true,
    });
  });
});

describe('a patch file for every member', () => {
  const file = (patchGlobal) => ({
    facts: { leftovers: { patchGlobal, patchLocal: false, recoveryTarball: false, lxdDebug: false } },
  });
  const OWN_PATCH_FILE = file(`${buildPatchHeader(RUN)}\nUPDATE nodes …`);
  const undo = { strategy: 'rollback', undo: { run: RUN, count: 402 } };
  const patched = (overrides) =>
    buildObservation({ members: threeMemberSpecs({ ...DOWNGRADED, daemon: 'serving' }, overrides) });

  test('is not written on a waiting member', () => {
    expect(listStages(planAndFormat(downgraded({ m2: { daemon: 'waiting' } })))).toContain('write-patch m1 m3');
  });

  test.each(['m1', 'm2', 'm3'])('is refused if %s has a foreign patch file', (member) => {
    expect(getPlannedRefusalCodes(planAndFormat(downgraded({ [member]: file('DELETE FROM nodes;') })))).toContain(
      'patch-left-over',
    );
  });

  test('is just removed by a rollback if no member has applied it', () => {
    expect(listStages(planAndFormat(downgraded({ m3: OWN_PATCH_FILE }), undo))).toEqual(['remove-patch m1 m2 m3']);
  });

  test('is removed from all members before a rollback refreshes them, if it was applied', () => {
    const stages = listStages(planAndFormat(patched({ m3: OWN_PATCH_FILE }), undo));
    expect([stages[0], stages.includes('refresh m1 m2 m3')]).toEqual(['remove-patch m1 m2 m3', true]);
    expect(getPlannedRefusalCodes(planAndFormat(patched({ m2: file('x'), m3: OWN_PATCH_FILE }), undo))).toContain(
      'patch-left-over',
    );
  });
});
