/** A schema that a member's LXD does not know, which no change of recorded numbers can repair. */
import { listTruncated, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

export const SCHEMA_FINDING_MESSAGES: FindingMessages<'schema-newer' | 'schema-inconsistent' | 'local-schema-newer'> = {
  'schema-newer': ({ members, says: { schema } }) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `The database has ${schema === null ? 'a newer schema' : `schema ${schema}`}, which the LXD on ${names} does not know`,
      cause:
        `A newer LXD has written this schema into the database, and that can't be undone. ` +
        `An LXD that does not know the schema refuses to start: ${names} ${inflect(count, 'fails', 'fail')} at ${inflect(count, 'its', 'their')} next restart, or ${inflect(count, 'fails', 'fail')} already. ` +
        `Changing numbers in the database would not help and could damage it. ` +
        `The only way is forward: the LXD that made this schema, or a newer one, on every member.`,
      act: 'Find a version that knows the schema',
    };
  },

  'schema-inconsistent': ({ members }) => ({
    title: `Schema and number of API extensions contradict each other on ${listTruncated(members)}: tracks were mixed`,
    cause:
      `One member has the newer database schema and another one more API extensions, which happens when members come from different tracks, such as 5.0 and 5.4. ` +
      `LXD can't tell who is ahead and refuses to start, in every release. ` +
      `On a restart ${listTruncated(members)} ${inflect(members.length, 'fails', 'fail')}. No change of a number in the database can repair this: all members must move forward to one version of one track.`,
    act: 'See which member comes from which track',
  }),

  'local-schema-newer': ({ members }) => ({
    title: `The local database of ${listTruncated(members)} is newer than its LXD`,
    cause:
      `Each member keeps a small database of its own beside the cluster's, and a newer LXD has converted the one on ${listTruncated(members)}. ` +
      `The installed LXD refuses to open it, at every restart. ` +
      `The cluster's table has nothing to do with it, so a change there does not help. The member needs the newer LXD again.`,
    act: 'Find a newer version that fits',
  }),
};
