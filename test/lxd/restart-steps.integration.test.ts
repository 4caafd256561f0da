/** Runs the member steps `reload`, `restart-snapd` and `set-hold` on fake members. */
import { afterEach, describe, expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { setUnit } from '../support/member/incus-member.ts';
import { type FakeMemberRoot, SNAP_COMMON_DIR as COMMON } from '../support/member/member-root.ts';
import {
  createStepMembers,
  describeEachPackaging,
  RUN,
  runPostconditionCheck,
  runStep,
} from '../support/member/step-members.ts';

const RELOAD = { kind: 'reload', run: RUN, waitS: 1 } as const;
const END_DAEMON = 'rm -r "$LOCKSTEP_ROOT/proc/4242"\n';
const WRITE_STATE = `echo reload >"$LOCKSTEP_ROOT/${COMMON}/state"\n`;

function listCalls(root: FakeMemberRoot, prefix: string): readonly string[] {
  return root
    .read('calls')
    .split('\n')
    .filter((call) => call.startsWith(prefix));
}

/** Makes a member with the snap run `onReload` for `systemctl reload`, and end its daemon on a signal. */
function withReload(root: FakeMemberRoot, onReload: string): FakeMemberRoot {
  root.put('answers/systemctl.reload.sh', onReload);
  root.put('answers/kill.sh', END_DAEMON);
  return root;
}

describeEachPackaging(({ pkg, members }) => {
  describe('reload', () => {
    const REQUEST = `systemctl ${pkg.hasSnapd ? 'reload' : 'restart --no-block'} ${pkg.service}`;

    function createMember(daemon: 'exits' | 'hangs'): FakeMemberRoot {
      const root = members.serving();
      if (pkg.hasSnapd) return withReload(root, WRITE_STATE + (daemon === 'exits' ? END_DAEMON : ''));
      if (daemon === 'hangs') root.put('hangs-on-exit', '');
      return root;
    }

    test('is done when the old daemon has exited, and a second attempt signals nothing', () => {
      const root = createMember('exits');
      expect(runPostconditionCheck(root, RELOAD)).toBe('not-done');
      expect(runStep(root, RELOAD)).toMatchObject({ status: 'done', values: { killed: '0' } });
      expect(runPostconditionCheck(root, RELOAD)).toBe('done');
      expect(runStep(root, RELOAD).status).toBe('already');
      expect(listCalls(root, 'systemctl re')).toEqual([REQUEST]);
      expect(runPostconditionCheck(root, { ...RELOAD, run: requireRunId('r999999') })).toBe('not-done');
    });

    test('kills a daemon that does not exit only if the plan says so', () => {
      const root = createMember('hangs');
      expect(runStep(root, RELOAD)).toMatchObject({ status: 'waiting', values: { reason: 'still-ending' } });
      expect(runPostconditionCheck(root, RELOAD)).toBe('cannot-tell');
      expect(listCalls(root, 'kill')).toEqual([]);
      expect(runStep(root, { ...RELOAD, kills: true })).toMatchObject({ status: 'done', values: { killed: '1' } });
      expect(listCalls(root, 'kill')).toEqual(['kill -s KILL 4242']);
    });

    test('refuses a daemon that is not ready, which would exit only once it became ready', () => {
      const root = createMember('hangs');
      root.answer('curl.ready.code', '503');
      expect(runStep(root, RELOAD)).toMatchObject({ status: 'refused', values: { reason: 'not-ready' } });
      expect(listCalls(root, 'systemctl re')).toEqual([]);
    });

    test('refuses a stale PID', () => {
      const root = createMember('hangs');
      if (pkg.hasSnapd) root.put(`${COMMON}/lxd.pid`, '999\n');
      else setUnit(root, pkg.service, 'active', 999);
      expect(runStep(root, { ...RELOAD, kills: true })).toMatchObject({ status: 'refused', values: { reason: 'pid' } });
    });
  });
});

describe('on the snap only', () => {
  const members = createStepMembers();
  afterEach(() => members.dispose());

  describe('reload', () => {
    test('replaces the next daemon of a service that systemd is about to restart', () => {
      const root = withReload(members.serving(), WRITE_STATE + END_DAEMON);
      root.answer('systemctl.show', 'ActiveState=activating\n');
      root.standIn('sleep', '#!/bin/sh\necho ActiveState=active >"$LOCKSTEP_ROOT/answers/systemctl.show"\n');
      expect(runStep(root, RELOAD)).toMatchObject({ status: 'refused', values: { reason: 'unit' } });
      expect(runStep(root, { ...RELOAD, kills: true })).toMatchObject({ status: 'done' });
    });

    test("empties the snap's state file if the reload fails", () => {
      const root = withReload(members.serving(), `${WRITE_STATE}exit 1\n`);
      expect(runStep(root, RELOAD)).toMatchObject({ status: 'failed', values: { reason: 'systemctl-reload' } });
      expect(root.read(`${COMMON}/state`)).toBe('');
      expect(runPostconditionCheck(root, RELOAD)).toBe('not-done');
    });
  });

  test('restart-snapd waits for a new snapd, and a second attempt does not restart that one', () => {
    const step = { kind: 'restart-snapd', run: RUN, waitS: 1 } as const;
    const root = members.serving();
    root.answer('systemctl.show', 'MainPID=400\n');
    expect(runStep(root, step)).toMatchObject({ status: 'waiting', values: { reason: 'snapd' } });
    expect(runPostconditionCheck(root, step)).toBe('not-done');
    root.answer('systemctl.show', 'MainPID=401\n');
    expect(runPostconditionCheck(root, step)).toBe('done');
    expect(runStep(root, step).status).toBe('done');
    expect(listCalls(root, 'systemctl restart')).toEqual(['systemctl restart --no-block snapd.service']);
  });

  describe('set-hold', () => {
    const HOLD = { kind: 'set-hold', isHeld: true } as const;

    function createHeldMember(): FakeMemberRoot {
      const root = members.serving();
      root.answer('snap.list', 'lxd 5.21.2 30131 5.21/stable canonical held\n');
      return root;
    }

    test("makes an earlier run's hold the operator's, so that no run releases it", () => {
      const root = createHeldMember();
      root.put(`${COMMON}/lockstep/hold`, '');
      expect(runStep(root, HOLD).status).toBe('done');
      expect(runStep(root, { kind: 'release-hold' })).toMatchObject({ status: 'already', values: { own: 'no' } });
    });

    test('does not take a hold that expires for the one that replaces it', () => {
      expect(runPostconditionCheck(createHeldMember(), HOLD)).toBe('done');
      expect(runPostconditionCheck(createHeldMember(), { ...HOLD, replaces: true })).toBe('not-done');
    });

    test("holds MicroCloud's snaps in the same command", () => {
      const root = createHeldMember();
      root.standIn(
        'snap',
        '[ "$*" = "refresh --hold lxd microceph microovn" ] || { [ "$1" = list ] && echo lxd 1 1 - - held; }',
      );
      expect(runStep(root, { ...HOLD, also: ['microceph', 'microovn'] }).status).toBe('done');
      expect(runStep(root, HOLD).status).toBe('failed');
    });

    test('fails if the hold is still there after its release', () => {
      const result = runStep(createHeldMember(), { ...HOLD, isHeld: false });
      expect(result).toMatchObject({ status: 'failed', values: { reason: 'still-held' } });
    });
  });
});
