import { afterEach, describe, expect, test } from 'vitest';
import { buildCheckCall } from '../../src/lxd/compile.ts';
import { SNAP_COMMON_DIR, type FakeMemberRoot } from '../support/member/member-root.ts';
import {
  createStepMembers,
  describeEachPackaging,
  runPostconditionCheck,
  runStep,
} from '../support/member/step-members.ts';

/** A fake `kill` handler: SIGTERM or SIGKILL ends the daemon and makes the unit inactive. */
const EXIT_ON_SIGNAL = `case "$1 $2" in "-s TERM"|"-s KILL") rm -rf "$LOCKSTEP_ROOT/proc/$3"; echo "ActiveState=inactive" >"$LOCKSTEP_ROOT/answers/systemctl.show"; [ "$2" = TERM ] && echo shutdown >"$LOCKSTEP_ROOT/${SNAP_COMMON_DIR}/state" ;; esac\n`;

const START = 'systemctl start --no-block';
const SNAP_UNITS = ['snap.lxd.daemon.unix.socket', 'snap.lxd.user-daemon.unix.socket', 'snap.lxd.daemon.service'];

/** Lists the calls that change a unit or signal a process. */
function listActions(root: FakeMemberRoot): readonly string[] {
  return root.calls().filter((call) => !/^(curl|systemctl show)/.test(call));
}

describeEachPackaging(({ pkg, members, commonDir }) => {
  describe('stopping the daemon', () => {
    const [STOP_SOCKETS, TERMINATE] = pkg.hasSnapd
      ? [
          'systemctl stop snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket snap.lxd.user-daemon.service',
          'kill -s TERM 4242',
        ]
      : [
          'systemctl stop --job-mode=ignore-requirements incus.socket incus-user.socket incus-user.service',
          'systemctl stop --no-block incus.service',
        ];

    test('stops socket activation and then sends SIGTERM to an online daemon', () => {
      const root = members.serving();
      if (pkg.hasSnapd) root.answer('kill.sh', EXIT_ON_SIGNAL);
      expect(runStep(root, { kind: 'stop-serving', waitS: 5 })).toMatchObject({
        status: 'done',
        values: { pid: '4242', lxcfs: '4100' },
      });
      expect(listActions(root)).toEqual([STOP_SOCKETS, TERMINATE]);
      expect(runStep(root, { kind: 'stop-serving', waitS: 5 })).toMatchObject({ status: 'already' });
      expect(runPostconditionCheck(root, { kind: 'stop-serving', waitS: 5 })).toBe('done');
    });

    test('counts a member that was already down as stopped only once its sockets are inactive', () => {
      const root = members.stopped();
      members.setUnits(root, 'inactive', 'active');
      expect(runPostconditionCheck(root, { kind: 'stop-not-ready' })).toBe('not-done');
      expect(runPostconditionCheck(root, { kind: 'stop-plain', waitS: 5 })).toBe('done');
      members.setUnits(root, 'inactive');
      expect(runPostconditionCheck(root, { kind: 'stop-not-ready' })).toBe('done');
      root.answer('systemctl.show.sh', 'case $2 in *.socket) exit 1 ;; esac\n');
      expect(runPostconditionCheck(root, { kind: 'stop-not-ready' })).toBe('cannot-tell');
    });

    test('waits for a daemon that does not exit, without killing it or signaling it again on retry', () => {
      const root = members.serving();
      root.put('hangs-on-exit', '');
      expect(runStep(root, { kind: 'stop-serving', waitS: 1 })).toMatchObject({ status: 'waiting' });
      expect(runPostconditionCheck(root, { kind: 'stop-serving', waitS: 1 })).toBe('cannot-tell');
      expect(runStep(root, { kind: 'stop-serving', waitS: 1 })).toMatchObject({ status: 'waiting' });
      expect(listActions(root)).toEqual([STOP_SOCKETS, TERMINATE]);
    });

    test('never sends SIGTERM to a daemon that is not ready', () => {
      const root = members.serving();
      root.answer('curl.ready.code', '503');
      expect(runStep(root, { kind: 'stop-serving', waitS: 5 })).toMatchObject({
        status: 'refused',
        values: { reason: 'not-ready' },
      });
      expect(root.calls().filter((call) => /^(kill|systemctl stop)/.test(call))).toEqual([]);
    });

    test('does not kill a responsive daemon because of a stale suspension record', () => {
      const root = members.serving();
      members.setUnits(root, 'inactive');
      root.put(`${commonDir}/lockstep/standing`, '4242\n');
      expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
        status: 'refused',
        values: { reason: 'orphan-daemon' },
      });
      expect(root.calls().some((call) => call.startsWith('kill'))).toBe(false);
    });

    test('refuses stop-not-ready if the daemon is online', () => {
      const root = members.serving();
      expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
        status: 'refused',
        values: { reason: 'serving' },
      });
      expect(listActions(root)).toEqual([]);
    });

    test('never signals a process that is not the daemon', () => {
      const root = members.serving();
      root.link('proc/4242/exe', '/usr/bin/sleep');
      expect(runStep(root, { kind: 'stop-serving', waitS: 1 })).toMatchObject({
        status: 'refused',
        values: { reason: 'pid' },
      });
      expect(listActions(root)).toEqual([]);
    });

    test('fails if LXCFS died during the stop', () => {
      const root = members.serving();
      if (pkg.hasSnapd) root.answer('kill.sh', EXIT_ON_SIGNAL);
      root.answer('systemctl.stop.sh', 'rm -rf "$LOCKSTEP_ROOT/proc/4100"\n');
      expect(runStep(root, { kind: 'stop-serving', waitS: 5 })).toMatchObject({
        status: 'failed',
        values: { reason: 'lxcfs', before: '4100', after: 'none' },
      });
    });

    test('detects an orphaned daemon while the unit is inactive', () => {
      const root = members.serving();
      members.setUnits(root, 'inactive');
      expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
        status: 'refused',
        values: { reason: 'orphan-daemon' },
      });
    });
  });

  describe('starting the daemon', () => {
    const UNITS = pkg.hasSnapd
      ? SNAP_UNITS
      : ['incus.socket', 'incus-user.socket', 'incus.service', 'incus-startup.service'];
    const ON_START = pkg.hasSnapd
      ? `case "$*" in *snap.lxd.daemon.service) echo "ActiveState=active" >"$LOCKSTEP_ROOT/answers/systemctl.show" ;; esac\n`
      : '';

    test('runs reset-failed and retries if the unit has failed', () => {
      const root = members.stopped();
      members.setUnits(root, 'failed');
      root.answer('systemctl.reset-failed.sh', ': >"$LOCKSTEP_ROOT/forgotten"\n');
      root.answer(
        'systemctl.start.sh',
        `[ -e "$LOCKSTEP_ROOT/forgotten" ] || exit 0\n${ON_START.replace('=active', '=activating')}`,
      );
      expect(runStep(root, { kind: 'start' })).toMatchObject({ status: 'done' });
      expect(root.calls().filter((call) => /^systemctl (start|reset)/.test(call))).toEqual([
        `${START} ${UNITS.join(' ')}`,
        `systemctl reset-failed ${pkg.service}`,
        `${START} ${UNITS.join(' ')}`,
      ]);
    });

    test("gives only the snap's socket for unprivileged users its configured group", () => {
      const root = members.stopped();
      root.answer('systemctl.start.sh', ON_START);
      root.standIn('chgrp', '#!/bin/sh\necho "chgrp $*" >>"$LOCKSTEP_ROOT/calls"\n');
      root.put(`${commonDir}/lxd-user/unix.socket`, '');
      root.put(`${commonDir}/config`, 'daemon_group=lxd\ndaemon_user_group=users\n');
      expect(runStep(root, { kind: 'start' })).toMatchObject({ status: 'done' });
      expect(root.calls().filter((call) => call.startsWith('chgrp'))).toEqual(
        pkg.hasSnapd ? [`chgrp -h -- users ${root.at(`${commonDir}/lxd-user/unix.socket`)}`] : [],
      );
    });

    test('fails immediately if systemd refuses the start', () => {
      const root = members.stopped();
      root.answer('systemctl.start.sh', 'exit 1\n');
      expect(runStep(root, { kind: 'start' })).toMatchObject({
        status: 'failed',
        values: { reason: 'systemctl-start' },
      });
    });

    test('starts both sockets and the service without blocking', () => {
      const root = members.stopped();
      root.answer('systemctl.start.sh', ON_START);
      expect(runPostconditionCheck(root, { kind: 'start' })).toBe('not-done');
      expect(runStep(root, { kind: 'start' })).toMatchObject({ status: 'done' });
      expect(root.calls().filter((call) => call.startsWith('systemctl start'))).toEqual([
        `${START} ${UNITS.join(' ')}`,
      ]);
      expect(runStep(root, { kind: 'start' })).toMatchObject({ status: 'done' });
      expect(runPostconditionCheck(root, { kind: 'start' })).toBe('done');
      expect(runStep(root, { kind: 'await-ready', waitS: 1 })).toMatchObject({ status: 'done' });
    });

    test.each([
      ['at once', 500, 'no'],
      ['after holding the request', 4000, 'yes'],
    ])('reports how long ago the API answered %s', (_, tickMs, waited) => {
      const root = members.serving();
      // The fake nanosecond clock advances by one tick per reading.
      root.standIn(
        'date',
        `#!/bin/sh
[ "$1" = +%s%N ] || exec /bin/date "$@"
echo tick >>"$LOCKSTEP_ROOT/clock"
echo $(($(grep -c tick "$LOCKSTEP_ROOT/clock") * ${tickMs}000000))
`,
      );
      expect(runStep(root, { kind: 'await-ready', waitS: 30, timed: true })).toMatchObject({
        status: 'done',
        values: { 'answered-ms-ago': String(tickMs), waited },
      });
    });

    test('reports when the daemon was ready, and the instances that users were starting', () => {
      const root = members.serving();
      const about = (description: string, name: string) => ({
        description,
        resources: { instances: [`/1.0/instances/${name}?project=shop`] },
      });
      const metadata = {
        running: [about('Restarting instance', 'web1'), about('Executing command', 'db1')],
        success: [
          { description: 'Starting instance', resources: null, metadata: { entity_url: '/1.0/instances/ci-7' } },
        ],
      };
      root.standIn(
        'curl',
        `#!/bin/sh\ncase "$*" in *operations*) echo '${JSON.stringify({ metadata })}' ;; *) printf 200 ;; esac\n`,
      );
      root.put('proc/uptime', '812.34 5.00\n');
      expect(runStep(root, { kind: 'await-ready', waitS: 1 }).values).toEqual({
        'ready-at': '812.34',
        requested: 'web1,ci-7',
      });
    });

    test('keeps waiting if systemd does not answer the first poll', () => {
      const root = members.serving();
      root.answer('systemctl.show.sh', '[ -e "$LOCKSTEP_ROOT/polled" ] || { : >"$LOCKSTEP_ROOT/polled"; exit 124; }\n');
      expect(runStep(root, { kind: 'await-ready', waitS: 30 })).toMatchObject({ status: 'done' });
    });

    test('reports an unknown state if systemd never answers', () => {
      const root = members.serving();
      const call = { kind: 'await-ready', waitS: 1 } as const;
      root.answer('systemctl.show.sh', 'exit 124\n');
      expect(runStep(root, call)).toMatchObject({
        status: 'waiting',
        values: { reason: 'not-ready', state: 'unknown' },
      });
      expect(root.call(buildCheckCall({ call })).stdout.toString()).toBe(
        'lockstep-result await-ready status=unknown reason=systemctl\n',
      );
    });

    test('keeps waiting for a member that is not ready in time', () => {
      const root = members.serving();
      root.answer('curl.ready.code', '503');
      expect(runStep(root, { kind: 'await-ready', waitS: 1 })).toMatchObject({ status: 'waiting' });
      expect(runPostconditionCheck(root, { kind: 'await-ready', waitS: 1 })).toBe('not-done');
    });

    test('stops waiting after two consecutive "version is behind" failures, which show that the patch had no effect', () => {
      const root = members.serving();
      root.answer('curl.ready.code', '503');
      const behind =
        "Error: Failed to initialize global database: failed to ensure schema: this node's version is behind\n";
      root.answer('journalctl.-u', `=> Starting LXD\n${behind}`);
      expect(runStep(root, { kind: 'await-ready', waitS: 6 }).values).toMatchObject({ reason: 'not-ready' });
      root.answer('journalctl.-u', `=> Starting LXD\n${behind}=> Starting LXD\n${behind}`);
      expect(runStep(root, { kind: 'await-ready', waitS: 60 }).values).toMatchObject({ reason: 'still-behind' });
    });
  });
});

describe("the snap's stop script and units", () => {
  const members = createStepMembers();
  afterEach(() => members.dispose());

  test('stops a non-ready daemon by writing "crashed" to the state file, stopping the unit and then killing the process', () => {
    const root = members.serving();
    root.answer('curl.ready.code', '503');
    root.answer('kill.sh', EXIT_ON_SIGNAL);
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
      status: 'done',
      values: { killed: '1', lxcfs: '4100' },
    });
    expect(root.read(`${SNAP_COMMON_DIR}/state`)).toBe('crashed\n');
    expect(
      root
        .calls()
        .filter((call) => /^(kill|systemctl stop)/.test(call))
        .slice(-3),
    ).toEqual(['kill -s STOP 4242', 'systemctl stop snap.lxd.daemon.service', 'kill -s KILL 4242']);
  });

  test('retries on the next daemon if the first one exited before SIGSTOP', () => {
    const root = members.serving();
    root.answer('curl.ready.code', '503');
    const successor = `if [ "$1 $2 $3" = "-s STOP 4242" ] && [ ! -e "$LOCKSTEP_ROOT/turned" ]; then : >"$LOCKSTEP_ROOT/turned"; echo shutdown >"$LOCKSTEP_ROOT/${SNAP_COMMON_DIR}/state"; fi
[ "$2" = CONT ] && : >"$LOCKSTEP_ROOT/${SNAP_COMMON_DIR}/state"\n`;
    root.answer('kill.sh', `${successor}${EXIT_ON_SIGNAL}`);
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status: 'done', values: { killed: '1' } });
    expect(
      root
        .calls()
        .filter((call) => /^(kill|systemctl stop snap.lxd.daemon.service)/.test(call))
        .map((call) => call.split(' ').slice(0, 3).join(' ')),
    ).toEqual([
      'kill -s STOP',
      'kill -s CONT',
      'kill -s STOP',
      'systemctl stop snap.lxd.daemon.service',
      'kill -s KILL',
    ]);
  });

  test('kills a daemon that an interrupted attempt left suspended with its unit stopped', () => {
    const root = members.serving();
    root.answer('systemctl.show', 'ActiveState=inactive\n');
    root.answer('curl.ready.code', '000');
    root.answer('kill.sh', EXIT_ON_SIGNAL);
    root.put(`${SNAP_COMMON_DIR}/lockstep/standing`, '4242\n');
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status: 'done', values: { killed: '1' } });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual(['kill -s KILL 4242']);
    expect(root.has(`${SNAP_COMMON_DIR}/lockstep/standing`)).toBe(false);
  });

  test.each([
    ['has started sending signals', 'stop-sigterm', 'done', ['kill -s STOP 4242', 'kill -s KILL 4242']],
    ['does not stop the unit at all', 'running', 'failed', ['kill -s STOP 4242', 'kill -s CONT 4242']],
  ])('handles a systemctl stop timeout when systemd %s', (_, subState, status, signals) => {
    const root = members.serving();
    root.answer('curl.ready.code', '503');
    root.answer('systemctl.stop.sh', 'case $2 in snap.lxd.daemon.service) exit 124 ;; esac\n');
    root.answer('systemctl.show.sh', `case "$*" in *SubState) echo SubState=${subState}; exit 0 ;; esac\n`);
    root.answer('kill.sh', EXIT_ON_SIGNAL);
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual(signals);
  });

  test('resumes the daemon if the unit cannot be stopped', () => {
    const root = members.serving();
    root.answer('curl.ready.code', '503');
    root.answer('systemctl.stop.sh', 'case $2 in snap.lxd.daemon.service) exit 1 ;; esac\n');
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
      status: 'failed',
      values: { reason: 'systemctl-stop' },
    });
    expect(root.calls().filter((call) => call.startsWith('kill'))).toEqual(['kill -s STOP 4242', 'kill -s CONT 4242']);
  });

  test('proceeds if an interrupted attempt already wrote "crashed" to the state file', () => {
    const root = members.serving();
    root.answer('curl.ready.code', '503');
    root.answer('kill.sh', EXIT_ON_SIGNAL);
    root.put(`${SNAP_COMMON_DIR}/state`, 'crashed\n');
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({ status: 'done', values: { killed: '1' } });
  });

  test('refuses stop-not-ready if the stop script does not handle "crashed"', () => {
    const root = members.serving();
    root.put('snap/lxd/30131/commands/daemon.stop', 'x\n');
    expect(runStep(root, { kind: 'stop-not-ready' })).toMatchObject({
      status: 'refused',
      values: { reason: 'stop-script' },
    });
    expect(listActions(root)).toEqual([]);
  });

  test('starts the units individually if one of them does not exist', () => {
    const root = members.stopped();
    root.answer(
      'systemctl.start.sh',
      `case "$*" in
  *user-daemon*) exit 5 ;;
  *snap.lxd.daemon.service) echo "ActiveState=active" >"$LOCKSTEP_ROOT/answers/systemctl.show" ;;
esac
`,
    );
    expect(runStep(root, { kind: 'start' })).toMatchObject({ status: 'done' });
    expect(root.calls().filter((call) => call.startsWith('systemctl start'))).toEqual([
      `${START} ${SNAP_UNITS.join(' ')}`,
      ...SNAP_UNITS.map((unit) => `${START} ${unit}`),
    ]);
  });
});
