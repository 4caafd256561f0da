/**
 * Guards on member health: no files remain from an earlier attempt, no other snapd change is in progress, any crash
 * loop is caused by version skew, the database can reach a quorum, there is disk space for a backup, and no finding
 * blocks the change.
 */
import { isSkewFailure, findNewestFatal } from '../../domain/diagnosis/facts/log-analysis.ts';
import { DISK_FACTOR } from '../../domain/diagnosis/shared/disk-space.ts';
import { getFindingTraits, type FindingKind } from '../../domain/finding/finding-kinds.ts';
import { isSupported, type MemberFacts, type SnapChange } from '../../domain/observation/observation.ts';
import { guardHealing } from './healing.ts';
import { refuseMembersIf, refuseIf, type Reason } from './reasons.ts';
import { inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { isStandalone } from '../../domain/diagnosis/diagnosis-context.ts';
import { predictStop, type StopForecast } from '../../domain/maintenance/predict-stop.ts';
import { listLiving } from '../../domain/cluster/history.ts';
import { getClockSpreadMs, MAX_CLOCK_SKEW_MS } from '../../domain/cluster/freshness.ts';
import { isUnasked } from '../../domain/cluster/host-state.ts';

/** Statuses of snapd changes that are not in progress. A change in `Wait` has finished and is waiting for a reboot. */
const SETTLED = new Set(['Done', 'Error', 'Hold', 'Undone', 'Wait']);

export function guardHealth(context: PlannerContext): readonly Reason[] {
  return [
    ...guardLeftovers(context),
    ...guardCrashCause(context),
    ...guardChanges(context),
    ...guardQuorum(context),
    ...guardHealing(context),
    ...guardClocks(context),
    ...guardDisk(context),
    ...guardUnread(context),
    ...refuseMembersIf(context.reached, ({ phase }) => phase === 'unknown', 'probe-incomplete', 'daemon-unclear'),
  ];
}

/**
 * Refuses if the snapd changes or the instances could not be read, because an unreadable list must not be treated as
 * empty.
 */
function guardUnread(context: PlannerContext): readonly Reason[] {
  const snaps = context.reached.filter(({ facts }) => isSupported(facts.install));
  return [
    ...guardUnreadChanges(context),
    ...refuseMembersIf(snaps, ({ facts }) => facts.instances === null, 'probe-incomplete', 'processes-unread'),
  ];
}

/** Comes before any guard that would count these members as offline. */
export function guardUnasked(members: readonly ReachedMember[]): readonly Reason[] {
  return refuseMembersIf(members, isUnasked, 'probe-incomplete', 'daemon-unclear');
}

/** Without the list of snapd's changes, a refresh may be in progress. */
export function guardUnreadChanges({ reached }: PlannerContext): readonly Reason[] {
  return refuseMembersIf(
    reached,
    ({ facts }) => isSupported(facts.install) && facts.changes === null,
    'probe-incomplete',
    'changes-unread',
  );
}

/** Refuses unless the snap's stop script is known to leave LXCFS running on these members, whose daemons are not ready. */
export function guardStopScript(members: readonly ReachedMember[]): readonly Reason[] {
  return [
    ...refuseMembersIf(members, ({ facts }) => facts.stopKnowsCrashed === false, 'stop-unsafe', 'stop-ends-lxcfs'),
    ...refuseMembersIf(
      members,
      ({ facts }) => facts.stopKnowsCrashed === null,
      'probe-incomplete',
      'stop-script-unread',
    ),
  ];
}

export function guardLeftovers(
  context: PlannerContext,
  hasPatch: (facts: MemberFacts) => boolean = hasAnyPatch,
): readonly Reason[] {
  return [
    ...refuseMembersIf(context.reached, ({ facts }) => facts.leftovers === null, 'probe-incomplete', 'patch-unread'),
    ...refuseMembersIf(context.reached, ({ facts }) => hasPatch(facts), 'patch-left-over', 'patch-there'),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.leftovers?.recoveryTarball ?? false,
      'recovery-tarball',
      'tarball-there',
    ),
  ];
}

/**
 * Refuses if a crash loop is not caused by LXD's version check. Any other cause would persist after the nodes table is
 * patched, and the subsequent restart would do harm.
 */
function guardCrashCause(context: PlannerContext): readonly Reason[] {
  const unexplained = inPhase(context, 'crash-looping').filter(({ facts }) => !isSkewFailure(findNewestFatal(facts)));
  const isUnread = ({ facts }: ReachedMember): boolean =>
    findNewestFatal(facts) === null && (facts.unreadParts ?? []).some((part) => part === 'log' || part === 'journal');
  return [
    ...refuseMembersIf(unexplained, (member) => !isUnread(member), 'crash-loop-other-cause', 'not-behind'),
    ...refuseMembersIf(unexplained, isUnread, 'probe-incomplete', 'log-unread'),
  ];
}

/**
 * Refuses while a snapd change is in progress. A refresh that hangs because LXD does not start is a symptom of the
 * problem and does not block the plan.
 */
function guardChanges(context: PlannerContext): readonly Reason[] {
  const blocked = context.input.diagnosis.findings.find(({ kind }) => kind === 'refresh-blocked-by-lxd')?.members ?? [];
  return refuseMembersIf(
    context.reached,
    ({ member, facts }) => !blocked.includes(member) && (facts.changes ?? []).some(isUnsettled),
    'refresh-in-progress',
    'snapd-at-work',
  );
}

function hasAnyPatch({ leftovers }: MemberFacts): boolean {
  return leftovers !== null && (leftovers.patchGlobal !== null || leftovers.patchLocal);
}

function isUnsettled(change: SnapChange): boolean {
  return !SETTLED.has(change.status);
}

/** SQL needs a database leader, so LXD must be running, or be started by the plan, on a majority of the voters. */
function guardQuorum(context: PlannerContext): readonly Reason[] {
  const living = listLiving(context.reached).filter((node) => !isStandalone(node));
  const predictWithout = (members: readonly ReachedMember[]): StopForecast =>
    predictStop(context, { stopped: memberNames(members), started: memberNames(living) });
  const { areVotersKnown, remaining, needed } = predictWithout([]);
  if (remaining < needed) return [{ code: 'quorum-lost', says: { of: 'voters-unreached' } }];
  // A change to the database needs each voter to have confirmed its own address.
  const unconfirmed = living.filter(({ facts }) => areVotersKnown && facts.clusterAddress === null);
  const confirmed = predictWithout(unconfirmed).remaining;
  if (confirmed < needed) return refuseMembersIf(unconfirmed, () => true, 'probe-incomplete', 'address-unread');
  const stopped = living.filter(({ phase }) => phase === 'stopped');
  const running = predictWithout([...unconfirmed, ...stopped]).remaining;
  const staysStopped = context.stale.length === 0 && stopped.length < context.reached.length;
  return refuseIf(staysStopped && running < needed, 'quorum-lost', {
    of: 'voters-stopped',
    stopped: confirmed - running,
    voters: confirmed,
  });
}

function guardClocks(context: PlannerContext): readonly Reason[] {
  const spreadMs = getClockSpreadMs(context.reached);
  return refuseIf(spreadMs > MAX_CLOCK_SKEW_MS, 'clock-skew', { of: 'clocks', spreadMs, limitMs: MAX_CLOCK_SKEW_MS });
}

export function guardDisk(context: PlannerContext): readonly Reason[] {
  return [
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.disk !== null && facts.disk.freeBytes <= DISK_FACTOR * facts.disk.databaseBytes,
      'disk-low',
      (members) => ({ of: 'disk-low', members, factor: DISK_FACTOR }),
    ),
    ...refuseMembersIf(context.reached, ({ facts }) => facts.disk === null, 'probe-incomplete', 'disk-unread'),
  ];
}

/**
 * A safety net for problems that the diagnosis found and no other guard covers. Any finding whose kind has a refusal
 * code blocks database changes, so the planner honors new diagnosis rules automatically. `except` lists the findings
 * that the strategy is meant to fix.
 */
export function guardFindings(context: PlannerContext, except: readonly FindingKind[] = []): readonly Reason[] {
  return context.input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    const { kind } = finding;
    const code = getFindingTraits(kind).refusal;
    return code === undefined || except.includes(kind) ? [] : [{ code, says: { of: 'finding', finding, as: 'title' } }];
  });
}
