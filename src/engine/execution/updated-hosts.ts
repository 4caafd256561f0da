/** Checks the kernels and packages of the hosts in a rolling reboot, for its gates, its pauses and its result. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { findUnusedKernel } from '../../domain/diagnosis/facts/kernels.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { findBoot, findLostKernel } from '../../domain/run/host-boots.ts';
import { listHostProgress } from '../../domain/run/host-progress.ts';
import { listRevertedPackages, listUpdatedPackages } from '../../domain/run/reverted-updates.ts';
import type { Run } from '../../domain/run/run.ts';
import {
  findFailedHost,
  findKernelChange,
  listPackageCommands,
  listSuspectedPackages,
} from '../../domain/run/way-back.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { buildPlannerContext } from '../../procedures/shared/planner-context.ts';
import { listNotablePackages } from '../../procedures/update-hosts/notable-messages.ts';
import { buildPlanInput, type RunSnapshot } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';

/** Returns why the run must not go on: a finished host has lost its update, or cannot show that it has not. */
export async function checkFinishedHosts(
  context: RunContext,
  run: Run,
  observation: ClusterObservation,
): Promise<readonly RunEvent[]> {
  const finished = listHostProgress(run).filter(({ state }) => state === 'done');
  return checkHosts(context, run, observation, memberNames(finished));
}

async function checkHosts(
  context: RunContext,
  run: Run,
  observation: ClusterObservation,
  members: readonly MemberName[],
): Promise<readonly RunEvent[]> {
  const hosts = observation.members.filter(({ member, facts }) => members.includes(member) && facts !== null);
  const checks = hosts.map(async (host): Promise<readonly RunEvent[]> => {
    const { member } = host;
    const hasUpdates = listUpdatedPackages(run, member).length > 0;
    const current = hasUpdates ? await context.deps.maintenance?.readPackages(context.cluster, member) : undefined;
    if (current?.ok === false) return [{ code: 'packages-unread', member, error: current.error }];
    const packages = current === undefined ? [] : listRevertedPackages(run, member, current.value);
    const boot = findBoot(run, observation, member);
    const kernel = boot?.kernels == null ? null : findLostKernel(boot.kernels, host);
    return kernel === null && packages.length === 0 ? [] : [{ code: 'update-reverted', member, kernel, packages }];
  });
  return (await Promise.all(checks)).flat();
}

/** Reports the hosts that have lost their update, and what has changed on a host that fails after its reboot. */
export async function inspectHosts(context: RunContext, run: Run, snapshot: RunSnapshot): Promise<readonly RunEvent[]> {
  const { observation } = snapshot;
  const changed = listHostProgress(run).filter(({ isUpdated, isRebooted }) => isUpdated || isRebooted);
  const checked = await checkHosts(context, run, observation, memberNames(changed));
  const reverted = checked.filter(({ code }) => code === 'update-reverted');
  return [...reverted, ...reportSuspectedUpdate(context, { ...run, explanation: reverted }, snapshot)];
}

function reportSuspectedUpdate(context: RunContext, run: Run, snapshot: RunSnapshot): readonly RunEvent[] {
  const failed = findFailedHost(run);
  const host = snapshot.observation.members.find(({ member }) => member === failed);
  if (host === undefined) return [];
  const { member, facts } = host;
  const boot = findBoot(run, snapshot.observation, member);
  if (boot !== undefined && boot.bootId === facts?.bootId) return [];
  const kernel = boot?.kernels == null ? null : findKernelChange(boot.kernels, host);
  const packages = listSuspectedPackages(run, member);
  if (kernel === null && listPackageCommands(packages).length === 0) return [];
  const { members } = buildPlannerContext(buildPlanInput(context, run, snapshot));
  const areOthersOnline = members.every((other) => other.member === member || isOnline(other));
  const notable = listNotablePackages(packages);
  return [{ code: 'update-suspected', member, kernel, notable, isReachable: facts !== null, areOthersOnline }];
}

/** Names the run's hosts that run an older kernel than they have. */
export function reportUnusedKernels(run: Run, { members }: ClusterObservation): readonly RunEvent[] {
  const own = memberNames(listHostProgress(run));
  const hosts = members.flatMap((host) => {
    const kernel = own.includes(host.member) ? findUnusedKernel(host) : null;
    return kernel === null ? [] : [{ member: host.member, ...kernel }];
  });
  return hosts.length === 0 ? [] : [{ code: 'kernel-unused', hosts }];
}
