/**
 * Messages for an available update: its effect on a member, whether snapd will install it automatically, and what to do
 * first.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { formatBuild, listTruncated, joinSentences, inflect } from '../../text/grammar.ts';
import type { FindingText, FindingMessages } from './types.ts';
import { memberNames } from '../../domain/common/ids.ts';

type UpdateParams = FindingData<'newer-in-channel'>['says'];

export const UPDATE_FINDING_MESSAGES: FindingMessages<'newer-in-channel'> = {
  'newer-in-channel': ({ says }) => (isHeldUpgrade(says) ? formatUpdateNotice(says) : formatUpdateWarning(says)),
};

/**
 * True if the update is known not to be a downgrade and refreshes are held on every member that does not have it yet.
 */
function isHeldUpgrade({ direction, behind }: UpdateParams): boolean {
  const isForward = direction === 'same' || direction === 'more' || direction === 'newer-schema';
  return isForward && behind.every(({ isHeld }) => isHeld);
}

function formatUpdateChannel({ channel }: UpdateParams): string {
  return channel === null ? 'the tracked channel' : `channel ${channel}`;
}

function formatUpdateNotice(params: UpdateParams): FindingText {
  const { release, revision, counted, raisesSchema } = params;
  const updateName = release === null ? `Revision ${revision}` : `LXD ${release}`;
  const schemaNote =
    raisesSchema === null
      ? 'unknown whether it changes the database schema'
      : raisesSchema
        ? 'it upgrades the database schema irreversibly'
        : 'schema unchanged';
  const countNote = counted === null ? '' : `, ${counted.extensions} API extensions`;
  return {
    title: `${updateName} is available in ${formatUpdateChannel(params)}: ${schemaNote}`,
    cause: joinSentences(
      `The update is revision ${revision}${countNote}; ${formatInstalledBuilds(params)}.`,
      ...formatHolds(params),
    ),
  };
}

function formatUpdateWarning(params: UpdateParams): FindingText {
  const { release, revision, counted } = params;
  const count = counted === null ? 'API extension count unknown' : `${counted.extensions} API extensions`;
  const build = `${release === null ? 'an unrecognized build' : `LXD ${release}`} (revision ${revision}, ${count})`;
  const [first = '', ...rest] = formatUpdateChannel(params);
  return {
    title: `${first.toUpperCase()}${rest.join('')} offers ${build}; ${formatInstalledBuilds(params)}`,
    cause: joinSentences(
      formatUpdateEffect(params),
      ...formatHolds(params),
      counted === null || counted.assumedOf === null
        ? null
        : `(The count of ${counted.extensions} is assumed from release ${counted.assumedOf}, because no member has this build to read it from.)`,
    ),
  };
}

/** Lists the installed builds: `m1 has 5.0.1 (313 API extensions), m2 and m3 have 5.0.2 (318 API extensions)`. */
function formatInstalledBuilds({ behind }: UpdateParams): string {
  return [...new Set(behind.map(({ has }) => formatBuild(has)))]
    .map((build) => {
      const group = behind.filter(({ has }) => formatBuild(has) === build);
      return `${listTruncated(memberNames(group))} ${inflect(group.length, 'has', 'have')} ${build}`;
    })
    .join(', ');
}

function formatUpdateEffect({ direction, behind, counted }: UpdateParams): string {
  const waits = 'will wait, with its API unresponsive, until all other members have it too. Instances keep running';
  switch (direction) {
    case 'unknown':
      return `The update's API extension count is unknown, so assume that it differs: a member that installs it ${waits}.`;
    case 'unread': {
      const unread = behind.filter(({ has }) => has.extensions === null);
      return `The API extension count on ${listTruncated(memberNames(unread))} could not be read, so assume that it differs: a member that installs the update ${waits}.`;
    }
    case 'older-schema':
      return 'The update supports only an older database schema than the members have, so LXD would not start at all.';
    case 'newer-schema':
      return `The update has the same API extension count but a newer database schema, so it cannot be rolled back. A member that installs it ${waits}.`;
    case 'fewer':
      return counted?.hasFix === true
        ? `The update has fewer API extensions, so a member that installs it ${waits}.`
        : 'The update has fewer API extensions, so a member that installs it will crash-loop. Once all members have it, none of them can correct the recorded count for the others.';
    case 'same':
      return 'The update has the same API extension count and database schema, so members on either build can run together.';
    case 'more':
      return `The update has more API extensions, so a member that installs it ${waits}.`;
    default:
      return assertNever(direction);
  }
}

/**
 * Explains the effect of snap holds. An online member refreshes itself when another member records a newer version,
 * even with a hold.
 */
function formatHolds({ direction, behind }: UpdateParams): readonly string[] {
  const held = behind.filter(({ isHeld }) => isHeld);
  const unheld = behind.filter(({ isHeld }) => !isHeld);
  const follows = direction === 'more';
  if (unheld.length === 0) {
    const follow = follows ? '. However, once one member is upgraded, LXD refreshes the others despite the hold' : '';
    return [
      `LXD refreshes are held on ${listTruncated(memberNames(held))}, so snapd will not install the update automatically${follow}.`,
    ];
  }
  const timing = unheld.length === 1 ? 'at an unpredictable time' : 'at a different time on each member';
  const first = `LXD refreshes are not held on ${listTruncated(memberNames(unheld))}, so snapd will install the update automatically, ${timing}. The cluster has version skew from the first refresh on.`;
  if (held.length === 0) return [first];
  const then = follows
    ? 'LXD will still refresh itself there once another member is ahead'
    : 'the update will not be installed there automatically';
  return [first, `Refreshes are held on ${listTruncated(memberNames(held))}: ${then}.`];
}
