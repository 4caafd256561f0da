/**
 * Users' moves that overlap with those of an evacuation and a restore, on real Incus members in `restricted` mode.
 *
 * @covers src/domain/cluster/instance-disks.ts src/domain/verification/placement.ts src/lxd/member/probe/volumes.sh
 * @covers src/advice/shared/disk-repairs.ts src/text/disk-commands.ts
 */
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { type ConsoleResult, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { holdMoves, type Overlap, overlapNextMove } from '../../support/lab/overlapping-moves.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';

const CONTAINERS = Array.from({ length: 16 }, (_, index) => `d${index + 10}`);

let lab: Lab;
let config: string;
let data: string;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
beforeEach(async () => {
  await lab.reset();
  data = newDirectory();
  config = await setUpAccess(lab, 'restricted');
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
const readStatus = async () => requireLastData(await type('status lab'), 'status');

/** Each has a file with its name. */
async function createContainers(names: readonly string[]): Promise<void> {
  const create = 'incus init -q busybox $name --target m1 </dev/null; echo $name | incus file push - $name/marker';
  await lab.must('m1', `set -e; for name in ${names.join(' ')}; do ${create}; done`);
}

/** Approves with the command that the plan's card shows. */
async function run(request: string): Promise<ConsoleResult> {
  const planned = await type(request);
  const card = JSON.stringify(planned.lines.map(({ message }) => message));
  const approval = new RegExp(`approve ${requireLastData(planned, 'plan').run}[\\w -]*`).exec(card)?.[0];
  return type('/as bob', approval ?? 'approve');
}

/** Runs the request while a user moves these containers too, and expects the run to pause for them. */
async function loseDisks(request: string, names: readonly string[]): Promise<readonly Overlap[]> {
  await holdMoves(lab, names);
  const ending = run(request);
  const lost: Overlap[] = [];
  while (lost.length < names.length) lost.push(await overlapNextMove(lab));
  const end = await ending;
  expect(requireLastData(end, 'run').state, getRunCardJson(end)).toBe('paused');
  for (const { name, recordedOn } of lost) {
    expect(await lab.must(recordedOn, `ls -A /var/lib/incus/containers/${name}/`)).toBe('');
    expect(getRunCardJson(end)).toContain(name);
  }
  expect(getRunCardJson(end)).toContain('"label":"Explain"');
  return lost;
}

async function repair(lost: readonly Overlap[]): Promise<void> {
  const { findings, remediation } = await readStatus();
  expect(findings[0]).toMatchObject({ kind: 'instance-disk-misplaced', severity: 'critical' });
  expect(remediation[0]).toMatchObject({ action: 'recover-instance-disk' });
  for (const { member, command } of remediation[0].commands) await lab.must(member, command);
  for (const { name, dataOn } of lost) {
    expect(await lab.must(dataOn, `incus start ${name} && incus exec ${name} cat /marker`)).toBe(name);
    expect(await lab.instances(dataOn)).toContain(name);
    await lab.must(dataOn, `incus stop -f ${name}`);
  }
  expectSucceeded(await type('resume retry'));
}

test('every lost disk pauses the run, and the printed commands bring its instance back', async () => {
  await createContainers(CONTAINERS);
  await repair(await loseDisks('evacuate lab m1 --move-instances', CONTAINERS.slice(0, 2)));
  const lost = await loseDisks('restore lab m1 --move-instances', CONTAINERS.slice(2, 5));
  await repair(lost);

  expect((await readStatus()).findings.map(({ kind }) => kind)).toEqual(['in-step']);
  for (const name of CONTAINERS) expect(await lab.must('m1', `incus file pull ${name}/marker -`)).toBe(name);
  // Nothing is left that would block a move.
  for (const { name, recordedOn } of lost) await lab.must('m1', `incus move -q ${name} --target ${recordedOn}`);
});

test('a move in progress is no finding, and a disk that it loses refuses further runs', async () => {
  await createContainers(['web']);
  await holdMoves(lab, ['web']);
  const moving = lab.must('m1', 'incus move -q web --target m2');
  await lab.waitUntil('m2 has a volume', async () =>
    (await lab.must('m2', 'ls /var/lib/incus/storage-pools/local/containers')).includes('web'),
  );
  expect((await readStatus()).findings.map(({ kind }) => kind)).toEqual(['in-step']);
  await overlapNextMove(lab);
  await moving;
  await lab.waitUntil('the daemon has dropped the operations', async () =>
    /\b0\b/.test(await lab.runSql('m1', 'SELECT COUNT(*) FROM operations', 'incus admin')),
  );
  for (const request of ['evacuate lab m2 --stop-instances', 'reboot lab']) {
    expect(requireLastData(await type(request), 'refusal').reasons).toMatchObject([
      { text: expect.stringMatching(/web .* m3, .* m2/) },
    ]);
  }
});
