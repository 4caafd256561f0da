/** Tests the upgrade steps on one member, against a fake snapd that keeps its state in files. */
import { createHash } from 'node:crypto';
import { afterEach, describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { extendCall } from '../../src/lxd/call.ts';
import { buildStepCall } from '../../src/lxd/compile.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { buildUpgradeTimerCall } from '../../src/lxd/lock.ts';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { buildUnstageCall } from '../../src/lxd/staging.ts';
import type { FakeMemberRoot } from '../support/member/member-root.ts';
import { createStepMembers, runPostconditionCheck, runStep } from '../support/member/step-members.ts';

const members = createStepMembers();
const UPGRADE = 'var/lib/lockstep/upgrade';
const TIMER = 'etc/systemd/system/lockstep-store.timer';
const NEW = 'the new snap';
const SHA256 = createHash('sha256').update(NEW).digest('hex');

afterEach(() => {
  members.dispose();
});

/**
 * A fake `snap` with its state in the files `rev`, `notes`, `channel` and `store`. An install takes two polls, and the
 * file `hangs` keeps the change open.
 */
const SNAP = `#!/bin/sh
printf 'snap %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  list) printf 'Name  Version  Rev  Tracking  Publisher  Notes\\nlxd  5.21.3-x  %s  %s  canonical  %s\\n' "$(cat rev)" "$(sed -E 's,^([^/]+/[^/]+/).+,\\1…,' channel)" "$(cat notes)" ;;
  info) [ ! -e no-info ] && echo "tracking: $(cat channel)" && { [ ! -e key ] || echo "cohort: $(cat key)"; } ;;
  refresh) case $2 in --hold) echo held >notes ;; --unhold) echo - >notes ;; esac ;;
  changes)
    left=$(cat change)
    [ "$left" = none ] && { echo 'error: no changes found' >&2; exit 1; }
    status=Doing
    if [ "$left" -gt 0 ]; then echo $((left - 1)) >change
    elif [ -e fails ]; then status=Error; rm fails
    else cat end >rev; [ -e hangs ] || status=Done; fi
    [ "$status" = Doing ] || echo none >change
    printf 'ID  Status  Spawn  Ready  Summary\\n8  %s  a  -  Install "lxd" snap from file\\n' "$status" ;;
  install)
    [ "$(cat change)" = none ] || { echo 'error: snap "lxd" has "install-snap" change in progress' >&2; exit 10; }
    [ -e refusal ] && { cat refusal >&2; rm refusal; exit 1; }
    echo 1 >change; echo held >notes; echo 8 ;;
  get) if [ -s store ]; then cat store; else echo 'error: snap "core" has no "store.access" configuration option' >&2; exit 1; fi ;;
  set) echo offline >store ;;
  unset) rm -f store ;;
  switch) case $3 in --channel=*) echo "\${3#--channel=}" >channel ;; *) echo in-cohort,held >notes ;; esac ;;
esac
`;

const SYSTEMCTL = `#!/bin/sh
printf 'systemctl %s\\n' "$*" >>"$LOCKSTEP_ROOT/calls"
cd "$LOCKSTEP_ROOT"
case $1 in
  show) echo ActiveState=active ;;
  stop) [ "$2" = lockstep-store.timer ] && [ -e timer ] || exit 5; rm timer ;;
  start) [ "$2" != lockstep-store.timer ] || { [ ! -e no-timer ] && : >timer; } ;;
  is-active) [ -e timer ] || exit 4 ;;
esac
`;

/** A fake `date` that advances by one second on each call. */
const FAST_DATE = `#!/bin/sh
now=$(cat "$LOCKSTEP_ROOT/now" 2>/dev/null || PATH=/usr/bin:/bin date +%s)
echo $((now + 1)) >"$LOCKSTEP_ROOT/now"
echo "$now"
`;

const CHECK: StepParams = { kind: 'check-staged', revision: '33000', sha256: SHA256, waitS: 1 };
const PREPARE: StepParams = { kind: 'prepare-upgrade', member: 'm1', revision: '33000' };
const INSTALL: StepParams = { kind: 'install-staged', revision: '33000', waitS: 20 };
const VERIFY: StepParams = { kind: 'check-upgraded', revision: '33000', waitS: 10 };
const CLEAN_UP: StepParams = { kind: 'tidy-upgrade', revision: '33000', waitS: 1 };

/**
 * Sets the result of the query for how many rows in the nodes table are behind the others. `null` makes the query fail.
 */
function setRowsBehind(root: FakeMemberRoot, rows: number | null): void {
  const response = rows === null ? 'exit 28' : `echo '{"metadata":{"Results":[{"rows":[[${rows}]]}]}}'`;
  const ready = 'cat "$LOCKSTEP_ROOT/answers/curl.ready.code" 2>/dev/null || printf 200';
  root.standIn('curl', `#!/bin/sh\ncase "$*" in *'FROM nodes'*) ${response} ;; *) ${ready} ;; esac\n`);
}

function createStagedMember(): FakeMemberRoot {
  const root = members.serving();
  root.standIn('snap', SNAP);
  root.standIn('systemctl', SYSTEMCTL);
  setRowsBehind(root, 0);
  root.put('rev', '30131\n');
  root.put('end', '33000\n');
  root.put('change', 'none\n');
  root.put('notes', 'in-cohort,held\n');
  root.put('channel', '5.21/stable\n');
  root.put('var/lib/snapd/snaps/lxd_30131.snap', 'the old snap');
  root.put(`${UPGRADE}/lxd_33000.snap`, NEW);
  root.put(`${UPGRADE}/lxd_33000.assert`, 'assertions');
  root.put(`${UPGRADE}/staged`, 'revision=33000\n');
  return root;
}

const callsContaining = (root: FakeMemberRoot, fragment: string) =>
  root.calls().filter((call) => call.includes(fragment));

describe('check-staged step', () => {
  test('passes without changing anything if the approved file is staged and snapd is idle', () => {
    const root = createStagedMember();
    expect(runStep(root, CHECK)).toMatchObject({ status: 'done' });
    expect(callsContaining(root, 'snap install')).toEqual([]);
  });

  test('refuses a different file, a change in progress and an open session, each with its own reason', () => {
    const root = createStagedMember();
    root.put('change', '90\n');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason: 'change-in-progress' } });
    root.put('change', 'none\n');
    root.put('proc/77/cgroup', '0::/user.slice/snap.lxd.lxc-1.scope\n');
    root.put('proc/77/cmdline', 'lxc\0exec\0web\0');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason: 'session', command: 'exec' } });
    root.put(`${UPGRADE}/lxd_33000.snap`, 'something else');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason: 'other-file' } });
  });

  test('rejects an invalid hash', () => {
    expect(() => runStep(createStagedMember(), { ...CHECK, sha256: '$(id)' })).toThrow('invalid SHA-256 hash');
  });
});

describe('prepare-upgrade step', () => {
  test('saves the previous snap file and blocks snap store access with a timer, idempotently', () => {
    const root = createStagedMember();
    expect(runPostconditionCheck(root, PREPARE)).toBe('not-done');
    expect(runStep(root, PREPARE)).toMatchObject({ status: 'done', values: { store: 'ours' } });
    expect(root.read('store')).toBe('offline\n');
    expect(root.has('timer')).toBe(true);
    expect(root.read(`${UPGRADE}/lxd_30131.snap`)).toBe('the old snap');
    expect(runPostconditionCheck(root, PREPARE)).toBe('done');
    expect(runStep(root, PREPARE)).toMatchObject({ status: 'done', values: { store: 'ours' } });
    expect(root.read(`${UPGRADE}/prepared`)).toMatch(/^store=ours\nchannel=5.21\/stable\ncohort=\+\nhold=yes\n/);
  });

  test('leaves snap store access blocked, even after cleanup, if it was blocked externally', () => {
    const root = createStagedMember();
    root.put('store', 'offline\n');
    expect(runStep(root, PREPARE)).toMatchObject({ values: { store: 'closed' } });
    expect(root.has(TIMER)).toBe(false);
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done' });
    expect(root.read('store')).toBe('offline\n');
  });

  test('switches the channel, and cleanup restores it if the new LXD was not installed', () => {
    const root = createStagedMember();
    runStep(root, { ...PREPARE, channel: '6/stable' });
    expect(root.read('channel')).toBe('6/stable\n');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done' });
    expect(root.read('channel')).toBe('5.21/stable\n');
    expect(root.has('store') || root.has('timer') || root.has(UPGRADE)).toBe(false);
    expect(() => runStep(root, { ...PREPARE, channel: "x'; id" })).toThrow('invalid snap channel');
  });
});

describe('install-staged step', () => {
  test('installs once and finishes when LXD responds, even if the snapd change is still open', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('hangs', '');
    expect(runPostconditionCheck(root, INSTALL)).toBe('not-done');
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'done', values: { revision: '33000', change: '8' } });
    expect(runPostconditionCheck(root, INSTALL)).toBe('done');
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'already' });
    expect(callsContaining(root, 'snap install').length).toBe(1);
  });

  test('blocks snap store access again if the timer has unblocked it', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.remove('store');
    root.remove('timer');
    runStep(root, INSTALL);
    expect(root.read('store')).toBe('offline\n');
  });

  test('retries after a failed change and after an open session', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('fails', '');
    root.put('refusal', 'error: cannot install snap file: snap "lxd" has running apps (lxc),\n       pids: 2554\n');
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'done' });
    expect(callsContaining(root, 'snap install').length).toBe(3);
  });

  test('with settles, waits for snapd to be idle instead of for LXD to respond', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('hangs', '');
    runStep(root, INSTALL);
    const settling = { ...INSTALL, settles: true, waitS: 1 };
    expect(runStep(root, settling)).toMatchObject({ status: 'waiting', values: { reason: 'not-there' } });
    expect(runPostconditionCheck(root, settling)).toBe('cannot-tell');
    root.remove('hangs');
    root.remove('proc/4242');
    expect(runPostconditionCheck(root, settling)).toBe('done');
    expect(runPostconditionCheck(root, INSTALL)).toBe('cannot-tell');
  });

  test('refuses to install without preparation or without signatures', () => {
    const root = createStagedMember();
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'refused', values: { reason: 'not-prepared' } });
    runStep(root, PREPARE);
    root.put('refusal', 'error: cannot find signatures with metadata for snap/component\n');
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'refused', values: { reason: 'no-signature' } });
    expect(callsContaining(root, 'dangerous')).toEqual([]);
  });
});

describe('check-upgraded step', () => {
  test('passes if LXD stays up, and says when it was ready unless it waits for the others', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    runStep(root, INSTALL);
    root.standIn('date', FAST_DATE);
    root.put('proc/uptime', '812.34 5.00\n');
    expect(runStep(root, VERIFY)).toMatchObject({ status: 'done', values: { 'ready-at': '812.34' } });
    root.answer('curl.ready.code', '503');
    expect(runStep(root, VERIFY)).toMatchObject({
      status: 'done',
      values: expect.not.objectContaining({ 'ready-at': '812.34' }),
    });
  });

  test('needs no time of stability once this process has logged that it waits for the others', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    runStep(root, INSTALL);
    root.standIn('date', FAST_DATE);
    root.answer('curl.ready.code', '503');
    const tooShort = { ...VERIFY, waitS: 2 };
    expect(runStep(root, tooShort)).toMatchObject({ status: 'failed', values: { reason: 'not-steady' } });
    const line = 'level=warning msg="Wait for other cluster members to align their versions, cluster not started yet"';
    root.standIn('journalctl', `#!/bin/sh\ncase "$*" in *--since*) echo '${line}' ;; esac\n`);
    expect(runStep(root, tooShort)).toMatchObject({ status: 'done' });
  });
});

describe('tidy-upgrade step', () => {
  test('unblocks snap store access, restores the cohort and removes all upgrade files', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    runStep(root, INSTALL);
    root.put('change', 'none\n');
    expect(runPostconditionCheck(root, CLEAN_UP)).toBe('not-done');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done' });
    expect(root.read('notes')).toBe('in-cohort,held\n');
    expect(root.has('store') || root.has('timer') || root.has(UPGRADE)).toBe(false);
    expect(runPostconditionCheck(root, CLEAN_UP)).toBe('done');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'already' });
  });

  test('runs only once when sent twice concurrently', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('tidy', buildCallScript(buildStepCall({ call: { ...CLEAN_UP, waitS: 30 }, timeoutMs: 60_000 })));
    const { stdout } = root.run('sh "$LOCKSTEP_ROOT/tidy" & sh "$LOCKSTEP_ROOT/tidy"; wait');
    expect(
      stdout
        .toString()
        .match(/\b(done|already)\b/g)
        ?.toSorted(),
    ).toEqual(['already', 'done']);
    expect(root.calls().filter((call) => call.startsWith('snap unset'))).toHaveLength(1);
  });

  test('keeps snap store access blocked without a timer if another member is newer, because LXD would refresh itself immediately', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    setRowsBehind(root, 2);
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done' });
    expect([root.read('store'), root.has('timer'), root.has(UPGRADE)]).toEqual(['offline\n', false, false]);
    root.put(`${UPGRADE}/lxd_33000.snap`, NEW);
    expect(runStep(root, PREPARE)).toMatchObject({ values: { store: 'ours' } });
  });

  test('does not wait for a change that hangs on a waiting LXD, and keeps snap store access blocked', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('change', '900\n');
    root.answer('curl.ready.code', '503');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done', values: { store: 'closed' } });
    expect([root.read('store'), root.has('timer')]).toEqual(['offline\n', false]);
  });

  test('keeps snap store access blocked if the rows cannot be read', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    setRowsBehind(root, null);
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done', values: { store: 'closed' } });
    expect([root.read('store'), root.has('timer')]).toEqual(['offline\n', false]);
  });

  test('keeps snap store access blocked on request, even if the rows are equal', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    const call = extendCall(buildStepCall({ call: CLEAN_UP, timeoutMs: 60_000 }), { 'keep-store-blocked': 'yes' });
    expect(root.call(call).code).toBe(0);
    expect([root.read('store'), root.has('timer'), root.has(UPGRADE)]).toEqual(['offline\n', false, false]);
  });
});

describe('failing closed on command errors', () => {
  test('keeps snap store access blocked if the timer cannot be started', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.put('no-timer', '');
    expect(runStep(root, INSTALL)).toMatchObject({ status: 'failed', values: { reason: 'store' } });
    expect(root.read('store')).toBe('offline\n');
  });

  test('fails if the owner of a snap store block cannot be determined', () => {
    const root = createStagedMember();
    root.put('store', 'offline\n');
    root.standIn('systemctl', '#!/bin/sh\nexit 1\n');
    expect(runStep(root, PREPARE)).toMatchObject({ status: 'failed', values: { reason: 'systemctl' } });
  });

  test('fails the check of the new LXD with a result line if systemd never answers', () => {
    const root = createStagedMember();
    root.standIn('systemctl', '#!/bin/sh\nexit 1\n');
    root.standIn('date', FAST_DATE);
    expect(runStep(root, VERIFY)).toMatchObject({
      status: 'failed',
      values: { reason: 'not-steady', state: 'unknown' },
    });
  });

  test('refuses the upgrade if sessions cannot be listed', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.standIn('grep', '#!/bin/sh\nexit 124\n');
    expect(runStep(root, CHECK)).toMatchObject({ status: 'refused', values: { reason: 'processes' } });
    expect(callsContaining(root, 'snap install')).toEqual([]);
  });
});

describe('timer that unblocks snap store access', () => {
  test('has a fixed deadline, does not start at boot, and is removed with the block', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    expect(root.read(TIMER)).toMatch(/^OnCalendar=\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC$/m);
    expect(callsContaining(root, 'systemctl enable')).toEqual([]);
    runStep(root, CLEAN_UP);
    expect([TIMER, TIMER.replace('.timer', '.service')].filter((name) => root.has(name))).toEqual([]);
  });

  test('runs a service that unblocks access and removes both units', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    const service = TIMER.replace('.timer', '.service');
    expect(root.run(/^ExecStart=(.*)$/m.exec(root.read(service))[1]).code).toBe(0);
    expect(['store', TIMER, service].filter((name) => root.has(name))).toEqual([]);
  });

  function setTimer(root: FakeMemberRoot, action: 'restart' | 'stop') {
    const { stdout, code } = root.call(buildUpgradeTimerCall({ installation: 'ops', run: 'r123abc' }, action));
    return parseStepResult('upgrade-timer', stdout, code).status;
  }

  test('can be stopped without a lock, and a restart also blocks access again', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    expect([setTimer(root, 'stop'), root.has('timer'), root.read('store')]).toEqual(['done', false, 'offline\n']);
    root.remove('store');
    expect([setTimer(root, 'restart'), root.has('timer'), root.read('store')]).toEqual(['done', true, 'offline\n']);
  });

  test("is not started after the cleanup or for an operator's block", () => {
    const [tidied, blocked] = [createStagedMember(), createStagedMember()];
    runStep(tidied, PREPARE);
    runStep(tidied, CLEAN_UP);
    blocked.put('store', 'offline\n');
    runStep(blocked, PREPARE);
    for (const root of [tidied, blocked]) setTimer(root, 'restart');
    expect([tidied.has('timer'), tidied.has('store'), blocked.has('timer')]).toEqual([false, false, false]);
  });

  test('is left alone while another run holds the lock', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    const until = Math.floor(Date.now() / 1000) + 600;
    root.put('var/snap/lxd/common/lockstep/marker', `lockstep-marker 1 ops r456def ${until} 1 ada\n`);
    expect([setTimer(root, 'stop'), root.has('timer')]).toEqual(['already', true]);
  });

  test('is reported if it cannot be stopped', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    root.standIn('systemctl', '#!/bin/sh\nexit 1\n');
    expect(setTimer(root, 'stop')).toBe('failed');
  });

  test('is stopped when the files of a run that did not clean up are removed', () => {
    const root = createStagedMember();
    runStep(root, PREPARE);
    expect(root.call(buildUnstageCall('upgrade')).code).toBe(0);
    expect([root.read('store'), root.has('timer')]).toEqual(['offline\n', false]);
  });

  test('marks the block as ours even while the timer is inactive', () => {
    const root = createStagedMember();
    root.put('store', 'offline\n');
    root.put(TIMER, '');
    expect(runStep(root, PREPARE)).toMatchObject({ values: { store: 'ours' } });
  });
});

describe('channel, cohort and hold after an abort', () => {
  const BRANCH = '5.21/stable/ubuntu-24.04\n';
  const switched = (files = {}) => {
    const root = createStagedMember();
    for (const [name, content] of Object.entries({ channel: BRANCH, ...files })) root.put(name, content);
    runStep(root, { ...PREPARE, channel: '6/stable' });
    return root;
  };

  test('restores the channel with its branch, which snap list does not show', () => {
    const root = switched();
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done', values: {} });
    expect(root.read('channel')).toBe(BRANCH);
  });

  test('restores track and risk if the branch cannot be read, and reports the lost branch', () => {
    const root = switched({ 'no-info': '' });
    expect(runStep(root, CLEAN_UP)).toMatchObject({ values: { branch: 'lost' } });
    expect(root.read('channel')).toBe('5.21/stable\n');
  });

  test('fails and keeps the saved settings if the channel cannot be restored', () => {
    const root = switched();
    root.put('change', '900\n');
    root.answer('curl.ready.code', '503');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'failed', values: { reason: 'channel-not-restored' } });
    expect(root.has(`${UPGRADE}/prepared`)).toBe(true);
  });

  test("releases the run's hold on a member without the new LXD and keeps it on an upgraded member", () => {
    const notesAfter = (revision) => {
      const root = switched({ notes: '-\n' });
      runStep(root, { kind: 'hold-refreshes' });
      root.put('rev', revision);
      runStep(root, CLEAN_UP);
      return root.read('notes');
    };
    expect([notesAfter('30131\n'), notesAfter('33000\n')]).toEqual(['-\n', 'held\n']);
  });

  test("restores a waiting member's cohort key once its snapd change has finished", () => {
    const root = switched({ key: 'MSBz+a/1=\n' });
    root.put('hangs', '');
    runStep(root, INSTALL);
    root.answer('curl.ready.code', '503');
    expect(runStep(root, CLEAN_UP)).toMatchObject({ status: 'done', values: { cohort: 'left' } });
    expect(root.call(buildUnstageCall('upgrade')).stdout.toString()).toContain('status=waiting');
    root.put('change', 'none\n');
    expect(root.call(buildUnstageCall('upgrade')).stdout.toString()).toContain('status=already');
    expect(callsContaining(root, '--cohort')).toEqual(['snap switch lxd --cohort=MSBz+a/1=']);
    expect(root.has('var/lib/lockstep/cohort')).toBe(false);
  });
});

describe('storage pools and networks', () => {
  const RESOURCES = { kind: 'check-resources', member: 'm1', waitS: 1 };
  const API = `#!/bin/sh
cd "$LOCKSTEP_ROOT"
for url; do :; done
name=\${url##*/}
case $name in
  ready) printf 200 ;;
  storage-pools) echo '{"metadata":["/1.0/storage-pools/local","/1.0/storage-pools/ceph"]}' ;;
  networks) echo '{"metadata":["/1.0/networks/br1"]}' ;;
  *'?target='*)
    [ -e "fails-\${name%\\?*}" ] && { echo 'curl: (22) The requested URL returned error: 500'; exit 22; }
    if [ -e "down-\${name%\\?*}" ]; then status=Unavailable; else status=Created; fi
    printf '{"status":"Success","metadata":{"status":"%s"}}' "$status" ;;
esac
`;

  test.each([
    [[], [], { status: 'done' }],
    [['down-ceph'], [], { status: 'done' }],
    [['down-ceph'], ['down-br1'], { status: 'failed', values: { reason: 'unavailable', resources: 'network:br1' } }],
    [[], ['fails-local', 'down-ceph'], { status: 'failed', values: { resources: 'pool:local,pool:ceph' } }],
  ])('compares the faults %j before the upgrade with the additional faults %j after it', (before, after, result) => {
    const root = createStagedMember();
    root.standIn('curl', API);
    for (const name of before) root.put(name, '');
    runStep(root, PREPARE);
    for (const name of after) root.put(name, '');
    root.standIn('sleep', '#!/bin/sh\n');
    expect(runStep(root, RESOURCES)).toMatchObject(result);
  });

  test('URL-encodes the member name', () => {
    const root = createStagedMember();
    root.standIn('curl', API.replace('name=', 'echo "$url" >>urls\nname='));
    expect(runStep(root, { ...RESOURCES, member: "a b'$(id)*ü" })).toMatchObject({ status: 'done' });
    expect(root.read('urls')).toContain('http://lxd/1.0/networks/br1?target=a%20b%27%24%28id%29%2a%C3%BC\n');
  });
});
