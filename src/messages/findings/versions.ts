/** What members run and what the database records of it: in step, different, or about to be. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { SELF_REFRESH_S } from '../../domain/diagnosis/snap.ts';
import type { BuildGroup } from '../../domain/message-params/version-findings.ts';
import { formatBuild, formatChannels, listTruncated, joinSentences, inflect } from '../grammar.ts';
import { FIND_OTHER_LXD_COMMAND } from './shell-commands.ts';
import type { FindingMessages } from './types.ts';

/** Groups named in a title. */
const MAX_GROUPS_SHOWN = 4;

type VersionFindingKind =
  | 'in-step'
  | 'mixed-binaries'
  | 'upgrade-waiting'
  | 'same-count-different-version'
  | 'latent-skew'
  | 'running-differs-from-installed';

export const VERSION_FINDING_MESSAGES: FindingMessages<VersionFindingKind> = {
  'in-step': ({ members: { length: count }, says: { runs } }) => ({
    title:
      count === 1
        ? `The only member runs ${formatBuild(runs)}, as recorded`
        : `All ${count} members run ${formatBuild(runs)}, as recorded`,
    cause:
      `Every member serves, has the same LXD, and the database records what each of them runs. ` +
      `A restart of any member brings it back without waiting for others.`,
    act: 'Before the next refresh ask what it would do',
  }),

  'mixed-binaries': ({ members, says }) => {
    const { groups, lower, lowerWait, higher, recorded, replaced, shortest } = says;
    const count = lower.length;
    const fails = lowerWait
      ? `${inflect(count, 'waits', 'wait')} without serving`
      : `${inflect(count, 'exits and is', 'exit and are')} restarted over and over`;
    const equalCountsNote =
      replaced.length === 0
        ? `Their numbers of extensions are equal, but their database schemas are not.`
        : `What runs now counts the same on all of them; the next restart of ${listTruncated(replaced)} brings up the installed LXD, and then the numbers differ.`;
    const newerMembersNote =
      recorded === null
        ? `A higher member that restarts while a lower row is in the table (${listTruncated(higher)}) waits for the others.`
        : `The database records ${recorded}, more than any of them has, so ${listTruncated(higher)} can't start either.`;
    return {
      title: `Members run different LXDs: ${formatVersionGroups(groups)}`,
      cause: joinSentences(
        `The members do not have the same LXD, and LXD only starts when all of them count the same API extensions.`,
        count === 0
          ? equalCountsNote
          : `On ${inflect(count, 'its', 'their')} next restart ${listTruncated(lower)} (lower) ${inflect(count, 'finds itself', 'find themselves')} behind and ${fails}.`,
        count === 0 ? null : newerMembersNote,
        `A change to the database would only move the failure to the other side: the binaries must be made equal first.`,
        shortest === null
          ? null
          : `${shortest.isForward ? 'Rolling forward' : 'Bringing'} ${listTruncated(members)} to ${formatBuild(shortest.build)} is the shortest way; no SQL is needed.`,
      ),
      act: 'Bring all members to one version, after an approval',
    };
  },

  'upgrade-waiting': ({ members, says }) => {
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
            `${names} ${inflect(count, 'is', 'are')} ahead with ${ahead} and ${inflect(count, 'waits', 'wait')} for ${others}` +
            (refreshingCount === 0
              ? ''
              : `; ${listTruncated(refreshing)} may refresh ${inflect(refreshingCount, 'itself', 'themselves')} within ${SELF_REFRESH_S} s`),
          cause: joinSentences(
            `${names} ${inflect(count, 'was', 'were')} upgraded and can't serve before every member counts the same API extensions.`,
            `${inflect(count, 'Its', 'Their')} API hangs meanwhile, although the cluster may show ${inflect(count, 'it', 'them')} as online; running instances go on.`,
            `${others}: on the next restart with the lower LXD ${inflect(behind.length, 'it finds', 'each finds')} the higher row and can't come up either.`,
            refreshingCount === 0
              ? null
              : `If the head of ${formatChannels(channels)} is not the installed revision, LXD refreshes ${listTruncated(refreshing)} to it, even with a hold. ` +
                  `If that is not ${ahead}, nobody serves after that.`,
            `Finishing the upgrade on the others resolves this without a change to the database.`,
          ),
          act: `Finish the upgrade on ${others}`,
        };
      }
      case 'astray': {
        const { ahead, others, home, schemas } = says;
        const migrationNote =
          schemas === null
            ? ''
            : `, which converts the database from schema ${schemas.from ?? '?'} to ${schemas.to ?? '?'}`;
        return {
          title: `${names} ${inflect(count, 'was', 'were')} put on another track: ${formatBuild(ahead)}, while ${listTruncated(others)} ${inflect(others.length, 'has', 'have')} ${formatBuild(home)}`,
          cause:
            `${names} ${inflect(count, 'waits', 'wait')} until all members have the same LXD; ${inflect(count, 'its', 'their')} API hangs meanwhile, running instances go on. ` +
            `Don't take the others there: that is a change of track${migrationNote}, and no way leads back. ` +
            `Put ${names} back instead. The database has not been converted, so nothing but the snap has to change.`,
          act: `Put ${names} back to the LXD of the others, after an approval`,
        };
      }
      case 'failing': {
        const { others, areStopped } = says;
        const otherNames = listTruncated(others);
        const otherCount = others.length;
        return {
          title:
            `${names} ${inflect(count, 'waits', 'wait')} for ${otherNames}, which ${inflect(otherCount, 'has', 'have')} the same LXD and ` +
            (areStopped
              ? `${inflect(otherCount, 'is', 'are')} stopped`
              : `${inflect(otherCount, 'does', 'do')} not come up`),
          cause: joinSentences(
            `Every member has the new LXD already, so there is nothing left to refresh.`,
            `A member serves only when all have recorded the same version, and ${
              areStopped
                ? `${otherNames} ${inflect(otherCount, 'does', 'do')} that at ${inflect(otherCount, 'its', 'their')} next start.`
                : `${otherNames} ${inflect(otherCount, 'fails', 'fail')} before that, for a reason of ${inflect(otherCount, 'its', 'their')} own.`
            }`,
            `As soon as ${inflect(otherCount, 'it comes', 'they come')} up, ${names} ${inflect(count, 'follows', 'follow')} within a minute.`,
          ),
          act: areStopped
            ? `Start LXD on ${otherNames}, then`
            : `Settle why ${otherNames} ${inflect(otherCount, 'does', 'do')} not start`,
        };
      }
      default:
        return assertNever(says);
    }
  },

  'same-count-different-version': ({ members, says: { groups, extensions, differ, namesDiffer } }) => ({
    title: differ
      ? `Members run different releases that all count ${extensions} API extensions: ${formatVersionGroups(groups)}`
      : `Members are in step, but run different builds of one release: ${listTruncated(members)} ${inflect(members.length, 'differs', 'differ')}`,
    cause: joinSentences(
      `LXD compares numbers of API extensions, not versions, and these builds have the same number, so its own check sees no difference.`,
      namesDiffer
        ? `The extensions behind the number are not the same: a client may find a feature on one member and not on another.`
        : `The members start and serve side by side.`,
      `The next refresh of one of them can bring a real difference; one revision on all members avoids that.`,
    ),
    act: 'See the details of each member',
  }),

  'latent-skew': ({ members, says: { counts, isRowLow, held } }) => {
    const labels = new Set(counts.map(({ runs, recorded }) => `${runs} API extensions, recorded ${recorded}`));
    const numbers = labels.size === 1 ? [...labels].join('') : 'the numbers of API extensions differ';
    const summary = `he database does not record what ${listTruncated(members)} ${inflect(members.length, 'runs', 'run')}: ${numbers}`;
    const perMember = counts.map(({ member, runs, recorded }) => `${member} runs ${runs}, its row says ${recorded}`);
    return {
      title: held.length === 0 ? `All looks well, but t${summary}` : `T${summary}`,
      cause: joinSentences(
        `The numbers of API extensions in the database were changed by hand or by a repair of one member: ${perMember.join('; ')}.`,
        isRowLow
          ? `On its next restart such a member writes its true number back, finds the others lower and waits; its API then hangs while the cluster still shows it as online. ` +
              `LXD then also refreshes the lower members by itself, which undoes a downgrade.`
          : `While such a row stands, any other member that restarts thinks it is outdated and exits. ` +
              `The member's own restart would correct its row.`,
        held.length === 0
          ? null
          : `${listTruncated(held)} ${inflect(held.length, 'compares itself', 'compare themselves')} with these rows and ${inflect(held.length, 'does', 'do')} not come up.`,
        `Restart nothing before the rows and the binaries agree.`,
      ),
      act: 'Put the rows right before anything restarts',
    };
  },

  'running-differs-from-installed': ({ members, says }) => {
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'replaced':
        return {
          title: `${names} still ${inflect(count, 'runs', 'run')} another LXD than the installed one`,
          cause: joinSentences(
            `The snap was replaced, but the running daemon was not restarted, or it is not the snap's own.`,
            `The next restart of ${names} brings up the installed LXD${says.countsDiffer ? ', which counts another number of API extensions' : ''}.`,
            says.countsDiffer
              ? `What is in step now may not be in step after that restart.`
              : `Nothing is wrong at this moment.`,
          ),
          act: 'Look at what each member runs and has installed',
        };
      case 'orphan':
        return {
          title: `${names} ${inflect(count, 'has', 'have')} an LXD process although the service is not active`,
          cause:
            `systemd says that LXD is not running on ${names}, yet a process of it lives: a stop that did not end it, or a daemon started by hand. ` +
            `Starting the service now would put a second daemon beside the first on one database. ` +
            `End the old process before anything is started.`,
          act: `Look at the process on ${names}, then`,
        };
      case 'another-package':
        return {
          title: `The snap’s LXD is stopped on ${names}, yet the cluster hears ${inflect(count, 'it', 'them')}: another LXD runs there`,
          cause:
            `The service of the snap has been down for longer than the cluster waits for a member, and the last heartbeat of ${names} is fresh. ` +
            `So another LXD has ${inflect(count, 'its', 'their')} place, mostly one from apt that was never removed. ` +
            `Starting the snap’s beside it would put two daemons on one address and one database.`,
          act: `Start nothing on ${names} yet. See which LXD runs there (${FIND_OTHER_LXD_COMMAND}), and keep one of the two. Then`,
        };
      default:
        return assertNever(says);
    }
  },
};

/** `m3 has 5.0.1 (313 API extensions), m1 and m2 have 5.0.2 (318 API extensions)`. */
function formatVersionGroups(groups: readonly BuildGroup[]): string {
  const labels = groups.slice(0, MAX_GROUPS_SHOWN).map(({ members, build, running }) => {
    const runningNote = running === null ? '' : `, still running ${running}`;
    return `${listTruncated(members)} ${inflect(members.length, 'has', 'have')} ${formatBuild(build)}${runningNote}`;
  });
  return groups.length > MAX_GROUPS_SHOWN ? `${labels.join(', ')} and others` : labels.join(', ');
}
