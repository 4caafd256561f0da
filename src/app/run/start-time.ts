/** Resolves `--at` to the start time of a run: a time, or the cluster's next maintenance window. */
import type { PlanView } from '../../chat/views/plan.ts';
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { findNextOpening, findWindowEnd } from '../../domain/policy/change-window.ts';
import { checkChangeWindow } from '../../domain/policy/policy.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { formatStartTimeHint, type StartTimeError, formatStartTimeError } from '../../messages/answers/start-time.ts';
import { clockTime } from '../../text/time.ts';
import { renderProblem, renderRefusal } from '../context/error-replies.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';

/** The `--at` keyword for the next maintenance window. */
export const WINDOW_KEYWORD = 'window';

/**
 * How far ahead a run can be scheduled. A scheduled run blocks other runs on its cluster, and needs a new approval if
 * Lockstep is updated in the meantime.
 */
const MAX_SCHEDULE_AHEAD_MS = 30 * DAY_MS;

interface StartTimeRequest {
  readonly cluster: ClusterConfig;
  /** The start time as typed, or null to start on approval. */
  readonly at: string | null;
  readonly now: number;
  /** Set for Lockstep's own requests, whose times follow from the configuration. */
  readonly isUnlimited?: boolean;
}

/**
 * Returns the start time in ms since the epoch. Returns null if the run starts on approval, which includes a change
 * window that is already open.
 */
export function resolveStartTime({
  cluster,
  at,
  now,
  isUnlimited,
}: StartTimeRequest): Result<number | null, RenderedMessage> {
  if (at === null) return ok(null);
  if (at === WINDOW_KEYWORD) return resolveWindowStart(cluster, now);
  const timestamp = parseTimeOrDuration(at, now, 'next');
  if (!timestamp.ok) return inputError({ of: 'unread', typed: at, error: timestamp.error }, now);
  if (timestamp.value <= now) return inputError({ of: 'over', at: timestamp.value }, now);
  if (!isUnlimited && timestamp.value - now > MAX_SCHEDULE_AHEAD_MS)
    return inputError({ of: 'too-far', at: timestamp.value }, now);
  const violation = checkChangeWindow(cluster, timestamp.value);
  if (violation === null) return ok(timestamp.value);
  const text = formatStartTimeError({ of: 'outside', at: timestamp.value, window: violation.says }, now);
  const refusal = buildClusterRefusal(cluster, [{ code: violation.code, text }], formatStartTimeHint(true));
  return err(renderRefusal(formatRefusedActionTitle('plan', cluster.name), refusal));
}

/** Returns the `--at` value with which a plan keeps its start time when it is made again. */
export function repeatStartTime({ startsAt }: Pick<Plan, 'startsAt'>): string | null {
  return startsAt === undefined ? null : clockTime(startsAt);
}

/** Returns the `--at` value for work that was meant to start at this time, or null if the cluster has no usual time. */
export function chooseRetryTime(cluster: ClusterConfig, startsAt: number, now: number): string | null {
  if (startsAt > now) return clockTime(startsAt);
  const { changeWindow, updateSchedule } = cluster;
  if (changeWindow !== null) return WINDOW_KEYWORD;
  return updateSchedule === undefined ? null : `${updateSchedule.time} ${updateSchedule.timezone}`;
}

/** Returns what a plan's card says about the maintenance window in which it would start. */
export function describeWindow(
  cluster: ClusterConfig | undefined,
  { startsAt, strategy }: Plan,
  now: number,
): Pick<PlanView, 'windowZone' | 'windowEndsAt'> {
  const window = cluster?.changeWindow ?? null;
  const endsAt = window !== null && isHostMaintenance(strategy) ? findWindowEnd(window, startsAt ?? now) : null;
  return { windowZone: window?.timezone ?? cluster?.updateSchedule?.timezone, windowEndsAt: endsAt };
}

function resolveWindowStart(
  { name, changeWindow }: ClusterConfig,
  now: number,
): Result<number | null, RenderedMessage> {
  if (changeWindow === null) return inputError({ of: 'no-window', cluster: name }, now);
  return ok(findNextOpening(changeWindow, now));
}

function inputError(error: StartTimeError, now: number): Result<never, RenderedMessage> {
  return err(
    renderProblem({ code: 'bad-argument', text: formatStartTimeError(error, now), next: formatStartTimeHint(false) }),
  );
}
