/**
 * A user moves instances that an evacuation has stopped in place, at the moments at which the restore starts them. What
 * became of the instances is read on the members.
 *
 * @covers src/lxd/member/lib/stray-processes.sh src/lxd/member/lib/left-volumes.sh src/lxd/member/lib/instance-events.sh
 * @covers src/lxd/member/lib/concurrent-work.sh src/lxd/member/lib/member-state.sh
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import { type ConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import {
  DATA_FILE,
  readInstanceContents,
  readInstanceProcesses,
  readInstanceRecords,
} from '../../tools/lab/users-judge.ts';

/** The restore starts them in this order. Most of the aimed moves leave a process behind. */
const AIMED = ['r1', 'r2', 'r3', 'r4', 'r5', 'r6'];
/** `early` is moved before the restore, and `unreached` during it, before its turn. */
const INSTANCES = ['early', ...AIMED, 'unreached'];

describe.each(['incus', 'signed'] as const)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;
  let config: string;
  let data: string;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
    data = newDirectory();
    config = await writeConfig(await readFile(await setUpAccess(lab, 'restricted'), 'utf8'));
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  async function run(request: string): Promise<ConsoleResult> {
    const planned = await runConsole({ config, data, as: 'alice', commands: [request] });
    const card = JSON.stringify(planned.lines.map(({ message }) => message));
    const approval = new RegExp(`approve ${requireLastData(planned, 'plan').run}[\\w -]*`).exec(card)?.[0];
    return runConsole({ config, data, as: 'bob', commands: [approval ?? 'approve'] });
  }

  /** Requests each move as soon as the restore announces the start. */
  function aimMoves(): Promise<string> {
    const script = String.raw`move() {
        curl -s --unix-socket ${pkg.dataDir}/unix.socket -d "{\"name\":\"$1\",\"migration\":true}" "lxd/1.0/instances/$1?target=m3"
      }
      ${pkg.client} monitor --type=operation --format=json | grep --line-buffered -o 'Starting ..r[0-9]' | while read -r line; do
        name=r$(echo "$line" | tr -dc 0-9)
        mkdir /run/race-$name || continue
        move $name
        [ $name != r1 ] || move unreached
      done`;
    return lab.must(
      'm2',
      `cat >/run/race <<'END'\n${script}\nEND\nsystemd-run -q -u race -E PATH="$PATH" sh /run/race`,
    );
  }

  test('each instance runs once where it is recorded, with its data and its description', async () => {
    for (const name of INSTANCES) {
      await lab.must(
        'm2',
        `${pkg.client} launch busybox ${name} --target m2 </dev/null &&
        ${pkg.client} exec ${name} -- sh -c 'echo ${name} >/${DATA_FILE}' </dev/null &&
        ${pkg.client} query -X PATCH -d '{"description":"Server ${name}"}' /1.0/instances/${name}`,
      );
    }
    expectSucceeded(await run('evacuate lab m2 --stop-instances'));
    await lab.must('m1', `${pkg.client} move early --target m1`);
    // A start that races with a move leaves such a directory.
    await lab.must('m2', `mkdir ${pkg.dataDir}/storage-pools/local/containers/early`);
    await aimMoves();
    const restored = await run('restore lab m2');
    await lab.must('m2', 'systemctl stop race');

    expectSucceeded(restored);
    const records = await readInstanceRecords(lab, pkg.admin);
    const describePlace = ({ name, member }: { name: string; member: string }) => `${name} on ${member}`;
    expect(readInstanceProcesses(lab).map(describePlace).toSorted()).toEqual(records.map(describePlace).toSorted());
    const contents = await readInstanceContents(lab, [pkg.client]);
    expect(contents.filter(({ name }) => INSTANCES.includes(name))).toEqual(
      INSTANCES.map((name) => ({ name, description: `Server ${name}`, config: {}, hasData: true })),
    );

    // Nothing that is left on the member keeps them from returning.
    for (const { name } of records.filter((one) => INSTANCES.includes(one.name) && one.member !== 'm2')) {
      await lab.must(
        'm2',
        `${pkg.client} stop --force ${name} && ${pkg.client} move ${name} --target m2 && ${pkg.client} start ${name}`,
      );
    }

    const result = await lab.must('m2', `cat ${pkg.commonDir}/lockstep/maintenance/restore.result`);
    // LXD 5.0 refuses to finish the move of an instance that has started.
    if (!pkg.hasSnapd) expect(result, 'no move has hit the moment of a start').toMatch(/ ended=r\d/);
  });
});
