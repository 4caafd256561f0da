/**
 * Sends the same commands to the stand-ins of `snap` and `systemctl` and to the real programs, and compares the answers.
 * Anything that needs a snap store is left out.
 *
 * @covers test/tools/lab
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { COLD_BUILD_MS, type Lab, prepareRealMembers, startLab } from '../../tools/lab/lab.ts';

const SERVICE = 'snap.lxd.daemon.service';
const SOCKET = 'snap.lxd.daemon.unix.socket';
const COMMON = '/var/snap/lxd/common';
const SHOW = `systemctl show ${SERVICE} ${SOCKET} --property=Id,LoadState,ActiveState,SubState,Result,NRestarts,UnitFileState`;
const READY = 'lxd waitready --timeout 60';
const IS_HELD = 'snap list lxd | grep -c held';
const SERVICES = "snap services lxd | grep -v user-daemon | tr -s ' '";

const waitFor = (state: string): string =>
  `timeout 60 sh -c 'until systemctl show ${SERVICE} --property=ActiveState,NRestarts | xargs | grep -q "${state}"; do sleep 0.2; done'`;

/** Each list leaves LXD running, with refreshes held. */
const SESSIONS = {
  'settings and holds': [
    'snap get system store.access',
    'snap set system store.access=offline',
    'snap get system store.access',
    'snap unset system store.access',
    'snap get system proxy',
    'snap get lxd zfs.external',
    'snap refresh --unhold lxd',
    IS_HELD,
    'snap refresh --hold lxd',
    IS_HELD,
  ],
  'what does not exist': [
    'snap list nothing',
    'snap change 9999',
    'snap abort 9999',
    'systemctl is-active nothing.timer',
    'systemctl stop nothing.timer',
    'systemctl reset-failed nothing.service',
    'systemctl show nothing.service --property=ActiveState,LoadState,NRestarts',
  ],
  'the other units': [
    'systemctl is-system-running',
    'systemctl show snap.lxd.activate.service --property=ActiveState',
    'systemctl reset-failed snapd.service',
    "systemctl show snapd.service --property=MainPID | grep -c '^MainPID=[1-9]'",
  ],
  'a reload and a crash': [
    `systemctl reload ${SERVICE}`,
    waitFor('NRestarts=1 ActiveState=active'),
    READY,
    SHOW,
    `kill -KILL $(cat ${COMMON}/lxd.pid)`,
    waitFor('NRestarts=2 ActiveState=active'),
    READY,
    SHOW,
  ],
  'a stopped socket, and SIGTERM': [
    `systemctl stop ${SOCKET}`,
    `systemctl start ${SOCKET}`,
    SHOW,
    `kill $(cat ${COMMON}/lxd.pid)`,
    waitFor('inactive'),
    `cat ${COMMON}/state`,
    `systemctl reload ${SERVICE}`,
    `systemctl start --no-block ${SOCKET} ${SERVICE}`,
    waitFor('=active'),
    READY,
    SHOW,
  ],
  'a stopped service, and socket activation': [`systemctl stop ${SERVICE}`, SHOW, READY, SHOW],
  'a fence and its end': [
    'snap stop --disable lxd | tail -n 1',
    SHOW,
    SERVICES,
    `ls ${COMMON}/lxd/unix.socket`,
    'snap start lxd',
    READY,
    SHOW,
    'snap start --enable lxd',
    SERVICES,
  ],
};

const labs: Lab[] = [];

beforeAll(prepareRealMembers, COLD_BUILD_MS);

beforeAll(async () => {
  for (const kind of ['stand-in', 'real'] as const) labs.push(await startLab({ kind, members: 1 }));
});

afterAll(() => Promise.all(labs.map((lab) => lab.down())));

test.each(Object.entries(SESSIONS))('%s', async (_name, commands) => {
  const [standIn, real] = await Promise.all(
    labs.map(async (lab) => {
      const answers = [];
      for (const command of commands) answers.push({ command, ...(await lab.sh('m1', command)) });
      return answers;
    }),
  );
  expect(standIn).toEqual(real);
  expect(real.filter(({ command, code }) => command.includes('timeout') && code !== 0)).toEqual([]);
});
