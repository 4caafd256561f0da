/**
 * What `remove` rescues, on the real schema of each packaging. A member cannot create a virtual machine without KVM, so
 * the test changes a container's rows, and the daemon confirms that it reads them as a virtual machine and its volume.
 *
 * @covers commands/remove.ts src/lxd/*remov* src/lxd/member/lib/dead-member.sh
 * @covers src/lxd/member/steps/rescue-instances.sh src/procedures/remove
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { readPlan } from '../../support/lab/assertions.ts';
import { DAEMON_PACKAGINGS, LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { recordOnSharedPool } from '../../support/lab/shared-pool.ts';

describe.for(DAEMON_PACKAGINGS)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  const query = async (path: string) => JSON.parse(await lab.must('m1', `${pkg.client} query '/1.0/${path}'`));
  const sql = (statements: string) => lab.must('m1', `${pkg.admin} sql global "${statements}"`);

  function create(name: string, devices: object = {}): Promise<string> {
    const root = { type: 'disk', path: '/', pool: 'local' };
    const body = JSON.stringify({ name, source: { type: 'none' }, profiles: [], devices: { root, ...devices } });
    return lab.must('m3', `${pkg.client} query --wait -X POST -d '${body}' '/1.0/instances?target=m3'`);
  }

  test('remove moves a virtual machine and containers on a shared pool, and deletes only what was local', async () => {
    await lab.must('m3', `${pkg.client} storage volume create local data --target m3 </dev/null`);
    const source = pkg.product === 'Incus' ? 'data/directory' : 'data';
    await create('vm');
    await create('container');
    await create('attached', { data: { type: 'disk', path: '/data', pool: 'local', source } });
    await recordOnSharedPool(lab, pkg, 'm1', ['vm', 'container', 'attached']);
    await sql(`UPDATE instances SET type = 1 WHERE name = 'vm'; UPDATE storage_volumes SET type = 3 WHERE name = 'vm';
      INSERT OR REPLACE INTO instances_config (instance_id, key, value)
      SELECT id, 'volatile.last_state.power', 'RUNNING' FROM instances WHERE name = 'attached'`);
    const readVolumes = async () =>
      (await query('storage-pools/shared/volumes?recursion=1')).map(({ type, name }) => `${type}/${name}`).toSorted();
    const volumes = ['container/attached', 'container/container', 'virtual-machine/vm'];
    expect(await readVolumes()).toEqual(volumes);

    const options = { config: await setUpAccess(lab, 'restricted'), data: newDirectory() };
    await lab.powerOff('m3');
    await lab.waitUntil('m3 is offline', async () => (await query('cluster/members/m3')).status === 'Offline');
    const planned = await runConsole({ ...options, as: 'alice', commands: ['remove lab m3'] });
    const { run } = requireLastData(planned, 'plan');
    expect(readPlan(options.data).operation.details).toMatchObject({
      rescued: [
        { name: 'vm', after: 'stopped' },
        { name: 'container', after: 'stopped' },
        { name: 'attached', after: 'needs-volume' },
      ],
      lost: expect.arrayContaining([{ kind: 'instance', names: ['c3'] }]),
    });

    const end = await runConsole({ ...options, as: 'bob', commands: [`approve ${run} --confirm-dead m3`] });
    expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
    expect(await query('cluster/members')).toHaveLength(2);
    expect((await query('instances')).map((url) => url.split('/').at(-1)).toSorted()).toEqual([
      'attached',
      'c1',
      'c2',
      'container',
      'vm',
    ]);
    expect(await query('instances/vm')).toMatchObject({
      type: 'virtual-machine',
      location: expect.stringMatching(/^m[12]$/),
    });
    expect(await readVolumes()).toEqual(volumes);
  });
});
