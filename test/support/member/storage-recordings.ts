/** What members of the storage lab have said about their pools. `pools.storage.test.ts` records it with LOCKSTEP_RECORD=1. */
import { readdirSync, readFileSync } from 'node:fs';
import type { ProbePart } from '../../../src/lxd/parse/part.ts';

const DIRECTORY = new URL('../../fixtures/storage/', import.meta.url);

export interface Recording {
  /** The rows of the part `pools`, the lines of `pool-space`, and the part `free`. The member is m1. */
  readonly rows: readonly (readonly (string | number)[])[];
  readonly readings: readonly string[];
  readonly free: string;
}

export function listRecordings(): readonly string[] {
  return readdirSync(DIRECTORY).map((name) => name.replace('.json', ''));
}

export function readRecording(name: string): Recording {
  const { pools, readings, free } = JSON.parse(readFileSync(new URL(`${name}.json`, DIRECTORY), 'utf8'));
  return { rows: pools.map((row) => JSON.parse(row)), readings, free };
}

const toPart = (text: string): ProbePart => ({ code: 0, bytes: Buffer.from(text) });

export function toPoolParts({ rows, readings }: Pick<Recording, 'rows' | 'readings'>): Map<string, ProbePart> {
  const table = { type: 'select', columns: rows[0]?.map(String) ?? [], rows };
  return new Map([
    ['pools', toPart(JSON.stringify({ metadata: { Results: [table] } }))],
    ['pool-space', toPart(readings.join('\n'))],
  ]);
}

/** Makes a simulated member's pool `local` answer like a recorded one, such as `incus-healthy/mirror`. It keeps its
 * instances. Any text after that name is the pool's only reading instead. */
export function replaceLocalPool(parts: Map<string, ProbePart>, path: string): void {
  const [, name, pool, instead] = /^(\S+)\/(\S+) ?(.*)$/.exec(path);
  const recording = readRecording(name);
  const [listed] = recording.rows.find(([key]) => String(key).endsWith(`/${pool}`));
  const details = recording.rows.find(([key]) => key === pool).slice(4);
  const own = JSON.parse(Buffer.from(parts.get('pools').bytes).toString()).metadata.Results[0].rows;
  const rows = own.map((row) =>
    row[1] === '' ? row.with(0, String(listed).replace(/\/.*/, '/local')) : [...row.slice(0, 4), ...details],
  );
  const readings = recording.readings.filter((line) => line.startsWith(`${pool} `));
  const renamed = instead === '' ? readings.map((line) => line.replace(pool, 'local')) : [`local ${instead}`];
  for (const [part, content] of toPoolParts({ rows, readings: renamed })) parts.set(part, content);
}
