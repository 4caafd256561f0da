/** `keep`: what the service removes and archives by itself, and `lockstep archive` and `audit verify` as somebody types them afterwards. */
import { mkdirSync, readdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openStore, type SqliteStore } from '../../src/adapters/sqlite/open-store.ts';
import { archiveCommand } from '../../src/cli/archive.ts';
import { auditCommand } from '../../src/cli/audit.ts';
import { applyRetention } from '../../src/cli/retention.ts';
import { requireIncidentId } from '../../src/domain/common/ids.ts';
import { aDraft, anEntry, PROD, RUN_A, T0 } from '../contract/store-fixtures.ts';
import { createMemoryLog } from '../support/ssh/system.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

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

/** A day, with what is configured. */
const tidy = (day: number, days: { readonly runs?: number; readonly exports?: number }) =>
  applyRetention({
    store,
    policy: {
      runsMs: days.runs === undefined ? null : days.runs * DAY,
      exportsMs: days.exports === undefined ? null : days.exports * DAY,
    },
    nowMs: T0 + day * DAY,
    log: createMemoryLog(),
  });

async function typed(command: (args: readonly string[]) => Promise<number>, ...args: readonly string[]) {
  let said = '';
  const take = (text: string | Uint8Array): boolean => {
    said += String(text);
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, 'write').mockImplementation(take));
  const code = await command(args);
  for (const spy of spies) spy.mockRestore();
  return { code, said };
}

const audit = (...more: readonly string[]) => typed(auditCommand, 'verify', '--data', folder.path, ...more);

test('an archive of each version is proven and shown', async () => {
  const path = fileURLToPath(new URL('../fixtures/archive/version-1.jsonl.gz', import.meta.url));
  const list = await typed(archiveCommand, path);
  expect(list).toMatchObject({ code: 0, said: expect.stringContaining('Entries 1 to 45') });
  const id = /^ {2}(i\w+)/m.exec(list.said)?.[1] ?? '';
  for (const name of [id, 'rehearsal', 'everything']) {
    const shown = await typed(archiveCommand, path, name);
    expect(shown).toMatchObject({ code: 0, said: expect.stringMatching(/patch-in-place: succeeded after 16 s/) });
  }
});

describe('exports', () => {
  function exported(name: string, day: number): void {
    mkdirSync(file('exports'), { recursive: true });
    writeFileSync(file(`exports/${name}`), '');
    utimesSync(file(`exports/${name}`), (T0 + day * DAY) / 1000, (T0 + day * DAY) / 1000);
  }

  test('go when they are old, but for those of something open, and what somebody else put there', async () => {
    exported('timeline-other-20231114-221320.md', 0);
    exported('timeline-other-20240214-221320.md', 95);
    exported('timeline-r777777-20231114-221320.png', 0);
    exported(`timeline-${RUN_A}-20231114-221320.json`, 0);
    exported('timeline-prod.svg', 0);
    exported('notes.md', 0);
    await store.draftRun(aDraft());
    await tidy(100, {});
    expect(readdirSync(file('exports'))).toHaveLength(6);
    await tidy(100, { exports: 90 });
    expect(readdirSync(file('exports')).toSorted()).toEqual([
      'notes.md',
      'timeline-other-20240214-221320.md',
      'timeline-prod.svg',
      `timeline-${RUN_A}-20231114-221320.json`,
    ]);
  });

  test('need not be there', async () => {
    await expect(tidy(100, { exports: 90 })).resolves.toBeUndefined();
  });
});

describe('runs', () => {
  const INCIDENT = requireIncidentId('i4k2x9a');

  /** A run and an incident in the first days, and an entry every ten days after them. */
  async function live(): Promise<void> {
    const place = { platform: 'console', channel: 'here', thread: null } as const;
    const incident = {
      ...{ id: INCIDENT, cluster: PROD, title: 'm1 waits', severity: 'major', origin: 'person', place },
      opened: { at: T0, by: 'alice' },
    } as const;
    await store.draftRun(aDraft(undefined, { incident: { incident, graceMs: 0, card: null } }));
    const end = { run: RUN_A, from: ['awaiting-approval'], to: 'aborted', explanation: null, entries: [] } as const;
    await store.changeState({ ...end, at: T0 + DAY });
    const moment = { at: T0 + DAY, by: 'alice' };
    await store.changeIncident({ incident: INCIDENT, change: { kind: 'resolve', summary: 'cable' }, moment });
    for (let day = 10; day <= 500; day += 10) await store.appendTimeline([anEntry(`day ${day}`)], T0 + day * DAY);
  }

  test('are archived about once a month, and stay at least as long as configured', async () => {
    await live();
    await tidy(420, { runs: 400 });
    expect(await store.findRun(RUN_A)).not.toBeNull();
    await tidy(431, { runs: 400 });
    expect(await store.findRun(RUN_A)).toBeNull();
    expect((await store.listTimeline({}))[0]?.text).toBe('day 40');
    await tidy(432, { runs: 400 });
    expect(readdirSync(file('archive'))).toHaveLength(1);
    await tidy(480, { runs: 400 });
    expect(readdirSync(file('archive'))).toHaveLength(2);
  });

  test('can be proven and read afterwards', async () => {
    await live();
    const [, second] = await store.listTimeline({});
    const { said: before } = await audit();
    await tidy(500, { runs: 400 });
    expect(await audit()).toMatchObject({
      code: 0,
      said: expect.stringMatching(/whole: 54 entries.*\n.*whole too: 1 file/),
    });
    expect(before).toMatch(/whole: 53 entries/);
    // A hash that somebody noted before it was archived still is one of this timeline.
    expect((await audit('--expect', second!.hash)).code).toBe(0);
    expect((await audit('--expect', 'f'.repeat(64))).code).toBe(1);

    const [name = ''] = readdirSync(file('archive'));
    const path = file(`archive/${name}`);
    const list = await typed(archiveCommand, path);
    expect(list.code).toBe(0);
    expect(list.said).toContain('i4k2x9a  2023-11-14  prod: m1 waits');
    expect(list.said).toContain(`${RUN_A}  2023-11-14  prod: stop-patch-start, aborted`);
    const incident = await typed(archiveCommand, path, INCIDENT);
    expect(incident.said).toContain('cable');
    expect(incident.said).not.toContain('day 10');
    const run = await typed(archiveCommand, path, RUN_A, '--format', 'json');
    expect(JSON.parse(run.said)).toMatchObject({ format: 'lockstep-timeline', about: { kind: 'run', name: RUN_A } });
    expect((await typed(archiveCommand, path, 'prod', '--format', 'csv')).said).toContain('day 10');
    expect(await typed(archiveCommand, path, 'i4k2x9b')).toMatchObject({
      code: 2,
      said: expect.stringContaining(INCIDENT),
    });

    renameSync(path, file('elsewhere.gz'));
    expect(await audit()).toMatchObject({ code: 1, said: expect.stringContaining('put it back there') });
    expect((await typed(archiveCommand, file('elsewhere.gz'))).code).toBe(0);
    writeFileSync(path, 'x');
    expect(await audit()).toMatchObject({ code: 1, said: expect.stringContaining("can't be read") });
    expect((await typed(archiveCommand, path)).code).toBe(1);
    rmSync(path);
  });
});
