/** An evacuation, a restore and the settle time while users work. The errors and events are those of real daemons. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { buildCheckCall, buildStepCall } from '../../src/lxd/compile.ts';
import { describeEachPackaging, RUN } from '../support/member/step-members.ts';

const EVACUATE: StepParams = { kind: 'evacuate', run: RUN, waitS: 60 };
const RESTORE: StepParams = { kind: 'restore', run: RUN, waitS: 60 };
const SETTLE: StepParams = { kind: 'settle', run: RUN, settleS: 1 };
const COPY = 'lxd-move-of-0f0e0d0c-0000-4000-8000-000000000001';
const NOT_FOUND = 'Failed to get instance "gone": Instance not found';
const BROKEN_TRANSFER =
  'Failed to migrate instance: Got error reading migration source: websocket: close 1000 (normal)';

/**
 * A daemon whose instances are files with `PLACE POWER STATUS_CODE LAST_START EPHEMERAL`. The Nth evacuation or restore
 * runs the script `request.N`, and every other request that changes something is appended to `changes`.
 */
const LXD = String.raw`#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" || exit 1
put() { name=$1; shift; echo "$*" >"instances/$name"; }
hex() { printf %s "$1" | od -An -tx1 | tr -d ' \n' | tr a-f A-F; }
rows() { echo "{\"metadata\":{\"Results\":[{\"rows\":[$1]}]}}"; }
accept() { echo '{"metadata":{"id":"00000000-0000-4000-8000-000000000001"}}'; }
progress() { printf '{"description":"Restoring cluster member","progress":"%s \\"%s\\" in project \\"default\\""}\n' "$1" "$2" >>events; }
event() { echo "{\"description\":\"$1 instance\",\"id\":\"$1\",\"instances\":[\"/1.0/instances/$2\"],\"status\":\"$3\"}" >>events; }
operation() { event "$1" "$2" Pending; event "$1" "$2" Success; }
for url; do :; done
case $* in
  *http_code*) printf 200 ;;
  *'FROM nodes WHERE'*) rows "[\"state:$(cat state)\"]" ;;
  *'COUNT(*) FROM instances_config'*) rows '[1]' ;;
  */internal/sql)
    rows "$(for name in $(ls instances); do
      read -r place power _ <"instances/$name"
      echo "[\"$place:$power:$(hex default):$(hex "$name"):$name\"]"
    done | paste -sd,)"
    ;;
  */1.0/cluster/members/*/state)
    until [ -e monitoring ]; do /bin/sleep 0.01; done
    echo >>requests
    : >error
    echo '{"description":"Restoring cluster member","status":"Pending"}' >events
    . "./request.$(wc -l <requests)"
    accept
    ;;
  */wait*) echo "{\"error\":\"$(sed 's/"/\\"/g' error)\",\"metadata\":{}}" ;;
  */1.0/operations*) echo '{"metadata":{}}' ;;
  */1.0/instances/*)
    name=$(/usr/bin/printf "$(echo "$url" | sed -E 's,.*/instances/([^/?]*).*,\1,; s/%/\\x/g')")
    [ ! -e "reading.$name" ] || . "./reading.$name"
    [ -e "instances/$name" ] || { echo '{"error":"Instance not found"}'; exit; }
    read -r place power code start ephemeral <"instances/$name"
    case $* in
      *'-X GET'*) echo "{\"metadata\":{\"status_code\":$code,\"last_used_at\":\"$start\",\"ephemeral\":$(echo "$ephemeral" | grep . || echo false)}}"; exit ;;
      *RUNNING*) change=record && put "$name" "$place" on "$code" "$start" ;;
      *STOPPED*) change=clear && put "$name" "$place" off "$code" "$start" ;;
      *'-X DELETE'*) change=delete && rm "instances/$name" ;;
      *'"start"'*) change=start && put "$name" "$place" on 103 ;;
      *'"stop"'*) change=stop && put "$name" "$place" off 102 ;;
    esac
    echo "$change $name" >>changes
    : >error
    accept
    ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`;

const MONITOR = `#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" || exit 1
trap 'cat events; rm monitoring; exit' TERM
touch monitoring
while :; do /bin/sleep 0.02; done
`;

interface Story {
  readonly step: StepParams;
  readonly instances: Readonly<Record<string, string>>;
  /** What happens during each request, and LXD's error if it fails. */
  readonly requests: readonly (readonly [script: string, error?: string])[];
}

describeEachPackaging(({ members, pkg }) => {
  function play({ step, instances, requests }: Story, files: Readonly<Record<string, string>> = {}) {
    const root = members.serving();
    const [before, after] = step.kind === 'evacuate' ? [0, 2] : [2, 0];
    root.standIn('curl', LXD);
    root.standIn(pkg.client, MONITOR);
    for (const [name, text] of Object.entries({ state: `${before}\n`, changes: '', ...files }))
      root.put(`lxd/${name}`, text);
    for (const [name, line] of Object.entries(instances)) root.put(`lxd/instances/${name}`, `${line}\n`);
    for (const [index, [script, error]] of requests.entries()) {
      const end = error === undefined ? `echo ${after} >state` : `echo '${error}' >error`;
      root.put(`lxd/request.${index + 1}`, `${script}\n${end}\n`);
    }
    // Like the engine, this sends the step once and then polls its check.
    const run = (next: StepParams) => {
      let output = root.call(buildStepCall({ call: next, timeoutMs: 60_000 })).stdout.toString();
      while (/status=(?:waiting|unknown)/.test(output))
        output = root.call(buildCheckCall({ call: next })).stdout.toString();
      const values = [...output.matchAll(/ ([\w-]+)=(\S+)/g)].map(([, key, value]) => [key, value]);
      const changes = readFileSync(root.at('lxd/changes'), 'utf8').split('\n').filter(Boolean);
      return { ...Object.fromEntries(values), changes };
    };
    return { result: run(step), run, root };
  }

  test('an instance that a user stops or deletes during an evacuation stays so', () => {
    const { result } = play({
      step: EVACUATE,
      instances: { gone: 'here on 103', web: 'here on 103' },
      requests: [['rm instances/gone; put web away off 102']],
    });
    expect(result).toEqual({ status: 'done', changed: 'web', changes: [] });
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
        ['progress Stopping db; put db away off 102', 'Failed to stop instance "db": The instance is already stopped'],
        ['put db here off 102'],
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
    ['by LXD itself', 'progress Migrating db; progress Stopping db; operation Stopping db', []],
  ])('an instance that was stopped %s has the state that its user wants', (_, script, changes) => {
    const { result } = play({
      step: EVACUATE,
      instances: { db: 'here on 103' },
      requests: [[`${script}; progress Starting db; operation Starting db; put db away moving 103`]],
    });
    expect(result).toMatchObject({ status: 'done', changes });
  });

  test("an evacuation's record does not make the restore start an instance that a user was stopping", () => {
    const script = 'event Stopping db Pending; progress Stopping db; event Stopping db Success; put db here on 102';
    const { result } = play({ step: EVACUATE, instances: { db: 'here on 103' }, requests: [[script]] });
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

  test('a failed restore names the instance that a user has frozen', () => {
    const { result } = play({
      step: RESTORE,
      instances: { db: 'away moving 110', web: 'away moving 103' },
      requests: [['', 'Instance must be stopped to be moved statelessly']],
    });
    expect(result).toMatchObject({ status: 'failed', reason: 'frozen-away', frozen: 'db', changes: [] });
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
