/**
 * A run that moves or starts instances does not succeed if one has lost its disk, runs twice or runs on the wrong member,
 * anywhere in the cluster. A move in progress looks the same, so the verification waits for those that it finds.
 */
import { isLive } from '../cluster/freshness.ts';
import { listSplitDisks, mayBeCopying } from '../cluster/instance-disks.ts';
import { type Host, readPlacement } from '../cluster/instances.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import { type Finding, risksSecondCopy } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { StepKind } from '../plan/step-kinds.ts';
import type { UnmetCondition, VerificationInput, VerifyHistory } from './types.ts';

const MOVES_INSTANCES: ReadonlySet<StepKind> = new Set(['evacuate', 'restore', 'reboot', 'rescue-instances']);

export function checkPlacement({
  plan,
  observation,
  diagnosis,
  history,
}: VerificationInput): readonly UnmetCondition[] {
  if (!plan.stages.some(({ steps }) => steps.some(({ call }) => MOVES_INSTANCES.has(call.kind)))) return [];
  const { misplaced = [] } = history.start;
  const harm = diagnosis.findings
    .filter((finding) => risksSecondCopy(finding) && listNames(finding).some((name) => !misplaced.includes(name)))
    .map((finding): UnmetCondition => {
      return { code: 'operation', member: null, says: { of: 'finding', finding, as: 'sentence' }, lasting: true };
    });
  const unread = observation.members
    .filter(({ facts }) => hasUnreadRecords({ facts }) || (isLive(facts?.nodes) && facts.instances === null))
    .map(({ member }): UnmetCondition => ({ code: 'instances-unknown', member, lasting: false }));
  const names = history.unsettled ?? [];
  const says = { of: 'instances-unsettled', names } as const;
  const waiting: readonly UnmetCondition[] =
    names.length === 0 ? [] : [{ code: 'operation', member: null, says, lasting: false }];
  return [...harm, ...unread, ...waiting];
}

/** Only a member's own reading of the records shows whether its volumes are empty. */
export function hasUnreadRecords({ facts }: Pick<Host, 'facts'>): boolean {
  return isLive(facts?.nodes) && facts.failedParts.some(({ part }) => part === 'records' || part === 'records-text');
}

/** Whether the condition only waits for a move, which ends by itself. */
export function awaitsMove(unmet: UnmetCondition): boolean {
  return unmet.code === 'operation' && unmet.says.of === 'instances-unsettled';
}

export function listMisplacedInstances({ findings }: Diagnosis): readonly string[] {
  return findings.filter(risksSecondCopy).flatMap(listNames);
}

/** Returns the instances whose second volume a move in progress may explain. */
export function listCopyingInstances(hosts: readonly Host[]): readonly string[] {
  const placement = readPlacement(hosts);
  return (listSplitDisks(hosts) ?? []).filter((disk) => mayBeCopying(disk, placement)).map(({ name }) => name);
}

/**
 * Returns the instances that every probe since the last step has found unsettled. A move that begins later cannot have
 * met one of the run's own, so users who keep moving instances do not hold the run up.
 */
export function trackUnsettled(
  { start, unsettled }: VerifyHistory,
  { members }: ClusterObservation,
  { findings }: Diagnosis,
): VerifyHistory['unsettled'] {
  if (!readPlacement(members).isComplete) return unsettled;
  // A member that was already down may have had its volume for long.
  const unread = (listSplitDisks(members) ?? []).filter(
    ({ verdict, copies }) => verdict === 'unread' && copies.every(({ member }) => start.pids[member] != null),
  );
  const names = new Set([
    ...listCopyingInstances(members),
    ...unread.map(({ name }) => name),
    ...findings.filter(({ kind }) => kind === 'instance-unverified').flatMap(listNames),
  ]);
  return (unsettled ?? [...names]).filter((name) => names.has(name));
}

function listNames({ subjects = [] }: Finding): readonly string[] {
  return subjects.flatMap(({ subject }) => subject ?? []);
}
