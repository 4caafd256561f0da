/** What a restore does about the processes and directories of instances that users have moved from the member. */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  COPY,
  CURRENT_LXD,
  EVACUATE,
  type Files,
  LXD_5_0_AND_INCUS,
  playStory,
  RESTORE,
  type Story,
} from '../support/member/busy-daemon.ts';
import { describeEachPackaging } from '../support/member/step-members.ts';

const START = 'progress Starting db; spawn db 700; put db here on 103 2';
const MOVE = 'put db moved on 102 2';

describeEachPackaging((suite) => {
  const dialect = suite.pkg.hasSnapd ? CURRENT_LXD : LXD_5_0_AND_INCUS;
  const volume = `${suite.dataDir}/storage-pools/local/containers/db`;
  const play = (story: Story, files?: Files) => playStory(suite, dialect, story, files);
  const restore = (script: string, files?: Files) =>
    play({ step: RESTORE, instances: { db: 'here on 102 1' }, requests: [[script]] }, files);

  test('an instance that is stopped on a member in service is started only if the plan says so', () => {
    const story = { instances: { db: 'here on 102 1' }, requests: [['put db here on 103 2']] } as const;
    const countRequests = (step: Story['step']) => {
      const { result, root } = play({ ...story, step }, { state: '0\n', requests: '' });
      expect(result).toEqual({ status: 'done', changes: [] });
      return root.read('lxd/requests').length;
    };
    expect([RESTORE, { ...RESTORE, isInService: true } as const].map(countRequests)).toEqual([0, 1]);
  });

  test.each([
    ['an older daemon leaves an instance away', 'away on 103 1', { status: 'failed', reason: 'still-away' }],
    ['nothing is left to restore', 'here on 103 1', { status: 'done' }],
  ])('after "already restored", the instances decide the result: %s', (_, db, expected) => {
    const step = { ...RESTORE, isInService: true } as const;
    const requests = [['', 'Cluster member is already restored']] as const;
    expect(play({ step, instances: { db }, requests }, { state: '0\n' }).result).toMatchObject(expected);
  });

  test('a process that has the old PID of a network helper is not left for the daemon to kill', () => {
    const pidFiles = { 'reused/dnsmasq': 600, 'ended/dnsmasq': 601, 'fan/forkdns': 600, 'live/dnsmasq': 602 };
    const getPath = (name: string): string => `${suite.dataDir}/networks/${name}.pid`;
    const { result, root } = restore(START, {
      ...Object.fromEntries(
        Object.entries(pidFiles).map(([name, pid]) => [`../${getPath(name)}`, `name: helper\npid: ${pid}\nuid: 0\n`]),
      ),
      '../proc/600/cmdline': 'postgres\0',
      '../proc/602/cmdline': 'dnsmasq\0--keep-in-foreground\0',
    });
    expect(result).toMatchObject({ status: 'done' });
    expect(Object.keys(pidFiles).filter((name) => existsSync(root.at(getPath(name))))).toEqual(['live/dnsmasq']);
  });

  test('a process that is left behind ends while the restore still runs, and the instance starts where it is recorded', () => {
    const { result } = restore(`spawn db2 800; ${START}; ${MOVE}; await_end 700`);
    expect(result).toMatchObject({ status: 'done', ended: 'db', started: 'db' });
    expect(result.changes.toSorted()).toEqual(['gone 700', 'kill 7001', 'record db', 'start db']);
  });

  test('a move that outlasts the restore and the wait for other operations is awaited', () => {
    const listing = `[ -e requests ] && echo >>listings || exit 0
      if [ "$(wc -l <listings)" -lt 8 ]; then sleep 10; describe Migrating db Running; else rm listing; ${MOVE}; fi`;
    const { result } = restore(START, { listing });
    expect(result).toEqual({
      status: 'done',
      ended: 'db',
      started: 'db',
      changes: ['kill 7001', 'record db', 'start db'],
    });
  });

  test('an instance that a user has already started on its new member stays recorded as running', () => {
    const { result } = restore(`${START}; operation Starting db m2; put db moved on 103 3`);
    expect(result).toEqual({ status: 'done', ended: 'db', changes: ['kill 7001', 'record db'] });
  });

  test('an instance that a user has started and stopped on its new member stays stopped', () => {
    const { result } = restore(`${START}; put db moved off 102 3`);
    expect(result).toEqual({ status: 'done', ended: 'db', changed: 'db', changes: ['kill 7001'] });
  });

  test('the process of an instance that a user has deleted ends', () => {
    const { result } = restore(`${START}; rm instances/db`);
    expect(result).toEqual({ status: 'done', ended: 'db', changes: ['kill 7001'] });
  });

  test("a virtual machine's QEMU ends, and only its own Ceph volume is unmapped", () => {
    const pidFile = suite.pkg.hasSnapd ? `${suite.pkg.dataDir}/logs/db/qemu.pid` : '/run/incus/db/qemu.pid';
    const { result, root } = restore(`progress Starting db; ${MOVE}`, {
      '../proc/900/cmdline': `qemu-system-x86_64\0-pidfile\0${pidFile}\0`,
      '../sys/devices/rbd/3/name': 'virtual-machine_db\n',
      '../sys/devices/rbd/4/name': 'virtual-machine_db2\n',
      '../sys/bus/rbd/remove_single_major': '',
    });
    expect(result).toMatchObject({ status: 'done', ended: 'db', changes: ['kill 900', 'record db', 'start db'] });
    expect(root.read('sys/bus/rbd/remove_single_major')).toBe('3 force\n');
  });

  test('a process that boot.autorestart brings back ends before the instance starts elsewhere', () => {
    const { result } = restore(`${START}; ${MOVE}`, { autorestart: '"expanded_config":{"boot.autorestart":"true"},' });
    expect(result).toMatchObject({ status: 'done', changes: ['kill 7001', 'kill 7101', 'record db', 'start db'] });
  });

  test('an instance that is recorded here keeps running', () => {
    expect(restore(START).result).toEqual({ status: 'done', changes: [] });
  });

  test.each([
    ['a user has started', 'spawn db 700'],
    ['a user has restarted', `${START}; operation Restarting db m1`],
    ['a move back to this member may have started', `${START}; event Creating db Pending m1`],
  ])('a process that %s is not ended, and the step fails without starting a second copy', (_, script) => {
    const { result } = restore(`${script}; ${MOVE}`);
    expect(result).toEqual({ status: 'failed', reason: 'may-run-elsewhere', stopped: 'db', changes: ['clear db'] });
  });

  test('a start that fails because of a move is made up for where the instance is, and its empty directory is removed', () => {
    const { result, root } = play({
      step: RESTORE,
      instances: { db: 'here on 102 1' },
      requests: [
        [
          `progress Starting db; put db moved off 102 1; mkdir -p ../${volume}`,
          `${dialect.startError} "db": Failed to run: forkstart`,
        ],
        [''],
      ],
    });
    expect(result).toMatchObject({ status: 'done', requests: '2', started: 'db', changes: ['record db', 'start db'] });
    expect(existsSync(root.at(volume))).toBe(false);
  });

  test("the copy of a move that the restore's start has made fail is deleted", () => {
    const { result } = restore(`${START}; put ${COPY} moved on 102`);
    expect(result).toEqual({ status: 'done', deleted: COPY, changes: [`delete ${COPY}`] });
  });

  test.each([
    ['is older than the restore', START],
    ['has lost its original', 'progress Starting db; rm instances/db'],
    ['belongs to an instance that has stopped', 'progress Starting db; put db here off 102 2'],
    ['belongs to an instance that a user has started', 'put db here on 103 2'],
  ])('a copy that %s is kept', (reason, script) => {
    const files = reason.startsWith('is older') ? { [`instances/${COPY}`]: 'moved on 102\n' } : {};
    expect(restore(`${script}; put ${COPY} moved on 102`, files).result).toMatchObject({ status: 'done', changes: [] });
  });

  test('an instance that the evacuation has stopped and a user has moved since runs again, and no other', () => {
    const { root, run } = play({
      step: EVACUATE,
      instances: { db: 'here on 103', idle: 'here off 102', web: 'here on 103' },
      requests: [['put db here on 102; put web here on 102'], ['']],
    });
    root.put('lxd/instances/db', 'moved on 102\n');
    root.put('lxd/instances/idle', 'moved on 102\n');
    root.put('lxd/instances/web', 'moved off 102\n');
    expect(run(RESTORE)).toEqual({ status: 'done', started: 'db', changes: ['start db'] });
  });

  test('an empty directory does not keep an instance from moving back', () => {
    const { run, root } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [[`put db away moving 103; mkdir -p ../${volume}`], [`[ -e ../${volume} ] || put db here on 103`]],
    });
    expect(run(RESTORE)).toEqual({ status: 'done', changes: [] });
    expect(root.read('lxd/instances/db')).toBe('here on 103\n');
  });

  test('a directory with data is kept and named', () => {
    const { result, root } = play(
      { step: RESTORE, instances: { db: 'away moving 103' }, requests: [['', dialect.volumeError]] },
      { [`../${volume}/rootfs/data`]: 'rows' },
    );
    expect(result).toMatchObject({ status: 'failed', reason: 'volume-left', leftover: 'db' });
    expect(root.read(`${volume}/rootfs/data`)).toBe('rows');
  });
});
