import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/enums/step-kinds.ts';
import type { RunId } from '../../src/domain/common/ids.ts';
import { compileStepCheck, compileStep } from '../../src/lxd/compile.ts';
import { BACKUP_STEP, PATCH, REMOVE_PATCH_STEP, RUN, WRITE_PATCH_STEP } from '../support/step-members.ts';

const STEP_PARAMS: readonly StepParams[] = [
  { kind: 'hold-refreshes' },
  { kind: 'release-hold' },
  BACKUP_STEP,
  { kind: 'back-up', run: RUN, consistent: false },
  { kind: 'stop-serving', waitS: 60 },
  { kind: 'stop-not-ready' },
  { kind: 'stop-plain', waitS: 600 },
  WRITE_PATCH_STEP,
  { kind: 'await-patch-consumed', waitS: 30 },
  REMOVE_PATCH_STEP,
  { kind: 'start' },
  { kind: 'await-ready', waitS: 120 },
];

/** Accepts any non-empty string as a run ID, so that tests can reach the script builder's own validation. */
function isUncheckedRunId(script: string): script is RunId {
  return script !== '';
}

describe.each(STEP_PARAMS.map((call) => [call.kind, call] as const))('scripts for %s', (_, call) => {
  const scripts = [compileStep({ call, timeoutMs: 60_000 }), compileStepCheck({ call })];

  test('pass the dash and bash syntax checks, with and without the here-document wrapper', () => {
    for (const script of scripts) {
      const inner = script.split('\n').slice(1, -2).join('\n');
      for (const shell of ['dash', 'bash']) {
        for (const body of [script, inner])
          expect(spawnSync(shell, ['-n'], { input: body }).stderr.toString()).toBe('');
      }
    }
  });

  test('have a timeout, use set -u, and prefix every LXD and snap path with the root directory', () => {
    for (const script of scripts) {
      expect(script).toMatch(/^timeout -k 5 \d+ sh -s <<'LOCKSTEP'\nset -u\n/);
      expect(script.replaceAll('$R/var/snap/', '').replaceAll('$R/snap/', '')).not.toMatch(/\/snap\b/);
      expect(script.match(/^LOCKSTEP$/gm)).toHaveLength(1);
    }
  });

  test('are deterministic', () => {
    expect(scripts).toEqual([compileStep({ call, timeoutMs: 60_000 }), compileStepCheck({ call })]);
  });

  test('include no modifying command in the postcondition check', () => {
    const checkScript = scripts[1] ?? '';
    const body = checkScript.slice(checkScript.lastIndexOf('\n{\n'));
    expect(body).not.toMatch(
      /\b(?:rm|mv|ln|cp|tar|kill|signal|mkdir|chmod|snap refresh|snap stop|systemctl (?:start|stop))\b|>>|>"/,
    );
  });
});

describe('script input validation', () => {
  test.each([
    ['a target above an old count', { ...PATCH, target: 403 }],
    ['a target equal to an old count', { ...PATCH, target: 402, mayRaise: true as const }],
    ['no rows', { ...PATCH, rowIds: [] }],
    ['no old counts', { ...PATCH, oldCounts: [] }],
    ['a fractional schema version', { ...PATCH, schema: 73.5 }],
    ['a negative row ID', { ...PATCH, rowIds: [-1] }],
    ['a TTL over 15 minutes', { ...PATCH, lifetimeS: 901 }],
  ])('rejects a patch with %s', (_, patch) => {
    expect(() => compileStep({ call: { kind: 'write-patch', run: RUN, patch }, timeoutMs: 1000 })).toThrow();
  });

  test('rejects an invalid run ID', () => {
    const run = "r1'; reboot";
    if (!isUncheckedRunId(run)) throw new Error('unreachable');
    expect(() => compileStep({ call: { kind: 'remove-patch', run }, timeoutMs: 1000 })).toThrow(/invalid run id/i);
    expect(() => compileStep({ call: { kind: 'back-up', run, consistent: true }, timeoutMs: 1000 })).toThrow(
      /invalid run id/i,
    );
  });
});
