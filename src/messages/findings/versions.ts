/** What members run and what the database records of it: in step, different, or about to be. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { SELF_REFRESH_S } from '../../domain/diagnosis/snap.ts';
import type { Group } from '../../domain/message-params/versions.ts';
import { buildWords, channelsWords, listOf, sentences, verb } from '../grammar.ts';
import { OTHER_LXD } from './commands.ts';
import type { WordsOf } from './types.ts';

/** Groups named in a title. */
const GROUPS_SHOWN = 4;

type Kind =
  | 'in-step'
  | 'mixed-binaries'
  | 'upgrade-waiting'
  | 'same-count-different-version'
  | 'latent-skew'
  | 'running-differs-from-installed';

export const VERSION_WORDS: WordsOf<Kind> = {
  'in-step': ({ members: { length: count }, says: { runs } }) => ({
    title:
      count === 1
        ? `The only member runs ${buildWords(runs)}, as recorded`
        : `All ${count} members run ${buildWords(runs)}, as recorded`,
    cause:
      `Every member serves, has the same LXD, and the database records what each of them runs. ` +
      `A restart of any member brings it back without waiting for others.`,
    act: 'Before the next refresh ask what it would do',
  }),

  'mixed-binaries': ({ members, says }) => {
    const { groups, lower, lowerWait, higher, recorded, replaced, shortest } = says;
    const count = lower.length;
    const fails = lowerWait
      ? `${verb(count, 'waits', 'wait')} without serving`
      : `${verb(count, 'exits and is', 'exit and are')} restarted over and over`;
    const ofEqual =
      replaced.length === 0
        ? `Their numbers of extensions are equal, but their database schemas are not.`
        : `What runs now counts the same on all of them; the next restart of ${listOf(replaced)} brings up the installed LXD, and then the numbers differ.`;
    const ofHigher =
      recorded === null
        ? `A higher member that restarts while a lower row is in the table (${listOf(higher)}) waits for the others.`
        : `The database records ${recorded}, more than any of them has, so ${listOf(higher)} can't start either.`;
    return {
      title: `Members run different LXDs: ${groupsWords(groups)}`,
      cause: sentences(
        `The members do not have the same LXD, and LXD only starts when all of them count the same API extensions.`,
        count === 0
          ? ofEqual
          : `On ${verb(count, 'its', 'their')} next restart ${listOf(lower)} (lower) ${verb(count, 'finds itself', 'find themselves')} behind and ${fails}.`,
        count === 0 ? null : ofHigher,
        `A change to the database would only move the failure to the other side: the binaries must be made equal first.`,
        shortest === null
          ? null
          : `${shortest.isForward ? 'Rolling forward' : 'Bringing'} ${listOf(members)} to ${buildWords(shortest.build)} is the shortest way; no SQL is needed.`,
      ),
      act: 'Bring all members to one version, after an approval',
    };
  },

  'upgrade-waiting': ({ members, says }) => {
    const who = listOf(members);
    const count = members.length;
    switch (says.of) {
      case 'unfinished': {
        const { behind, refreshing, channels } = says;
        const ahead = buildWords(says.ahead);
        const others = behind.length === 0 ? 'the other members' : listOf(behind);
        const self = refreshing.length;
        return {
          title:
            `${who} ${verb(count, 'is', 'are')} ahead with ${ahead} and ${verb(count, 'waits', 'wait')} for ${others}` +
            (self === 0
              ? ''
              : `; ${listOf(refreshing)} may refresh ${verb(self, 'itself', 'themselves')} within ${SELF_REFRESH_S} s`),
          cause: sentences(
            `${who} ${verb(count, 'was', 'were')} upgraded and can't serve before every member counts the same API extensions.`,
            `${verb(count, 'Its', 'Their')} API hangs meanwhile, although the cluster may show ${verb(count, 'it', 'them')} as online; running instances go on.`,
            `${others}: on the next restart with the lower LXD ${verb(behind.length, 'it finds', 'each finds')} the higher row and can't come up either.`,
            self === 0
              ? null
              : `If the head of ${channelsWords(channels)} is not the installed revision, LXD refreshes ${listOf(refreshing)} to it, even with a hold. ` +
                  `If that is not ${ahead}, nobody serves after that.`,
            `Finishing the upgrade on the others resolves this without a change to the database.`,
          ),
          act: `Finish the upgrade on ${others}`,
        };
      }
      case 'astray': {
        const { ahead, others, home, schemas } = says;
        const converts =
          schemas === null
            ? ''
            : `, which converts the database from schema ${schemas.from ?? '?'} to ${schemas.to ?? '?'}`;
        return {
          title: `${who} ${verb(count, 'was', 'were')} put on another track: ${buildWords(ahead)}, while ${listOf(others)} ${verb(others.length, 'has', 'have')} ${buildWords(home)}`,
          cause:
            `${who} ${verb(count, 'waits', 'wait')} until all members have the same LXD; ${verb(count, 'its', 'their')} API hangs meanwhile, running instances go on. ` +
            `Don't take the others there: that is a change of track${converts}, and no way leads back. ` +
            `Put ${who} back instead. The database has not been converted, so nothing but the snap has to change.`,
          act: `Put ${who} back to the LXD of the others, after an approval`,
        };
      }
      case 'failing': {
        const { others, areStopped } = says;
        const them = listOf(others);
        const some = others.length;
        return {
          title:
            `${who} ${verb(count, 'waits', 'wait')} for ${them}, which ${verb(some, 'has', 'have')} the same LXD and ` +
            (areStopped ? `${verb(some, 'is', 'are')} stopped` : `${verb(some, 'does', 'do')} not come up`),
          cause: sentences(
            `Every member has the new LXD already, so there is nothing left to refresh.`,
            `A member serves only when all have recorded the same version, and ${
              areStopped
                ? `${them} ${verb(some, 'does', 'do')} that at ${verb(some, 'its', 'their')} next start.`
                : `${them} ${verb(some, 'fails', 'fail')} before that, for a reason of ${verb(some, 'its', 'their')} own.`
            }`,
            `As soon as ${verb(some, 'it comes', 'they come')} up, ${who} ${verb(count, 'follows', 'follow')} within a minute.`,
          ),
          act: areStopped ? `Start LXD on ${them}, then` : `Settle why ${them} ${verb(some, 'does', 'do')} not start`,
        };
      }
      default:
        return assertNever(says);
    }
  },

  'same-count-different-version': ({ members, says: { groups, extensions, differ, namesDiffer } }) => ({
    title: differ
      ? `Members run different releases that all count ${extensions} API extensions: ${groupsWords(groups)}`
      : `Members are in step, but run different builds of one release: ${listOf(members)} ${verb(members.length, 'differs', 'differ')}`,
    cause: sentences(
      `LXD compares numbers of API extensions, not versions, and these builds have the same number, so its own check sees no difference.`,
      namesDiffer
        ? `The extensions behind the number are not the same: a client may find a feature on one member and not on another.`
        : `The members start and serve side by side.`,
      `The next refresh of one of them can bring a real difference; one revision on all members avoids that.`,
    ),
    act: 'See the details of each member',
  }),

  'latent-skew': ({ members, says: { counts, isRowLow, held } }) => {
    const words = new Set(counts.map(({ runs, recorded }) => `${runs} API extensions, recorded ${recorded}`));
    const numbers = words.size === 1 ? [...words].join('') : 'the numbers of API extensions differ';
    const what = `he database does not record what ${listOf(members)} ${verb(members.length, 'runs', 'run')}: ${numbers}`;
    const each = counts.map(({ member, runs, recorded }) => `${member} runs ${runs}, its row says ${recorded}`);
    return {
      title: held.length === 0 ? `All looks well, but t${what}` : `T${what}`,
      cause: sentences(
        `The numbers of API extensions in the database were changed by hand or by a repair of one member: ${each.join('; ')}.`,
        isRowLow
          ? `On its next restart such a member writes its true number back, finds the others lower and waits; its API then hangs while the cluster still shows it as online. ` +
              `LXD then also refreshes the lower members by itself, which undoes a downgrade.`
          : `While such a row stands, any other member that restarts thinks it is outdated and exits. ` +
              `The member's own restart would correct its row.`,
        held.length === 0
          ? null
          : `${listOf(held)} ${verb(held.length, 'compares itself', 'compare themselves')} with these rows and ${verb(held.length, 'does', 'do')} not come up.`,
        `Restart nothing before the rows and the binaries agree.`,
      ),
      act: 'Put the rows right before anything restarts',
    };
  },

  'running-differs-from-installed': ({ members, says }) => {
    const who = listOf(members);
    const count = members.length;
    switch (says.of) {
      case 'replaced':
        return {
          title: `${who} still ${verb(count, 'runs', 'run')} another LXD than the installed one`,
          cause: sentences(
            `The snap was replaced, but the running daemon was not restarted, or it is not the snap's own.`,
            `The next restart of ${who} brings up the installed LXD${says.countsDiffer ? ', which counts another number of API extensions' : ''}.`,
            says.countsDiffer
              ? `What is in step now may not be in step after that restart.`
              : `Nothing is wrong at this moment.`,
          ),
          act: 'Look at what each member runs and has installed',
        };
      case 'orphan':
        return {
          title: `${who} ${verb(count, 'has', 'have')} an LXD process although the service is not active`,
          cause:
            `systemd says that LXD is not running on ${who}, yet a process of it lives: a stop that did not end it, or a daemon started by hand. ` +
            `Starting the service now would put a second daemon beside the first on one database. ` +
            `End the old process before anything is started.`,
          act: `Look at the process on ${who}, then`,
        };
      case 'another-package':
        return {
          title: `The snap’s LXD is stopped on ${who}, yet the cluster hears ${verb(count, 'it', 'them')}: another LXD runs there`,
          cause:
            `The service of the snap has been down for longer than the cluster waits for a member, and the last heartbeat of ${who} is fresh. ` +
            `So another LXD has ${verb(count, 'its', 'their')} place, mostly one from apt that was never removed. ` +
            `Starting the snap’s beside it would put two daemons on one address and one database.`,
          act: `Start nothing on ${who} yet. See which LXD runs there (${OTHER_LXD}), and keep one of the two. Then`,
        };
      default:
        return assertNever(says);
    }
  },
};

/** `m3 has 5.0.1 (313 API extensions), m1 and m2 have 5.0.2 (318 API extensions)`. */
function groupsWords(groups: readonly Group[]): string {
  const words = groups.slice(0, GROUPS_SHOWN).map(({ members, build, running }) => {
    const old = running === null ? '' : `, still running ${running}`;
    return `${listOf(members)} ${verb(members.length, 'has', 'have')} ${buildWords(build)}${old}`;
  });
  return groups.length > GROUPS_SHOWN ? `${words.join(', ')} and others` : words.join(', ');
}
