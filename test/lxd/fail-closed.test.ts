/** A query that fails on a member is never read as the answer that lets a step go ahead. Upgrade steps are in `upgrade-steps.test.ts`. */
import { utimesSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { buildLockGuardScript, ACQUIRE_LOCK_KIND, buildAcquireLockScript } from '../../src/lxd/shell/lease.ts';
import { BACK_UP, createStepMembers, lookAt, RUN, runStep, WRITE } from '../support/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const COMMON = 'var/snap/lxd/common';
const DATABASE = `${COMMON}/lxd/database`;
const TIMES_OUT = '#!/bin/sh\nexit 124\n';
/** Twenty seconds pass at each call. */
const FAST_DATE = `#!/bin/sh
now=$(cat "$LOCKSTEP_ROOT/now" 2>/dev/null || PATH=/usr/bin:/bin date +%s)
echo $((now + 20)) >"$LOCKSTEP_ROOT/now"
echo "$now"
`;

test('a process table that cannot be searched does not mean that LXD is stopped', () => {
  const root = members.stopped();
  root.standIn('grep', TIMES_OUT);
  for (const call of [
    BACK_UP,
    { kind: 'stop-not-ready' },
    { kind: 'stop-serving', waitS: 1 },
    { kind: 'stop-plain', waitS: 1 },
  ]) {
    expect(runStep(root, call), call.kind).toMatchObject({ status: 'failed', values: { reason: 'processes' } });
  }
  expect(lookAt(root, { kind: 'stop-plain', waitS: 1 })).toBe('cannot-tell');
});

test('an LXD that has run for long and misses a time limit is not killed as "not ready"', () => {
  const root = members.serving();
  root.answer('curl.ready.code', '000');
  root.put('snap/lxd/current/commands/daemon.stop', 'crashed\n');
  root.standIn('date', FAST_DATE);
  utimesSync(root.at(`${COMMON}/lxd.pid`), 1, 1);
  expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status: 'waiting', values: { killed: '0' } });
  expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual([]);
});

test.each([
  ['LXD', (root) => root.answer('curl.ready.code', '000')],
  ['systemd', (root) => root.standIn('systemctl', TIMES_OUT)],
])('no answer from %s does not prove that nobody serves before a patch', (_who, silence) => {
  const root = members.serving();
  root.standIn('snap', '#!/bin/sh\n[ "$1" != list ] || echo "lxd 5.21.2 30131 5.21/stable canonical held"\n');
  root.standIn('date', FAST_DATE);
  silence(root);
  const check = { kind: 'check-refreshed', revision: '30131' };
  expect(runStep(root, check)).toMatchObject({ status: 'failed', values: { reason: 'no-answer' } });
  expect(lookAt(root, check)).not.toBe('done');
});

test('a listing without LXD does not mean that the hold is released', () => {
  const root = members.serving();
  root.put(`${COMMON}/lockstep/hold`, '');
  root.standIn('snap', '#!/bin/sh\n');
  expect(runStep(root, { kind: 'release-hold' })).toMatchObject({ status: 'failed', values: { reason: 'snap-list' } });
  expect(root.has(`${COMMON}/lockstep/hold`)).toBe(true);
});

test('a hold that may have been set stays marked as ours', () => {
  const root = members.serving();
  root.standIn(
    'snap',
    '#!/bin/sh\ncd "$LOCKSTEP_ROOT"\n[ ! -e asked ] || exit 124\n[ "$1" = list ] || { : >asked; exit 124; }\necho "lxd 5.21.2 30131 5.21/stable canonical -"\n',
  );
  expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({ status: 'failed' });
  expect(root.has(`${COMMON}/lockstep/hold`)).toBe(true);
});

test('a backup whose listing breaks off is not verified', () => {
  const root = members.stopped();
  root.standIn('tar', '#!/bin/sh\nPATH=/usr/bin:/bin\ntar "$@" && [ "$1" != -tzf ]\n');
  expect(runStep(root, BACK_UP)).toMatchObject({ status: 'failed', values: { reason: 'verify' } });
});

test('a missing database directory does not mean that no patch was written', () => {
  const root = members.stopped();
  root.remove(DATABASE);
  expect(lookAt(root, WRITE)).toBe('cannot-tell');
});

test('the wait for a patch file ends when LXD serves, because it will never read it', () => {
  const root = members.serving();
  root.put(`${DATABASE}/patch.global.sql`, '-- ours\n');
  root.standIn('sleep', '#!/bin/sh\n');
  const result = runStep(root, { kind: 'await-patch-consumed', waitS: 20 });
  expect(result).toMatchObject({ status: 'done', values: { file: 'unread' } });
});

test('a renewal places no marker and revives no expired one, and an expired one permits only the clean-up', () => {
  const root = members.serving();
  const owner = { installation: 'ops', run: RUN };
  const take = (renewOnly) => {
    const ran = root.run(buildAcquireLockScript({ ...owner, by: 'ada', ttlS: 600, replaces: null, renewOnly }));
    return parseStepResult(ACQUIRE_LOCK_KIND, ran.stdout, ran.code);
  };
  const isPermitted = (isCleanup) => root.run(buildLockGuardScript(owner, { kind: 'start', isCleanup })).code === 0;
  const gone = { status: 'refused', values: { reason: 'marker-gone' } };
  expect(take(true)).toMatchObject(gone);
  expect(root.has(`${COMMON}/lockstep/marker`)).toBe(false);
  take(false);
  expect(take(true)).toMatchObject({ status: 'done', values: { how: 'renewed' } });
  expect(isPermitted(false)).toBe(true);
  root.put(`${COMMON}/lockstep/marker`, `lockstep-marker 1 ops ${RUN} 1000 1 ada\n`);
  expect(take(true)).toMatchObject(gone);
  expect([isPermitted(false), isPermitted(true)]).toEqual([false, true]);
});
