/** Stores a run's record of instances, and adds the run's probes to it. */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { advanceInstanceRecord } from '../../domain/run/advance-instances.ts';
import { movesInstances } from '../../domain/run/instance-causes.ts';
import { CHANGE_CAUSES, CHANGE_KINDS, type RunInstanceRecord } from '../../domain/run/instance-record.ts';
import type { Run } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { loadRunStart } from '../admission/start-record.ts';

const INSTANCE = { name: z.string(), member: z.string() };

const RECORD = z.object({
  probedAt: z.number(),
  bootIds: z.record(z.string(), z.string().nullable()),
  running: z.array(z.object({ ...INSTANCE, pid: z.number() })),
  changes: z.array(
    z.object({
      ...INSTANCE,
      kind: z.enum(CHANGE_KINDS),
      cause: z.enum(CHANGE_CAUSES),
      after: z.number(),
      by: z.number(),
      mayBeLive: z.literal(true).exactOptional(),
    }),
  ),
});

/** There is none before the run's first probe, and Lockstep 0.7.0 and earlier stored none. */
export function findInstanceRecord(store: Store, { id }: Run): RunInstanceRecord | undefined {
  return RECORD.safeParse(parseJson(store.getMeta(META_KEYS.runInstances(id)))).data;
}

/** Without a stored record, the instances are as they were when the run started. */
export function loadInstanceRecord(store: Store, run: Run): RunInstanceRecord {
  const stored = findInstanceRecord(store, run);
  if (stored !== undefined) return stored;
  const { bootIds, instances } = loadRunStart(store, run);
  return { probedAt: run.startedAt ?? run.createdAt, bootIds, running: instances, changes: [] };
}

/** Adds the probe to the run's record, and returns the new record. */
export async function updateInstanceRecord(
  store: Store,
  run: Run,
  observation: ClusterObservation,
): Promise<RunInstanceRecord> {
  const before = loadInstanceRecord(store, run);
  if (run.startedAt === null) return before;
  const record = advanceInstanceRecord(before, run, loadRunStart(store, run).pids, observation);
  // Only a run that moves instances needs the time of a probe that has found no change.
  if (movesInstances(run.plan) || record.changes.length > before.changes.length)
    await store.setMeta(META_KEYS.runInstances(run.id), JSON.stringify(record));
  return record;
}
