/**
 * What a console leaves behind when it has started the simulator.
 *
 * @covers src/cli/console/console-command.ts src/simulator/ensure.ts
 */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { listDataKinds, parseOutputLines, run } from '../../support/e2e/cli.ts';

test('it says how to end the simulator, and --fresh is not blocked by its plan', async () => {
  const data = makeTemporaryDirectory();
  onTestFinished(async () => {
    await stopSimulator(join(data.path, 'rehearsal'));
    data.remove();
  });
  const args = ['console', '--data', data.path, '--scenario', 'downgraded-all'];
  expect((await run(args, 'recover rehearsal')).stderr).toMatch(/--fresh.*kill \d+/);
  const fresh = await run([...args, '--fresh', '--json'], 'recover rehearsal');
  expect(listDataKinds(parseOutputLines(fresh))).toContain('plan');
});
