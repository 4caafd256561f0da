/** What may have harmed a host whose steps fail after its reboot, and the commands that undo it. */
import type { MemberName } from '../common/ids.ts';
import { isNewerKernel } from '../diagnosis/facts/kernels.ts';
import type { BootKernels } from '../observation/failed-updates.ts';
import type { MemberObservation } from '../observation/observation.ts';
import { isKernelPackage, type StagedPackage } from '../plan/operations/host-updates.ts';
import type { ShellCommand } from '../remediation/shell-command.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import type { KernelChange } from '../timeline/run-details.ts';
import { getSubject } from './host-progress.ts';
import { findReversion, listUpdatedPackages } from './reverted-updates.ts';
import type { Run } from './run.ts';
import { listRunSteps, mayHaveRun } from './steps.ts';

/** Returns the host whose reboot has no known outcome, or whose step has failed after a reboot that is done or skipped. */
export function findFailedHost(run: Run): MemberName | null {
  const steps = listRunSteps(run);
  const open = steps.find(({ record }) => record.state !== 'done');
  if (open === undefined || !mayHaveRun(open.record)) return null;
  const host = getSubject(open);
  const reboot = steps.find(({ call, member }) => call.kind === 'reboot' && member === host);
  return reboot === undefined || reboot.record.state === 'done' || reboot.record.state === 'unknown' ? host : null;
}

/** Returns null unless the host runs a newer kernel than before its reboot. One that does not answer is presumed to. */
export function findKernelChange(boot: BootKernels, { facts }: MemberObservation): KernelChange | null {
  const to = facts?.kernels?.running ?? boot.booted ?? boot.expected;
  if (!isNewerKernel(to, boot.before)) return null;
  const installed = facts?.kernels?.installed.map(({ version }) => version) ?? [];
  const newer = [...new Set([to, ...installed])].filter((version) => isNewerKernel(version, boot.before));
  return { from: boot.before, to, newer };
}

/** Lists the packages that the run has installed on the host and that it still has, without those of a kernel. */
export function listSuspectedPackages(run: Run, member: MemberName): readonly StagedPackage[] {
  const reverted = new Set(findReversion(run, member)?.packages);
  return listOwnPackages(run, member).filter(({ name }) => !reverted.has(name));
}

function listOwnPackages(run: Run, member: MemberName): readonly StagedPackage[] {
  return listUpdatedPackages(run, member).filter((each) => !isKernelPackage(each));
}

/**
 * A boot loader starts the newest kernel, so all newer ones are removed. Unlike a changed default, that needs no name of
 * a menu entry, and cannot keep a later kernel from booting.
 */
export function listKernelCommands({ from, newer }: KernelChange): readonly ShellCommand[] {
  const removals = newer.map((kernel): ShellCommand => ({ of: 'remove-kernel', kernel, mayBeRunning: true }));
  return [{ of: 'require-kernel', kernel: from }, ...removals, { of: 'reboot-host' }];
}

/** Returns nothing if there are only new dependencies. */
export function listPackageCommands(packages: readonly StagedPackage[]): readonly ShellCommand[] {
  const versions = packages.flatMap(({ name, from }) => (from === null ? [] : [{ name, version: from }]));
  const added = packages.filter(({ from }) => from === null).map(({ name }) => name);
  if (versions.length === 0) return [];
  return [
    { of: 'downgrade-packages', versions, ...(added.length > 0 && { added }) },
    { of: 'hold-packages', packages: versions.map(({ name }) => name) },
    { of: 'reboot-host' },
  ];
}

/** Lists the packages that somebody has downgraded on the host, which the other hosts should not get either. */
export function listPackagesToHold(run: Run, { member, packages }: RunEvent<'update-reverted'>): readonly string[] {
  return listOwnPackages(run, member)
    .filter(({ name, from }) => from !== null && packages.includes(name))
    .map(({ name }) => name);
}
