/**
 * Keeps the record of what unfinished runs have left undone, and adds it to every probe. It is stored per cluster, so it
 * outlives later runs and archiving. An entry is forgotten once a probe shows it done, so that the same state is not
 * blamed on the run when somebody causes it again.
 */
import * as z from 'zod';
import { groupCopies } from '../../domain/cluster/instances.ts';
import { isDone, readClusterPlacement } from '../../domain/cluster/undone-work.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { UndoneWork } from '../../domain/observation/undone-work.ts';
import { hasLeftInstances, listInterruptedInstances } from '../../domain/run/instance-outcome.ts';
import type { Run } from '../../domain/run/run.ts';
import { isSettledBy, listUndoneChanges } from '../../domain/run/undone-work.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { loadInstanceRecord } from '../../engine/execution/stored-instance-record.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { isTransientStoreError } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { lenientArray, STORED_MEMBER } from '../context/stored-schemas.ts';

type Deps = Pick<AppDeps, 'store' | 'log'>;

/** `at` is when the run ended. */
const ORIGIN = { run: z.string(), at: z.number() };

const CHANGE = z.discriminatedUnion('of', [
  z.object({
    ...ORIGIN,
    of: z.literal('evacuation'),
    member: STORED_MEMBER,
    moved: z.array(z.string()).readonly(),
    movesDisks: z.literal(true).optional(),
  }),
  z.object({ ...ORIGIN, of: z.literal('evacuation-mode'), member: STORED_MEMBER }),
  z.object({ ...ORIGIN, of: z.literal('noout'), member: STORED_MEMBER, osds: z.array(z.number()).readonly() }),
  z.object({ ...ORIGIN, of: z.literal('hold'), member: STORED_MEMBER }),
  z.object({ ...ORIGIN, of: z.literal('healing'), thresholdS: z.number() }),
]);

const RECORD = z.object({
  /** The newest run whose work was added. */
  lastRun: z.string().nullable(),
  instances: z.array(z.object({ ...ORIGIN, name: z.string() })),
  changes: lenientArray(CHANGE).default([]),
});

type UndoneRecord = z.infer<typeof RECORD>;

const EMPTY: UndoneRecord = { lastRun: null, instances: [], changes: [] };

/** A step that was sent just before an abort can still take effect within this time. */
const LATE_EFFECT_MS = 2 * MINUTE_MS;

/** A probe precedes every start, so each run is the last one to have started during some probe after its end. */
export async function addUndoneWork(deps: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const { cluster } = observation;
  const before = RECORD.safeParse(parseJson(deps.store.getMeta(META_KEYS.interruptedInstances(cluster)))).data;
  const [run] = deps.store.listRuns({ cluster, order: 'start', limit: 1 });
  const hasEnded = run !== undefined && (run.endedAt ?? Infinity) <= observation.startedAt;
  const known = before ?? EMPTY;
  const record = forgetDone(hasEnded ? addEndedRun(deps, known, run) : known, observation);
  if (JSON.stringify(record) !== JSON.stringify(known)) await saveUndoneWork(deps, observation, record);

  // An open run may still do its work, so that is not stored.
  const open = run === undefined || hasEnded ? [] : listOpenWork(run);
  const undone = keepLast([...record.changes, ...open], toChangeKey).filter((work) => !isDone(work, observation));
  const paused = run?.state === 'paused' ? loadInterrupted(deps, run) : [];
  const interrupted = keepLast(
    [...record.instances, ...paused.map((instance) => ({ ...instance, isPaused: true as const }))],
    ({ name }) => name,
  );
  return { ...observation, ...(interrupted.length > 0 && { interrupted }), ...(undone.length > 0 && { undone }) };
}

function listOpenWork(run: Run): readonly UndoneWork[] {
  const runState = run.state === 'paused' ? 'paused' : 'running';
  return listUndoneChanges(run).map((change) => ({ ...change, run: run.id, runState }));
}

function addEndedRun(deps: Deps, record: UndoneRecord, run: Run): UndoneRecord {
  if (run.id === record.lastRun) return record;
  const origin = { run: run.id, at: run.endedAt ?? 0 };
  const instances = loadInterrupted(deps, run).map(({ name }) => ({ ...origin, name }));
  const isUnfinished = run.state === 'aborted' || run.state === 'failed';
  const changes = (isUnfinished ? listUndoneChanges(run) : []).map((change) => ({ ...origin, ...change }));
  return {
    lastRun: instances.length + changes.length > 0 ? run.id : record.lastRun,
    instances: keepLast([...record.instances, ...instances], ({ name }) => name),
    changes: keepLast([...record.changes.filter((change) => !isSettledBy(change, run)), ...changes], toChangeKey),
  };
}

function forgetDone(record: UndoneRecord, observation: ClusterObservation): UndoneRecord {
  if (record.instances.length + record.changes.length === 0) return record;
  const running = groupCopies(observation.members);
  const { isComplete, locations } = readClusterPlacement(observation);
  return {
    ...record,
    instances: record.instances.filter(({ name }) => !running.has(name) && (!isComplete || locations.has(name))),
    changes: record.changes.filter(
      (change) => observation.startedAt - change.at < LATE_EFFECT_MS || !isDone(change, observation),
    ),
  };
}

/** Most runs move no instance, so their record is not loaded. */
function loadInterrupted({ store }: Deps, run: Run): NonNullable<ClusterObservation['interrupted']> {
  if (!hasLeftInstances(run)) return [];
  return listInterruptedInstances(run, loadInstanceRecord(store, run)).map((name) => ({ name, run: run.id }));
}

function toChangeKey(work: UndoneWork): string {
  return 'member' in work ? `${work.of} ${work.member}` : work.of;
}

function keepLast<T>(items: readonly T[], toKey: (item: T) => string): T[] {
  return [...new Map(items.map((item) => [toKey(item), item])).values()];
}

/** If this fails, the next probe comes to the same result. */
async function saveUndoneWork(
  { store, log }: Deps,
  { cluster }: ClusterObservation,
  record: UndoneRecord,
): Promise<void> {
  if (store.isReadOnly === true) return;
  try {
    await store.setMeta(META_KEYS.interruptedInstances(cluster), JSON.stringify(record));
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to update the record of undone work', { cluster, code: error.problem.code });
  }
}
