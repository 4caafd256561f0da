/** Messages for findings about a release that fails to start on every member. */
import { listTruncated, quoteOutput, joinSentences } from '../../text/grammar.ts';
import type { FindingText, FindingMessages } from './types.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';

export const FAILING_RELEASE_MESSAGES: FindingMessages<'release-fails'> = {
  'release-fails': formatFailingRelease,
};

function formatFailingRelease({
  members,
  says: { release, said, previous },
}: FindingData<'release-fails'>): FindingText {
  const everywhere = members.length === 1 ? listTruncated(members) : `all ${members.length} reachable members`;
  const target = previous?.release ?? 'the previous release';
  const isMigrated = previous?.canOpenDatabase === false;
  return {
    title: `LXD ${release === null ? '' : `${release} `}fails to start on ${everywhere} since the refresh: ${quoteOutput(said)}`,
    cause: joinSentences(
      `The same error appeared on ${everywhere} after a refresh, so the cause is the new release rather than one host.`,
      isMigrated
        ? `It has already migrated the database, so ${target} can no longer open it.`
        : previous?.isBehind === true
          ? `It has already recorded more API extensions than ${target} has, so going back would leave all members crash-looping.`
          : previous?.canOpenDatabase === true
            ? `The database schema is unchanged, so ${target} can still open it.`
            : `Going back works only if the new release has not migrated the database schema.`,
      ...(previous === null ? ['The members do not all keep the same previous revision.'] : []),
      `Instances keep running. Do not use "snap revert", which shuts them down.`,
    ),
  };
}
