/** Messages for findings about instances that run twice, in the wrong place, or not at all. */
import type { FindingMessages } from './types.ts';
import { inflect, listTruncated } from '../../text/grammar.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';
import { formatReported } from './member-output.ts';
import { formatInstance } from '../../text/stop-gate.ts';
import { fromProcessName } from '../../domain/cluster/instances.ts';
import type { MisplacedCopy } from '../../domain/message-params/finding-params.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const INSTANCE_FINDING_MESSAGES: FindingMessages<
  'instance-duplicated' | 'instance-stray' | 'instance-unverified' | 'instance-left-stopped'
> = {
  'instance-duplicated': ({ members, says: { of, copies, count } }, pkg) => {
    const names = listTruncated(members);
    const hosts = listTruncated([...new Set([...copies.flatMap(({ other }) => other ?? []), ...members])]);
    return {
      title: `${formatSubject(copies, count)} ${inflect(count, 'runs', 'run')} on more than one member: ${hosts}`,
      cause:
        `On shared storage, both copies write to the same volume, which corrupts it. ` +
        `This happens when an instance is moved off a member that is only cut off, for example by automatic healing. Check the file system of each affected instance afterward.`,
      act:
        of === 'decided'
          ? `Kill the ${inflect(count, 'copy', 'copies')} on ${names} now, or power ${names} off. A clean shutdown would write to the volume. ${formatKills(copies, pkg)}. Then run`
          : `Lockstep cannot tell which copy the cluster uses. Choose one, and kill the others or power their hosts off. ${formatKills(copies, pkg)}. Then run`,
    };
  },
  'instance-stray': ({ members, says: { of, copies, count } }, pkg) => {
    const names = listTruncated(members);
    const subject = `${formatSubject(copies, count)} ${inflect(count, 'runs', 'run')} on ${names}`;
    const them = inflect(count, 'it', 'them');
    if (of === 'evacuated') {
      return {
        title: `${subject}, which ${inflect(members.length, 'is', 'are')} evacuated`,
        cause: `Whatever runs on an evacuated member stops with its host, and ${pkg.product} cannot evacuate a member twice. The evacuation failed halfway, or an instance arrived during it.`,
        act: `Move ${them} (${pkg.client} move NAME --target MEMBER), or restore ${names} and evacuate again: ${members.map((member) => formatShellCommand({ of: 'restore', member }, pkg)).join(' && ')}. Then run`,
      };
    }
    if (of === 'unrecorded') {
      return {
        title: `${subject}, but the cluster has no record of ${them}`,
        cause: `${pkg.product} cannot stop, move or back up an instance that is not in its database, and does not start it again. The record is lost if a member is removed by force or the database goes back to an earlier state.`,
        act: `To keep ${them}, import ${them} again with "sudo ${pkg.admin} recover" on ${names}. Otherwise shut ${them} down from the inside. Then run`,
      };
    }
    const homes = listTruncated([...new Set(copies.map(({ other }) => formatReported(other ?? '')))]);
    return {
      title: `${subject}, but the cluster records ${them} on ${homes}`,
      cause: `${pkg.product} does not know about ${inflect(count, 'this copy', 'these copies')}. A start on ${homes} would run a second one on the same volume, which corrupts it.`,
      act: `Shut ${them} down from the inside, or kill ${them}. ${formatKills(copies, pkg)}. Only then start ${them} with ${pkg.client} start, and run`,
    };
  },
  'instance-unverified': ({ members, says: { of, instances, count } }) => ({
    title: `${formatSubject(instances, count)} ${inflect(count, 'runs', 'run')} on ${listTruncated(members)}, and may be migrating`,
    cause:
      `${of === 'moving' ? 'A move is in progress there, but the cluster database does not say of which instance' : 'The instance records and running operations could not be read'}. ` +
      'Lockstep therefore cannot rule out a second copy, which would corrupt a shared volume. It refuses evacuations, restores and reboots until it can.',
    act: of === 'moving' ? 'Wait for the move to end. Then run' : 'Check again',
  }),
  'instance-left-stopped': ({ members, says: { run, instances, count, paused } }, pkg) => {
    const them = inflect(count, 'it', 'them');
    const starts = instances.map(({ name }) => formatShellCommand({ of: 'start-instance', name }, pkg));
    return {
      title: `${formatSubject(instances, count)} ${inflect(count, 'was', 'were')} left stopped by run ${run}`,
      cause:
        `${inflect(count, 'It was', 'They were')} running before that run, which ${paused === undefined ? 'ended early' : 'is paused'}, and ${pkg.product} will not start ${them} by itself. ` +
        `This warning ends once an instance has been seen running or is deleted${paused === undefined ? ', and otherwise after 7 days' : ''}.`,
      act:
        paused?.canStart === false
          ? `Do not start ${them} while a move is in progress, or while ${listTruncated(members)} ${inflect(members.length, 'is', 'are')} evacuated or offline. Resume or abort run ${run}. Then run`
          : `Start ${them}: ${formatShown(starts, ' && ')}. Then run`,
    };
  },
};

function formatSubject(instances: readonly { readonly name: string }[], count: number): string {
  const names = [...new Set(instances.map(({ name }) => formatReported(formatInstance(fromProcessName(name)))))];
  return count > names.length ? `${count} instances` : listTruncated(names);
}

/** The remediation list has all commands. */
const MAX_COMMANDS = 3;

function formatShown(commands: readonly string[], separator: string): string {
  return `${commands.slice(0, MAX_COMMANDS).join(separator)}${commands.length > MAX_COMMANDS ? ', and the same for the others' : ''}`;
}

function formatKills(copies: readonly MisplacedCopy[], pkg: Packaging): string {
  return formatShown(
    copies.map((copy) => `On ${copy.member}: ${formatShellCommand({ of: 'kill-instance', ...copy }, pkg)}`),
    '. ',
  );
}
