/** Tests the warnings that the composition root logs when it opens a real data directory. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openStore } from '../src/adapters/sqlite/open-store.ts';
import { createLockstep } from '../src/bootstrap.ts';
import { anEntry, T0 } from './support/contract/store-fixtures.ts';
import { createMemoryLog } from './support/ssh/system.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from './support/system/temporary-directory.ts';

let folder: TemporaryDirectory;

beforeEach(async () => {
  folder = makeTemporaryDirectory();
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  await opened.value.appendTimeline([anEntry('one')], T0);
  await opened.value.close();
});
afterEach(() => folder.remove());

async function warningsAtStart(): Promise<readonly string[]> {
  const log = createMemoryLog();
  const started = await createLockstep({
    clusters: [],
    dataDir: folder.path,
    agentSocket: null,
    log,
    codeVersion: '0.0.0',
    command: 'test',
    chats: [],
    minEditMs: 0,
    helpNotes: [],
    localChecks: () => Promise.resolve([]),
  });
  if (!started.ok) throw new Error(started.error.text);
  await started.value.stop();
  return log.lines.filter(({ level }) => level === 'warn' || level === 'error').map(({ message }) => message);
}

test('logs no warning when the timeline matches the last recorded entry', async () => {
  expect(await warningsAtStart()).toEqual([]);
});

test('reports a deleted database at startup, without waiting for an audit', async () => {
  rmSync(join(folder.path, 'lockstep.db'));
  expect((await warningsAtStart()).join()).toContain('entry 1 was recorded');
});
