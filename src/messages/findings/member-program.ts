/** Messages for findings about how the probe runs on a member: as which user, and through which `lockstep-member`. */
import { inflect, listTruncated } from '../../text/grammar.ts';
import { formatProbeHarm, PROGRAM_PATH } from '../../text/member-program.ts';
import type { FindingMessages } from './types.ts';

export const PROGRAM_FINDING_MESSAGES: FindingMessages<
  'not-root' | 'program-missing' | 'program-refused' | 'program-outdated'
> = {
  'not-root': ({ members }, pkg) => ({
    title: `The probe did not run as root on ${listTruncated(members)}`,
    cause:
      `Only root can read ${pkg.product}'s database files and log, and membership in its group is not enough. ` +
      `Lockstep therefore cannot diagnose an outage on ${listTruncated(members)}, and any other finding about ${inflect(members.length, 'it', 'them')} may be incomplete.`,
  }),

  'program-missing': ({ members }, pkg) => ({
    title: `lockstep-member is not installed on ${listTruncated(members)}`,
    cause:
      `The SSH login to ${listTruncated(members)} succeeded, but ${PROGRAM_PATH} does not exist there, so the state of ${pkg.product} is unknown. ` +
      `The read-only and restricted access modes need this program on every member.`,
  }),

  'program-refused': ({ members }, pkg) => ({
    title: `lockstep-member rejected the probe on ${listTruncated(members)}`,
    cause:
      `Lockstep's key can only run lockstep-member on ${listTruncated(members)}, and the program rejected the request, so the state of ${pkg.product} there is unknown. ` +
      `This happens if clusters.yaml has ssh.access: shell, which is the default, for a member that was set up with lockstep member-setup.`,
  }),

  'program-outdated': ({ members, says: { harmful, unusable = members } }, pkg) => {
    const title = `lockstep-member is outdated on ${listTruncated(members)}`;
    const login = 'The update uses your own SSH login, so put USER@ before the host if that differs.';
    const effect =
      unusable.length === 0
        ? 'Runs still work, except for those that need a step with a known fault.'
        : `Every run with a step on ${listTruncated(unusable)} is refused until the program is updated, even a recovery.`;
    if (harmful === undefined) {
      return {
        title,
        cause:
          `The program on ${listTruncated(members)} was installed by a different version of Lockstep. ` +
          `Status checks and monitoring work, but may lack newer checks. ${effect} ${login}`,
      };
    }
    return {
      title: `${title}, and can overload ${pkg.product}`,
      cause:
        `${formatProbeHarm(harmful, pkg)} Each status check and monitoring pass can cause this while a member is offline or slow. ` +
        `${effect} ${login}`,
    };
  },
};
