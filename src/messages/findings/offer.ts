/** The channel holds another LXD: what becomes of a member that gets it, whether it comes by itself, and what to do first. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { namesOf } from '../../domain/diagnosis/text.ts';
import type { Told } from '../../domain/message-params/index.ts';
import { buildWords, listOf, sentences, verb } from '../grammar.ts';
import type { FindingWords, WordsOf } from './types.ts';

type Offer = Told<'newer-in-channel'>['says'];

export const OFFER_WORDS: WordsOf<'newer-in-channel'> = {
  'newer-in-channel': ({ says }) => (isOffer(says) ? offerWords(says) : warningWords(says)),
};

/** It can be taken, and comes to no member by itself. */
function isOffer({ direction, behind }: Offer): boolean {
  const isForward = direction === 'same' || direction === 'more' || direction === 'newer-schema';
  return isForward && behind.every(({ isHeld }) => isHeld);
}

function channelWords({ channel }: Offer): string {
  return channel === null ? 'the channel of the snap' : `the channel ${channel}`;
}

function offerWords(says: Offer): FindingWords {
  const { release, revision, counted, raisesSchema } = says;
  const what = release === null ? `Revision ${revision}` : `LXD ${release}`;
  const fate =
    raisesSchema === null
      ? 'whether it changes the database schema is not known'
      : raisesSchema
        ? 'it raises the database schema, for good'
        : 'safe, schema unchanged';
  const number = counted === null ? '' : `, ${counted.extensions} API extensions`;
  return {
    title: `${what} is in ${channelWords(says)}: ${fate}`,
    cause: sentences(`It is revision ${revision}${number}; ${haveWords(says)}.`, ...holdWords(says)),
    act: 'All members get it in one approved step',
  };
}

function warningWords(says: Offer): FindingWords {
  const { release, revision, counted } = says;
  const count = counted === null ? 'number of API extensions not known' : `${counted.extensions} API extensions`;
  const build = `${release === null ? 'a build of no known release' : `LXD ${release}`} (revision ${revision}, ${count})`;
  const [first = '', ...rest] = channelWords(says);
  return {
    title: `${first.toUpperCase()}${rest.join('')} offers ${build}; ${haveWords(says)}`,
    cause: sentences(
      fateWords(says),
      ...holdWords(says),
      counted === null || counted.assumedOf === null
        ? null
        : `(${counted.extensions} is the number of release ${counted.assumedOf}: no member has this build to read it from.)`,
    ),
    act: actWords(says),
  };
}

/** `m1 has 5.0.1 (313 API extensions), m2 and m3 have 5.0.2 (318 API extensions)` */
function haveWords({ behind }: Offer): string {
  return [...new Set(behind.map(({ has }) => buildWords(has)))]
    .map((words) => {
      const group = behind.filter(({ has }) => buildWords(has) === words);
      return `${listOf(namesOf(group))} ${verb(group.length, 'has', 'have')} ${words}`;
    })
    .join(', ');
}

function fateWords({ direction, behind, counted }: Offer): string {
  const waits = 'waits, and its API hangs, until every other member has it too; running instances go on';
  switch (direction) {
    case 'unknown':
      return `How many API extensions it has is not known here, so take it that the number differs: then a member that gets it ${waits}.`;
    case 'unread': {
      const unread = behind.filter(({ has }) => has.extensions === null);
      return `The number of API extensions on ${listOf(namesOf(unread))} could not be read, so take it that it differs: then a member that gets this LXD ${waits}.`;
    }
    case 'older-schema':
      return 'It knows only an older database schema than the members have: LXD does not start with it at all.';
    case 'newer-schema':
      return `The number of API extensions is the same and the database schema is newer: a member that gets it ${waits}, and there is no way back.`;
    case 'fewer':
      return counted?.hasFix === true
        ? `It has fewer: a member that gets it ${waits}.`
        : 'It has fewer: a member that gets it exits and is restarted over and over, and when all have it none can correct the record for the others.';
    case 'same':
      return 'Number of API extensions and database schema are the same: members with either go on together.';
    case 'more':
      return `It has more: a member that gets it ${waits}.`;
    default:
      return assertNever(direction);
  }
}

/** LXD refreshes itself on a serving member that finds another row above its own, and a hold does not keep it from that. */
function holdWords({ direction, behind }: Offer): readonly string[] {
  const held = behind.filter(({ isHeld }) => isHeld);
  const free = behind.filter(({ isHeld }) => !isHeld);
  const follows = direction === 'more';
  if (free.length === 0) {
    const follow = follows ? '; but once one member is moved, LXD has the others follow, hold or not' : '';
    return [`Refreshes of LXD are held on ${listOf(namesOf(held))}, so it does not come by itself${follow}.`];
  }
  const comes = free.length === 1 ? 'at a moment of its own choice' : 'on each at another moment';
  const first = `Refreshes of LXD are not held on ${listOf(namesOf(free))}: snapd brings it there by itself, ${comes}, and from the first one on the cluster is out of step.`;
  if (held.length === 0) return [first];
  const then = follows
    ? 'there LXD itself fetches it once another member is ahead'
    : 'there it does not come by itself';
  return [first, `They are held on ${listOf(namesOf(held))}: ${then}.`];
}

function actWords({ direction, behind }: Offer): string {
  const free = behind.filter(({ isHeld }) => !isHeld);
  const hold =
    free.length === 0 ? '' : `Hold it before it comes, on ${listOf(namesOf(free))}: sudo snap refresh --hold lxd. `;
  switch (direction) {
    case 'same':
    case 'more':
    case 'newer-schema':
      return `${hold}Then all members get it in one approved step`;
    case 'unknown':
      return `${hold}An upgrade reads it before anybody approves`;
    case 'unread':
    case 'fewer':
    case 'older-schema':
      return `${hold}Let no member have it before you have asked what it would do`;
    default:
      return assertNever(direction);
  }
}
