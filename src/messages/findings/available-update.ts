/** The channel holds another LXD: what becomes of a member that gets it, whether it comes by itself, and what to do first. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { memberNames } from '../../domain/diagnosis/rule-helpers.ts';
import type { FindingData } from '../../domain/message-params/finding-params.ts';
import { formatBuild, listTruncated, joinSentences, inflect } from '../grammar.ts';
import type { FindingText, FindingMessages } from './types.ts';

type UpdateParams = FindingData<'newer-in-channel'>['says'];

export const UPDATE_FINDING_MESSAGES: FindingMessages<'newer-in-channel'> = {
  'newer-in-channel': ({ says }) => (isHeldUpgrade(says) ? formatUpdateNotice(says) : formatUpdateWarning(says)),
};

/** It can be taken, and comes to no member by itself. */
function isHeldUpgrade({ direction, behind }: UpdateParams): boolean {
  const isForward = direction === 'same' || direction === 'more' || direction === 'newer-schema';
  return isForward && behind.every(({ isHeld }) => isHeld);
}

function formatUpdateChannel({ channel }: UpdateParams): string {
  return channel === null ? 'the channel of the snap' : `the channel ${channel}`;
}

function formatUpdateNotice(params: UpdateParams): FindingText {
  const { release, revision, counted, raisesSchema } = params;
  const updateName = release === null ? `Revision ${revision}` : `LXD ${release}`;
  const schemaNote =
    raisesSchema === null
      ? 'whether it changes the database schema is not known'
      : raisesSchema
        ? 'it raises the database schema, for good'
        : 'safe, schema unchanged';
  const countNote = counted === null ? '' : `, ${counted.extensions} API extensions`;
  return {
    title: `${updateName} is in ${formatUpdateChannel(params)}: ${schemaNote}`,
    cause: joinSentences(
      `It is revision ${revision}${countNote}; ${formatInstalledBuilds(params)}.`,
      ...formatHolds(params),
    ),
    act: 'All members get it in one approved step',
  };
}

function formatUpdateWarning(params: UpdateParams): FindingText {
  const { release, revision, counted } = params;
  const count = counted === null ? 'number of API extensions not known' : `${counted.extensions} API extensions`;
  const build = `${release === null ? 'a build of no known release' : `LXD ${release}`} (revision ${revision}, ${count})`;
  const [first = '', ...rest] = formatUpdateChannel(params);
  return {
    title: `${first.toUpperCase()}${rest.join('')} offers ${build}; ${formatInstalledBuilds(params)}`,
    cause: joinSentences(
      formatUpdateEffect(params),
      ...formatHolds(params),
      counted === null || counted.assumedOf === null
        ? null
        : `(${counted.extensions} is the number of release ${counted.assumedOf}: no member has this build to read it from.)`,
    ),
    act: formatUpdateAction(params),
  };
}

/** `m1 has 5.0.1 (313 API extensions), m2 and m3 have 5.0.2 (318 API extensions)` */
function formatInstalledBuilds({ behind }: UpdateParams): string {
  return [...new Set(behind.map(({ has }) => formatBuild(has)))]
    .map((build) => {
      const group = behind.filter(({ has }) => formatBuild(has) === build);
      return `${listTruncated(memberNames(group))} ${inflect(group.length, 'has', 'have')} ${build}`;
    })
    .join(', ');
}

function formatUpdateEffect({ direction, behind, counted }: UpdateParams): string {
  const waits = 'waits, and its API hangs, until every other member has it too; running instances go on';
  switch (direction) {
    case 'unknown':
      return `How many API extensions it has is not known here, so take it that the number differs: then a member that gets it ${waits}.`;
    case 'unread': {
      const unread = behind.filter(({ has }) => has.extensions === null);
      return `The number of API extensions on ${listTruncated(memberNames(unread))} could not be read, so take it that it differs: then a member that gets this LXD ${waits}.`;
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
function formatHolds({ direction, behind }: UpdateParams): readonly string[] {
  const held = behind.filter(({ isHeld }) => isHeld);
  const unheld = behind.filter(({ isHeld }) => !isHeld);
  const follows = direction === 'more';
  if (unheld.length === 0) {
    const follow = follows ? '; but once one member is moved, LXD has the others follow, hold or not' : '';
    return [
      `Refreshes of LXD are held on ${listTruncated(memberNames(held))}, so it does not come by itself${follow}.`,
    ];
  }
  const timing = unheld.length === 1 ? 'at a moment of its own choice' : 'on each at another moment';
  const first = `Refreshes of LXD are not held on ${listTruncated(memberNames(unheld))}: snapd brings it there by itself, ${timing}, and from the first one on the cluster is out of step.`;
  if (held.length === 0) return [first];
  const then = follows
    ? 'there LXD itself fetches it once another member is ahead'
    : 'there it does not come by itself';
  return [first, `They are held on ${listTruncated(memberNames(held))}: ${then}.`];
}

function formatUpdateAction({ direction, behind }: UpdateParams): string {
  const unheld = behind.filter(({ isHeld }) => !isHeld);
  const hold =
    unheld.length === 0
      ? ''
      : `Hold it before it comes, on ${listTruncated(memberNames(unheld))}: sudo snap refresh --hold lxd. `;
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
