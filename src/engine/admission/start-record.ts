/**
 * What was true on the members when the run started: instances and processes that must live on, heartbeats that must advance.
 * Kept in the store, since the end may be judged by another process than the one that began.
 */
import { z } from 'zod';
import type { Baseline } from '../../domain/plan/baseline.ts';
import type { Run } from '../../domain/run/run.ts';
import type { StartRecord } from '../../domain/verification/index.ts';
import type { Store } from '../../ports/store.ts';
import { requireMemberName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';

export interface RunStart extends StartRecord {
  readonly baseline: Baseline;
}

export async function saveStart(store: Store, run: Run, start: RunStart): Promise<void> {
  await store.setMeta(metaKey(run), JSON.stringify(start));
}

/** Our own writing; without it (a store of an older version) the plan's baseline holds. */
export async function findStart(store: Store, run: Run): Promise<RunStart> {
  const text = await store.getMeta(metaKey(run));
  if (text === null) return { baseline: run.plan.baseline, heartbeats: {}, pids: {} };
  const start = START.safeParse(parseJson(text));
  if (!start.success) throw new Error(`what was kept of the start of ${run.id} is damaged`, { cause: start.error });
  return start.data;
}

const member = z.string().transform(requireMemberName);
const PIDS = z.array(z.number());
const BY_MEMBER = z.record(z.string(), z.number().nullable());

/** Loose: a field that is added to the baseline must not be lost on its way to the verification. */
const START = z.looseObject({
  baseline: z.looseObject({
    targets: z.array(z.looseObject({ member, rowId: z.number(), extensions: z.number(), schema: z.number() })),
    databaseSchema: z.number(),
    instances: z.array(z.looseObject({ member, pids: PIDS })),
    lxcfs: z.array(z.looseObject({ member, pid: z.number().nullable(), serves: PIDS.exactOptional() })),
    changes: z.array(z.looseObject({ member, ids: z.array(z.string()) })),
  }),
  heartbeats: BY_MEMBER,
  pids: BY_MEMBER,
});

function metaKey({ id }: Run): string {
  return `run-start:${id}`;
}
