/** Messages for findings about a daemon that reports that it is ready, but does not work. */
import { listTruncated, inflect, quoteOutput } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const CONTRADICTIONS_MESSAGES: FindingMessages<'name-outdated' | 'database-silent'> = {
  'name-outdated': ({ members, says: { oldNames } }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `${names} ${inflect(count, 'was', 'were')} renamed, but ${pkg.product} there still uses the old ${inflect(count, 'name', 'names')}`,
      cause:
        `The nodes table and the Lockstep configuration both correctly have the new ${inflect(count, 'name', 'names')}. ` +
        `The running ${inflect(count, 'daemon keeps the old name', 'daemons keep the old names')} until restarted, so members look each other up by names that no longer exist. ` +
        `Creating an instance then fails with "Missing event connection with target cluster member". Do not change the configuration back to ${listTruncated(oldNames)}.`,
    };
  },

  'database-silent': ({ members, says: { said, full } }, pkg) => ({
    title: `${pkg.product} is running on ${listTruncated(members)}, but the cluster database is not responding${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause:
      `${pkg.product} on ${listTruncated(members)} reports that it is ready, but queries to the cluster database get no response. ` +
      `Almost every ${pkg.client} command hangs or fails and nothing can be changed, but instances keep running. ` +
      `${full.length > 0 ? `The full disk on ${listTruncated(full)} is the likely cause.` : 'The daemons are either stuck on a dead database connection or have no leader.'} This is not version skew.`,
  }),
};
