/** Messages for findings that compare the members' LXD versions with each other and with the cluster database. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { BuildGroup } from '../../domain/finding/kinds/mixed-versions.ts';
import {
  formatBuild,
  formatChannels,
  inflect,
  joinSentences,
  listTruncated,
  formatReported,
} from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';
import { SELF_REFRESH_S } from '../../domain/observation/release.ts';
import { formatInstanceNames } from '../../text/instance-names.ts';

/** Maximum number of version groups listed in a title. */
const MAX_GROUPS_SHOWN = 4;
/** In a larger cluster, a title counts the members of a large group, because their names would not fit on a card. */
const MAX_NAMED_MEMBERS = 5;

type VersionFindingKind = 'in-step' | 'mixed-binaries' | 'upgrade-waiting' | 'same-count-different-version';

export const VERSION_FINDING_MESSAGES: FindingMessages<VersionFindingKind> = {
  'in-step': ({ members: { length: count }, says: { runs, stopped } }, pkg) => {
    if (stopped !== undefined) {
      const { notRunning, members } = stopped;
      return {
        title: `All members are online, but ${formatInstanceNames(notRunning)} ${inflect(notRunning.count, 'is', 'are')} not running on ${listTruncated(members)}`,
        cause: `${pkg.product} would start ${listTruncated(notRunning.names.map(formatReported))} automatically. Lockstep could not read the recorded state, so this may be intended.`,
      };
    }
    return {
      title:
        count === 1
          ? `Healthy: the only member runs ${formatBuild(runs)}`
          : `Healthy: all ${count} members run ${formatBuild(runs)}`,
      cause:
        `All members are online and run the same ${pkg.product} version, which matches the cluster database. ` +
        `No member would wait for another version after a restart.`,
    };
  },

  'mixed-binaries': ({ members, says }, pkg) => {
    const { groups, lower, lowerWait, higher, recorded, replaced, shortest } = says;
    const count = lower.length;
    const fails = lowerWait ? 'wait without coming online' : 'crash-loop';
    const equalCountsNote =
      replaced.length === 0
        ? `Their API extension counts are equal, but their database schemas differ.`
        : `The running daemons all have the same count, but the counts will differ once ${listTruncated(replaced)} ${inflect(replaced.length, 'restarts', 'restart')} with the installed version.`;
    const newerMembersNote =
      recorded === null
        ? `If a member with the newer version (${listTruncated(higher)}) restarts while the nodes table has a lower count, it will wait for the others.`
        : `The cluster database records ${recorded} API extensions, more than any member has, so ${listTruncated(higher)} cannot start either.`;
    return {
      title: `Version skew: ${formatVersionGroups(groups)}`,
      cause: joinSentences(
        `The members have different ${pkg.product} versions, and ${pkg.product} starts only when all members have the same API extension count.`,
        count === 0
          ? equalCountsNote
          : `${listTruncated(lower)} ${inflect(count, 'has', 'have')} an older version and will ${fails} whenever ${inflect(count, 'it starts', 'they start')}.`,
        count === 0 ? null : newerMembersNote,
        `Changing the database would only move the failure to the other members, so the installed versions must match first.`,
        shortest === null
          ? null
          : `The quickest fix is to ${shortest.isForward ? 'upgrade' : 'switch'} ${listTruncated(members)} to ${formatBuild(shortest.build)}, which requires no SQL.`,
      ),
    };
  },

  'upgrade-waiting': ({ members, says }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'unfinished': {
        const { behind, refreshing, channels } = says;
        const ahead = formatBuild(says.ahead);
        const others = behind.length === 0 ? 'the other members' : listTruncated(behind);
        const refreshingCount = refreshing.length;
        return {
          title:
            `Incomplete upgrade: ${names} ${inflect(count, 'has', 'have')} ${ahead} and ${inflect(count, 'is', 'are')} waiting for ${others}` +
            (refreshingCount === 0
              ? ''
              : `; ${listTruncated(refreshing)} may refresh ${inflect(refreshingCount, 'itself', 'themselves')} within ${SELF_REFRESH_S} s`),
          cause: joinSentences(
            `${names} ${inflect(count, 'was', 'were')} upgraded and cannot come online until all members have the same API extension count.`,
            `Until then ${inflect(count, 'its', 'their')} API hangs, although ${pkg.product} may list ${inflect(count, 'it', 'them')} as online. Instances keep running.`,
            `If ${others} ${inflect(behind.length, 'restarts', 'restart')} on the older version, ${inflect(behind.length, 'it', 'they')} will find the higher recorded count and will not come online either.`,
            refreshingCount === 0
              ? null
              : `If the latest revision in ${formatChannels(channels)} is not the installed one, LXD will refresh ${listTruncated(refreshing)} to it, even with a hold. ` +
                  `If that revision is not ${ahead}, no member will be online afterward.`,
            `Finishing the upgrade on the remaining members fixes this without changing the database.`,
          ),
        };
      }
      case 'astray': {
        const { ahead, others, home, schemas } = says;
        const migrationNote =
          schemas === null
            ? ''
            : ` and migrate the database from schema ${schemas.from ?? '?'} to ${schemas.to ?? '?'}`;
        return {
          title: `Track mismatch: ${names} ${inflect(count, 'was', 'were')} moved to ${formatBuild(ahead)}, while ${listTruncated(others)} ${inflect(others.length, 'has', 'have')} ${formatBuild(home)}`,
          cause:
            `${names} ${inflect(count, 'is', 'are')} on a different track and waiting until all members have the same ${pkg.product} version. ${inflect(count, 'Its', 'Their')} API hangs until then, but instances keep running. ` +
            `Do not move the other members to that version: that would change their track${migrationNote}, which cannot be undone. ` +
            `Roll ${names} back instead. The database has not been migrated, so only the snap has to change.`,
        };
      }
      case 'failing': {
        const { others, areStopped } = says;
        const otherNames = listTruncated(others);
        const otherCount = others.length;
        return {
          title:
            `${names} ${inflect(count, 'is', 'are')} waiting for ${otherNames}, which ${inflect(otherCount, 'has', 'have')} the same ${pkg.product} version but ` +
            (areStopped
              ? `${inflect(otherCount, 'is', 'are')} stopped`
              : `${inflect(otherCount, 'fails', 'fail')} to start`),
          cause: joinSentences(
            `All members already have the new LXD version, so there is nothing left to refresh.`,
            `A member comes online only after all members have recorded the same version, and ${
              areStopped
                ? `${otherNames} will do that on ${inflect(otherCount, 'its', 'their')} next start.`
                : `${otherNames} ${inflect(otherCount, 'fails', 'fail')} before that point for an unrelated reason.`
            }`,
            `Once ${otherNames} ${inflect(otherCount, 'is', 'are')} up, ${names} will come online within a minute.`,
          ),
        };
      }
      default:
        return assertNever(says);
    }
  },

  'same-count-different-version': ({ members, says: { groups, extensions, differ, namesDiffer } }, pkg) => ({
    title: differ
      ? `Members run different releases with the same API extension count (${extensions}): ${formatVersionGroups(groups)}`
      : `Versions are consistent, but ${listTruncated(members)} ${inflect(members.length, 'runs', 'run')} a different build of the same release`,
    cause: joinSentences(
      pkg.comparesExtensionCount
        ? `${pkg.product} compares API extension counts rather than versions, and these builds have the same count, so ${pkg.product} sees no difference.`
        : `${pkg.product} compares only schema versions when it starts, so it sees no difference.`,
      namesDiffer
        ? `The extensions themselves differ, so a client may find a feature on one member but not on another.`
        : `The members can start and run together.`,
      `The next update of any member could cause real version skew. Running the same build on all members avoids that.`,
    ),
  }),
};

/** Lists members by build: `m3 has 5.0.1 (313 API extensions), m1 and m2 have 5.0.2 (318 API extensions)`. */
function formatVersionGroups(groups: readonly BuildGroup[]): string {
  const isLarge = groups.flatMap(({ members }) => members).length > MAX_NAMED_MEMBERS;
  const labels = groups.slice(0, MAX_GROUPS_SHOWN).map(({ members, build, running }) => {
    const names = isLarge && members.length > 2 ? `${members.length} members` : listTruncated(members);
    const runningNote = running === null ? '' : `, still running a build with ${running} API extensions`;
    return `${names} ${inflect(members.length, 'has', 'have')} ${formatBuild(build)}${runningNote}`;
  });
  return groups.length > MAX_GROUPS_SHOWN ? `${labels.join(', ')} and others` : labels.join(', ');
}
