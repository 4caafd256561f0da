/** Lists the changes that a run made on its members and has not reverted, according to its step records. */
import type { StepKind } from '../plan/step-kinds.ts';
import type { MemberName } from '../common/ids.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import { getPackaging } from '../observation/packaging.ts';
import { findPreviousRevision, type Plan } from '../plan/plan.ts';
import { listHostChanges, listHostLeftovers } from './host-progress.ts';
import type { Run, StepRecord } from './run.ts';
import { type RunStep, listRunSteps, mayHaveRun, mayHaveTakenEffect, listAffectedMembers } from './steps.ts';
import { isTemporary, hasChangedNothing, listStepChanges } from './step-changes.ts';

type StepsOfKind = (kind: StepKind) => readonly RunStep[];

/** If `isEnding` is set, the run can no longer be retried or aborted, so neither is suggested. */
export function listUnrevertedChanges(run: Run, { isEnding }: { readonly isEnding: boolean }): readonly RunEvent[] {
  const steps = listRunSteps(run);
  const ofKind: StepsOfKind = (kind) => steps.filter(({ call }) => call.kind === kind);
  const reports = [
    ...listHostChanges(run, { isEnding }),
    ...listHostLeftovers(run, { isEnding }),
    ...reportUnfinishedQuorumRecovery(run, { isEnding }),
    ...reportRemainingHolds(ofKind, { isEnding }),
    ...reportHealingDisabled(run.plan, ofKind),
    ...ofKind('install-staged').flatMap((step) => reportUnfinishedApt(run, step)),
    ...reportPartialUpgrade(run.plan, ofKind).map((event) => (isEnding ? { ...event, hasEnded: true } : event)),
    ...listCleanupLeftovers(ofKind('tidy-upgrade').map(({ record }) => record)),
  ];
  const isReported = (code: RunEvent['code']): boolean => reports.some((event) => event.code === code);
  const changes = listStepChanges(run).filter(({ change, isSure }) => {
    if (isTemporary(change)) return !isEnding;
    if (change === 'stopped' || change === 'started') return !isReported('quorum-unfinished');
    if (change === 'rebooted') return isSure;
    return change !== 'installed' || !(isReported('upgrade-split') || isReported('apt-unfinished'));
  });
  const events = [...changes, ...reports];
  return events.length === 0 && run.startedAt !== null && hasChangedNothing(run)
    ? [{ code: 'no-change-recorded' }]
    : events;
}

/**
 * Whether the members may have different versions: at least one install step was sent, and not all of them are done.
 */
export function isPartlyInstalled(run: Run): boolean {
  const installing = listRunSteps(run).filter(({ call }) => call.kind === 'install-staged');
  return installing.some(wasSent) && !installing.every(isDone);
}

/** Lists the members that an upgrade may have prepared, and has not cleaned up. */
export function listPreparedMembers(run: Run): readonly MemberName[] {
  const steps = listRunSteps(run);
  const tidied = steps.filter((step) => step.call.kind === 'tidy-upgrade' && isDone(step)).map(({ member }) => member);
  return steps
    .filter((step) => step.call.kind === 'prepare-upgrade' && wasSent(step) && !tidied.includes(step.member))
    .map(({ member }) => member);
}

/** Lists the settings that the `tidy-upgrade` steps reported as not restored. */
export function listCleanupLeftovers(results: readonly Pick<StepRecord, 'member' | 'note'>[]): readonly RunEvent[] {
  const membersReporting = (key: string, value: string): readonly MemberName[] =>
    results.filter(({ note }) => note?.code === 'answer' && note.values[key] === value).map(({ member }) => member);
  const [closed, cohort, branch] = [
    membersReporting('store', 'closed'),
    membersReporting('cohort', 'left'),
    membersReporting('branch', 'lost'),
  ];
  return [
    ...(closed.length === 0 ? [] : [{ code: 'store-closed', members: closed } as const]),
    ...(cohort.length + branch.length === 0 ? [] : [{ code: 'settings-left', cohort, branch } as const]),
  ];
}

/**
 * Reports snap refresh holds that remain. A hold whose step was sent but did not complete is reported as uncertain.
 * When an upgrade ends, its cleanup releases the hold on members where nothing was installed.
 */
function reportRemainingHolds(ofKind: StepsOfKind, { isEnding }: { readonly isEnding: boolean }): readonly RunEvent[] {
  const untouched = isEnding ? ofKind('install-staged').filter((step) => !wasSent(step)) : [];
  const released = [...ofKind('release-hold').filter(isDone), ...untouched].map(({ member }) => member);
  const sent = ofKind('hold-refreshes').filter((step) => wasSent(step) && !released.includes(step.member));
  return [true, false].flatMap((isSure): readonly RunEvent[] => {
    const steps = sent.filter((step) => isDone(step) === isSure);
    return steps.length === 0 ? [] : [{ code: 'refreshes-held', members: steps.map(({ member }) => member), isSure }];
  });
}

/**
 * Reports that automatic healing is still disabled. While members appear offline, only an operator may enable it again.
 */
function reportHealingDisabled({ healingS }: Plan, ofKind: StepsOfKind): readonly RunEvent[] {
  if (healingS === undefined || ofKind('healing-back').some(isDone)) return [];
  const setting = [...ofKind('healing-off'), ...ofKind('write-patch')];
  return setting.some(wasSent) ? [{ code: 'healing-left-off', thresholdS: healingS }] : [];
}

/**
 * Reports a partial upgrade. The upgraded members wait for the rest, and an operator must decide whether to continue or
 * roll back.
 */
function reportPartialUpgrade(plan: Plan, ofKind: StepsOfKind): readonly RunEvent<'upgrade-split'>[] {
  const { cluster, to } = plan;
  const installing = ofKind('install-staged');
  const isUpgraded = (step: RunStep): boolean => isDone(step) || findDaemonBuild(step) === 'new';
  const have = installing.filter(isUpgraded).map(({ member }) => member);
  const lack = installing.filter((step) => !isUpgraded(step)).map(({ member }) => member);
  const revision = findPreviousRevision(plan);
  return have.length === 0 || lack.length === 0
    ? []
    : [{ code: 'upgrade-split', cluster, have, lack, revision, to: to ?? null }];
}

function reportUnfinishedApt({ id, plan }: Run, step: RunStep): readonly RunEvent<'apt-unfinished'>[] {
  if (getPackaging(plan).hasSnapd || isDone(step) || !mayHaveTakenEffect(step.record)) return [];
  return [{ code: 'apt-unfinished', run: id, member: step.member, daemon: findDaemonBuild(step) }];
}

function findDaemonBuild({ record: { note } }: RunStep): RunEvent<'apt-unfinished'>['daemon'] {
  const reported = note?.code === 'answer' ? note.values['daemon'] : undefined;
  return reported === 'old' || reported === 'new' || reported === 'replaced' ? reported : 'unknown';
}

function isDone({ record }: RunStep): boolean {
  return record.state === 'done';
}

function wasSent({ record }: RunStep): boolean {
  return mayHaveRun(record);
}

/** Returns nothing for another kind of run, and before the first stop. */
function reportUnfinishedQuorumRecovery(
  run: Run,
  { isEnding }: { readonly isEnding: boolean },
): readonly RunEvent<'quorum-unfinished'>[] {
  const { operation, cluster } = run.plan;
  const steps = listRunSteps(run);
  if (operation?.name !== 'recover-quorum') return [];
  const stops = listAffectedMembers(run, 'stop-not-ready');
  if (stops.length === 0) return [];
  const changed = listAffectedMembers(run, 'rewrite-raft', 'replace-raft-log');
  const started = steps.filter(({ call, record }) => call.kind === 'start' && record.state === 'done');
  const stopped = stops.filter((member) => !started.some((step) => step.member === member));
  const phase = listAffectedMembers(run, 'start').length > 0 ? 'start' : changed.length > 0 ? 'rewrite' : 'stop';
  return [
    { code: 'quorum-unfinished', cluster, run: run.id, dead: operation.members, phase, stopped, changed, isEnding },
  ];
}
