import { describe, expect, test } from 'vitest';
import { LXD_STEP_CATALOG } from '../../src/engine/step-catalog.ts';
import { buildCheckCall, buildStepCall } from '../../src/lxd/compile.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { STEP_TABLE } from '../../src/domain/plan/step-table.ts';
import { explainStepReason } from '../../src/messages/runs/reasons.ts';
import { formatStepNote } from '../../src/messages/runs/step.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import {
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { aSnap } from '../support/observation/member-facts.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const unheld = aSnap({ version: '5.21.2-2f4ba6b', revision: '30131', tracking: '5.21/stable', held: false });
const instances = { running: [{ pid: 7, name: 'c7' }] };
const plans = [
  planAndFormat(downgradedAll()),
  planAndFormat(stoppedAll({ m2: { facts: { snap: unheld } } })),
  planAndFormat(revertedWhileOnline()),
  planAndFormat(downgradedOne()),
  planAndFormat(buildObservation({ members: threeMemberSpecs({ build: '5.21.3', kept: ['5.21.2'] }) }), {
    strategy: 'planned-downgrade',
    to: '5.21.2',
  }),
  planAndFormat(revertedWhileOnline(), { strategy: 'stop-patch-start' }),
  planAndFormat(revertedWhileOnline({ m1: { facts: { instances } } }), {
    strategy: 'stop-patch-start',
    instances: 'stop',
    confirmStop: 1,
  }),
].map(requirePlan);
const steps = plans.flatMap(({ stages }) => stages.flatMap((stage) => stage.steps));
const patchStep = steps.find(({ call }) => call.kind === 'write-patch')!;

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

describe('the step catalog', () => {
  test('has code and a postcondition check for every step that the planner produces', () => {
    expect(new Set(steps.map(({ call }) => call.kind)).size).toBe(15);
    for (const step of steps) {
      const suffix = step.call.kind.replaceAll('-', '_');
      expect(buildCallScript(buildStepCall(step)), step.id).toContain(`\nrun_${suffix}() {`);
      expect(buildCallScript(buildCheckCall(step)), step.id).toContain(`\ncheck_${suffix}() {`);
    }
  });

  test("includes all guards of the plan's SQL statement", () => {
    expect(buildStepCall(patchStep).args).toMatchObject({ target: '387', schema: '73', rows: '1,2,3', old: '402' });
  });

  test.each<[string, number, string]>([
    ['done', 0, 'done'],
    ['already', 3, 'done'],
    ['refused', 4, 'failed'],
    ['failed', 5, 'failed'],
    ['foreign', 6, 'failed'],
    ['waiting', 7, 'failed'],
  ])('maps the status %s to a step result', (status, code, expected) => {
    const output = bytes(`noise\nlockstep-result write-patch status=${status} deadline=1\n`);
    expect(LXD_STEP_CATALOG.readStep(patchStep, output, code).kind).toBe(expected);
  });

  test('treats unrecognized output as unknown, never as success', () => {
    const done = bytes('lockstep-result write-patch status=done\n');
    expect(LXD_STEP_CATALOG.readStep(patchStep, done, 5).kind).toBe('unknown');
    expect(LXD_STEP_CATALOG.readStep(patchStep, bytes(''), 0).kind).toBe('unknown');
    expect(LXD_STEP_CATALOG.readStep(patchStep, bytes(''), 124).kind).toBe('unknown');
    expect(LXD_STEP_CATALOG.readCheck(patchStep, bytes(''), 0).kind).toBe('unknown');
    expect(LXD_STEP_CATALOG.readCheck(patchStep, done, 0).kind).toBe('done');
  });
});

describe('the failure reason of a step', () => {
  test('has a message for every reason code that a script can print', () => {
    const scripts = Object.keys(STEP_TABLE).map((command) => buildCallScript({ command, args: {} }));
    const reasons = new Set(
      scripts.flatMap((text) => [...text.matchAll(/reason=([a-z0-9-]+)(?![\w$-])/g)].map(([, code]) => code)),
    );
    // These are rejections of the call itself, which have their own messages.
    for (const reason of ['bad-argument', 'outdated', 'unknown-command']) reasons.delete(reason);
    expect(reasons.size).toBeGreaterThan(30);
    expect([...reasons].filter((reason) => explainStepReason(reason, SNAP_LXD) === null)).toEqual([]);
  });

  test("includes the script's reason code next to the message", () => {
    const write = steps.find(({ call }) => call.kind === 'write-patch');
    if (write === undefined) throw new Error('no plan writes a patch');
    const output = new TextEncoder().encode('lockstep-result write-patch status=failed reason=notes\n');
    const { kind, note } = LXD_STEP_CATALOG.readStep(write, output, 5);
    expect({ kind, note }).toEqual({
      kind: 'failed',
      note: { code: 'answer', status: 'failed', values: { reason: 'notes' } },
    });
    expect(formatStepNote(note, SNAP_LXD)).toBe(
      "the records of this run could not be written; the member's disk may be full or read-only (script output: reason=notes)",
    );
  });
});
