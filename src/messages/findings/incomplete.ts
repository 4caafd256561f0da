/** What could not be read or told. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { EssentialPart } from '../../domain/message-params/finding-params.ts';
import { listTruncated, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

const PART_LABELS: Readonly<Record<EssentialPart, string>> = {
  snap: 'the snap',
  service: 'the service',
  database: 'files in the database directory',
};

export const INCOMPLETE_FINDING_MESSAGES: FindingMessages<'probe-incomplete' | 'unknown-version'> = {
  'probe-incomplete': ({ members, says }) => {
    const names = listTruncated(members);
    const count = members.length;
    switch (says.of) {
      case 'nobody':
        return {
          title: 'No member is configured for this cluster',
          cause: 'There was nobody to ask, so nothing is known. The configuration of the cluster has no members.',
          act: 'Add members to the configuration, then',
        };
      case 'garbled':
        return {
          title: `${names} answered with something that is not a probe's answer`,
          cause:
            `The login on ${names} worked, but what came back could not be read: a login banner, a forced command, or a connection that was cut. ` +
            `Nothing is known about LXD there.`,
          act: 'Look again',
        };
      case 'busy':
        return {
          title: `${names} ${inflect(count, 'was', 'were')} not probed: Lockstep is running a step there`,
          cause: `Lockstep runs one command at a time on a member, and the current one on ${names} took longer than a probe waits. This says nothing about LXD there.`,
          act: 'Wait for the step to finish, then',
        };
      case 'parts':
        return {
          title: `${names} did not tell everything: no facts about ${says.parts.map((part) => PART_LABELS[part]).join(', ')}`,
          cause:
            `${names} answered, but parts of the answer are missing, so the other findings may miss something there. ` +
            `A slow or overloaded host does that; so does a missing command.`,
          act: 'Look again',
        };
      case 'table':
        return {
          title: says.hasCopy
            ? `${names} ${inflect(count, 'serves', 'serve')}, but the live table of members could not be read`
            : `The table of members could not be read from ${names}`,
          cause:
            `Which versions the cluster has recorded is not known${says.hasCopy ? ' for certain: there is only an older copy on disk' : ''}. ` +
            `Without that, nobody can say what a restart of a member would do, so nothing is guessed and nothing is changed.`,
          act: 'Look again',
        };
      case 'tables-differ':
        return {
          title: `${names} gave different tables of members`,
          cause:
            `The same table was read through several members within seconds, and the answers differ. ` +
            `Either it changed in between, as it does while members start, or the members do not share one database. ` +
            `Look again before anything is done.`,
          act: 'Look again',
        };
      case 'behind':
        return {
          title: `${names} ${inflect(count, 'fails', 'fail')} with "version is behind", but what the other members have is not known`,
          cause:
            `LXD on ${names} sees a higher version recorded in the database and exits at every start. ` +
            `Whether the record is outdated or another member really has that version can't be told: a member or the table could not be read. ` +
            `A change on a guess could make things worse.`,
          act: 'Look again in a minute',
        };
      case 'daemon':
        return {
          title: `What LXD does on ${names} could not be told`,
          cause:
            `${names} answered, but the answers do not say whether LXD serves, waits or fails there. ` +
            `It may be between two states; a second look in a minute often settles it.`,
          act: 'Look again in a minute',
        };
      default:
        return assertNever(says);
    }
  },

  'unknown-version': ({ members }) => ({
    title: `How many API extensions the LXD on ${listTruncated(members)} has could not be found out`,
    cause:
      `The number was looked for in the installed binary, at its daemon, on members with the same revision, and in the table of releases, without success. ` +
      `It decides whether a member can start, and the label of a snap does not determine it, so it is not guessed. ` +
      `No repair is planned before it is known.`,
    act: 'Check that the binary can be read there, then',
  }),
};
