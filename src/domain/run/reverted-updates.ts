/** Finds what a host has lost of the packages and the kernel that a run gave it. */
import type { MemberName } from '../common/ids.ts';
import type { InstalledPackages } from '../observation/host-updates.ts';
import { comparePackageVersions } from '../observation/package-version.ts';
import type { StagedPackage } from '../plan/operations/host-updates.ts';
import type { RunEvent } from '../timeline/event-payloads.ts';
import { readHostResult } from './host-results.ts';
import type { Run } from './run.ts';

/** Lists the approved packages that the host had after its installation, as far as the step's result names the others. */
export function listUpdatedPackages({ plan: { operation }, steps }: Run, member: MemberName): readonly StagedPackage[] {
  const { installation } = readHostResult(steps, member);
  if (installation === null || operation === undefined || !('updates' in operation.details)) return [];
  const approved = operation.details.updates.find((host) => host.member === member)?.packages ?? [];
  return approved.filter(({ name }) => !installation.skipped.names.includes(name));
}

/** Lists the names of the packages that have been downgraded or removed since the run's installation. */
export function listRevertedPackages(run: Run, member: MemberName, current: InstalledPackages): readonly string[] {
  const { installation } = readHostResult(run.steps, member);
  const updated = listUpdatedPackages(run, member);
  const lacking = updated.filter(({ name, version }) => {
    const found = current.get(name);
    return found === undefined || comparePackageVersions(found, version) < 0;
  });
  // The step's result counts all packages, but may not name every one that it has skipped.
  if (installation === null || updated.length - lacking.length >= installation.installed + installation.present.count)
    return [];
  // A later update may no longer need a new dependency.
  const isUpdateLost = lacking.some(({ from }) => from !== null);
  return isUpdateLost ? lacking.map(({ name }) => name) : [];
}

export function findReversion(
  { explanation }: Pick<Run, 'explanation'>,
  member: MemberName,
): RunEvent<'update-reverted'> | undefined {
  return explanation?.filter((event) => event.code === 'update-reverted').find((event) => event.member === member);
}

/** Returns what the last pause found on the hosts, for a run that ends without another probe. */
export function listHostReports({ explanation }: Pick<Run, 'explanation'>): readonly RunEvent[] {
  return (explanation ?? []).filter(({ code }) => code === 'update-reverted' || code === 'update-suspected');
}
