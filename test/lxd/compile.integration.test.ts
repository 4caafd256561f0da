import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { computePlanDigest } from '../../src/domain/plan/digest.ts';
import { splitCodeHash } from '../../src/domain/plan/step.ts';
import { extendCall, formatCall, parseCall } from '../../src/lxd/call.ts';
import { buildCheckCall, buildStepCall, compilePlan } from '../../src/lxd/compile.ts';
import { buildCallScript, getCodeHash } from '../../src/lxd/program.ts';
import { STEP_TABLE } from '../../src/domain/plan/step-table.ts';
import { findUnprefixedPath } from '../../src/simulator/host/run-script.ts';
import { BACKUP_STEP, createStepMembers, PATCH, RUN, WRITE_PATCH_STEP } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const SNAP_STEP = { revision: '33110', waitS: 60 };
/** One example of each step kind. */
const STEP_PARAMS: readonly StepParams[] = [
  BACKUP_STEP,
  WRITE_PATCH_STEP,
  { kind: 'hold-refreshes' },
  { kind: 'release-hold' },
  { kind: 'set-hold', isHeld: true },
  { kind: 'stop-serving', waitS: 60 },
  { kind: 'stop-not-ready' },
  { kind: 'stop-plain', waitS: 600 },
  { kind: 'await-patch-consumed', waitS: 30 },
  { kind: 'remove-patch', run: RUN },
  { kind: 'run-sql', run: RUN, statements: [PATCH] },
  { kind: 'set-noout', run: RUN },
  { kind: 'unset-noout', run: RUN },
  { kind: 'await-ceph', waitS: 60 },
  { kind: 'await-ovn', databases: ['northbound', 'southbound'], waitS: 60 },
  { kind: 'start' },
  { kind: 'evacuate', run: RUN, waitS: 3600 },
  { kind: 'reboot', run: RUN, bootId: '0f0e0d0c-0000-4000-8000-000000000001', waitS: 1200 },
  { kind: 'await-online', run: RUN, revision: '33110', waitS: 1200 },
  { kind: 'await-peer', peer: 'm2', waitS: 120 },
  { kind: 'restore', run: RUN, waitS: 3600 },
  { kind: 'settle', run: RUN, settleS: 60 },
  { kind: 'record-instances', waitS: 90 },
  { kind: 'compare-instances', waitS: 240 },
  { kind: 'dump-database', run: RUN },
  { kind: 'rescue-instances', run: RUN, rowId: 3, instances: [4, 7], start: [4], withBackups: [7], waitS: 3600 },
  { kind: 'remove-member', run: RUN, rowId: 3, recordsSha256: 'a'.repeat(64), waitS: 1800 },
  { kind: 'delete-pending-row', run: RUN, rowId: 4 },
  { kind: 'remove-raft-entry', address: '[fd00::3]:8443', waitS: 90 },
  { kind: 'reload', run: RUN, waitS: 30, kills: true },
  { kind: 'receive-file', run: RUN, file: 'database', from: 'm1' },
  { kind: 'stage-certificate', run: RUN, origin: 'current', fingerprint: 'a'.repeat(64) },
  { kind: 'prepare-certificate', run: RUN, previous: null },
  { kind: 'update-certificate', run: RUN, previous: 'a'.repeat(64) },
  { kind: 'install-certificate', run: RUN, previous: 'a'.repeat(64) },
  { kind: 'await-certificate', run: RUN, waitS: 120 },
  { kind: 'restart-snapd', run: RUN, waitS: 150 },
  { kind: 'reset-database', run: RUN },
  {
    kind: 'rewrite-raft',
    run: RUN,
    lockout: { rowIds: [4, 5], certificates: ['a'.repeat(64), 'b'.repeat(64)], schema: 73 },
  },
  { kind: 'publish-raft-log', run: RUN },
  {
    kind: 'replace-raft-log',
    run: RUN,
    lockout: { rowIds: [4, 5], certificates: ['a'.repeat(64), 'b'.repeat(64)], schema: 73 },
  },
  { kind: 'defer-healing', run: RUN, rowIds: [1, 4] },
  { kind: 'await-ready', waitS: 120 },
  { kind: 'healing-off', thresholdS: 60 },
  { kind: 'healing-back', thresholdS: 60 },
  { kind: 'end-change', ...SNAP_STEP },
  { kind: 'ask-snapd', ...SNAP_STEP },
  { kind: 'refresh', ...SNAP_STEP },
  { kind: 'check-refreshed', revision: '33110' },
  { kind: 'check-staged', sha256: 'a'.repeat(64), ...SNAP_STEP },
  { kind: 'prepare-upgrade', member: 'm1', revision: '33110', channel: '5.21/stable' },
  { kind: 'install-staged', ...SNAP_STEP },
  { kind: 'check-upgraded', ...SNAP_STEP },
  { kind: 'check-resources', member: 'm1', waitS: 60 },
  { kind: 'tidy-upgrade', ...SNAP_STEP },
  { kind: 'verify-updates', run: RUN, sha256: 'a'.repeat(64) },
  { kind: 'install-updates', run: RUN, sha256: 'a'.repeat(64), waitS: 3600 },
  { kind: 'restart-services', run: RUN, unlessReboot: true },
  { kind: 'check-login' },
  { kind: 'tidy-updates', run: RUN },
  { kind: 'site-check', run: RUN, name: 'before-stop', waitS: 600 },
];

function toPlan(call: StepParams) {
  const step = { id: `1-${call.kind}`, member: 'm1', call, effect: STEP_TABLE[call.kind].effect, timeoutMs: 59_001 };
  return { stages: [{ steps: [step] }] };
}

/** Accepts any non-empty string as a run ID, so that tests can reach the step's own validation. */
function isUncheckedRunId(text: string): text is RunId {
  return text !== '';
}

test('has an example of every step kind', () => {
  expect(STEP_PARAMS.map(({ kind }) => kind).sort()).toEqual(Object.keys(STEP_TABLE).sort());
});

describe('a compiled step', () => {
  const plan = toPlan(WRITE_PATCH_STEP);
  const [compiled] = compilePlan(plan);
  const CALL =
    'lockstep-member write-patch run=r123abc target=387 schema=73 rows=1,2,3 old=402,433 lifetime=600 timeout=60';

  test('names the step, its arguments and the code hash', () => {
    expect(compiled).toEqual({ id: '1-write-patch', member: 'm1', text: `${CALL} code=${getCodeHash()}` });
    expect(splitCodeHash(compiled)).toEqual({ call: CALL, codeHash: getCodeHash() });
  });

  test("puts the code hash under the plan's digest", () => {
    const otherCode = { ...compiled, text: `${CALL} code=${'0'.repeat(64)}` };
    expect(computePlanDigest(plan, [otherCode])).not.toBe(computePlanDigest(plan, [compiled]));
  });

  test('is refused by any other code, also in shell access mode', () => {
    const root = members.stopped();
    const { stdout } = root.call(parseCall(`${CALL} code=${'0'.repeat(64)}`));
    expect(stdout.toString()).toBe('lockstep-result write-patch status=refused reason=outdated\n');
  });
});

describe.each(STEP_PARAMS.map((call) => [call.kind, call] as const))('%s', (kind, call) => {
  const script = buildCallScript(buildStepCall({ call, timeoutMs: 60_000 }));

  test('compiles to the same call every time, and reads back unchanged', () => {
    const [{ text }] = compilePlan(toPlan(call));
    expect(compilePlan(toPlan(call))[0].text).toBe(text);
    expect(formatCall(parseCall(text))).toBe(text);
  });

  test('passes the dash and bash syntax checks, with and without the here-document wrapper', () => {
    const inner = script.split('\n').slice(1, -2).join('\n');
    for (const shell of ['dash', 'bash']) {
      for (const body of [script, inner]) expect(spawnSync(shell, ['-n'], { input: body }).stderr.toString()).toBe('');
    }
  });

  test('has a timeout, uses set -u, and prefixes every LXD and snap path with the root directory', () => {
    expect(script).toMatch(/^timeout -k 5 60 sh -s -- .* <<'LOCKSTEP'\n/);
    expect(buildCallScript(buildCheckCall({ call }))).toMatch(/^timeout -k 5 150 sh -s -- \S+ mode=check /);
    expect(script).toContain('\nset -u\n');
    expect(findUnprefixedPath(script)).toBeNull();
    expect(script.match(/^LOCKSTEP$/gm)).toHaveLength(1);
  });

  test('has no modifying command in its postcondition check', () => {
    const source = readFileSync(new URL(`../../src/lxd/member/steps/${kind}.sh`, import.meta.url), 'utf8');
    const body = /^check_[a-z_]+\(\) \{(?: .*\}$|\n[\s\S]*?^\})/m.exec(source)[0].replace(/^ *#.*$/gm, '');
    expect(body).not.toMatch(
      /\b(?:rm|mv|ln|cp|tar|kill|\w*signal\w*|mkdir|chmod|snap refresh|snap stop|systemctl (?:start|stop))\b|>>|>"/,
    );
  });

  const { effect, bypassesLock } = STEP_TABLE[kind];
  if (effect === 'read' || bypassesLock) return;

  test('is refused on a member that the run has not locked, once the member has accepted its arguments', () => {
    const root = members.stopped();
    const [{ text }] = compilePlan(toPlan(call));
    const { stdout } = root.call(extendCall(parseCall(text), { lock: `ops:${RUN}`, approver: 'console:bob' }));
    expect(stdout.toString()).toBe(`lockstep-result ${kind} status=refused reason=taken-over\n`);
    expect(root.calls()).toEqual([]);
  });
});

describe('validation of step params', () => {
  test.each([
    ['a target above an old count', { ...PATCH, target: 403 }],
    ['a target equal to an old count', { ...PATCH, target: 402, mayRaise: true as const }],
    ['no rows', { ...PATCH, rowIds: [] }],
    ['no old counts', { ...PATCH, oldCounts: [] }],
    ['a fractional schema version', { ...PATCH, schema: 73.5 }],
    ['a negative row ID', { ...PATCH, rowIds: [-1] }],
    ['a TTL over 15 minutes', { ...PATCH, lifetimeS: 901 }],
  ])('rejects a patch with %s', (_, patch) => {
    expect(() => compilePlan(toPlan({ kind: 'write-patch', run: RUN, patch }))).toThrow(/count|expected|requires/);
  });

  test('rejects an invalid run ID', () => {
    const run = "r1'; reboot";
    if (!isUncheckedRunId(run)) throw new Error('unreachable');
    expect(() => compilePlan(toPlan({ kind: 'remove-patch', run }))).toThrow(/invalid run id/i);
    expect(() => compilePlan(toPlan({ kind: 'back-up', run, consistent: true }))).toThrow(/invalid run id/i);
  });
});
