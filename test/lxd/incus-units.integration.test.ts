/** Runs the steps that depend on how systemd treats the units of Debian's Incus. */
import { afterEach, describe, expect, test } from 'vitest';
import { readIncusState, setUnit } from '../support/member/incus-member.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import {
  BACKUP_STEP,
  createStepMembers,
  DEB_INCUS,
  RUN,
  runPostconditionCheck,
  runStep,
} from '../support/member/step-members.ts';

const members = createStepMembers(DEB_INCUS);
afterEach(() => members.dispose());

const STOP_SERVING = { kind: 'stop-serving', waitS: 1 } as const;
const STOP_NOT_READY = { kind: 'stop-not-ready' } as const;
const START = { kind: 'start' } as const;
const AWAIT_READY = { kind: 'await-ready', waitS: 1 } as const;
const RELOAD = { kind: 'reload', run: RUN, waitS: 1 } as const;

const ONLINE = {
  service: 'active',
  socket: 'active',
  userSocket: 'active',
  shutdownUnit: 'active',
  isInstanceRunning: true,
};
const STOPPED = {
  ...ONLINE,
  service: expect.stringMatching(/^(inactive|failed)$/),
  socket: 'inactive',
  userSocket: 'inactive',
};

function createWaitingMember(): FakeMemberRoot {
  const root = members.serving();
  root.answer('curl.ready.code', '503');
  return root;
}

/** The daemon has exited before it was ready, and systemd keeps the unit activating. */
function createStalledMember(): FakeMemberRoot {
  const root = members.serving();
  root.remove('proc/4242');
  setUnit(root, 'incus.service', 'activating');
  // A run's lock creates this directory before its first step.
  root.put('var/lib/incus/lockstep/marker', '');
  return root;
}

function createMemberWithActiveSockets(): FakeMemberRoot {
  const root = members.stopped();
  members.setUnits(root, 'inactive', 'active');
  return root;
}

describe('stopping', () => {
  test.each([
    ['an online daemon', () => members.serving(), STOP_SERVING, 'done'],
    ['a waiting daemon', createWaitingMember, STOP_NOT_READY, 'done'],
    ['a failed start', createStalledMember, STOP_NOT_READY, 'done'],
    ['the sockets of a stopped daemon', createMemberWithActiveSockets, STOP_SERVING, 'already'],
    ['the sockets of a daemon that was not ready', createMemberWithActiveSockets, STOP_NOT_READY, 'already'],
  ])('%s leaves the instances and their shutdown unit running', (_, createMember, step, status) => {
    const root = createMember();
    expect(runPostconditionCheck(root, step)).toBe('not-done');
    expect(runStep(root, step).status).toBe(status);
    expect(readIncusState(root)).toEqual(STOPPED);
    expect(runPostconditionCheck(root, step)).toBe('done');
  });

  test('a daemon without a leader kills it and leaves the instances running', () => {
    const root = members.serving();
    root.put('hangs-on-exit', '');
    root.standIn('curl', '#!/bin/sh\ncase $* in *internal/sql*) exit 28 ;; *) printf 200 ;; esac\n');
    const result = runStep(root, { ...STOP_NOT_READY, isLeaderless: true });
    expect(result).toMatchObject({ status: 'done', values: { killed: '1', lxcfs: '4100' } });
    expect(readIncusState(root)).toEqual(STOPPED);
  });

  test('with stop-plain shuts the instances down, and the next start restores their shutdown unit', () => {
    const root = members.serving();
    expect(runStep(root, { kind: 'stop-plain', waitS: 1 }).status).toBe('done');
    expect(readIncusState(root)).toMatchObject({
      service: 'inactive',
      shutdownUnit: 'inactive',
      isInstanceRunning: false,
    });
    expect(runStep(root, START).status).toBe('done');
    expect(readIncusState(root)).toMatchObject({ service: 'active', socket: 'active', shutdownUnit: 'active' });
  });
});

describe('a failed start', () => {
  test('does not count as a started daemon', () => {
    const root = members.stopped();
    root.put('fails-to-start', '');
    expect(runStep(root, START)).toMatchObject({ status: 'failed', values: { reason: 'unit-failed' } });
    expect(runPostconditionCheck(root, START)).toBe('not-done');
  });

  test('ends the wait for readiness', () => {
    const root = createStalledMember();
    root.answer('journalctl', 'Error: database is locked\n');
    expect(runStep(root, AWAIT_READY)).toMatchObject({
      status: 'failed',
      values: { reason: 'start-failed', error: 'database~is~locked' },
    });
  });

  test.each([START, RELOAD, { ...RELOAD, kills: true }])('is replaced by a new daemon: %o', (step) => {
    const root = createStalledMember();
    expect(runStep(root, step).status).toBe('done');
    expect(runPostconditionCheck(root, step)).toBe('done');
    expect(readIncusState(root)).toEqual(ONLINE);
  });

  test.each([
    { step: BACKUP_STEP, reason: 'running' },
    { step: { kind: 'reset-database', run: RUN }, reason: 'lxd-started' },
  ])('does not count as a stopped daemon for $step.kind, because systemd will try again', ({ step, reason }) => {
    expect(runStep(createStalledMember(), step)).toMatchObject({ status: 'refused', values: { reason } });
  });
});

describe('a waiting daemon, whose unit is activating too,', () => {
  test('counts as started, and is not replaced by another start', () => {
    const root = createWaitingMember();
    expect(runStep(root, START).status).toBe('done');
    expect(runStep(root, AWAIT_READY)).toMatchObject({ status: 'waiting', values: { reason: 'not-ready' } });
    expect(readIncusState(root)).toEqual({ ...ONLINE, service: 'activating' });
  });

  test('is killed and replaced by a reload that may kill', () => {
    const root = createWaitingMember();
    expect(runStep(root, { ...RELOAD, kills: true })).toMatchObject({
      status: 'done',
      values: { pid: '4242', killed: '1' },
    });
    root.remove('answers/curl.ready.code');
    expect(readIncusState(root)).toEqual(ONLINE);
  });
});

test('a reload replaces only the daemon', () => {
  const root = members.serving();
  expect(runStep(root, RELOAD).status).toBe('done');
  expect([root.has('proc/4242'), readIncusState(root)]).toEqual([false, ONLINE]);
});

test.each([
  ['database-leader', 'done', false],
  ['database', 'already', true],
])('a reload of the leader on a member with the role %s is %s', (role, status, isDaemonKept) => {
  const root = members.serving();
  root.standIn(
    'curl',
    `#!/bin/sh
case $* in
  *http_code*) printf 200 ;;
  */internal/sql) echo '{"metadata":{"Results":[{"rows":[["state:0"]]}]}}' ;;
  */cluster/members/*) echo '{"metadata":{"roles":["${role}"]}}' ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`,
  );
  expect(runStep(root, { ...RELOAD, isLeaderOnly: true }).status).toBe(status);
  expect([root.has('proc/4242'), readIncusState(root)]).toEqual([isDaemonKept, ONLINE]);
});

test('the steps of a resync leave the member online, with an empty database and its instances running', () => {
  const root = createStalledMember();
  const steps = [STOP_NOT_READY, BACKUP_STEP, { kind: 'reset-database', run: RUN }, START, AWAIT_READY];
  expect(steps.map((step) => runStep(root, step).status)).toEqual(steps.map(() => 'done'));
  expect([root.has('var/lib/incus/database/global/db.bin'), readIncusState(root)]).toEqual([false, ONLINE]);
});
