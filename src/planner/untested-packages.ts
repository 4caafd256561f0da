/** Compares the packages of a host update with those on the cluster that goes first. */
import type { MemberName } from '../domain/common/ids.ts';
import { isNewerKernel } from '../domain/diagnosis/facts/kernels.ts';
import type { InstalledPackages } from '../domain/observation/host-updates.ts';
import { comparePackageVersions } from '../domain/observation/package-version.ts';
import type { HostUpdates, StagedPackage } from '../domain/plan/operations/host-updates.ts';
import type { Plan } from '../domain/plan/plan.ts';

export interface HostVersions {
  readonly member: MemberName;
  readonly packages: InstalledPackages;
  /** Null if the host has no kernels of its own. */
  readonly kernels: { readonly running: string; readonly installed: readonly string[] } | null;
}

function listUpdates({ operation }: Plan): readonly HostUpdates[] {
  return operation !== undefined && 'updates' in operation.details ? operation.details.updates : [];
}

/** Lists each version that the plan installs once. */
export function listPlannedPackages(plan: Plan): readonly StagedPackage[] {
  const all = listUpdates(plan).flatMap(({ packages }) => packages);
  return [...new Map(all.map((each) => [`${each.name} ${each.version}`, each])).values()];
}

/**
 * Lists the packages of which one of the hosts has an older version. A kernel counts only once it runs. A package that the
 * hosts do not have cannot be tested there, and is not listed.
 */
export function listUntested(
  wanted: readonly StagedPackage[],
  hosts: readonly HostVersions[],
): readonly StagedPackage[] {
  return wanted.filter((each) => hosts.some((host) => isBehind(host, each)));
}

function isBehind({ packages, kernels }: HostVersions, wanted: StagedPackage): boolean {
  const installed = packages.get(wanted.name);
  if (installed !== undefined && comparePackageVersions(installed, wanted.version) < 0) return true;
  const release = findKernelRelease(wanted);
  return release !== undefined && kernels !== null && isNewerKernel(release, kernels.running);
}

function findKernelRelease({ name }: StagedPackage): string | undefined {
  return /^linux-image-(?:unsigned-)?(\d.*)$/.exec(name)?.[1];
}

/** Returns the hosts as they will be once the plan has succeeded. */
export function applyPlan(hosts: readonly HostVersions[], plan: Plan): readonly HostVersions[] {
  const reboots = plan.stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'reboot');
  return hosts.map(({ member, packages, kernels }) => {
    const planned = listUpdates(plan).find((host) => host.member === member)?.packages ?? [];
    const newer = planned.filter(({ name, version }) => comparePackageVersions(packages.get(name) ?? '0', version) < 0);
    const installed = [...(kernels?.installed ?? []), ...newer.flatMap((each) => findKernelRelease(each) ?? [])];
    const bootable = reboots.some((step) => step.member === member) ? installed : [];
    return {
      member,
      packages: new Map([...packages, ...newer.map(({ name, version }) => [name, version] as const)]),
      kernels: kernels && {
        installed,
        running: bootable.reduce((newest, each) => (isNewerKernel(each, newest) ? each : newest), kernels.running),
      },
    };
  });
}

/** Whether the plan brings one of these versions, or a later one in its place. */
export function bringsAny(plan: Plan, wanted: readonly StagedPackage[]): boolean {
  const versions = new Map(wanted.map(({ name, version }) => [name, version]));
  return listPlannedPackages(plan).some(({ name, from, version }) => {
    const needed = versions.get(name);
    if (needed === undefined || comparePackageVersions(version, needed) < 0) return false;
    return from === null || comparePackageVersions(from, needed) < 0;
  });
}
