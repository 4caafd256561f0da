/** What Lockstep says and advises about a host's clock, cluster address, LXCFS and next boot. */
import type { BootHazard, HostParams } from '../../domain/finding/kinds/host.ts';
import type { FailedUpdate } from '../../domain/observation/failed-updates.ts';
import { listKernelCommands } from '../../domain/run/way-back.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { formatUpdate, formatUpdateAcceptance, formatUpdateFault } from '../../text/failed-updates.ts';
import { formatBootHazard, listBootRepairs } from '../../text/next-boot.ts';
import {
  buildPart,
  draftFix,
  draftManual,
  draftRestart,
  type Members,
  type StepDraft,
  withTypedCommand,
} from '../shared/step-drafts.ts';
import { formatReported, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatInstances } from '../../text/stop-gate.ts';
import { formatElapsed } from '../../text/time.ts';
import type { AdviceTable } from '../shared/advice-table.ts';
import { draftAddressRepair, draftNameRepair } from '../shared/broken-links.ts';
import { formatClockDistance, nameInstances } from '../shared/phrases.ts';

const BOOT_HAZARD_DETAILS: Readonly<Record<BootHazard['kind'], string>> = {
  'packages-unfinished': 'a package installation is unfinished',
  'kernel-failed': 'another host has failed with the next kernel',
  'packages-failed': 'another host has failed with the same updates',
  'initrd-missing': 'its next kernel has no initrd',
  'zfs-tools-missing': 'the snap has no ZFS tools for its next kernel',
};

function describeRebootDetails(services: readonly string[], dueForMs: number | undefined): { details?: string } {
  const names = listTruncated(services.map(formatReported));
  const details = [
    ...(dueForMs === undefined ? [] : [`it has been due for ${formatElapsed(dueForMs)}`]),
    ...(services.length === 0 ? [] : [`${names} still ${inflect(services.length, 'runs', 'run')} replaced libraries`]),
  ];
  return details.length === 0 ? {} : { details: details.join(', and ') };
}

export const HOST_ADVICE: AdviceTable<keyof HostParams> = {
  'clock-skew': {
    describe: ({ members, says }, pkg) => {
      if (says.of === 'logged') {
        return {
          name: `Clock skew reported by ${pkg.product} on ${listTruncated(members)}`,
          cause:
            `${pkg.product} logged that its clock differs from the leader's by more than 5 s, and Lockstep could not measure the clock itself. ` +
            `Heartbeat ages are unreliable until the clocks agree.`,
        };
      }
      const offsets = says.offsets.map(({ member, offsetMs }) => `${member} ${formatClockOffset(offsetMs)}`);
      const reference = says.of === 'members' ? 'between members' : 'from the Lockstep host';
      return {
        name: `Clock skew of more than 5 s ${reference}`,
        details: listTruncated(offsets),
        cause:
          `The clock on ${listTruncated(members)} differs from the clock on the Lockstep host. ` +
          (says.isCutOff
            ? `By that clock the cluster certificate is not valid, so ${pkg.product} there cannot connect to the other members. `
            : '') +
          `${pkg.product} compares timestamps between members to decide which are alive, so clock skew can make a healthy member appear offline and puts log lines out of order. ` +
          `A recovery with a deadline could also expire immediately, so Lockstep makes no changes until the clocks agree.`,
      };
    },
    steps: ({ members, names }) =>
      draftManual('sync-clocks', members, `Synchronize the clock on ${names} with NTP`, 'clock'),
  },
  'address-missing': {
    describe: ({ members, says: { of, address } }, pkg) => {
      const names = listTruncated(members);
      return {
        name:
          of === 'missing'
            ? `${names} no longer has its cluster address`
            : `The cluster address of ${names} does not resolve there`,
        details: formatReported(address),
        cause:
          `The other members know ${names} only by this address, and ${pkg.product} cannot listen on it. ` +
          (of === 'missing'
            ? `The interface may be down, or DHCP may have assigned another address.`
            : `Its name is neither in DNS nor in /etc/hosts.`),
      };
    },
    steps: ({ members, says }, context) =>
      says.of === 'missing' ? draftAddressRepair(context, members) : draftNameRepair(members),
  },
  'lxcfs-dead': {
    describe: ({ members, says: { instances, count = 0, isRunning = false } }, pkg) => ({
      ...(instances === undefined
        ? { name: `Containers have lost LXCFS on ${listTruncated(members)}` }
        : nameInstances(instances, count, `${inflect(count, 'has', 'have')} lost LXCFS on ${listTruncated(members)}`)),
      cause: joinSentences(
        `LXCFS gives containers their own view of memory and load. It has crashed, was restarted, or was stopped together with ${pkg.product}.`,
        'Reading /proc/meminfo in these containers fails with "Transport endpoint is not connected", which breaks many programs.',
        isRunning
          ? 'The LXCFS that runs now serves a container only after that is restarted.'
          : 'No LXCFS is running now.',
        'Virtual machines are not affected.',
      ),
    }),
    steps: ({ members, names, product, says: { instances = [], count = 0, isRunning } }, context) => {
      if (isRunning === true) {
        const restarts = instances.flatMap(({ member, name }) => runOn([member], { of: 'restart-instance', name }));
        const text = `Restart ${formatInstances(instances, count)} when ${inflect(count, 'it', 'they')} can be interrupted`;
        return { ...draftManual('restart-containers', members, text), commands: restarts };
      }
      const then = 'The containers need a restart after that';
      if (context.pkg.lxcfsUnit !== null)
        return draftFix(
          'restart-containers',
          members,
          `Start LXCFS on ${names}. ${then}`,
          runOn(members, { of: 'start-lxcfs' }),
        );
      if (context.reached.some(({ member, phase }) => members.includes(member) && phase !== 'serving'))
        return draftManual(
          'restart-containers',
          members,
          `Bring ${product} back on ${names}, which starts LXCFS. ${then}`,
        );
      const restart = draftRestart(context, members);
      return { ...restart, text: `${restart.text}, which starts LXCFS. ${then}` };
    },
  },
  'reboot-due': {
    describe: ({ members, says: { kernels = [], isFlagged = false, services = [], dueForMs } }, pkg) => ({
      name: `A reboot is due on ${listTruncated(members)}`,
      ...describeRebootDetails(services, dueForMs),
      cause: joinSentences(
        kernels.length === 0 ? null : `Kernel ${listTruncated(kernels)} was installed after the last boot.`,
        isFlagged ? 'A package update has created /var/run/reboot-required.' : null,
        services.length === 0 ? null : 'A service loads the updated files only when it starts again.',
        kernels.length > 0 || isFlagged || services.length > 0
          ? null
          : 'A snap change takes effect at the next boot, usually because it installed a new kernel.',
        `This does not block ${pkg.product} or a recovery. A reboot interrupts the instances on ${inflect(members.length, 'that member', 'those members')}.`,
      ),
    }),
    steps: ({ members, names }, context) =>
      withTypedCommand(context, draftManual('reboot-host', members, `Reboot ${names} when convenient`), 'reboot', {
        needed: true,
      }),
  },
  'reboot-unsafe': {
    describe: ({ members, says }) => ({
      name: `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} not safe to reboot`,
      details: BOOT_HAZARD_DETAILS[says.kind],
      cause: joinSentences(
        formatBootHazard(listTruncated(members), says),
        'failure' in says ? formatUpdateAcceptance(says.failure) : null,
      ),
    }),
    steps: ({ members, names, says }) => {
      const [repair, ...alternatives] = listBootRepairs(names, says);
      return {
        ...draftManual('investigate', members, repair.text),
        commands: runOn(members, ...repair.commands),
        choices: alternatives.map(({ text, commands }) => buildPart(text, members, ...commands)),
      };
    },
  },
  'update-failed': {
    describe: ({ says }) => ({
      name: says.isPresent
        ? `${says.member} ${says.fault.kind === 'unchecked' ? 'may have' : 'has'} failed with ${formatUpdate(says.update)}`
        : `An update is held back after a failure on ${says.member}`,
      details: says.isPresent ? formatUpdateFault(says) : formatUpdate(says.update),
      cause: joinSentences(
        formatFailureContext(says),
        `No other host gets this update until it has worked on ${says.member}, even if that host goes back.`,
        formatUpdateAcceptance(says),
      ),
    }),
    steps: ({ members, says }) => (says.isPresent ? draftGoingBack(members, says) : draftNewerUpdate(members, says)),
  },
};

function formatFailureContext(says: HostParams['update-failed']): string | null {
  const { member, isPresent, fault, uptimeMs } = says;
  if (!isPresent) return `On ${member}, ${formatUpdateFault(says)}.`;
  if ('run' in fault || uptimeMs === undefined) return null;
  return `${member} booted this kernel ${formatElapsed(uptimeMs)} ago, and no member works with it.`;
}

function draftGoingBack(members: Members, { member, update, fault }: FailedUpdate): StepDraft {
  if (fault.kind === 'unchecked')
    return draftManual('investigate', members, `Check the instances on ${member}, and accept the update if they work`);
  if (update.kind === 'packages') {
    const how = 'run' in fault ? `, with the commands in the details of run ${fault.run}` : '';
    const text = `Fix the cause on ${member}, or install the earlier versions of those packages${how}`;
    return draftManual('investigate', members, text);
  }
  if (update.previous === null)
    return draftManual('investigate', members, `Fix the cause on ${member}, or install and boot an earlier kernel`);
  const text = `Take ${member} back to its previous kernel, ${update.previous}, with a reboot. Kernel updates stop until you install the metapackage again`;
  const commands = listKernelCommands({ from: update.previous, to: update.kernel, newer: [update.kernel] });
  return { ...draftManual('investigate', members, text), commands: runOn(members, ...commands), mayReboot: true };
}

function draftNewerUpdate(members: Members, { member }: FailedUpdate): StepDraft {
  return draftManual('investigate', members, `Wait for a corrected update, and try it on ${member} first`);
}

function formatClockOffset(offsetMs: number): string {
  return `${formatClockDistance(offsetMs)} ${offsetMs < 0 ? 'behind' : 'ahead'}`;
}
