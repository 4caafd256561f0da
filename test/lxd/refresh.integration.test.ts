import { userInfo } from 'node:os';
import { afterEach, describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { createStepMembers, runPostconditionCheck, runStep } from '../support/member/step-members.ts';

const members = createStepMembers();

afterEach(() => {
  members.dispose();
});

/**
 * A fake `snap` whose change finishes after several polls. It keeps its state in the files `rev` (installed revision),
 * `change` (polls remaining) and `end` (revision after the change).
 */
const SNAP = `#!/bin/sh
printf 'snap %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  list) printf 'Name  Version  Rev  Tracking  Publisher  Notes\\nlxd  5.21.3-x  %s  5.21/stable  canonical  %s\\n' "$(cat rev)" "$(cat notes)" ;;
  changes)
    left=$(cat change)
    if [ "$left" = none ]; then echo 'error: no changes found' >&2; exit 1; fi
    if [ "$left" -gt 0 ]; then echo $((left - 1)) >change; status=Doing; else status=$(cat status); [ "$status" = Done ] && cat end >rev; fi
    printf 'ID  Status  Spawn  Ready  Summary\\n7  Done  a  b  Old\\n8  %s  a  -  Refresh "lxd" snap\\n' "$status" ;;
  refresh)
    if [ "$2" = --list ]; then
      [ -e no-store ] && { rm no-store; echo 'error: cannot list updates: Post "https://x": dial tcp: refused' >&2; exit 1; }
      exit 0
    fi
    if [ -e refusal ]; then cat refusal >&2; rm refusal; exit 1; fi
    if [ -e busy ]; then rm busy; echo 'error: change in progress' >&2; exit 10; fi
    case "$(cat notes) $*" in *devmode*--devmode*) ;; *devmode*) echo 'error: The publisher of snap "lxd" has indicated' >&2; exit 1 ;; esac
    [ -e refuse ] && { echo 'error: no such revision' >&2; exit 1; }
    echo 2 >change; echo 32455 >end; echo 8 ;;
  install) echo held >notes; echo 2 >change; echo 32455 >end; echo 8 ;;
  info) echo 'cohort: KEY' ;;
  switch) echo in-cohort,held >notes ;;
esac
`;

const REFRESH: StepParams = { kind: 'refresh', revision: '32455', waitS: 50 };
const PREFLIGHT: StepParams = { kind: 'ask-snapd', revision: '32455', waitS: 1 };
const CHECK: StepParams = { kind: 'check-refreshed', revision: '32455' };

function onRevision(revision: string, change = 'none'): FakeMemberRoot {
  const root = members.serving();
  root.standIn('snap', SNAP);
  root.put('rev', `${revision}\n`);
  root.put('end', `${revision}\n`);
  root.put('change', `${change}\n`);
  root.put('status', 'Done\n');
  root.put('notes', 'held\n');
  return root;
}

function withRetainedTarget(): FakeMemberRoot {
  const root = onRevision('30131');
  root.put('snap/lxd/32455/meta/snap.yaml', '');
  root.put('var/lib/snapd/snaps/lxd_32455.snap', 'hsqs');
  return root;
}

function listRefreshCalls(root: FakeMemberRoot): readonly string[] {
  return root.calls().filter((call) => call.startsWith('snap refresh'));
}

describe('refresh step', () => {
  test('starts the refresh with --no-wait and polls until snapd finishes', () => {
    const root = onRevision('30131');
    expect(runPostconditionCheck(root, REFRESH)).toBe('not-done');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done', values: { revision: '32455', change: '8' } });
    expect(listRefreshCalls(root)).toEqual(['snap refresh --no-wait lxd --revision=32455']);
    expect(runPostconditionCheck(root, REFRESH)).toBe('done');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'already' });
    expect(listRefreshCalls(root).length).toBe(1);
  });

  test('installs a retained revision from its file, which needs no store, and rejoins the cohort', () => {
    const root = withRetainedTarget();
    root.put('notes', 'in-cohort,held\n');
    expect(runStep(root, PREFLIGHT)).toMatchObject({ status: 'done' });
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done', values: { revision: '32455' } });
    expect(root.calls().filter((call) => /^snap (?:refresh|install|switch)/.test(call))).toEqual([
      `snap install --no-wait ${root.at('var/lib/snapd/snaps/lxd_32455.snap')}`,
      'snap switch lxd --cohort=KEY',
    ]);
    expect(runPostconditionCheck(root, REFRESH)).toBe('done');
  });

  test('is not done while the cohort of an interrupted attempt is missing', () => {
    const root = onRevision('32455');
    root.put('var/lib/lockstep/cohort', 'KEY\n');
    expect(runPostconditionCheck(root, REFRESH)).toBe('not-done');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(root.calls().filter((call) => /^snap (?:refresh|install|switch)/.test(call))).toEqual([
      'snap switch lxd --cohort=KEY',
    ]);
  });

  test('passes --devmode for a snap in devmode, which snapd otherwise refuses to refresh', () => {
    const root = onRevision('x1');
    root.put('notes', 'devmode,held\n');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(listRefreshCalls(root)).toEqual(['snap refresh --no-wait lxd --revision=32455 --devmode']);
  });

  test('treats a change that only waits for a reboot as finished', () => {
    const root = onRevision('32455', '0');
    root.put('status', 'Wait\n');
    expect(runPostconditionCheck(root, REFRESH)).toBe('done');
  });

  test('waits for a change in progress, and starts no refresh if that change installs the revision', () => {
    const root = onRevision('30131', '2');
    root.put('end', '32455\n');
    expect(runPostconditionCheck(root, REFRESH)).toBe('cannot-tell');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done', values: { change: 'none' } });
    expect(listRefreshCalls(root)).toEqual([]);
  });

  test('retries if another change started first', () => {
    const root = onRevision('30131');
    root.put('busy', '');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(listRefreshCalls(root).length).toBe(2);
  });

  test('retries a failed change once and then fails', () => {
    const root = onRevision('30131');
    root.put('status', 'Error\n');
    expect(runStep(root, REFRESH)).toMatchObject({
      status: 'failed',
      values: { reason: 'change-failed', change: '8' },
    });
    expect(listRefreshCalls(root).length).toBe(2);
    expect(runPostconditionCheck(root, REFRESH)).toBe('not-done');
  });

  test('fails if snapd refuses the refresh', () => {
    const root = onRevision('30131');
    root.put('refuse', '');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'failed', values: { reason: 'snap-refresh', code: '1' } });
  });

  test.each([
    ['a session is open', 'error: snap "lxd" has running apps (lxc),\n       pids: 4711\n'],
    [
      'the snap store does not respond',
      'error: cannot refresh "lxd": persistent network\n       error: Post "https://x": EOF\n',
    ],
  ])('retries when %s', (_, refusal) => {
    const root = onRevision('30131');
    root.put('refusal', refusal);
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(listRefreshCalls(root).length).toBe(2);
  });

  test('keeps waiting on a change that hangs, as it does while LXD waits for other members', () => {
    const root = onRevision('30131', '900');
    expect(runStep(root, { ...REFRESH, waitS: 1 })).toMatchObject({ status: 'waiting' });
    expect(listRefreshCalls(root)).toEqual([]);
    expect(runPostconditionCheck(root, REFRESH)).toBe('cannot-tell');
  });

  test('never reverts the snap or changes its hold', () => {
    const root = onRevision('30131');
    runStep(root, REFRESH);
    expect(root.calls().filter((call) => /revert|hold/.test(call))).toEqual([]);
  });

  test.each(['', '0', '-1', '5.21.3', '1; reboot', '$(id)'])('rejects the revision %j', (revision) => {
    const root = onRevision('30131');
    expect(() => runStep(root, { kind: 'refresh', revision, waitS: 5 })).toThrow('invalid snap revision');
  });
});

describe('end-change step', () => {
  const END: StepParams = { kind: 'end-change', revision: '32455', waitS: 5 };
  /** A fake `systemctl` whose activation unit runs until it is stopped, which makes the snapd change fail. */
  const SYSTEMCTL = `#!/bin/sh
printf 'systemctl %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  show) if [ -e activating ]; then echo ActiveState=activating; else echo ActiveState=inactive; fi ;;
  stop) rm activating; echo 0 >change; echo Error >status ;;
esac
`;

  function withHangingChange(): FakeMemberRoot {
    const root = onRevision('30131', '900');
    root.standIn('systemctl', SYSTEMCTL);
    return root;
  }

  test('stops the activation unit once and waits until snapd is idle', () => {
    const root = withHangingChange();
    root.put('activating', '');
    expect(runPostconditionCheck(root, END)).toBe('not-done');
    expect(runStep(root, END)).toMatchObject({ status: 'done', values: { revision: '30131' } });
    const stops = root.calls().filter((call) => call.startsWith('systemctl stop'));
    expect(stops).toEqual(['systemctl stop snap.lxd.activate.service']);
    expect(runPostconditionCheck(root, END)).toBe('done');
    expect(runStep(root, END)).toMatchObject({ status: 'already' });
  });

  /**
   * Creates a member whose unit stays in `deactivating`, and whose snapd change stays open, until the daemon is killed.
   */
  function withUnstoppableDaemon(ready: string): FakeMemberRoot {
    const root = withHangingChange();
    root.put('activating', '');
    root.answer('curl.ready.code', ready);
    const show =
      'case "$*" in *activate*) if [ -e activating ]; then echo ActiveState=activating; else echo ActiveState=inactive; fi ;;';
    root.standIn(
      'systemctl',
      `#!/bin/sh
cd "$LOCKSTEP_ROOT"
case $1 in
  show) ${show} *) if [ -e activating ]; then echo ActiveState=active; else echo ActiveState=deactivating; fi ;; esac ;;
  stop) rm activating ;;
esac
`,
    );
    root.answer(
      'kill.sh',
      'rm -rf "$LOCKSTEP_ROOT/proc/$3"; echo 0 >"$LOCKSTEP_ROOT/change"; echo Error >"$LOCKSTEP_ROOT/status"\n',
    );
    return root;
  }

  test('kills a waiting LXD that has not stopped after several seconds', () => {
    const root = withUnstoppableDaemon('503');
    expect(runStep(root, { ...END, waitS: 25 })).toMatchObject({ status: 'done', values: { revision: '30131' } });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual(['kill -s KILL 4242']);
  });

  test('never kills an LXD that is online', () => {
    const root = withUnstoppableDaemon('200');
    expect(runStep(root, { ...END, waitS: 13 })).toMatchObject({ status: 'waiting' });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual([]);
  });

  test('leaves a change running if it has not reached activation', () => {
    const root = withHangingChange();
    expect(runStep(root, { ...END, waitS: 1 })).toMatchObject({
      status: 'waiting',
      values: { reason: 'change-in-progress', change: '8' },
    });
    expect(root.calls().filter((call) => call.startsWith('systemctl stop'))).toEqual([]);
  });
});

describe('ask-snapd step', () => {
  const SCOPE = '/user.slice/user-1000.slice/user@1000.service/app.slice/snap.lxd.lxc.6f1d0c0e.scope';

  function addSession(root: FakeMemberRoot, pid: number, path: string, cmdline: string): void {
    root.put(`proc/${pid}/cgroup`, `0::${path}\n`);
    root.put(`proc/${pid}/cmdline`, cmdline.replaceAll(' ', '\0'));
  }

  test('passes without changing anything if nothing blocks a refresh', () => {
    const root = onRevision('30131');
    addSession(root, 4800, '/system.slice/snap.lxd.daemon.service', 'lxd --logfile x');
    addSession(root, 4801, `/lxc.payload.c1${SCOPE}`, '/snap/lxd/1/bin/lxc exec c2 sh');
    expect(runStep(root, PREFLIGHT)).toMatchObject({ status: 'done' });
    expect(listRefreshCalls(root)).toEqual(['snap refresh --list']);
  });

  test('reports an open session by subcommand, PID and user, without its arguments', () => {
    const root = onRevision('30131');
    addSession(root, 4711, SCOPE, '/snap/lxd/30131/bin/lxc exec c1 -- mysql --password=secret');
    const result = runStep(root, PREFLIGHT);
    const values = { reason: 'session', command: 'exec', pid: '4711', user: userInfo().username };
    expect(result).toEqual({ kind: 'said', status: 'refused', values });
  });

  test.each([
    ['another change does not finish', '900', [], { reason: 'change-in-progress', change: '8' }],
    ['the snap store does not respond', 'none', ['no-store', 'no-store'], { reason: 'store' }],
  ])('refuses when %s', (_, change, files, values) => {
    const root = onRevision('30131', change);
    root.standIn('snap', SNAP.replace('rm no-store; ', ''));
    for (const file of files) root.put(file, '');
    expect(runStep(root, PREFLIGHT)).toMatchObject({ status: 'refused', values });
  });

  test('refuses if the process table cannot be searched for sessions', () => {
    const root = onRevision('30131');
    root.standIn('grep', '#!/bin/sh\nexit 124\n');
    expect(runStep(root, PREFLIGHT)).toMatchObject({ status: 'refused', values: { reason: 'processes' } });
  });

  test('waits for transient blockers to clear', () => {
    const root = onRevision('30131', '1');
    root.put('no-store', '');
    expect(runStep(root, { ...PREFLIGHT, waitS: 20 })).toMatchObject({ status: 'done' });
  });

  test('skips the checks if the member already has the revision', () => {
    const root = onRevision('32455');
    addSession(root, 4711, SCOPE, 'lxc monitor');
    expect(runStep(root, PREFLIGHT)).toMatchObject({ status: 'already' });
  });
});

describe('check-refreshed step', () => {
  test('passes if the revision is installed and LXD is not online', () => {
    const root = onRevision('32455');
    root.answer('curl.ready.code', '503');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'done' });
    expect(runPostconditionCheck(root, CHECK)).toBe('done');
  });

  test.each([
    ['LXD is online', '32455', 'none', 'serving'],
    ['another revision is installed', '30131', 'none', 'revision'],
    ['a snapd change is in progress', '32455', '9', 'change-in-progress'],
  ])('refuses when %s', (_, revision, change, reason) => {
    const root = onRevision(revision, change);
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason } });
    expect(runPostconditionCheck(root, CHECK)).toBe('not-done');
  });
});
