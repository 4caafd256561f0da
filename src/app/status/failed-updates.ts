/** Keeps the record of the failed updates and of the open run's reboots, and adds it to every probe. */
import * as z from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { isAccepted } from '../../domain/diagnosis/shared/failed-updates.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { FailedUpdate } from '../../domain/observation/failed-updates.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { advanceFailedUpdates, type FailedUpdatesRecord } from '../../domain/run/failed-updates.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { isTransientStoreError, type Transaction } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { lenientArray, STORED_MEMBER } from '../context/stored-schemas.ts';
import { loadRecord } from '../problems/stored-record.ts';

type Deps = Pick<AppDeps, 'store' | 'log'>;

const TEXT = z.string();
const PACKAGES = z.array(z.object({ name: TEXT, version: TEXT }));

const RECORD = z.object({
  open: z
    .object({
      run: TEXT,
      boots: lenientArray(
        z.object({
          member: STORED_MEMBER,
          bootId: TEXT,
          kernels: z.object({ before: TEXT, expected: TEXT, booted: TEXT.nullable() }).nullable(),
          aptStamp: TEXT.nullable(),
          wasDue: z.boolean(),
        }),
      ),
      finished: lenientArray(STORED_MEMBER),
    })
    .nullable(),
  failures: lenientArray(
    z.object({
      cluster: TEXT,
      member: STORED_MEMBER,
      update: z.discriminatedUnion('kind', [
        z.object({ kind: z.literal('kernel'), kernel: TEXT, previous: TEXT.nullable() }),
        z.object({
          kind: z.literal('packages'),
          run: TEXT,
          packages: PACKAGES,
          aptStamp: TEXT.nullable(),
          wasRebooted: z.boolean(),
          wasDue: z.boolean().optional(),
        }),
      ]),
      fault: z.discriminatedUnion('kind', [
        z.object({ kind: z.literal('step'), run: TEXT, step: TEXT }),
        z.object({ kind: z.literal('unchecked'), run: TEXT }),
        z.object({ kind: z.enum(['instances', 'resources']), names: z.array(TEXT) }),
      ]),
      at: z.number(),
    }),
  ),
});

export async function addFailedUpdates(
  deps: Deps,
  { upgradeAfter }: Pick<ClusterConfig, 'upgradeAfter'>,
  observation: ClusterObservation,
): Promise<ClusterObservation> {
  const { open, failures } = await updateRecord(deps, observation);
  const inherited = upgradeAfter === undefined ? [] : loadHeldUpdates(deps, upgradeAfter, observation.endedAt);
  const failedUpdates = [...failures, ...inherited];
  return { ...observation, failedUpdates, ...(open && { boots: open.boots }) };
}

/** A probe precedes every start and every resumption, so each failed step is seen while it is the latest run's. */
async function updateRecord({ store, log }: Deps, observation: ClusterObservation): Promise<FailedUpdatesRecord> {
  const { cluster } = observation;
  const advance = (tx: Transaction | null): FailedUpdatesRecord => {
    const before = loadFailedUpdates(store, cluster);
    const [run] = store.listRuns({ cluster, order: 'start', limit: 1 });
    const record = advanceFailedUpdates(before, observation, run);
    const text = JSON.stringify(record);
    if (text !== JSON.stringify(before)) tx?.setMeta(META_KEYS.failedUpdates(cluster), text);
    return record;
  };
  try {
    return store.isReadOnly === true ? advance(null) : await store.transaction(advance);
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to update the record of failed updates', { cluster, code: error.problem.code });
    return advance(null);
  }
}

function loadHeldUpdates({ store }: Deps, cluster: ClusterName, now: number): readonly FailedUpdate[] {
  const { failures } = loadFailedUpdates(store, cluster);
  if (failures.length === 0) return [];
  const { record } = loadRecord(store, cluster);
  return failures.filter((failure) => !isAccepted(failure, record, now));
}

function loadFailedUpdates(store: Deps['store'], cluster: ClusterName): FailedUpdatesRecord {
  const stored = RECORD.safeParse(parseJson(store.getMeta(META_KEYS.failedUpdates(cluster))));
  return stored.data ?? { open: null, failures: [] };
}
