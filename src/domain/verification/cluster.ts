/**
 * Cluster-level verification: the database has the planned schema, each member has the expected status, and heartbeats
 * continue after all members are ready. Matching rows in the nodes table and an ONLINE status alone do not prove
 * recovery.
 */
import type { MemberName } from '../common/ids.ts';
import type { MemberTarget } from '../plan/baseline.ts';
import type { VerificationInput, UnmetCondition } from './types.ts';
import { restoresHealing } from '../plan/plan.ts';
import { findLiveRow, isLive } from '../cluster/freshness.ts';

export function checkCluster(input: VerificationInput): readonly UnmetCondition[] {
  return [
    ...checkSchema(input),
    ...checkExcludedMember(input),
    ...checkHealing(input),
    ...input.plan.baseline.targets.flatMap((target) => [
      ...checkStatus(input, target),
      ...checkHeartbeats(input, target.member),
    ]),
  ];
}

function checkSchema({ plan, diagnosis }: VerificationInput): readonly UnmetCondition[] {
  const rows = diagnosis.rows;
  if (!isLive(rows)) {
    return [{ code: 'no-live-rows', member: null, lasting: false }];
  }
  if (rows.databaseSchema === plan.baseline.databaseSchema) return [];
  return [
    {
      code: 'schema-changed',
      member: null,
      schema: rows.databaseSchema,
      planned: plan.baseline.databaseSchema,
      lasting: rows.databaseSchema !== null,
    },
  ];
}

/**
 * Every member that can read the live database must report the value that `cluster.healing_threshold` had before the
 * run.
 */
function checkHealing({ plan, observation, areSettingsRestored }: VerificationInput): readonly UnmetCondition[] {
  const wanted = plan.healingS;
  if (wanted === undefined || areSettingsRestored !== true || !restoresHealing(plan)) return [];
  const thresholds = observation.members.flatMap(({ facts }) =>
    isLive(facts?.nodes) && facts.settings !== null ? [facts.settings.healingThresholdS ?? 0] : [],
  );
  const other = thresholds.find((value) => value !== wanted);
  if (thresholds.length > 0 && other === undefined) return [];
  return [{ code: 'healing', member: null, seconds: other ?? null, before: wanted, lasting: false }];
}

/**
 * A dead member that the plan excludes is not probed, so only its row in the nodes table is checked. The row must have
 * the planned value, which shows that the member has not rewritten it.
 */
function checkExcludedMember({ plan, diagnosis }: VerificationInput): readonly UnmetCondition[] {
  const { givenUp } = plan;
  const row = diagnosis.rows?.rows.find(({ id }) => id === givenUp?.rowId);
  if (givenUp === undefined || row?.apiExtensions === givenUp.extensions) return [];
  const { member, extensions: planned } = givenUp;
  return [{ code: 'dead-row', member, extensions: row?.apiExtensions ?? null, planned, lasting: false }];
}

/**
 * Every member's cluster list must show the verified member as `Online`, or as `Evacuated` if its row in the nodes
 * table says so. LXD 5.21.4 and later list all members as `Blocked` while rows differ, which is expected after
 * `sql-live` on mixed binaries.
 */
function checkStatus(
  { plan, observation, diagnosis }: VerificationInput,
  target: MemberTarget,
): readonly UnmetCondition[] {
  const { member } = target;
  const evacuated = findLiveRow(diagnosis.rows, member)?.state === 'evacuated';
  const wanted = isLive(diagnosis.rows) ? [evacuated ? 'evacuated' : 'online'] : ['evacuated', 'online'];
  const lists = observation.members.flatMap(({ facts }) => (facts?.clusterList ? [facts.clusterList] : []));
  const statuses = lists.map((list) => list.find(({ name }) => name === member)?.status.toLowerCase() ?? 'missing');
  const counts = new Set(diagnosis.rows?.rows.map(({ apiExtensions }) => apiExtensions));
  const mayBlock = plan.strategy === 'sql-live' && counts.size > 1;
  const isAcceptable = (status: string): boolean => wanted.includes(status) || (mayBlock && status === 'blocked');
  const unexpected = statuses.find((status) => !isAcceptable(status));
  if (statuses.length > 0 && unexpected === undefined) return [];
  return [{ code: 'status', member, listed: unexpected ?? null, lasting: false }];
}

/** The member's heartbeat must advance twice, at least once after all members became ready. */
function checkHeartbeats({ history }: VerificationInput, member: MemberName): readonly UnmetCondition[] {
  const heartbeats = history.heartbeats[member] ?? [];
  const advances = Math.max(0, heartbeats.length - 1);
  const atReady = history.heartbeatsAtReady[member] ?? null;
  const later = history.allReadyAt !== null && atReady !== null && (heartbeats.at(-1) ?? 0) > atReady;
  if (advances >= 2 && later) return [];
  return [{ code: 'heartbeat', member, advances, isSinceReady: later, lasting: false }];
}
