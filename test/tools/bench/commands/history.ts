/**
 * Generates a history of any length. Lockstep records one episode on the simulator's model, which is then repeated
 * into the past with new IDs. A longer history reaches further back, so the last 30 days are the same at every size.
 */
import { dirname, join } from 'node:path';
import { openDatabase } from '../../../../src/adapters/sqlite/driver.ts';
import { DAY_MS, HOUR_MS } from '../../../../src/domain/time/units.ts';
import { openTeam } from '../../../simulator/fleet-team.ts';

type Team = Awaited<ReturnType<typeof openTeam>>;
type Row = Record<string, string | number | null>;

export interface Contents {
  /** The scenarios of the clusters `prod` and `down`. */
  readonly scenarios: readonly [string, string];
  /** The healthy clusters at the usual size. `prod` has half of the history, and the others share the rest. */
  readonly clusters: number;
  /** The members in the recorded episode. */
  readonly size: number;
  readonly play: (team: Team) => Promise<void>;
}

export interface Episode {
  readonly entries: Awaited<ReturnType<Team['store']['listTimeline']>>;
  readonly tables: readonly (readonly [string, readonly Row[]])[];
}

const MS_PER_ENTRY = (90 * DAY_MS) / 1000;
const TABLES = ['incident', 'run', 'step', 'approval', 'action', 'card', 'meta'];
const ID = /\b([ri])0\d{5}\b/g;
const TIMESTAMP = /\b1\d{12}\b/g;
const LONG_NOTE = 'Störung im Rechenzentrum: 電源が落ちた, проверяем стойку 🔌 <b>|*_"x", '.repeat(25);

async function playRun(team: Team, request: string, decision: string, minutes: number): Promise<void> {
  await team.type('Ada', request);
  const [run] = team.store.listRuns({ limit: 1 });
  await team.type('Ben', `${decision} ${run.id}`);
  await team.watch(minutes);
}

async function playOutage(team: Team, member: string, notes: readonly string[]): Promise<void> {
  team.sites.prod.snapStop([member]);
  await team.watch(2);
  await team.type('Ada', 'incident ack');
  for (const note of notes) await team.type('Ada', `incident note ${note}`);
  await playRun(team, `restart prod ${member}`, 'approve', 8);
}

export const CONTENTS: Readonly<Record<string, Contents>> = {
  usual: {
    scenarios: ['updates-pending', 'downgraded-all'],
    clusters: 1,
    size: 3,
    async play(team) {
      await playOutage(team, 'm2', ['the rack was moved']);
      await playRun(team, 'restart prod', 'approve', 3);
    },
  },
  other: {
    scenarios: ['upgrade-due', 'quorum-lost'],
    clusters: 12,
    size: 7,
    async play(team) {
      for (let count = 0; count < 8; count += 1) {
        await team.type('Ada', `incident open prod "Ausfall Nr. ${count} 障害"`);
        for (const note of [LONG_NOTE, 'größer als gedacht']) await team.type('Ada', `incident note ${note}`);
        await team.type('Ada', 'incident resolve');
        await playRun(team, 'reboot prod --stop-instances --reason "Kernel für März"', 'reject', 1);
        // Otherwise the next incident would reopen this one.
        team.skip(2 * HOUR_MS);
      }
      await playOutage(team, 'm5', [LONG_NOTE, LONG_NOTE]);
      await playRun(team, 'reboot prod m1 m2 --stop-instances', 'approve --confirm-stop 4', 8);
    },
  },
};

export async function recordEpisode({ size, play }: Contents): Promise<Episode> {
  const team = await openTeam({ name: 'prod', size });
  await play(team);
  const database = openDatabase(team.store.serialize());
  const tables = TABLES.map((table) => [table, database.prepare(`SELECT * FROM ${table}`).all() as Row[]] as const);
  const entries = team.store.listTimeline({});
  database.close();
  await team.close();
  return { entries, tables };
}

interface Copy {
  /** Counts back from the newest, which is 0. */
  readonly age: number;
  readonly cluster: string;
  readonly shiftMs: number;
  /** The number of earlier entries. */
  readonly offset: number;
}

/** Returns a function that gives a value the copy's IDs, times and cluster. The newest IDs are `r000000` and `i000000`. */
function createRewriter({ entries }: Episode, { age, cluster, shiftMs }: Copy): <T>(value: T) => T {
  const listIds = (key: 'run' | 'incident') => [...new Set(entries.flatMap((entry) => entry[key] ?? []))].toReversed();
  const ids = { r: listIds('run'), i: listIds('incident') };
  const renumber = (id: string, kind: 'r' | 'i'): string =>
    kind + (age * ids[kind].length + ids[kind].indexOf(id)).toString(36).padStart(6, '0');
  return (value) =>
    JSON.parse(
      JSON.stringify(value)
        .replaceAll(ID, renumber)
        .replaceAll(TIMESTAMP, (at) => String(Number(at) + shiftMs))
        .replaceAll(/\bprod\b/g, cluster),
    );
}

function copyRow(table: string, row: Row, { age, offset }: Copy): Row {
  const copy = { ...row };
  if (table !== 'step' && table !== 'approval') delete copy.ordinal;
  const unique = { card: ['id', 'parent', 'external_id'], action: ['token_hash'] }[table] ?? [];
  for (const column of unique) copy[column] &&= `${age}-${copy[column]}`;
  if (typeof copy.subject_sequence === 'number') copy.subject_sequence += offset;
  return copy;
}

export interface HistoryOptions {
  /** The measured build creates the database, so that it has that build's format. */
  readonly cli: string;
  readonly dataDir: string;
  readonly entries: number;
  /** The first is `prod`. */
  readonly clusters: readonly string[];
}

export async function writeHistory(episode: Episode, options: HistoryOptions): Promise<void> {
  const { cli, dataDir, clusters } = options;
  const { length } = episode.entries;
  const count = Math.ceil(options.entries / length);
  const newestShiftMs = Date.now() - DAY_MS - episode.entries[length - 1].happenedAt;
  const copies = Array.from({ length: count }, (_, index): Copy => {
    const age = count - 1 - index;
    const cluster = clusters[age % 2 === 0 ? 0 : Math.ceil(age / 2) % clusters.length];
    return { age, cluster, shiftMs: newestShiftMs - age * length * MS_PER_ENTRY, offset: index * length };
  });
  const { openStore } = await import(join(dirname(cli), 'adapters/sqlite/open-store.js'));
  const store = openStore({ dataDir, command: 'bench', clock: { nowMs: Date.now } }).value;
  for (const copy of copies) {
    const entries = createRewriter(
      episode,
      copy,
    )(episode.entries).map((entry) => ({
      ...entry,
      includes: entry.includes?.map((sequence) => sequence + copy.offset),
    }));
    await store.appendTimeline(entries, entries[length - 1].recordedAt);
  }
  await store.close();
  insertRows(episode, copies, dataDir);
}

function insertRows(episode: Episode, copies: readonly Copy[], dataDir: string): void {
  const database = openDatabase(join(dataDir, 'lockstep.db'));
  database.exec('BEGIN');
  for (const [table, all] of episode.tables) {
    const rows = all.filter(({ key }) => table !== 'meta' || String(key).search(ID) >= 0);
    const columns = Object.keys(copyRow(table, rows[0], copies[0]));
    const insert = database.prepare(`INSERT INTO ${table} (${columns.join()}) VALUES (@${columns.join(',@')})`);
    for (const copy of copies) {
      for (const row of createRewriter(episode, copy)(rows)) insert.run(copyRow(table, row, copy));
    }
  }
  database.exec('COMMIT');
  database.close();
}
