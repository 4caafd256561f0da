/** The database records counts that no binary has any more. */
import { formatBuild, formatCounts, listTruncated, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

export const STALE_COUNT_FINDING_MESSAGES: FindingMessages<
  'stale-counter' | 'stale-counter-while-serving' | 'self-healing-version'
> = {
  'stale-counter': ({ says: { runs, extensions, recorded, rows, isBesides } }) => {
    const recordedCounts = formatCounts(recorded);
    if (isBesides) {
      return {
        title: `Besides, the database records ${recordedCounts} API extensions where the members have ${extensions}`,
        cause:
          `All members were moved to an LXD with fewer API extensions, and the database remembers the higher number. ` +
          `That is not why LXD fails now: its log names another cause. ` +
          `It is the next thing in the way once that cause is gone, and then it can be corrected.`,
        act: 'Settle first why LXD fails, then',
      };
    }
    return {
      title: `Every member runs ${formatBuild(runs)}, but the database still records ${recordedCounts}`,
      cause:
        `All members were moved to an LXD with fewer API extensions, and the database remembers the higher number. ` +
        `When a member starts, it sees ${inflect(rows, 'a row', 'rows')} with ${recordedCounts}, thinks it is outdated, undoes its own correction and exits. ` +
        `So every restart of every member fails in the same way, and none can repair the table for the others. ` +
        `No data is lost and running instances are not touched by this; the LXD API is down until the recorded number is lowered to ${extensions}.`,
      act: 'Lower the recorded number with a guarded statement, after an approval',
    };
  },

  'stale-counter-while-serving': ({ members, says: { serving, extensions, recorded, rows } }) => ({
    title: `${listTruncated(serving)} ${inflect(serving.length, 'serves', 'serve')} with ${extensions} API extensions, but the database records ${formatCounts(recorded)} for others`,
    cause:
      `Every member has the same LXD, yet the database records a higher number of API extensions in ${inflect(rows, 'one row', `${rows} rows`)}. ` +
      `${listTruncated(members)} can't start: ${inflect(members.length, 'it', 'each')} sees the higher row, thinks it is outdated and exits. ` +
      `${listTruncated(serving)} would fail in the same way at the next restart, so do not restart anything now. ` +
      `Since somebody serves, the rows can be corrected in the live database.`,
    act: 'Correct the rows through a serving member, after an approval',
  }),

  'self-healing-version': ({ members, says }) => {
    if (says.of === 'some') {
      return {
        title: `${listTruncated(members)} ${inflect(members.length, 'waits', 'wait')} for the same LXD everywhere and will come up without a change to the database`,
        cause:
          `From 5.21.4 and 6.4 on, a member whose version differs from another one's does not fail: it waits and looks again every minute. ` +
          `As soon as all members have the same LXD, it comes up by itself. Changing the database would not help.`,
        act: 'Bring all members to one version',
      };
    }
    const { runs, recorded, stopped, isReset } = says;
    const reset = isReset ? 'sudo systemctl reset-failed snap.lxd.daemon.service && ' : '';
    const start = `Start LXD on ${listTruncated(stopped)} (${reset}sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service), wait a minute`;
    return {
      title: `Every member runs ${formatBuild(runs)}, which corrects the recorded ${formatCounts(recorded)} by itself`,
      cause:
        `The database records more API extensions than the installed LXD has, but this LXD does not fail on that: a starting member writes its own row and waits for the others. ` +
        `When the last member has started, all of them come up within a minute. ` +
        `No change to the database is needed; a member that stays down keeps the others waiting.`,
      act: `${stopped.length === 0 ? 'Wait a minute' : start}, then look again`,
    };
  },
};
