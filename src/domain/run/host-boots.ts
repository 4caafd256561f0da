/** Follows each host of a rolling reboot: how it was before its reboot, and which kernel it has booted. */
import type { MemberName } from '../common/ids.ts';
import { findPendingKernel, isNewerKernel } from '../diagnosis/facts/kernels.ts';
import { isRebootDue } from '../diagnosis/shared/failed-updates.ts';
import type { BootKernels, HostBoot } from '../observation/failed-updates.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';
import { readHostResult } from './host-results.ts';
import type { Run } from './run.ts';
import { listAffectedMembers, listRunSteps, mayHaveRun, mayHaveTakenEffect, type RunStep } from './steps.ts';

/** A host whose reboot was skipped keeps its last entry. So does one whose reboot is excluded, once it is updated. */
export function advanceBoots(boots: readonly HostBoot[], run: Run, cluster: ClusterObservation): readonly HostBoot[] {
  const reboots = listReboots(run);
  return cluster.members.flatMap((host) => {
    const known = boots.find(({ member }) => member === host.member);
    const reboot = reboots.find(({ member }) => member === host.member);
    if (reboot === undefined)
      return (isAwaitingUpdate(run, host.member) ? readBootBefore(run, cluster, host, known) : known) ?? known ?? [];
    // The gate probes the host just before each attempt.
    const isAhead = !mayHaveRun(reboot.record) || (known !== undefined && known.bootId === host.facts?.bootId);
    if (isAhead) return readBootBefore(run, cluster, host, known) ?? known ?? [];
    if (known?.kernels == null) return known ?? [];
    const booted = known.kernels.booted ?? findBootedKernel(known.kernels, reboot, host);
    return { ...known, kernels: { ...known.kernels, booted } };
  });
}

/** Returns undefined if the run has skipped the host's reboot. */
export function findBoot(run: Run, { boots }: ClusterObservation, host: MemberName): HostBoot | undefined {
  const isRebooting = listReboots(run).some(({ member }) => member === host);
  return isRebooting ? boots?.find(({ member }) => member === host) : undefined;
}

/** The installation's effect shows only after it, so this holds until the host's last step is done. */
function isAwaitingUpdate(run: Run, host: MemberName): boolean {
  if (readHostResult(run.steps, host).reboot !== 'excluded') return false;
  return listRunSteps(run).some(
    ({ call, member, record }) => member === host && call.kind === 'compare-instances' && record.state !== 'done',
  );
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
  const { bootId, aptStamp = null } = host.facts ?? {};
  if (bootId === undefined) return undefined;
  const kernels = readKernelsBefore(host) ?? known?.kernels ?? null;
  const isUpdated = listAffectedMembers(run, 'install-updates').includes(member);
  const wasDue = isUpdated ? known?.wasDue === true : isRebootDue(cluster, host);
  return { member, bootId, kernels, aptStamp, wasDue };
}

function readKernelsBefore(host: MemberObservation): BootKernels | undefined {
  const before = host.facts?.kernels?.running;
  if (before === undefined) return undefined;
  return { before, expected: findPendingKernel(host)?.version ?? before, booted: null };
}

function findBootedKernel({ expected }: BootKernels, reboot: RunStep, { facts }: MemberObservation): string | null {
  const { record } = reboot;
  if (!mayHaveTakenEffect(record)) return null;
  if (facts === null) return hasTimedOut(reboot) ? expected : null;
  const firstBootId = record.note?.code === 'answer' ? record.note.values['boot'] : undefined;
  const hasRebootedAgain = firstBootId !== undefined && firstBootId !== facts.bootId;
  return hasRebootedAgain ? expected : (facts.kernels?.running ?? null);
}

/** An abort leaves a step unknown too, but not at its time limit. */
export function hasTimedOut({ record }: RunStep): boolean {
  return record.state === 'unknown' && record.note?.code === 'limit';
}

/** Returns the new kernel that the host has booted and no longer runs, or that has been removed from it. */
export function findLostKernel({ before, expected, booted }: BootKernels, { facts }: MemberObservation): string | null {
  if (facts?.kernels === undefined || booted === null) return null;
  const { running, installed } = facts.kernels;
  if (isNewerKernel(booted, before) && isNewerKernel(booted, running)) return booted;
  const isRemoved =
    isNewerKernel(expected, before) && installed.every(({ version }) => isNewerKernel(expected, version));
  return isRemoved ? expected : null;
}
