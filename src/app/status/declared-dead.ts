/**
 * Keeps the record of the members that runs have declared dead, and adds it to every probe. It is stored per cluster, so
 * it outlives the archiving of those runs. A record is written when its run is approved, and counts once that run
 * may have given the members up.
 */
import * as z from 'zod';
import { type ClusterName, requireRunId } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { reviewDeclarations } from '../../domain/diagnosis/shared/dead-declarations.ts';
import type { ClusterObservation, DeadDeclaration } from '../../domain/observation/observation.ts';
import { listDeadMembers } from '../../domain/plan/plan.ts';
import { isEnded, type Run } from '../../domain/run/run.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { isTransientStoreError, type Writing } from '../../ports/store.ts';
import type { AppDeps } from '../context/deps.ts';
import { lenientArray, STORED_MEMBER } from '../context/stored-schemas.ts';
import { listAffectedMembers, listRunSteps } from '../../domain/run/steps.ts';

type Deps = Pick<AppDeps, 'store' | 'releases' | 'log'>;
type DeadRecord = Omit<DeadDeclaration, 'isRunOpen' | 'unconfirmedSource'>;

const RECORDS = lenientArray(
  z.object({
    member: STORED_MEMBER,
    run: z.string(),
    at: z.number(),
    isQuorumRecovery: z.boolean(),
    rowId: z.number().nullable(),
    isRemoved: z.boolean(),
  }),
);

/** Call this in the approval's transaction, so that no run can start without the record. */
export function recordDeadMembers(deps: Writing<Pick<AppDeps, 'store' | 'clock'>>, run: Run): void {
  const type: string = run.strategy;
  const { details } = run.plan.operation ?? {};
  const rowId = details !== undefined && 'rowId' in details ? details.rowId : null;
  const common = { run: run.id, at: deps.clock.nowMs(), isQuorumRecovery: type !== 'remove', rowId, isRemoved: false };
  const added = listDeadMembers(run.plan).map((member) => ({ member, ...common }));
  if (added.length === 0) return;
  updateRecords(deps, run.cluster, (records) => [...records.filter((one) => one.run !== run.id), ...added]);
}

export function withDeclaredDead(prober: AppDeps['prober'], deps: Deps): AppDeps['prober'] {
  return { probe: async (cluster, options) => addDeclarations(deps, await prober.probe(cluster, options)) };
}

async function addDeclarations(deps: Deps, observation: ClusterObservation): Promise<ClusterObservation> {
  const records = loadRecords(deps.store, observation.cluster);
  if (records.length === 0) return observation;
  const loaded = records.map((record) => ({ record, run: deps.store.findRun(requireRunId(record.run)) }));
  // Without its run, which has been archived, a record counts.
  const inEffect = loaded.filter(({ run }) => run === null || mayHaveGivenUp(run));
  const declaredDead = reviewDeclarations(
    {
      ...observation,
      declaredDead: inEffect.map(({ record, run }) => ({
        ...record,
        ...findUnconfirmedSource(run),
        // A probe that began during the run says nothing about its result.
        isRunOpen: run !== null && (!isEnded(run.state) || (run.endedAt ?? 0) > observation.startedAt),
      })),
    },
    deps.releases,
  );
  const unused = loaded.filter((one) => !inEffect.includes(one) && one.run !== null && isEnded(one.run.state));
  const reviewed = [...inEffect, ...unused].map(({ record }) => record);
  await saveReview(deps, observation.cluster, reviewed, declaredDead);
  return declaredDead.length === 0 ? observation : { ...observation, declaredDead };
}

/** An approved run in a restored backup may have been executed after the backup was made. */
function isRestored({ explanation }: Run): boolean {
  return explanation?.some((event) => event.code === 'restored' && event.was !== 'awaiting-approval') === true;
}

/** Until a log is rewritten or the member removed, it can return without harm. A rescue counts while its run goes on. */
function mayHaveGivenUp(run: Run): boolean {
  if (isRestored(run) || run.state === 'succeeded' || run.state === 'accepted') return true;
  const rescue = isEnded(run.state) ? [] : (['rescue-instances'] as const);
  return listAffectedMembers(run, 'rewrite-raft', 'remove-member', 'remove-raft-entry', ...rescue).length > 0;
}

/** Without a lockout, a takeover after the start looks like an undo, so there the start itself counts as use. */
function findUnconfirmedSource(run: Run | null): Pick<DeadDeclaration, 'unconfirmedSource'> {
  const steps = run === null ? [] : listRunSteps(run);
  const source = steps.find(({ call }) => call.kind === 'rewrite-raft');
  if (run === null || source === undefined) return {};
  const isUsed =
    'lockout' in source.call
      ? steps.some(({ call, record }) => call.kind === 'await-ready' && record.state === 'done')
      : listAffectedMembers(run, 'start').length > 0;
  return isUsed ? {} : { unconfirmedSource: source.member };
}

/** Replaces the `reviewed` records with those that still hold. If that fails, the next probe reviews them again. */
async function saveReview(
  { store, log }: Deps,
  cluster: ClusterName,
  reviewed: readonly DeadRecord[],
  holding: readonly DeadDeclaration[],
): Promise<void> {
  if (store.isReadOnly === true) return;
  const review = (record: DeadRecord): readonly DeadRecord[] => {
    const isSame = ({ run, member }: DeadRecord): boolean => run === record.run && member === record.member;
    if (!reviewed.some(isSame)) return [record];
    return holding.filter(isSame).map(({ rowId, isRemoved }) => ({ ...record, rowId, isRemoved }));
  };
  try {
    await store.transaction((tx) => updateRecords({ store, tx }, cluster, (records) => records.flatMap(review)));
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    log.warn('failed to update the record of dead members', { cluster, code: error.problem.code });
  }
}

function loadRecords(store: Deps['store'], cluster: ClusterName): readonly DeadRecord[] {
  return RECORDS.safeParse(parseJson(store.getMeta(META_KEYS.declaredDead(cluster)))).data ?? [];
}

function updateRecords(
  { store, tx }: Writing<Pick<Deps, 'store'>>,
  cluster: ClusterName,
  change: (records: readonly DeadRecord[]) => readonly DeadRecord[],
): void {
  const before = loadRecords(store, cluster);
  const text = JSON.stringify(change(before));
  if (text !== JSON.stringify(before)) tx.setMeta(META_KEYS.declaredDead(cluster), text);
}
