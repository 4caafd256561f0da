/** @covers src/adapters/sqlite */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { startStoreProcess, type StoreEvent, type StoreProcess } from '../../support/sqlite/start-store-process.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let folder: TemporaryDirectory;
const started: StoreProcess[] = [];

beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(async () => {
  await Promise.all(started.splice(0).map((process) => process.kill()));
  folder.remove();
});

function start(word: string): StoreProcess {
  const process = startStoreProcess({ word, dataDir: folder.path });
  started.push(process);
  return process;
}

function reopen(): SqliteStore {
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  return opened.value;
}

function last<T>(values: readonly T[]): T {
  const value = values.at(-1);
  if (value === undefined) throw new Error('the list is empty');
  return value;
}

// Each test starts several Node.js processes in sequence, which alone can take 30 seconds on an overloaded machine.
describe('a killed process', { timeout: 90_000 }, () => {
  test('loses no entry that it reported as committed, and leaves the hash chain valid', async () => {
    for (const minEvents of [3, 40, 150]) {
      const process = start('race');
      await process.until((event) => event.kind === 'committed' && process.events.length > minEvents);
      await process.kill();
      const reported = last(process.events.filter((event) => event.kind === 'committed')).sequence ?? 0;
      const store = reopen();
      const head = store.timelineHead();
      expect(head?.sequence).toBeGreaterThanOrEqual(reported);
      // At most one entry can have been committed but not yet reported.
      expect(head?.sequence).toBeLessThanOrEqual(reported + 1);
      expect(store.auditVerify()).toEqual({ ok: true, head });
      expect(store.checkHead()).toEqual({ ok: true });
      await store.close();
    }
  });

  test('leaves every run in a consistent state, with the timeline entries of each change', async () => {
    for (const minEvents of [4, 33, 101]) {
      const process = start('runs');
      await process.until((event) => event.kind === 'stage' && process.events.length > minEvents);
      await process.kill();
      const reported = process.events.filter((event) => event.kind === 'stage');
      const store = reopen();
      for (const run of store.listRuns({})) await expectConsistentRun(store, run, reported);
      expect(store.findRun(requireRunId(last(reported).run ?? ''))?.id).toBe(last(reported).run);
      expect(store.auditVerify().ok).toBe(true);
      expect(store.checkHead()).toEqual({ ok: true });
      await store.close();
      folder.remove();
      folder = makeTemporaryDirectory();
    }
  });

  test('leaves no trace of an unfinished transaction', async () => {
    await reopen().close();
    const process = start('tear');
    expect(await process.ended()).toEqual({ code: null, signal: 'SIGKILL' });
    const store = reopen();
    expect(store.findRun(RUN_A)).toBeNull();
    expect(store.timelineHead()).toBeNull();
    expect(store.pendingCards()).toBe(0);
    await store.close();
  });
});

/**
 * Asserts that the run's row, step, timeline entries, approvals, button token and card all reflect the same number of
 * committed changes.
 */
async function expectConsistentRun(store: SqliteStore, run: Run, reported: readonly StoreEvent[]): Promise<void> {
  const stage = countCommittedChanges(run);
  const reportedStages = reported.filter((event) => event.run === run.id).length;
  expect([reportedStages, reportedStages + 1]).toContain(stage);
  expect(store.listTimeline({ run: run.id })).toHaveLength(2 * stage);
  expect(store.findAction(`token-of-${run.id}`)?.consumedAt === null).toBe(stage < 2);
  expect(run.approvals).toHaveLength(stage < 2 ? 0 : 1);
  expect(store.findCard(`card-of-${run.id}`)?.revision).toBe(stage);
}

function countCommittedChanges(run: Run): number {
  if (run.state === 'awaiting-approval') return 1;
  if (run.state === 'approved') return 2;
  const step = run.steps[0]?.state;
  const stage = 3 + ['pending', 'started', 'done'].indexOf(step ?? '');
  if (run.state !== 'running' || stage < 3) throw new Error(`${run.state} with ${step ?? 'no step'}`);
  return stage;
}
