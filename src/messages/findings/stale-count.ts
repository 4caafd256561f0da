/** Messages for findings where the cluster database records a higher API extension count than any installed LXD has. */
import { formatBuild, formatCounts, listTruncated, inflect } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const STALE_COUNT_FINDING_MESSAGES: FindingMessages<
  'stale-counter' | 'stale-counter-while-serving' | 'self-healing-version'
> = {
  'stale-counter': ({ says: { runs, extensions, recorded, rows, isBesides } }) => {
    const recordedCounts = formatCounts(recorded);
    if (isBesides) {
      return {
        title: `Version skew (secondary issue): the members have ${extensions} API extensions, but the database records ${recordedCounts}`,
        cause:
          `All members were downgraded to an LXD with fewer API extensions, but the cluster database still records the higher count. ` +
          `This is not why LXD is failing now: its log shows a different cause. ` +
          `Once that cause is fixed, the stale count will block startup and can then be corrected.`,
      };
    }
    return {
      title: `Version skew after a downgrade: all members run ${formatBuild(runs)}, but the database expects ${recordedCounts}`,
      cause:
        `LXD exits at every start, so restarting it does not help. ` +
        `At startup, each member finds ${inflect(rows, 'a row', 'rows')} with ${recordedCounts} API extensions in the nodes table, considers itself outdated, rolls back the update of its own row and exits. ` +
        `No member can therefore correct the table for the others. ` +
        `No data is lost and running instances are not affected, but the LXD API is down until the recorded count is lowered to ${extensions}. ` +
        'LXD corrects the count by itself from 5.21.4 and 6.4 on.',
    };
  },

  'stale-counter-while-serving': ({ members, says: { serving, extensions, recorded, rows } }) => ({
    title: `Version skew: ${listTruncated(serving)} ${inflect(serving.length, 'is', 'are')} online with ${extensions} API extensions, but the database records ${formatCounts(recorded)} for other members`,
    cause:
      `All members have the same LXD version, but ${inflect(rows, 'one row in the nodes table records', `${rows} rows in the nodes table record`)} a higher API extension count. ` +
      `${listTruncated(members)} cannot start: ${inflect(members.length, 'it', 'each')} finds the higher count, considers itself outdated and exits. ` +
      `Do not restart anything now, because ${listTruncated(serving)} would fail the same way. ` +
      `As long as a member is online, the rows can be corrected in the live database.`,
  }),

  'self-healing-version': ({ members, says }) => {
    if (says.of === 'some') {
      return {
        title: `Version skew: ${listTruncated(members)} ${inflect(members.length, 'is', 'are')} waiting until all members have the same LXD version`,
        cause:
          `Since LXD 5.21.4 and 6.4, a member whose version differs from the others waits and rechecks every minute instead of failing. ` +
          `It comes online automatically once all members have the same version. Changing the database is not needed and would not help.`,
      };
    }
    const { runs, recorded } = says;
    return {
      title: `Temporary version skew: all members run ${formatBuild(runs)}, which corrects the recorded count of ${formatCounts(recorded)} itself`,
      cause:
        `The cluster database records more API extensions than the installed LXD has, but this version tolerates that: each member updates its own row at startup and waits for the others. ` +
        `All members come online within a minute after the last one has started. ` +
        `The database does not need to be changed, but a member that stays down keeps the others waiting.`,
    };
  },
};
