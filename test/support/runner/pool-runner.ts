/** Skips the tests that the draw leaves in the pool. A suite without a drawn test runs no hooks, so it starts no lab. */
import { type RunnerTask, type RunnerTestSuite, TestRunner } from 'vitest';
import { listUndrawn, readDraw } from './pool.ts';

export default class PoolRunner extends TestRunner {
  override onBeforeRunSuite(suite: RunnerTestSuite): Promise<void> {
    if (suite === suite.file)
      for (const test of listUndrawn(suite.name, listTests(suite), readDraw())) test.mode = 'skip';
    if (listTests(suite).every(({ mode }) => mode === 'skip')) suite.mode = 'skip';
    return super.onBeforeRunSuite(suite);
  }
}

function listTests(task: RunnerTask): readonly RunnerTask[] {
  return task.type === 'suite' ? task.tasks.flatMap(listTests) : [task];
}
