/** Which kernel each host of a rolling reboot ran before its reboot, and which one it has booted. */
import type { MemberName } from '../common/ids.ts';
import { findPendingKernel, isNewerKernel } from '../diagnosis/facts/kernels.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';
import type { Run } from './run.ts';
import { listRunSteps, mayHaveTakenEffect, type RunStep } from './steps.ts';

export interface HostBoot {
  readonly member: MemberName;
  /** The last boot before the run's reboot. */
  readonly bootId: string;
  readonly before: string;
  /** The kernel that was due, or else the running one. */
  readonly expected: string;
  /** Null until a probe has followed the reboot. If none saw that boot, it is the expected kernel. */
  readonly booted: string | null;
}

/** Hosts whose kernels are unknown have no entry. */
export function advanceBoots(boots: readonly HostBoot[], run: Run, cluster: ClusterObservation): readonly HostBoot[] {
  const reboots = listRunSteps(run).filter(({ call }) => call.kind === 'reboot');
  return reboots.flatMap((step) => {
    const known = boots.find(({ member }) => member === step.member);
    const host = cluster.members.find(({ member }) => member === step.member);
    if (host === undefined) return known ?? [];
    if (!mayHaveTakenEffect(step.record)) return readBootBefore(host) ?? known ?? [];
    return known === undefined ? [] : { ...known, booted: known.booted ?? findBootedKernel(known, step, host) };
  });
}

function readBootBefore(host: MemberObservation): HostBoot | undefined {
  const { bootId, kernels } = host.facts ?? {};
  if (bootId === undefined || kernels === undefined) return undefined;
  const expected = findPendingKernel(host)?.version ?? kernels.running;
  return { member: host.member, bootId, before: kernels.running, expected, booted: null };
}

function findBootedKernel(boot: HostBoot, { record }: RunStep, { facts }: MemberObservation): string | null {
  if (facts === null) return record.state === 'done' ? null : boot.expected;
  if (facts.bootId === boot.bootId) return null;
  const firstBootId = record.note?.code === 'answer' ? record.note.values['boot'] : undefined;
  const hasRebootedAgain = firstBootId !== undefined && firstBootId !== facts.bootId;
  return hasRebootedAgain ? boot.expected : (facts.kernels?.running ?? null);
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
