/**
 * An evacuation, a restore and the settle time while users work. The errors and events are those of real daemons: the snap
 * has the dialect of current LXD, and Incus the older one.
 */
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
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
import { describeEachPackaging, RUN } from '../support/member/step-members.ts';

const SETTLE: StepParams = { kind: 'settle', run: RUN, settleS: 1 };
const NOT_FOUND = 'Failed to get instance "gone": Instance not found';
const BROKEN_TRANSFER =
  'Failed to migrate instance: Got error reading migration source: websocket: close 1000 (normal)';

/** During the third wait for it, the client logs the file `third-log`. The wait ends once a word is recorded. */
const COUNTING_SLEEP = `#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" && [ "$1" = 0.05 ] && printf . >>waits || exit 0
[ "$(cat waits)" = ... ] && [ -e third-log ] && mv third-log debug-log || exit 0
timeout 20 sh -c 'until find .. -path "*/maintenance/events" -size +0 | grep -q .; do /bin/sleep 0.01; done'
`;

describeEachPackaging((suite) => {
  const dialect = suite.pkg.hasSnapd ? CURRENT_LXD : LXD_5_0_AND_INCUS;
  const play = (story: Story, files?: Files) => playStory(suite, dialect, story, files);

  test('an instance that a user stops or deletes during an evacuation stays so', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { gone: 'here on 103', web: 'here on 103' },
      requests: [['rm instances/gone; put web away off 102']],
    });
    expect(result).toEqual({ status: 'done', changed: 'web', changes: [] });
  });

  test.for([
    { log: 'level=debug msg="Connected to the websocket: ws://unix.socket/1.0/events?all-projects=true"', waits: 3 },
    { log: null, waits: 20 },
  ])('a request waits $waits times for a client that logs $log', ({ log, waits }) => {
    const { root, run } = play({ step: EVACUATE, instances: {}, requests: [[''], ['']] });
    root.standIn('sleep', COUNTING_SLEEP);
    if (log !== null) root.put('lxd/third-log', `${log}\n`);
    expect(run(RESTORE)).toEqual({ status: 'done', changes: [] });
    expect(root.read('lxd/waits')).toHaveLength(waits);
  });

  test("a user's stop counts although the evacuation has moved the record from before it", () => {
    const { result } = play({
      step: EVACUATE,
      instances: { web: 'here on 103' },
      requests: [['operation Stopping web; progress Migrating web; put web away moving 102']],
    });
    expect(result).toEqual({ status: 'done', changed: 'web', changes: ['clear web'] });
  });

  test('an instance that is deleted or stopping while it is read fails nothing', () => {
    const { result } = play(
      { step: EVACUATE, instances: { gone: 'here on 103', web: 'here on 107' }, requests: [['']] },
      {
        'reading.gone': 'rm instances/gone',
        'reading.web': '[ ! -e seen ] || put web here off 102; touch seen',
      },
    );
    expect(result).toEqual({ status: 'done', changes: [] });
  });

  test('an instance that a successful evacuation has left stopped fails the step', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { web: 'here on 103' },
      requests: [['put web away moving 102']],
    });
    expect(result).toEqual({ status: 'failed', reason: 'not-running', stopped: 'web', changes: [] });
  });

  test("after a user's snapshot has broken a move, LXD is asked again, and only what it had stopped is started", () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103', web: 'here on 103' },
      requests: [
        [
          'progress Stopping db; operation Snapshotting db; put db here moving 102; put web here off 102',
          BROKEN_TRANSFER,
        ],
        ['put db away moving 102; put web away off 102'],
      ],
    });
    expect(result).toEqual({
      status: 'done',
      requests: '2',
      conflict: BROKEN_TRANSFER.replaceAll(' ', '~'),
      started: 'db',
      changed: 'web',
      changes: ['start db'],
    });
  });

  test.each([
    [
      'a broken transfer beside the snapshot of another instance',
      'here on 103',
      'operation Snapshotting other',
      BROKEN_TRANSFER,
    ],
    ['an ephemeral instance that is gone', 'here on 103 1 true', 'rm instances/db', NOT_FOUND],
    ['a failed rename', 'here on 103', '', 'Failed to issue rename instance API request: Instance not found'],
  ])('%s is not taken for the work of a user', (_, db, script, error) => {
    const { result } = play({
      step: EVACUATE,
      instances: { db },
      requests: [[`progress Stopping db; ${script}`, error], ['']],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'evacuate-failed', changes: [] });
    expect(result).not.toHaveProperty('requests');
  });

  test('a deletion explains an error that does not mention it', () => {
    const error = 'Failed to migrate instance: Instance storage pool not found';
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here off 102' },
      requests: [['rm instances/db', error], ['']],
    });
    expect(result).toMatchObject({ status: 'done', requests: '2' });
  });

  test('LXD is asked at most five times', () => {
    const requests = Array.from({ length: 6 }, () => ['', NOT_FOUND] as const);
    const { result } = play({ step: RESTORE, instances: { db: 'away moving 103' }, requests });
    expect(result).toMatchObject({ status: 'failed', reason: 'restore-failed', requests: '5' });
  });

  test('a restore that fails for one instance and puts the member back in service is retried', () => {
    const { result, run } = play({
      step: RESTORE,
      instances: { db: 'away moving 103' },
      requests: [
        ['echo 0 >state; progress Stopping db; put db away off 102', 'Migration API failure: no space left on device'],
        ['relocate db here'],
      ],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'restore-failed', stopped: 'db' });
    expect(run(RESTORE)).toEqual({ status: 'done', started: 'db', changes: ['record db', 'start db'] });
  });

  test('a deletion fails no restore, although the member is back in service afterward', () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 103', gone: 'away moving 103' },
      requests: [['echo 0 >state; rm instances/gone; put db here on 103', NOT_FOUND]],
    });
    expect(result).toEqual({ status: 'done', changes: [] });
  });

  test("a failed start is not taken for a user's stop because of another instance's error", () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'here on 102', web: 'here on 102' },
      requests: [
        [
          'echo 0 >state; progress Starting db; put db here off 102; progress Starting web; put web here on 103',
          String.raw`${dialect.startError} "db": Failed to run: forkstart\n${dialect.startError} "web": The instance is already running`,
        ],
      ],
    });
    expect(result).toEqual({ status: 'done', started: 'db', changes: ['record db', 'start db'] });
  });

  test('a member that stays evacuated after a conflict is not asked again', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [['echo 2 >state', NOT_FOUND]],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'evacuate-stuck' });
  });

  test("a restore's stop is undone and a user's is not, although LXD records both alike", () => {
    const { result } = play({
      step: RESTORE,
      instances: { api: 'away moving 103', db: 'away moving 103', web: 'away moving 103' },
      requests: [
        [
          `progress Stopping api; progress Starting api; put api here off 102
          progress Stopping db; put db away off 102; progress Migrating web; put web here off 102`,
          'Failed to wait for migration to finish: Instance is busy running a "create" operation',
        ],
        ['put db here on 102'],
      ],
    });
    expect(result).toMatchObject({ status: 'done', changed: 'api,web', changes: ['record db', 'start db'] });
  });

  test('an instance that a user stops just before the restore does is not started', () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 103' },
      requests: [
        ['progress Stopping db; put db away off 102', `${dialect.stopError} "db": The instance is already stopped`],
        ['relocate db here'],
      ],
    });
    expect(result).toMatchObject({ status: 'done', requests: '2', changed: 'db', changes: [] });
  });

  test('without events, a conflict with a stopped instance fails every attempt until it runs, and starts nothing', () => {
    const { result, root, run } = play({
      step: RESTORE,
      instances: { db: 'away moving 103' },
      requests: [[': >events; put db away off 102', NOT_FOUND], ['put db here off 102']],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'restore-failed', stopped: 'db', changes: [] });
    expect(run(RESTORE)).toEqual({ status: 'failed', reason: 'not-running', stopped: 'db', changes: [] });
    root.put('lxd/instances/db', 'here on 103\n');
    expect(run(RESTORE)).toEqual({ status: 'done', changes: [] });
  });

  test('an instance that did not start on its new member fails the step, and the next attempt starts it', () => {
    const { result, run } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [['progress Stopping db; progress Starting db; put db away off 102', 'Failed to run: forkstart'], ['']],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'evacuate-failed', stopped: 'db' });
    expect(run(EVACUATE)).toEqual({ status: 'done', started: 'db', changes: ['record db', 'start db'] });
  });

  test('an instance that starts on the member during its evacuation is stopped until the restore', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103 1' },
      requests: [['put db here on 103 2; put new here on 103 2']],
    });
    expect(result).toMatchObject({
      status: 'done',
      late: 'db,new',
      changes: ['stop db', 'record db', 'stop new', 'record new'],
    });
  });

  test('an instance that the evacuation stops during its restart is started by the restore', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103 1', web: 'here on 103 1' },
      requests: [
        [
          `event Restarting db Pending; progress Stopping db; event Restarting db Success; put db here off 102 2
          progress Stopping web; operation Stopping web; put web here off 102 1`,
        ],
      ],
    });
    expect(result).toEqual({ status: 'done', stopped: 'db', changed: 'web', changes: ['record db'] });
  });

  test('an instance that starts just before the request, and that the evacuation stops, is named', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here off 102 1', dead: 'here on 102 1' },
      requests: [['put db here on 102 2; put new here on 102 2; put quit here off 102 2']],
    });
    expect(result).toEqual({ status: 'done', stopped: 'db,new', changes: [] });
  });

  test('an instance that the evacuation has left running, and a new ephemeral one, are not stopped', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103 1' },
      requests: [['put new here on 103 2 true']],
    });
    expect(result).toEqual({ status: 'failed', reason: 'still-running', running: 'db,new', changes: [] });
  });

  test.each([
    ['Instance is running', { status: 'done', deleted: COPY, changes: [`delete ${COPY}`] }],
    ['Instance not found', { status: 'failed', reason: 'copy-left', changes: [] }],
  ])(
    'the temporary copy of a move that ended with "%s" is deleted only beside its running original',
    (error, expected) => {
      const { result } = play({
        step: RESTORE,
        instances: { db: 'away off 102' },
        requests: [
          [`put db away moving 103; put ${COPY} here off 102`, `Failed to issue delete instance API request: ${error}`],
          ['put db here on 103'],
        ],
      });
      expect(result).toMatchObject(expected);
    },
  );

  test('an instance that a user moves away after the restore has returned it fails nothing', () => {
    const { result } = play({ step: RESTORE, instances: { db: 'away moving 103' }, requests: [['']] });
    expect(result).toEqual({ status: 'done', changed: 'db', changes: [] });
  });

  test.each([
    ['before LXD got there', 'operation Stopping db; progress Migrating db', ['stop db']],
    ['as LXD got there', 'event Stopping db Pending; progress Stopping db; event Stopping db Success', ['stop db']],
    ['and started again', 'operation Stopping db; operation Starting db; progress Stopping db', []],
    ['while LXD stopped it', 'progress Stopping db; operation Stopping db', ['stop db']],
  ])('an instance that was stopped %s has the state that its user wants', (_, script, changes) => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [[`${script}; progress Starting db; operation Starting db; put db away moving 103`]],
    });
    expect(result).toMatchObject({ status: 'done', changes });
  });

  test("a restore's own stop is not taken for a user's", () => {
    const script = 'progress Migrating db; progress Stopping db; operation Stopping db; progress Starting db';
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 103' },
      requests: [[`${script}; put db here on 103`]],
    });
    expect(result).toEqual({ status: 'done', changes: [] });
  });

  test.each([
    ['before', 'event Stopping db Pending; progress Stopping db; event Stopping db Success'],
    ['after', 'progress Stopping db; operation Stopping db'],
  ])("the restore does not start an instance whose user's stop began just %s the evacuation's", (_, script) => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [[`${script}; put db here on 102`]],
    });
    expect(result).toEqual({ status: 'done', changed: 'db', changes: ['clear db'] });
  });

  test('an instance that was started while it was moved fails the step, and no attempt starts a second copy', () => {
    const { result, run } = play({
      step: RESTORE,
      instances: { db: 'away moving 103 1' },
      requests: [['put db here on 102 2']],
    });
    expect(result).toEqual({ status: 'failed', reason: 'may-run-elsewhere', stopped: 'db', changes: ['clear db'] });
    expect(run(RESTORE)).toEqual({ status: 'done', changed: 'db', changes: ['clear db'] });
  });

  test("a user's restart just after the restore is no stray process", () => {
    const { result } = play(
      { step: RESTORE, instances: { db: 'away moving 103 1' }, requests: [['put db here on 102 2; touch restarting']] },
      { 'reading.db': 'if [ -e seen ]; then put db here on 103 3; elif [ -e restarting ]; then touch seen; fi' },
    );
    expect(result).toEqual({ status: 'done', changes: [] });
  });

  test("a user's stop is recognized by an operation that begins as in LXD 6.7", () => {
    const { result } = playStory(
      suite,
      { ...dialect, firstStatus: 'Operation created' },
      {
        step: EVACUATE,
        instances: { db: 'here on 103' },
        requests: [['operation Stopping db; progress Stopping db; put db here on 102']],
      },
    );
    expect(result).toEqual({ status: 'done', changed: 'db', changes: ['clear db'] });
  });

  test('events that begin with the progress of a request do not count as complete', () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 103', web: 'away moving 103' },
      requests: [[': >events; progress Migrating web; put db away off 102', NOT_FOUND], ['']],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'restore-failed', stopped: 'db', changes: [] });
  });

  test.each([
    ['an evacuation', EVACUATE, 'here on', 'frozen'],
    ['a restore', RESTORE, 'away moving', 'frozen-away'],
  ])('%s that would start a frozen instance fails before its request', (_, step, record, reason) => {
    const { result, root } = play({ step, instances: { db: `${record} 110`, web: `${record} 103` }, requests: [['']] });
    expect(result).toEqual({ status: 'failed', reason, frozen: 'db', changes: [] });
    expect(existsSync(root.at('lxd/requests'))).toBe(false);
  });

  test('an instance that is frozen only for a snapshot is evacuated', () => {
    const { result } = play(
      { step: EVACUATE, instances: { db: 'here on 110' }, requests: [['rm reading.db; put db here on 102']] },
      { 'reading.db': '[ ! -e seen ] || put db here on 103; touch seen' },
    );
    expect(result).toEqual({ status: 'done', stopped: 'db', changes: [] });
  });

  test('an instance that is frozen during the evacuation is not left for the restore to start', () => {
    const script = 'operation Freezing db; progress Stopping db; put db here on 102';
    const { result } = play({ step: EVACUATE, instances: { db: 'here on 103' }, requests: [[script]] });
    expect(result).toEqual({ status: 'done', changed: 'db', changes: ['clear db'] });
  });

  test('an instance that starts late and is frozen is not stopped', () => {
    const { result } = play({ step: EVACUATE, instances: {}, requests: [['put new here on 110 2']] });
    expect(result).toEqual({ status: 'failed', reason: 'still-running', running: 'new', changes: [] });
  });

  test('a restore names the instance that a user freezes during it', () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 103' },
      requests: [['put db away moving 110', 'Instance must be stopped to be moved statelessly']],
    });
    expect(result).toEqual({ status: 'failed', reason: 'frozen-away', frozen: 'db', changes: [] });
  });

  test('the settle time accepts a stop and a deletion, but not a death', () => {
    const instances = { db: 'here on 103', gone: 'here on 103', web: 'here on 103' };
    const { root, run } = play({ step: RESTORE, instances, requests: [['']] });
    root.remove('lxd/instances/gone');
    root.put('lxd/instances/web', 'here off 102\n');
    expect(run(SETTLE)).toEqual({ status: 'done', changed: 'web', changes: [] });
    root.put('lxd/instances/db', 'here on 102\n');
    expect(run(SETTLE)).toEqual({ status: 'failed', reason: 'not-running', stopped: 'db', changes: [] });
  });

  test('the settle time accepts a stop that LXD has not recorded yet', () => {
    const instances = { db: 'here on 103', web: 'here on 103' };
    const { root, run } = play({ step: RESTORE, instances, requests: [['']] });
    root.put('lxd/instances/web', 'here on 102\n');
    root.put('lxd/reading.web', '[ ! -e seen ] || put web here off 102; touch seen');
    expect(run(SETTLE)).toEqual({ status: 'done', changed: 'web', changes: [] });
  });

  test('the settle time fails if all of several instances have stopped, because LXD records a crash as a stop', () => {
    const instances = { app: 'here on 103', db: 'here on 103', web: 'here on 103' };
    const { root, run } = play({ step: RESTORE, instances, requests: [['']] });
    for (const name of ['db', 'web']) root.put(`lxd/instances/${name}`, 'here off 102\n');
    expect(run(SETTLE)).toEqual({ status: 'done', changed: 'db,web', changes: [] });
    root.put('lxd/instances/app', 'here off 102\n');
    expect(run(SETTLE)).toEqual({ status: 'failed', reason: 'none-running', stopped: 'app,db,web', changes: [] });
  });
});
