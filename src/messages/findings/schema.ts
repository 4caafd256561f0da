/**
 * Messages for findings about a database schema that a member's LXD does not support. Changing recorded counts cannot
 * fix these.
 */
import { formatReported, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const SCHEMA_FINDING_MESSAGES: FindingMessages<
  'schema-newer' | 'row-ahead' | 'schema-inconsistent' | 'local-schema-newer'
> = {
  'schema-newer': ({ members, says: { schema } }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `${schema === null ? 'The database schema' : `Database schema ${schema}`} is too new for ${pkg.product} on ${names}`,
      cause:
        `A newer ${pkg.product} has migrated the cluster database to this schema, and the migration cannot be undone. ` +
        `${pkg.product} refuses to start on a schema that it does not support, so ${names} will fail on ${inflect(count, 'its', 'their')} next restart, if ${inflect(count, 'it is', 'they are')} not failing already. ` +
        `Changing the recorded versions would not help and could damage the database. ` +
        `The only fix is to upgrade every member to the ${pkg.product} version that created this schema, or a newer one.`,
    };
  },

  'row-ahead': ({ says: { names, schema, databaseSchema } }, pkg) => {
    const owners = listTruncated(names.map(formatReported));
    return {
      title: `Version skew: ${owners} ${inflect(names.length, 'is', 'are')} recorded with the newer schema ${schema}, so no other member may restart`,
      cause: joinSentences(
        `A newer ${pkg.product} has run on ${owners} and written its version to the nodes table.`,
        databaseSchema === null
          ? `The database's current schema could not be read, so it is unknown whether it was migrated. That happens only once all members have run the newer version.`
          : `The cluster database still has schema ${databaseSchema} and was not migrated.`,
        `Any other member that restarts finds that row and does not come online. The row is corrected when its member starts with the others' version.`,
      ),
    };
  },

  'schema-inconsistent': ({ members }, pkg) => ({
    title: `Mixed ${pkg.hasSnapd ? 'snap tracks' : 'release series'}: schema and API extension count conflict on ${listTruncated(members)}`,
    cause:
      `One member has the newer database schema while another has more API extensions, which happens when members are on different tracks, such as 5.0 and 5.4. ` +
      `No ${pkg.product} release can tell which member is ahead in this state, so it refuses to start. ` +
      `${listTruncated(members)} will fail on restart. Editing the database cannot fix this: all members must be upgraded to the same version on the same track.`,
  }),

  'local-schema-newer': ({ members }, pkg) => ({
    title: `The local database on ${listTruncated(members)} is too new for the installed ${pkg.product}`,
    cause:
      `A newer ${pkg.product} has migrated the local database on ${listTruncated(members)}, which each member keeps in addition to the cluster database. ` +
      `The installed ${pkg.product} refuses to open it on every start. ` +
      `The nodes table is not involved, so changing it would not help. ${pkg.product} saved the file as local.db.bak before it migrated it.`,
  }),
};
