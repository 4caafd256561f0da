/**
 * Tests that steps fail closed: a failed query on a member never counts as permission to proceed. Upgrade steps are
 * covered in `upgrade-steps.integration.test.ts`.
 */
import { utimesSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { buildAcquireLockCall } from '../../src/lxd/lock.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { SNAP_COMMON_DIR } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  createStepMembers,
  describeEachPackaging,
  runPostconditionCheck,
  RUN,
  runStep,
  WRITE_PATCH_STEP,
} from '../support/member/step-members.ts';

const TIMES_OUT = '#!/bin/sh\nexit 124\n';
/** A fake `date` that advances by 20 seconds on each call. */
const FAST_DATE = `#!/bin/sh
[ "$1" != -d ] || PATH=/usr/bin:/bin exec date "$@"
now=$(cat "$LOCKSTEP_ROOT/now" 2>/dev/null || PATH=/usr/bin:/bin date +%s)
echo $((now + 20)) >"$LOCKSTEP_ROOT/now"
echo "$now"
`;

describeEachPackaging(({ pkg, members, commonDir, databaseDir }) => {
  test('does not assume that LXD is stopped if the process table cannot be searched', () => {
    const root = members.stopped();
    root.standIn('grep', TIMES_OUT);
    for (const call of [
      BACKUP_STEP,
      { kind: 'stop-not-ready' },
      { kind: 'stop-serving', waitS: 1 },
      { kind: 'stop-plain', waitS: 1 },
    ]) {
      expect(runStep(root, call), call.kind).toMatchObject({ status: 'failed', values: { reason: 'processes' } });
    }
    expect(runPostconditionCheck(root, { kind: 'stop-plain', waitS: 1 })).toBe('cannot-tell');
  });

  test('does not kill a long-running LXD as "not ready" after a timeout', () => {
    const root = members.serving();
    root.answer('curl.ready.code', '000');
    root.standIn('date', FAST_DATE);
    utimesSync(root.at(pkg.hasSnapd ? `${commonDir}/lxd.pid` : 'proc/4242/cmdline'), 1, 1);
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status: 'waiting', values: { killed: '0' } });
    expect(
      root.calls().filter((call) => call.startsWith('kill') || call.endsWith(`stop --no-block ${pkg.service}`)),
    ).toEqual([]);
  });

  test('fails backup verification if listing the archive fails', () => {
    const root = members.stopped();
    root.standIn('tar', '#!/bin/sh\nPATH=/usr/bin:/bin\ntar "$@" && [ "$1" != -tzf ]\n');
    expect(runStep(root, BACKUP_STEP)).toMatchObject({ status: 'failed', values: { reason: 'verify' } });
  });

  test('does not assume that no patch was written if the database directory is missing', () => {
    const root = members.stopped();
    root.remove(databaseDir);
    expect(runPostconditionCheck(root, WRITE_PATCH_STEP)).toBe('cannot-tell');
  });

  test('stops waiting for a patch file once LXD is online, because LXD will not read it', () => {
    const root = members.serving();
    root.put(`${databaseDir}/patch.global.sql`, '-- ours\n');
    root.standIn('sleep', '#!/bin/sh\n');
    const result = runStep(root, { kind: 'await-patch-consumed', waitS: 20 });
    expect(result).toMatchObject({ status: 'done', values: { file: 'unread' } });
  });

  test('does not create or revive a lock on renewal, and allows only cleanup under an expired lock', () => {
    const root = members.serving();
    const owner = { installation: 'ops', run: RUN };
    const acquire = (renewOnly) => {
      const result = root.call(buildAcquireLockCall({ ...owner, by: 'ada', ttlS: 600, replaces: null, renewOnly }));
      return parseStepResult('acquire-lock', result.stdout, result.code);
    };
    const isPermitted = (isCleanup) =>
      root.call(buildCall('start', { lock: `ops:${RUN}`, mode: isCleanup ? 'cleanup' : undefined })).code === 0;
    const lockGone = { status: 'refused', values: { reason: 'marker-gone' } };
    expect(acquire(true)).toMatchObject(lockGone);
    expect(root.has(`${commonDir}/lockstep/marker`)).toBe(false);
    acquire(false);
    expect(acquire(true)).toMatchObject({ status: 'done', values: { how: 'renewed' } });
    expect(isPermitted(false)).toBe(true);
    root.put(`${commonDir}/lockstep/marker`, `lockstep-marker 1 ops ${RUN} 1000 1 ada\n`);
    expect(acquire(true)).toMatchObject(lockGone);
    expect([isPermitted(false), isPermitted(true)]).toEqual([false, true]);
  });
});

describe('steps that use snapd', () => {
  const members = createStepMembers();
  afterEach(() => members.dispose());

  test.each([
    ['LXD', (root) => root.answer('curl.ready.code', '000')],
    ['systemd', (root) => root.standIn('systemctl', TIMES_OUT)],
  ])('does not assume that LXD is offline before a patch if %s does not respond', (_service, makeUnresponsive) => {
    const root = members.serving();
    root.standIn('snap', '#!/bin/sh\n[ "$1" != list ] || echo "lxd 5.21.2 30131 5.21/stable canonical held"\n');
    root.standIn('date', FAST_DATE);
    makeUnresponsive(root);
    const check = { kind: 'check-refreshed', revision: '30131' };
    expect(runStep(root, check)).toMatchObject({ status: 'failed', values: { reason: 'no-answer' } });
    expect(runPostconditionCheck(root, check)).not.toBe('done');
  });

  test('does not assume that the hold is released if snap list omits LXD', () => {
    const root = members.serving();
    root.put(`${SNAP_COMMON_DIR}/lockstep/hold`, '');
    root.standIn('snap', '#!/bin/sh\n');
    expect(runStep(root, { kind: 'release-hold' })).toMatchObject({
      status: 'failed',
      values: { reason: 'snap-list' },
    });
    expect(root.has(`${SNAP_COMMON_DIR}/lockstep/hold`)).toBe(true);
  });

  test('keeps ownership of a hold that may have been set', () => {
    const root = members.serving();
    root.standIn(
      'snap',
      '#!/bin/sh\ncd "$LOCKSTEP_ROOT"\n[ ! -e asked ] || exit 124\n[ "$1" = list ] || { : >asked; exit 124; }\necho "lxd 5.21.2 30131 5.21/stable canonical -"\n',
    );
    expect(runStep(root, { kind: 'hold-refreshes' })).toMatchObject({ status: 'failed' });
    expect(root.has(`${SNAP_COMMON_DIR}/lockstep/hold`)).toBe(true);
  });
});
