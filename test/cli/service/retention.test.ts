/**
 * Retention (the `keep` setting): what the service deletes and archives automatically, and how `lockstep archive` and
 * `lockstep audit verify` read the result.
 */
import { mkdirSync, readdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openStore, type SqliteStore } from '../../../src/adapters/sqlite/open-store.ts';
import { archiveCommand } from '../../../src/cli/records/archive-command.ts';
import { auditCommand } from '../../../src/cli/records/audit-command.ts';
import { applyRetention } from '../../../src/cli/service/retention.ts';
import { requireIncidentId } from '../../../src/domain/common/ids.ts';
import { aDraft, anEntry, PROD, RUN_A, T0 } from '../../support/contract/store-fixtures.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const DAY = 86_400_000;
let folder: TemporaryDirectory;
let store: SqliteStore;
const file = (name: string): string => join(folder.path, name);

beforeEach(() => {
  folder = makeTemporaryDirectory();
  const opened = openStore({ dataDir: folder.path, command: 'test', clock: { nowMs: () => T0 } });
  if (!opened.ok) throw new Error(opened.error.text);
  store = opened.value;
});
afterEach(async () => {
  await store.close();
  folder.remove();
});

/** Applies retention on the given day after `T0`, with retention periods in days. */
const runRetention = (day: number, days: { readonly runs?: number; readonly exports?: number }) =>
  applyRetention({
    store,
    policy: {
      runsMs: days.runs === undefined ? null : days.runs * DAY,
      exportsMs: days.exports === undefined ? null : days.exports * DAY,
    },
    nowMs: T0 + day * DAY,
    log: createMemoryLog(),
  });

async function runCommand(command: (args: readonly string[]) => Promise<number>, ...args: readonly string[]) {
  let output = '';
  const capture = (text: string | Uint8Array): boolean => {
    output += String(text);
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockImplementation(capture));
  const code = await command(args);
  for (const spy of spies) spy.mockRestore();
  return { code, output };
}

const audit = (...args: readonly string[]) => runCommand(auditCommand, 'verify', '--data', folder.path, ...args);

test('an archive in each format version can be verified and displayed', async () => {
  const path = fileURLToPath(new URL('../../fixtures/archive/version-1.jsonl.gz', import.meta.url));
  const list = await runCommand(archiveCommand, path);
  expect(list).toMatchObject({ code: 0, output: expect.stringContaining('Entries 1 to 45') });
  const id = /^ {2}(i\w+)/m.exec(list.output)?.[1] ?? '';
  for (const name of [id, 'rehearsal', 'everything']) {
    const shown = await runCommand(archiveCommand, path, name);
    expect(shown).toMatchObject({ code: 0, output: expect.stringMatching(/patch-in-place: succeeded after 16 s/) });
  }
});

describe('exports', () => {
  function createExport(name: string, day: number): void {
    mkdirSync(file('exports'), { recursive: true });
    writeFileSync(file(`exports/${name}`), '');
    utimesSync(file(`exports/${name}`), (T0 + day * DAY) / 1000, (T0 + day * DAY) / 1000);
  }

  test('are deleted when old, except for exports of an open run and files that Lockstep did not create', async () => {
    createExport('timeline-other-20231114-221320.md', 0);
    createExport('timeline-other-20240214-221320.md', 95);
    createExport('timeline-r777777-20231114-221320.png', 0);
    createExport(`timeline-${RUN_A}-20231114-221320.json`, 0);
    createExport('timeline-prod.svg', 0);
    createExport('notes.md', 0);
    await store.draftRun(aDraft());
    await runRetention(100, {});
    expect(readdirSync(file('exports'))).toHaveLength(6);
    await runRetention(100, { exports: 90 });
    expect(readdirSync(file('exports')).toSorted()).toEqual([
      'notes.md',
      'timeline-other-20240214-221320.md',
      'timeline-prod.svg',
      `timeline-${RUN_A}-20231114-221320.json`,
    ]);
  });

  test('may have no directory', async () => {
    await expect(runRetention(100, { exports: 90 })).resolves.toBeUndefined();
  });
});

describe('runs', () => {
  const INCIDENT = requireIncidentId('i4k2x9a');

  /** Creates a run and an incident that end after one day, followed by a timeline entry every ten days. */
  async function seedHistory(): Promise<void> {
    const place = { platform: 'console', channel: 'here', thread: null } as const;
    const incident = {
      ...{ id: INCIDENT, cluster: PROD, title: 'm1 waits', severity: 'major', origin: 'person', place },
      opened: { at: T0, by: 'alice' },
    } as const;
    await store.draftRun(aDraft(undefined, { incident: { incident, graceMs: 0, card: null } }));
    const end = { run: RUN_A, from: ['awaiting-approval'], to: 'aborted', explanation: null, entries: [] } as const;
    await store.changeState({ ...end, at: T0 + DAY });
    const moment = { at: T0 + DAY, by: 'alice' };
    await store.changeIncident({
      incident: INCIDENT,
      change: { kind: 'resolve', summary: 'cable' },
      attribution: moment,
    });
    for (let day = 10; day <= 500; day += 10) await store.appendTimeline([anEntry(`day ${day}`)], T0 + day * DAY);
  }

  test('are archived about once a month, and kept for at least the configured period', async () => {
    await seedHistory();
    await runRetention(420, { runs: 400 });
    expect(store.findRun(RUN_A)).not.toBeNull();
    await runRetention(431, { runs: 400 });
    expect(store.findRun(RUN_A)).toBeNull();
    expect(store.listTimeline({})[0]?.text).toBe('day 40');
    await runRetention(432, { runs: 400 });
    expect(readdirSync(file('archive'))).toHaveLength(1);
    await runRetention(480, { runs: 400 });
    expect(readdirSync(file('archive'))).toHaveLength(2);
  });

  test('can be verified and read after they are archived', async () => {
    await seedHistory();
    const [, second] = store.listTimeline({});
    const { output: before } = await audit();
    await runRetention(500, { runs: 400 });
    expect(await audit()).toMatchObject({
      code: 0,
      output: expect.stringMatching(/intact: 54 entries.*\n.*also intact: 1 file/),
    });
    expect(before).toMatch(/intact: 53 entries/);
    // A hash noted before its entry was archived is still accepted as part of the timeline.
    expect((await audit('--expect', second!.hash)).code).toBe(0);
    expect((await audit('--expect', 'f'.repeat(64))).code).toBe(1);

    const [name = ''] = readdirSync(file('archive'));
    const path = file(`archive/${name}`);
    const list = await runCommand(archiveCommand, path);
    expect(list.code).toBe(0);
    expect(list.output).toContain('i4k2x9a  2023-11-14  prod: m1 waits');
    expect(list.output).toContain(`${RUN_A}  2023-11-14  prod: stop-patch-start, aborted`);
    const incident = await runCommand(archiveCommand, path, INCIDENT);
    expect(incident.output).toContain('cable');
    expect(incident.output).not.toContain('day 10');
    const run = await runCommand(archiveCommand, path, RUN_A, '--format', 'json');
    expect(JSON.parse(run.output)).toMatchObject({ format: 'lockstep-timeline', about: { kind: 'run', name: RUN_A } });
    expect((await runCommand(archiveCommand, path, 'prod', '--format', 'csv')).output).toContain('day 10');
    expect(await runCommand(archiveCommand, path, 'i4k2x9b')).toMatchObject({
      code: 2,
      output: expect.stringContaining(INCIDENT),
    });

    renameSync(path, file('elsewhere.gz'));
    expect(await audit()).toMatchObject({ code: 1, output: expect.stringContaining('archive is missing') });
    expect((await runCommand(archiveCommand, file('elsewhere.gz'))).code).toBe(0);
    writeFileSync(path, 'x');
    expect(await audit()).toMatchObject({ code: 1, output: expect.stringContaining(`Cannot read ${path}`) });
    expect((await runCommand(archiveCommand, path)).code).toBe(1);
    rmSync(path);
  });
});
