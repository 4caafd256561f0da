/** Stores which instances a run has interrupted, and which users have stopped meanwhile. */
import * as z from 'zod';
import { IMPACT_GROUPS } from '../../domain/cluster/impact.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { advanceInterruptions, type Interruptions, movesInstances } from '../../domain/incident/interruptions.ts';
import type { Run } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { loadRunStart, type RunStart } from '../admission/start-record.ts';

const CONDITION = z.enum(IMPACT_GROUPS);
const START = { member: z.string(), after: z.number().nullable(), from: z.number() };
const SPAN = z.object({ ...START, until: z.number(), to: z.number() });

export const STORED_INSTANCE = z.object({
  name: z.string(),
  current: z.object({ ...START, condition: CONDITION }).nullable(),
  totals: z.array(
    z.object({
      condition: CONDITION,
      least: z.number(),
      most: z.number().nullable(),
      spans: z.array(SPAN).default([]),
    }),
  ),
});

const INTERRUPTIONS = z.object({
  probedAt: z.number(),
  running: z.array(z.object({ name: z.string(), member: z.string(), pid: z.number() })),
  instances: z.array(STORED_INSTANCE),
  stoppedByUsers: z.array(z.string()).default([]),
});

/** Lockstep 0.7.0 and earlier stored none. */
export async function findInterruptions(store: Store, { id }: Run): Promise<Interruptions | undefined> {
  return INTERRUPTIONS.safeParse(parseJson(await store.getMeta(META_KEYS.runInterruptions(id)))).data;
}

/** Returns the instances that ran when the run started, without those that users have stopped since. */
export async function loadExpectedInstances(store: Store, run: Run): Promise<Pick<RunStart, 'instances'>> {
  const { instances } = await loadRunStart(store, run);
  const stopped = new Set((await findInterruptions(store, run))?.stoppedByUsers);
  return { instances: instances.filter(({ name }) => !stopped.has(name)) };
}

export async function recordInterruptions(store: Store, run: Run, observation: ClusterObservation): Promise<void> {
  if (run.startedAt === null || !movesInstances(run.plan)) return;
  const before = (await findInterruptions(store, run)) ?? {
    probedAt: run.startedAt,
    running: (await loadRunStart(store, run)).instances,
    instances: [],
    stoppedByUsers: [],
  };
  await store.setMeta(
    META_KEYS.runInterruptions(run.id),
    JSON.stringify(advanceInterruptions(before, run, observation)),
  );
}
