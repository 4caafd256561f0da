/**
 * The state of the members when a run started: instances and processes that must survive, and heartbeats that must
 * advance. It is saved in the database, because a different process may verify the run.
 */
import * as z from 'zod';
import type { Baseline } from '../../domain/plan/baseline.ts';
import { coversLaterInstances, listPlannedInstances } from '../../domain/plan/planned-instances.ts';
import type { Run } from '../../domain/run/run.ts';
import type { StartRecord } from '../../domain/verification/index.ts';
import { type OperationInput, planOperation } from '../../planner/plan-operation.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { StopBaseline } from '../../procedures/shared/next-stop.ts';
import { requireMemberName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { memoizeLast } from '../../domain/common/memoize-last.ts';

export interface RunStart extends StartRecord {
  readonly baseline: Baseline;
  readonly stops: StopBaseline;
}

const NO_STOPS = { online: [], impaired: [] };

export async function saveRunStart(store: Store, run: Run, start: RunStart): Promise<void> {
  await store.setMeta(META_KEYS.runStart(run.id), JSON.stringify(start));
}

/** Users may have started, stopped and moved instances since the request, so the plan's own list is outdated. */
export async function saveStartFates(store: Store, { id, plan }: Run, input: OperationInput): Promise<void> {
  if (plan.operation === undefined || !coversLaterInstances(plan)) return;
  const replanned = planOperation(input, plan.operation);
  if (replanned.kind === 'plan')
    await store.setMeta(META_KEYS.startFates(id), JSON.stringify(listPlannedInstances(replanned.plan)));
}

/** Every step of a stage reads it at its gate. */
const parseRunStart = memoizeLast((text: string) => RUN_START_SCHEMA.safeParse(parseJson(text)));

/**
 * Loads the members' state as saved when the run started. Older Lockstep versions saved less or nothing. Their runs are
 * never verified, but are still shown and aborted.
 */
export function loadRunStart(store: Store, run: Run): RunStart {
  const text = store.getMeta(META_KEYS.runStart(run.id));
  if (text === null)
    return { baseline: run.plan.baseline, heartbeats: {}, pids: {}, bootIds: {}, instances: [], stops: NO_STOPS };
  const start = parseRunStart(text);
  if (!start.success) throw new Error(`saved start state of run ${run.id} is corrupt`, { cause: start.error });
  return start.data;
}

const member = z.string().transform(requireMemberName);
const PIDS = z.array(z.number());
const BY_MEMBER = z.record(z.string(), z.number().nullable());

/** The schema is loose so that fields added to the baseline are passed through to verification. */
const RUN_START_SCHEMA = z.looseObject({
  baseline: z.looseObject({
    targets: z.array(z.looseObject({ member, rowId: z.number(), extensions: z.number(), schema: z.number() })),
    databaseSchema: z.number(),
    instances: z.array(z.looseObject({ member, pids: PIDS })),
    lxcfs: z.array(z.looseObject({ member, pid: z.number().nullable(), serves: PIDS.exactOptional() })),
    changes: z.array(z.looseObject({ member, ids: z.array(z.string()) })),
  }),
  stops: z.object({ online: z.array(member), impaired: z.array(z.string()) }).default(NO_STOPS),
  heartbeats: BY_MEMBER,
  pids: BY_MEMBER,
  bootIds: z.record(z.string(), z.string().nullable()).default({}),
  misplaced: z.array(z.string()).exactOptional(),
  instances: z.array(z.object({ member, pid: z.number(), name: z.string(), isRecorded: z.boolean() })).default([]),
});
