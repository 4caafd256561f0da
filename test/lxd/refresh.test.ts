import { userInfo } from 'node:os';
import { afterEach, describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step.ts';
import type { MemberRoot } from '../support/member-root.ts';
import { createStepMembers, lookAt, runStep } from '../support/step-members.ts';

const members = createStepMembers();

afterEach(() => {
  members.dispose();
});

/** snapd with a change that ends after some looks: state in files `rev`, `change` (looks left) and `end` (the revision afterwards). */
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
esac
`;

const REFRESH: StepParams = { kind: 'refresh', revision: '32455', waitS: 50 };
const MAY: StepParams = { kind: 'ask-snapd', revision: '32455', waitS: 1 };
const CHECK: StepParams = { kind: 'check-refreshed', revision: '32455' };

function onRevision(revision: string, change = 'none'): MemberRoot {
  const root = members.serving();
  root.standIn('snap', SNAP);
  root.put('rev', `${revision}\n`);
  root.put('end', `${revision}\n`);
  root.put('change', `${change}\n`);
  root.put('status', 'Done\n');
  root.put('notes', 'held\n');
  return root;
}

function refreshesOf(root: MemberRoot): readonly string[] {
  return root.calls().filter((call) => call.startsWith('snap refresh'));
}

describe('a refresh', () => {
  test('is asked for without waiting, and watched until snapd is done', () => {
    const root = onRevision('30131');
    expect(lookAt(root, REFRESH)).toBe('not-done');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done', values: { revision: '32455', change: '8' } });
    expect(refreshesOf(root)).toEqual(['snap refresh --no-wait lxd --revision=32455']);
    expect(lookAt(root, REFRESH)).toBe('done');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'already' });
    expect(refreshesOf(root).length).toBe(1);
  });

  test('of a snap in devmode asks for devmode again: snapd refuses it otherwise', () => {
    const root = onRevision('x1');
    root.put('notes', 'devmode,held\n');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(refreshesOf(root)).toEqual(['snap refresh --no-wait lxd --revision=32455 --devmode']);
  });

  test('does not wait for a change that is done and waits for a reboot', () => {
    const root = onRevision('32455', '0');
    root.put('status', 'Wait\n');
    expect(lookAt(root, REFRESH)).toBe('done');
  });

  test('waits for a change that is under way, and adds none when that one led there', () => {
    const root = onRevision('30131', '2');
    root.put('end', '32455\n');
    expect(lookAt(root, REFRESH)).toBe('cannot-tell');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done', values: { change: 'none' } });
    expect(refreshesOf(root)).toEqual([]);
  });

  test('is asked for again when another change came between', { tags: 'long' }, () => {
    const root = onRevision('30131');
    root.put('busy', '');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(refreshesOf(root).length).toBe(2);
  });

  test('whose change fails is asked for once more, and then is a failure', { tags: 'long' }, () => {
    const root = onRevision('30131');
    root.put('status', 'Error\n');
    expect(runStep(root, REFRESH)).toMatchObject({
      status: 'failed',
      values: { reason: 'change-failed', change: '8' },
    });
    expect(refreshesOf(root).length).toBe(2);
    expect(lookAt(root, REFRESH)).toBe('not-done');
  });

  test('that snapd refuses is a failure', () => {
    const root = onRevision('30131');
    root.put('refuse', '');
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'failed', values: { reason: 'snap-refresh', code: '1' } });
  });

  test.each([
    ['a session is open', 'error: snap "lxd" has running apps (lxc),\n       pids: 4711\n'],
    [
      'the store does not answer',
      'error: cannot refresh "lxd": persistent network\n       error: Post "https://x": EOF\n',
    ],
  ])('is asked for again where %s', (_, refusal) => {
    const root = onRevision('30131');
    root.put('refusal', refusal);
    expect(runStep(root, REFRESH)).toMatchObject({ status: 'done' });
    expect(refreshesOf(root).length).toBe(2);
  });

  test('that hangs, as it does while LXD waits for others, is waited for and left alone', () => {
    const root = onRevision('30131', '900');
    expect(runStep(root, { ...REFRESH, waitS: 1 })).toMatchObject({ status: 'waiting' });
    expect(refreshesOf(root)).toEqual([]);
    expect(lookAt(root, REFRESH)).toBe('cannot-tell');
  });

  test('never reverts, holds or releases', () => {
    const root = onRevision('30131');
    runStep(root, REFRESH);
    expect(root.calls().filter((call) => /revert|hold/.test(call))).toEqual([]);
  });

  test.each(['', '0', '-1', '5.21.3', '1; reboot', '$(id)'])('is never compiled for the revision %j', (revision) => {
    const root = onRevision('30131');
    expect(() => runStep(root, { kind: 'refresh', revision, waitS: 5 })).toThrow('not a snap revision');
  });
});

describe('a change that waits for LXD', () => {
  const END: StepParams = { kind: 'end-change', revision: '32455', waitS: 5 };
  /** The activation runs until somebody stops it; the change then ends in failure. */
  const SYSTEMCTL = `#!/bin/sh
printf 'systemctl %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  show) if [ -e activating ]; then echo ActiveState=activating; else echo ActiveState=inactive; fi ;;
  stop) rm activating; echo 0 >change; echo Error >status ;;
esac
`;

  function hanging(): MemberRoot {
    const root = onRevision('30131', '900');
    root.standIn('systemctl', SYSTEMCTL);
    return root;
  }

  test('is ended by stopping the activation, once, and waited for until snapd is at rest', () => {
    const root = hanging();
    root.put('activating', '');
    expect(lookAt(root, END)).toBe('not-done');
    expect(runStep(root, END)).toMatchObject({ status: 'done', values: { revision: '30131' } });
    const stops = root.calls().filter((call) => call.startsWith('systemctl stop'));
    expect(stops).toEqual(['systemctl stop snap.lxd.activate.service']);
    expect(lookAt(root, END)).toBe('done');
    expect(runStep(root, END)).toMatchObject({ status: 'already' });
  });

  /** The unit stops until its daemon is gone, and the change with it. */
  function deafWhileItStops(ready: string): MemberRoot {
    const root = hanging();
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

  test('is not held up by an LXD that is deaf while it waits: that is killed after some seconds', {
    tags: 'long',
  }, () => {
    const root = deafWhileItStops('503');
    expect(runStep(root, { ...END, waitS: 25 })).toMatchObject({ status: 'done', values: { revision: '30131' } });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual(['kill -s KILL 4242']);
  });

  test('never kills an LXD that serves', { tags: 'long' }, () => {
    const root = deafWhileItStops('200');
    expect(runStep(root, { ...END, waitS: 13 })).toMatchObject({ status: 'waiting' });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual([]);
  });

  test('that has not come to the activation is left to go on', () => {
    const root = hanging();
    expect(runStep(root, { ...END, waitS: 1 })).toMatchObject({
      status: 'waiting',
      values: { reason: 'change-in-progress', change: '8' },
    });
    expect(root.calls().filter((call) => call.startsWith('systemctl stop'))).toEqual([]);
  });
});

describe('whether a member may be refreshed', () => {
  const SCOPE = '/user.slice/user-1000.slice/user@1000.service/app.slice/snap.lxd.lxc.6f1d0c0e.scope';

  function session(root: MemberRoot, pid: number, path: string, cmdline: string): void {
    root.put(`proc/${pid}/cgroup`, `0::${path}\n`);
    root.put(`proc/${pid}/cmdline`, cmdline.replaceAll(' ', '\0'));
  }

  test('it may, where nobody is in the way; nothing is changed by the question', () => {
    const root = onRevision('30131');
    session(root, 4800, '/system.slice/snap.lxd.daemon.service', 'lxd --logfile x');
    session(root, 4801, `/lxc.payload.c1${SCOPE}`, '/snap/lxd/1/bin/lxc exec c2 sh');
    expect(runStep(root, MAY)).toMatchObject({ status: 'done' });
    expect(refreshesOf(root)).toEqual(['snap refresh --list']);
  });

  test('an open session is named by its verb, its process and its user, and by nothing that it says', () => {
    const root = onRevision('30131');
    session(root, 4711, SCOPE, '/snap/lxd/30131/bin/lxc exec c1 -- mysql --password=secret');
    const said = runStep(root, MAY);
    const values = { reason: 'session', command: 'exec', pid: '4711', user: userInfo().username };
    expect(said).toEqual({ kind: 'said', status: 'refused', values });
  });

  test.each([
    ['another change does not end', '900', [], { reason: 'change-in-progress', change: '8' }],
    ['the store does not answer', 'none', ['no-store', 'no-store'], { reason: 'store' }],
  ])('it may not while %s', (_, change, files, values) => {
    const root = onRevision('30131', change);
    root.standIn('snap', SNAP.replace('rm no-store; ', ''));
    for (const file of files) root.put(file, '');
    expect(runStep(root, MAY)).toMatchObject({ status: 'refused', values });
  });

  test('what is over in a moment is waited for', () => {
    const root = onRevision('30131', '1');
    root.put('no-store', '');
    expect(runStep(root, { ...MAY, waitS: 20 })).toMatchObject({ status: 'done' });
  });

  test('who has the revision already is not asked', () => {
    const root = onRevision('32455');
    session(root, 4711, SCOPE, 'lxc monitor');
    expect(runStep(root, MAY)).toMatchObject({ status: 'already' });
  });
});

describe('the check before a patch', () => {
  test('passes where the revision is in place and LXD does not serve', () => {
    const root = onRevision('32455');
    root.answer('curl.ready.code', '503');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'done' });
    expect(lookAt(root, CHECK)).toBe('done');
  });

  test.each([
    ['LXD serves', '32455', 'none', 'serving'],
    ['another revision is installed', '30131', 'none', 'revision'],
    ['snapd is at work', '32455', '9', 'change-in-progress'],
  ])('refuses when %s', (_, revision, change, reason) => {
    const root = onRevision(revision, change);
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason } });
    expect(lookAt(root, CHECK)).toBe('not-done');
  });
});
