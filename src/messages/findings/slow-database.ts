/** Messages for findings about database transactions that time out. */
import { listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const SLOW_DATABASE_MESSAGES: FindingMessages<'database-slow'> = {
  'database-slow': ({ members }, pkg) => ({
    title: `Database transactions keep timing out on ${listTruncated(members)}`,
    cause:
      `${pkg.product} on ${listTruncated(members)} has logged repeated timeouts of the cluster database in the last 10 min, so some requests are slow or fail. ` +
      `The usual causes are a slow disk on a voter, an overloaded leader, and packet loss between the members.`,
  }),
};
