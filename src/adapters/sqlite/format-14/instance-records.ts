/** Turns the interruptions that 0.8.0 stored for a run into its record of instances. */
import * as z from 'zod';
import type { Database } from '../driver.ts';
import { readValue, writeValue } from '../format-13/stored-values.ts';

const PROCESS = z.object({ name: z.string(), member: z.string(), pid: z.number() });
const STOP = z.object({ member: z.string(), after: z.number().nullable(), from: z.number() });
const SPAN = STOP.extend({ until: z.number(), to: z.number() });

const INSTANCE = z.object({
  name: z.string(),
  current: STOP.extend({ condition: z.string() }).nullable(),
  totals: z.array(z.object({ condition: z.string(), spans: z.array(SPAN) })),
});

const INTERRUPTIONS = z.object({
  probedAt: z.number(),
  running: z.array(PROCESS),
  instances: z.array(INSTANCE),
  stoppedByUsers: z.array(z.string()).default([]),
});

const RUN_START = z.object({ instances: z.array(PROCESS) }).catch({ instances: [] });

export function convertInstanceRecords(database: Database): void {
  const keys = database.prepare<[], string>("SELECT key FROM meta WHERE key GLOB 'run-interruptions:*'").pluck().all();
  for (const key of keys) {
    const run = key.slice(key.indexOf(':') + 1);
    const stored = INTERRUPTIONS.safeParse(readValue(database, key)).data;
    if (stored === undefined) continue;
    const { probedAt, running, instances, stoppedByUsers } = stored;
    const alive = new Set(running.map(({ name }) => name));
    const ended = RUN_START.parse(readValue(database, `run-start:${run}`)).instances.filter(
      ({ name }) => !alive.has(name),
    );
    const stops = ended.map(({ name, member }) => {
      const cause = stoppedByUsers.includes(name) ? 'user' : 'unknown';
      return { name, member, kind: 'stopped', cause, after: probedAt, by: probedAt };
    });
    const changes = [...instances.flatMap(listChanges), ...stops];
    writeValue(database, `run-instances:${run}`, { probedAt, bootIds: {}, running, changes });
    database.prepare('DELETE FROM meta WHERE key = ?').run(key);
  }
}

function listChanges({ name, current, totals }: z.infer<typeof INSTANCE>): readonly object[] {
  const toStop = ({ member, after, from }: z.infer<typeof STOP>, condition: string): object => {
    const stop = { name, member, kind: 'stopped', cause: 'step', after: after ?? from, by: from };
    return condition === 'unknown' ? { ...stop, mayBeLive: true } : stop;
  };
  const spans = totals.flatMap((total) => total.spans.map((span) => ({ ...span, condition: total.condition })));
  const ended = spans
    .toSorted((a, b) => a.from - b.from)
    .flatMap((span) => [
      toStop(span, span.condition),
      { name, member: span.member, kind: 'started', cause: 'unknown', after: span.until, by: span.to },
    ]);
  return current === null ? ended : [...ended, toStop(current, current.condition)];
}
