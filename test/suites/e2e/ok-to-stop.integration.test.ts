/** Tests `lockstep ok-to-stop` as a script calls it: the built program on a simulated cluster. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { startInstance } from '../../../src/simulator/model/daemon.ts';
import { DATA_SCHEMA } from '../../../src/json/data.ts';
import { CLI } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const folder = makeTemporaryDirectory();

async function simulate(scenario: string, access: AccessMode = 'shell'): Promise<Simulator> {
  const dir = join(folder.path, `${scenario}-${access}`);
  const simulator = await runSimulator({ scenario, access, dir, idleMs: 0, fresh: true });
  onTestFinished(() => simulator.close());
  return simulator;
}

function okToStop({ config }: Simulator, ...args: string[]): Promise<{ code: number | null; stdout: string }> {
  const argv = [CLI, 'ok-to-stop', ...args, '--config', config, '--data', join(folder.path, 'data')];
  return new Promise((resolve) => {
    const child = execFile(process.execPath, argv, { env: { HOME: folder.path } }, (_error, stdout) =>
      resolve({ code: child.exitCode, stdout }),
    );
  });
}

async function query(simulator: Simulator, ...args: string[]) {
  const { code, stdout } = await okToStop(simulator, ...args, '--json');
  const { health, ...data } = JSON.parse(stdout).results[0];
  return { code, health, ...DATA_SCHEMA.parse(data) };
}

test.each(['shell', 'read-only', 'restricted'] as const)(
  'lets a member of a healthy cluster stop in %s mode',
  async (access) => {
    const simulator = await simulate('healthy', access);
    const instances = simulator.world.state.members[1]?.instances ?? [];
    expect(instances).not.toEqual([]);
    expect(await query(simulator, 'm2')).toMatchObject({
      code: 0,
      health: 'ok',
      member: 'm2',
      verdict: 'yes',
      quorum: { voters: 3, remaining: 2, needed: 2 },
      instances: instances
        .toSorted((a, b) => a.name.localeCompare(b.name))
        .map(({ name, pid }) => ({ name, fate: pid === null ? 'moved' : 'migrated' })),
    });
  },
);

test('exits with 2 if an evacuation would delete an instance, which does not prevent a restart', async () => {
  const simulator = await simulate('healthy');
  Object.assign(simulator.world.state.members[1]?.instances[0] ?? {}, { ephemeral: true });
  expect(await query(simulator, 'rehearsal', 'm2')).toMatchObject({
    code: 2,
    verdict: 'no',
    reasons: [{ check: 'instances', code: 'ephemeral' }],
  });
  const { code, stdout } = await okToStop(simulator, 'm2', '--restart');
  expect({ code, firstLine: stdout.split('\n')[0] }).toEqual({
    code: 0,
    firstLine: expect.stringMatching(/OK.*restart LXD on m2/),
  });
});

test('exits with 3 if it cannot tell or the member does not exist, and starts no stopped LXD', async () => {
  const simulator = await simulate('stopped-all');
  expect(await query(simulator, 'm1')).toMatchObject({ code: 3, verdict: 'unknown', quorum: null, instances: null });
  expect(simulator.world.state.members.map(({ daemon }) => daemon)).toEqual([null, null, null]);
  expect((await okToStop(simulator, 'm9')).code).toBe(3);
});

test('says no for an evacuated member on which an instance still runs', async () => {
  const simulator = await simulate('evacuated');
  const m3 = simulator.world.state.members[2];
  startInstance(simulator.world, m3, m3.instances[0]);
  expect(await query(simulator, 'm3')).toMatchObject({ code: 2, reasons: [{ code: 'left-running' }] });
});
