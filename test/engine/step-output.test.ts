import { expect, test } from 'vitest';
import { RUN } from '../support/decisions/planning.ts';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';

test.each([
  ['a short output', 'Error: password=hunter2secret was refused'],
  ['an output that is cut inside the secret', `password=${'x'.repeat(3_000)}hunter2secret was refused`],
])('a credential in %s of a step is redacted before it is stored', async (_name, stderr) => {
  const { world, runner, store } = await createEngineFixture();
  world.injectFault('write-patch', 'm1', { kind: 'exit', code: 5, stderr });
  await runner.start(RUN);
  const stored = JSON.stringify([store.findRun(RUN), store.listTimeline({ run: RUN })]);
  expect(stored).toContain('password=[redacted] was refused');
  expect(stored).not.toContain('hunter2');
});
