/** Messages for findings about the packaging, and about apt's packages. */
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import type { FindingMessages } from './types.ts';
import { inflect, joinSentences, listAll, listTruncated } from '../../text/grammar.ts';
import { formatPackaging } from '../../text/packaging.ts';

export const PACKAGE_FINDING_MESSAGES: FindingMessages<
  'packaging-differs' | 'package-upgrade-unfinished' | 'shutdown-unit-inactive'
> = {
  'packaging-differs': ({ members, says: { found } }, pkg) => ({
    title:
      new Set(found.map(({ has }) => has.join())).size > 1
        ? `${listTruncated(members)} are installed in different ways`
        : `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} not installed like the rest of the cluster`,
    cause: joinSentences(
      ...found.map(
        ({ member, has }) =>
          `${member} has a cluster member from ${listAll(has.map((packaging) => formatPackaging(getPackaging({ packaging }))))}.`,
      ),
      `Lockstep changes a cluster only if every member has just one, and all have the same, here from ${formatPackaging(pkg)}.`,
    ),
  }),
  'package-upgrade-unfinished': ({ members, says }, pkg) => {
    const { newer, version, isBlocking, isMigrated, unconfigured } = says;
    const [ahead, behind] = [listTruncated(newer), listTruncated(members)];
    if (newer.length === 0 && unconfigured.length === 0) {
      return {
        title: `${pkg.product} on ${behind} was not restarted after its upgrade`,
        cause: 'All members have the new packages, but the upgrade is complete only when every daemon runs them.',
      };
    }
    if (newer.length === 0) {
      return {
        title: `The ${pkg.product} package is only half configured on ${listTruncated(unconfigured)}`,
        cause:
          'apt is still running there, has failed or was interrupted. Until it has finished, no other package can be installed.',
      };
    }
    if (isMigrated === true) {
      return {
        title: `${pkg.product} on ${behind} is older than ${version ?? 'the version'} on ${ahead}`,
        cause: `The database already has the newer schema, so ${behind} must be upgraded again. An apt pin can cause such a downgrade.`,
      };
    }
    return {
      title: `The upgrade of ${pkg.product}${version === null ? '' : ` to ${version}`} has reached ${ahead}, but not ${behind}`,
      cause: joinSentences(
        describeWaiting(says, pkg),
        unconfigured.length === 0
          ? null
          : `apt on ${listTruncated(unconfigured)} has not finished. If it is still running, it holds its lock and finishes by itself after the last member.`,
        isBlocking
          ? `${pkg.product} itself makes no backup before it migrates the database, and there is no way back afterward.`
          : null,
      ),
    };
  },
  'shutdown-unit-inactive': ({ members }, pkg) => ({
    title: `The next shutdown of ${listTruncated(members)} will not stop the instances cleanly`,
    cause: `${pkg.shutdownUnit} shuts the instances down with the host, but it is not active, as after a stop of ${pkg.socket}. Starting it affects no running instance.`,
  }),
};

function describeWaiting(
  { isBlocking, newer, waiting = newer }: FindingData<'package-upgrade-unfinished'>['says'],
  pkg: Packaging,
): string {
  const listWarning = `Do not go by "${pkg.client} cluster list", which shows the upgraded members as operational and the others as blocked.`;
  if (!isBlocking) return `Both versions have the same database schema, so no member waits for another. ${listWarning}`;
  if (waiting.length === 0)
    return `Once the new ${pkg.product} starts on a member, it waits until all members are upgraded.`;
  return `${pkg.product} on ${listTruncated(waiting)} waits until all members are upgraded, and an older member that restarts now fails to start. Instances keep running. ${listWarning}`;
}
