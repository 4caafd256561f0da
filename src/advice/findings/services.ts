/** What Lockstep says and advises about Ceph, OVN and the other snaps of a MicroCloud. */
import { truncate } from '../../domain/common/truncate.ts';
import type { ServicesParams } from '../../domain/finding/kinds/services.ts';
import { buildPart, draftManual, type StepDraft, type Subject } from '../shared/step-drafts.ts';
import {
  formatReported,
  inflect,
  joinSentences,
  listTruncated,
  MAX_QUOTE_LENGTH,
  quoteOutput,
} from '../../text/grammar.ts';
import type { AdviceTable } from '../shared/advice-table.ts';

export const SERVICES_ADVICE: AdviceTable<keyof ServicesParams> = {
  'ceph-unhealthy': {
    describe: ({ says: { via, problems, checks } }) =>
      problems.length === 0
        ? {
            name: `Ceph does not answer ${via}`,
            cause: `"ceph health" timed out on ${via}, as it does if the monitors have no quorum or cannot be reached. Instances on Ceph may then hang.`,
          }
        : {
            name: `Ceph is not healthy${formatWorstCheck(checks)}`,
            details: quoteOutput(truncate(problems.join('; '), MAX_QUOTE_LENGTH)),
            cause: joinSentences(
              `Ceph reports ${checks.length > 1 ? listTruncated(checks.map(({ code }) => formatReported(code))) : 'this'} to ${via}.`,
              checks.some(({ risksData }) => risksData)
                ? 'Instances hang if their data is not available, and another failure can cause that while redundancy is reduced.'
                : null,
            ),
          },
    steps: draftCephRepair,
  },
  'ovn-degraded': {
    describe: ({ says: { databases, servers, missing, hasQuorum, isSilent, lostOn } }) => {
      if (isSilent === true) {
        return {
          name: `No server of OVN's ${listTruncated(databases)} ${inflect(databases.length, 'database', 'databases')} answers`,
          cause:
            'The servers on the reachable members are stopped or hung. Existing traffic continues, but instances on OVN networks cannot start or move. If you have retired these servers, move their ovnnb_db.db and ovnsb_db.db away.',
        };
      }
      return hasQuorum
        ? {
            name: `OVN's ${listTruncated(databases)} ${inflect(databases.length, 'database is', 'databases are')} degraded`,
            details: `${missing} of ${servers} servers ${inflect(missing, 'is', 'are')} lost${lostOn === undefined ? '' : `, on ${listTruncated(lostOn)}`}`,
            cause: 'The remaining servers have a quorum, so OVN works, but it tolerates fewer failures.',
          }
        : {
            name: `OVN's ${listTruncated(databases)} ${inflect(databases.length, 'database has', 'databases have')} no quorum`,
            cause:
              'No server on the members knows a leader. Existing traffic continues, but instances on OVN networks cannot start or move.',
          };
    },
    steps: ({ says: { via, databases, lostOn } }) => {
      const check = `all of OVN's ${listTruncated(databases)} database servers are running and can reach each other`;
      return lostOn === undefined
        ? draftManual('investigate', [via], `Check that ${check}`)
        : draftManual('investigate', lostOn, `Starting on ${listTruncated(lostOn)}, check that ${check}`);
    },
  },
  'microcloud-skew': {
    describe: ({ members, says: { snap, versions } }) => ({
      name: `${listTruncated(members)} ${inflect(members.length, 'has', 'have')} a different version of the ${snap} snap`,
      cause: `Installed: ${versions.map((one) => `${formatReported(one.version)} on ${listTruncated(one.members)}`).join('; ')}. Like LXD, it can stop answering until all members have the same version.`,
    }),
    steps: ({ members, says: { snap } }) =>
      draftManual(
        'investigate',
        members,
        `Refresh ${snap} to the same version on all members, one at a time. The order of the snaps is MicroCeph, MicroOVN, LXD, MicroCloud`,
      ),
  },
};

/** A muted check is hidden from Lockstep too, so muting is never offered for one that puts data at risk. */
function draftCephRepair({ says: { via, checks } }: Subject<'ceph-unhealthy'>): StepDraft {
  if (checks.length === 0)
    return draftManual(
      'investigate',
      [via],
      `On ${via}, check that Ceph's monitors can be reached and have a quorum`,
      'ceph',
    );
  if (checks.some(({ risksData }) => risksData))
    return draftManual('investigate', [via], `See what Ceph reports on ${via}, and repair that`, 'ceph');
  const codes = checks.map(({ code }) => code).filter((code) => /^[A-Z][A-Z0-9_]*$/.test(code));
  return {
    ...draftManual('investigate', [via], `See what Ceph reports on ${via}`, 'ceph'),
    choices: codes.map((code) =>
      buildPart(`If you accept ${code}, mute it on ${via}`, [via], { of: 'mute-ceph-check', code }),
    ),
  };
}

/** The check's code tells a full OSD from a standing warning, also where only the name is shown. */
function formatWorstCheck(checks: ServicesParams['ceph-unhealthy']['checks']): string {
  const worst = checks.find(({ risksData }) => risksData) ?? checks[0];
  return worst !== undefined && /^[A-Z_]{1,40}$/.test(worst.code) ? ` (${worst.code})` : '';
}
