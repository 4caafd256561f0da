/** Follows each host of a rolling reboot: how it was before its reboot, and which kernel it has booted. */
import type { MemberName } from '../common/ids.ts';
import { findPendingKernel, isNewerKernel } from '../diagnosis/facts/kernels.ts';
import { isRebootDue } from '../diagnosis/shared/failed-updates.ts';
import type { HostBoot } from '../observation/failed-updates.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';
import type { Run } from './run.ts';
import { listAffectedMembers, listRunSteps, mayHaveRun, mayHaveTakenEffect, type RunStep } from './steps.ts';

/** A host whose kernels are unknown has no entry. One whose reboot was skipped keeps its last. */
export function advanceBoots(boots: readonly HostBoot[], run: Run, cluster: ClusterObservation): readonly HostBoot[] {
  const reboots = listReboots(run);
  return cluster.members.flatMap((host) => {
    const known = boots.find(({ member }) => member === host.member);
    const reboot = reboots.find(({ member }) => member === host.member);
    if (reboot === undefined) return known ?? [];
    // The gate probes the host just before each attempt.
    const isAhead = !mayHaveRun(reboot.record) || (known !== undefined && known.bootId === host.facts?.bootId);
    if (isAhead) return readBootBefore(run, cluster, host, known) ?? known ?? [];
    return known === undefined ? [] : { ...known, booted: known.booted ?? findBootedKernel(known, reboot, host) };
  });
}

/** Returns undefined if the run has skipped the host's reboot. */
export function findBoot(run: Run, { boots }: ClusterObservation, host: MemberName): HostBoot | undefined {
  const isRebooting = listReboots(run).some(({ member }) => member === host);
  return isRebooting ? boots?.find(({ member }) => member === host) : undefined;
}

function listReboots(run: Run): readonly RunStep[] {
  return listRunSteps(run).filter(({ call }) => call.kind === 'reboot');
}

function readBootBefore(
  run: Run,
  cluster: ClusterObservation,
  host: MemberObservation,
  known: HostBoot | undefined,
): HostBoot | undefined {
  const { member } = host;
  const { bootId, kernels, aptStamp = null } = host.facts ?? {};
  if (bootId === undefined || kernels === undefined) return undefined;
  const expected = findPendingKernel(host)?.version ?? kernels.running;
  const isUpdated = listAffectedMembers(run, 'install-updates').includes(member);
  const wasDue = isUpdated ? known?.wasDue === true : isRebootDue(cluster, host);
  return { member, bootId, before: kernels.running, expected, booted: null, aptStamp, wasDue };
}

function findBootedKernel(boot: HostBoot, reboot: RunStep, { facts }: MemberObservation): string | null {
  const { record } = reboot;
  if (!mayHaveTakenEffect(record)) return null;
  if (facts === null) return hasTimedOut(reboot) ? boot.expected : null;
  const firstBootId = record.note?.code === 'answer' ? record.note.values['boot'] : undefined;
  const hasRebootedAgain = firstBootId !== undefined && firstBootId !== facts.bootId;
  return hasRebootedAgain ? boot.expected : (facts.kernels?.running ?? null);
}

/** An abort leaves a step unknown too, but not at its time limit. */
export function hasTimedOut({ record }: RunStep): boolean {
  return record.state === 'unknown' && record.note?.code === 'limit';
}

/** Returns the new kernel that the host has booted and no longer runs, or that has been removed from it. */
export function findLostKernel({ before, expected, booted }: HostBoot, { facts }: MemberObservation): string | null {
  if (facts?.kernels === undefined || booted === null) return null;
  const { running, installed } = facts.kernels;
  if (isNewerKernel(booted, before) && isNewerKernel(booted, running)) return booted;
  const isRemoved =
    isNewerKernel(expected, before) && installed.every(({ version }) => isNewerKernel(expected, version));
  return isRemoved ? expected : null;
}
