/** Messages for findings about Ceph, OVN's databases and MicroCloud's snaps. */
import {
  formatReported,
  inflect,
  listTruncated,
  quoteOutput,
  MAX_QUOTE_LENGTH,
  joinSentences,
} from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';
import { truncate } from '../../domain/common/truncate.ts';

export const SERVICE_FINDING_MESSAGES: FindingMessages<'ceph-unhealthy' | 'ovn-degraded' | 'microcloud-skew'> = {
  'ceph-unhealthy': ({ says: { via, problems, checks } }) =>
    problems.length === 0
      ? {
          title: `Ceph does not answer ${via}`,
          cause: `"ceph health" timed out on ${via}, as it does if the monitors have no quorum or cannot be reached. Instances on Ceph may then hang.`,
        }
      : {
          title: `Ceph is not healthy: ${quoteOutput(truncate(problems.join('; '), MAX_QUOTE_LENGTH))}`,
          cause: joinSentences(
            `Ceph reports ${listTruncated(checks.map(({ code }) => formatReported(code)))} to ${via}.`,
            checks.some(({ risksData }) => risksData)
              ? 'Instances hang if their data is not available, and another failure can cause that while redundancy is reduced.'
              : null,
          ),
        },

  'ovn-degraded': ({ says: { databases, servers, missing, hasQuorum, isSilent } }) => {
    if (isSilent === true) {
      return {
        title: `No server of OVN's ${listTruncated(databases)} ${inflect(databases.length, 'database', 'databases')} answers`,
        cause:
          'The servers on the reachable members are stopped or hung. Existing traffic continues, but instances on OVN networks cannot start or move. If you have retired these servers, move their ovnnb_db.db and ovnsb_db.db away.',
      };
    }
    const subject = `OVN's ${listTruncated(databases)} ${inflect(databases.length, 'database has', 'databases have')}`;
    return hasQuorum
      ? {
          title: `${subject} lost ${missing} of ${servers} servers`,
          cause: 'The remaining servers have a quorum, so OVN works, but it tolerates fewer failures.',
        }
      : {
          title: `${subject} no quorum`,
          cause:
            'No server on the members knows a leader. Existing traffic continues, but instances on OVN networks cannot start or move.',
        };
  },

  'microcloud-skew': ({ members, says: { snap, versions } }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'has', 'have')} a different version of the ${snap} snap`,
    cause: `Installed: ${versions.map((one) => `${formatReported(one.version)} on ${listTruncated(one.members)}`).join('; ')}. Like LXD, it can stop answering until all members have the same version.`,
  }),
};
