/** Chooses the target of an upgrade with apt. Only `check` and a dry run use the member's existing package lists. */
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { matchesPackageVersion } from '../../domain/observation/package-version.ts';
import { isPackageVersion } from '../../domain/observation/packaging.ts';
import type { ChannelHead } from '../../domain/observation/snap-updates.ts';
import type { UpgradeTargetError } from '../../messages/answers/upgrade.ts';
import type { UpgradeTarget } from './choose-revision.ts';

/** `listed` is null if the members will resolve the version themselves, after they have updated their lists. */
export function choosePackageTarget(
  { members, findings }: Diagnosis,
  requested: string | null,
  listed: readonly ChannelHead[] | null,
): Result<UpgradeTarget, UpgradeTargetError> {
  const [unfinished = null] = findings.flatMap((one) =>
    one.kind === 'package-upgrade-unfinished' ? [one.says.version] : [],
  );
  const to = requested?.trim() ?? unfinished;
  const version = listed === null ? to : findPackageVersion(listed, to);
  if (version === null ? listed !== null : !isPackageVersion(version)) return err({ of: 'no-package', to });
  if (listed !== null && unfinished === null && members.every((one) => one.version === version))
    return err({ of: 'package-installed', to: version });
  const revisions = new Map(members.map(({ member }) => [member, version ?? '']));
  return ok({ requestedChannel: null, revisions, version, to: version ?? '' });
}

/** Returns the version `to`, else the newest that begins with it, or apt's candidate. `member/lib/fetch-packages.sh` has the same rule. */
export function findPackageVersion(listed: readonly ChannelHead[], to: string | null): string | null {
  if (to === null) return listed.find(({ channel }) => channel === 'candidate')?.version ?? null;
  const versions = listed.map(({ version }) => version);
  return versions.includes(to) ? to : (versions.find((version) => matchesPackageVersion(version, to)) ?? null);
}
