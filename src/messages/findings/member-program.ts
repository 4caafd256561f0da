/** Messages for findings about how the probe runs on a member: as which user, and through which `lockstep-member`. */
import { inflect, listTruncated } from '../../text/grammar.ts';
import {
  formatProbeHarm,
  formatRestartAfterUpdate,
  formatUpdateCommand,
  formatSetupCommand,
  PROGRAM_PATH,
} from '../member-access.ts';
import type { FindingMessages } from './types.ts';

export const PROGRAM_FINDING_MESSAGES: FindingMessages<
  'not-root' | 'program-missing' | 'program-refused' | 'program-outdated'
> = {
  'not-root': ({ members, says: { cluster, isInstalled } }, pkg) => ({
    title: `The probe did not run as root on ${listTruncated(members)}`,
    cause:
      `Only root can read ${pkg.product}'s database files and log, and membership in the lxd group is not enough. ` +
      `Lockstep therefore cannot diagnose an outage on ${listTruncated(members)}, and any other finding about ${inflect(members.length, 'it', 'them')} may be incomplete.`,
    act: isInstalled
      ? `Repeat the member setup for each of these hosts: ${formatSetupCommand(cluster)}. Then run`
      : `Set sudo: true in the cluster's ssh section of clusters.yaml. Then run`,
  }),

  'program-missing': ({ members, says: { cluster } }, pkg) => ({
    title: `lockstep-member is not installed on ${listTruncated(members)}`,
    cause:
      `The SSH login to ${listTruncated(members)} succeeded, but ${PROGRAM_PATH} does not exist there, so the state of ${pkg.product} is unknown. ` +
      `The read-only and restricted access modes need this program on every member.`,
    act: `Install it on each of these hosts: ${formatSetupCommand(cluster)}. Then run`,
  }),

  'program-refused': ({ members }, pkg) => ({
    title: `lockstep-member rejected the probe on ${listTruncated(members)}`,
    cause:
      `Lockstep's key can only run lockstep-member on ${listTruncated(members)}, and the program rejected the request, so the state of ${pkg.product} there is unknown. ` +
      `This happens if clusters.yaml has ssh.access: shell, which is the default, for a member that was set up with lockstep member-setup.`,
    act: 'Check that ssh.access in clusters.yaml is read-only or restricted. Then run',
  }),

  'program-outdated': ({ members, says: { cluster, via = { host: 'MEMBER', port: 22 }, harmful } }, pkg) => {
    const title = `lockstep-member is outdated on ${listTruncated(members)}`;
    const update = `In the directory of clusters.yaml, run: ${formatUpdateCommand(cluster, via)}.`;
    const login = `The update uses your own SSH login, so put USER@ before the host if that differs. For a single member: ${formatSetupCommand(cluster)}`;
    if (harmful === undefined) {
      return {
        title,
        cause:
          `The program on ${listTruncated(members)} was installed by a different version of Lockstep. ` +
          `Status checks and monitoring still work, but every run is refused until it is updated, even a recovery. ${login}`,
        act: `Update lockstep-member on all members, or every run is refused. ${update} Then run`,
      };
    }
    return {
      title: `${title}, and can overload ${pkg.product}`,
      cause:
        `${formatProbeHarm(harmful, pkg)} Each status check and monitoring pass can cause this while a member is offline or slow. ` +
        `Every run is refused until the program is updated, even a recovery. ${login}`,
      act: `Update lockstep-member on all members now. ${update} ${formatRestartAfterUpdate(cluster, pkg)} Then run`,
    };
  },
};
