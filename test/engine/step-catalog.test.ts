import { describe, expect, test } from 'vitest';
import { LXD_STEP_CATALOG } from '../../src/engine/step-catalog.ts';
import { compileStep } from '../../src/lxd/compile.ts';
import { explainStepReason } from '../../src/messages/runs/reasons.ts';
import { formatStepNote } from '../../src/messages/runs/step.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation.ts';
import {
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
} from '../support/planning.ts';
import { aSnap } from '../support/member-facts.ts';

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
  test('has a script and a postcondition check for every step that the planner produces', () => {
    expect(new Set(steps.map(({ call }) => call.kind)).size).toBe(15);
    for (const step of steps) {
      expect(compileStep(step).length, step.id).toBeGreaterThan(100);
      expect(LXD_STEP_CATALOG.buildCheckScript(step).length, step.id).toBeGreaterThan(100);
    }
  });

  test("includes the plan's SQL statement with all of its guards", () => {
    const text = compileStep(patchStep);
    expect(text).toContain(
      'UPDATE nodes SET api_extensions=387 WHERE schema=73 AND id IN (1,2,3) AND api_extensions IN (402)',
    );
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
    const reasons = new Set(
      steps.flatMap((step) => [...compileStep(step).matchAll(/reason=([a-z0-9-]+)/g)].map(([, code]) => code ?? '')),
    );
    expect(reasons.size).toBeGreaterThan(30);
    expect([...reasons].filter((reason) => explainStepReason(reason) === null)).toEqual([]);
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
    expect(formatStepNote(note)).toBe(
      "the records of this run could not be written; the member's disk may be full or read-only (script output: reason=notes)",
    );
  });
});
