/** The text of the stop gate: why a member may not stop, and what an evacuation does to its instances. */
import { fromProcessName } from '../domain/cluster/instances.ts';
import { UPDATE_PROGRAM_COMMAND } from './member-program.ts';
import { quote } from './shell-fragments.ts';
import { formatReported, formatSize, inflect, joinSentences, listTruncated, plural, quoteOutput } from './grammar.ts';
import { formatDuration } from './time.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type {
  Fate,
  InstanceFate,
  LinkEnds,
  StopBlocker,
  StopCheck,
  StopNote,
} from '../domain/maintenance/stop-results.ts';
import type { InstanceRef, RunningOperation } from '../domain/observation/maintenance-facts.ts';
import type { BootHazard } from '../domain/finding/kinds/host.ts';
import { formatUpdateAcceptance } from './failed-updates.ts';
import { formatBootDoubt, formatBootHazard, listBootRepairs } from './next-boot.ts';
import { formatEnableCommand, formatShellCommand, formatSnapCommand } from './shell-commands.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

export const MAINTENANCE_READ_ERRORS = {
  operations: (): string => 'the list of operations has an unexpected format',
  instances: (): string => 'the list of instances is malformed, or has more than 2000 instances or devices',
  statuses: (): string => 'the daemon did not report the status of every running instance',
  noStatuses: (): string => 'lockstep-member is outdated, and does not report whether one is frozen',
  timedOut: (): string => 'the command timed out',
  outdatedProgram: (): string => `lockstep-member is outdated; run ${UPDATE_PROGRAM_COMMAND}`,
};

const CHECK_SUBJECTS: Readonly<Record<StopCheck, string>> = {
  quorum: 'database voters',
  operations: 'running operations',
  instances: 'instances',
  ceph: 'Ceph status',
  ovn: 'OVN status',
  host: 'shutdown inhibitors',
};

/** Returns one sentence per blocker, but only one for all checks that failed with the same error. */
export function formatStopBlockers(
  member: string,
  blockers: readonly StopBlocker[],
  pkg: Packaging,
): readonly string[] {
  const isUnread = (blocker: StopBlocker): blocker is Extract<StopBlocker, { kind: 'unknown' }> =>
    blocker.kind === 'unknown' &&
    blocker.check !== 'quorum' &&
    (blocker.silent ?? blocker.kernelWithoutZfs ?? blocker.bootDoubt) === undefined;
  const unknown = blockers.filter(isUnread);
  const sentences = blockers.map((blocker) => {
    if (!isUnread(blocker)) return formatStopBlocker(member, blocker, pkg);
    const checks = unknown.filter(({ text }) => text === blocker.text).map(({ check }) => check);
    return formatUnread(checks, member, blocker.text);
  });
  return [...new Set(sentences)];
}

function formatUnread(checks: readonly StopCheck[], source: string, error: string | null): string {
  const subjects = listTruncated(checks.map((check) => CHECK_SUBJECTS[check]));
  return `The ${subjects} could not be read from ${source}${error === null ? '' : `: ${quoteOutput(error)}`}.`;
}

export function formatStopBlocker(member: string, blocker: StopBlocker, pkg: Packaging): string {
  switch (blocker.kind) {
    case 'unknown':
      if (blocker.silent !== undefined) return formatSilentPools(member, blocker.silent);
      if (blocker.bootDoubt !== undefined) return formatBootDoubt(member, blocker.bootDoubt);
      if (blocker.kernelWithoutZfs !== undefined)
        return `The storage pools of ${member} could not be listed, and its next kernel, ${formatReported(blocker.kernelWithoutZfs)}, has no ZFS module.`;
      return formatUnread([blocker.check], blocker.check === 'quorum' ? 'any online member' : member, blocker.text);
    case 'quorum': {
      const { voters, remaining, needed, offline, links = [] } = blocker;
      return joinSentences(
        `Without ${member}, ${remaining} of ${voters} database voters ${inflect(remaining, 'is', 'are')} known to be online${links.length === 0 ? '' : ' and connected'}, and quorum needs ${needed}.`,
        offline.length === 0
          ? null
          : `${listTruncated(offline)} ${inflect(offline.length, 'is', 'are')} offline, cut off or could not be probed.`,
        links.length === 0 ? null : `${formatBrokenLinks(links)}.`,
      );
    }
    case 'links':
      return `After ${member} stops, ${listTruncated(blocker.members)} may be cut off from the database leader: ${formatBrokenLinks(blocker.links)}.`;
    case 'only-voter':
      return `${member} is the only database voter, so the ${pkg.product} API is down on all members while it is stopped.`;
    case 'operations':
      return `Stopping ${member} would interrupt ${plural(blocker.operations.length, 'running operation')}: ${listOperations(blocker.operations)}.${formatOverdue(member, blocker)}`;
    case 'ephemeral':
      return `${listInstances(blocker.instances)} ${inflect(blocker.instances.length, 'is', 'are')} ephemeral, and ${pkg.product} deletes an ephemeral instance when it stops. Ask the owner to stop it, or to make it permanent.`;
    case 'frozen':
      return formatFrozen(blocker.instances, pkg);
    case 'no-space':
      return formatNoSpace(blocker, pkg);
    case 'evacuation-crash':
      return (
        `An evacuation would crash this version of ${pkg.product} on ${member}, because ${formatOwners(blocker)} a disk without a storage pool, such as a host path. ` +
        `Set cluster.evacuate=stop on ${inflect(blocker.instances.length, 'that instance', 'those instances')} to avoid it.`
      );
    case 'not-live':
      return `${formatOwners(blocker)} cluster.evacuate=live-migrate, but ${pkg.product} can move only a virtual machine with migration.stateful=true live, so the evacuation would fail. Set cluster.evacuate to migrate or auto.`;
    case 'not-refreshable':
      return `${formatOwners(blocker)} cluster.evacuate=refresh-migrate, but ${pkg.product} can do that only for a container on ZFS, Btrfs or shared storage, so the evacuation would fail. Set cluster.evacuate to migrate or auto.`;
    case 'has-backups':
      return (
        `${formatOwners(blocker)} stored backups (${listTruncated(blocker.backups)}), which ${pkg.product} cannot move: ` +
        `it loses them, or fails and leaves the instance stopped. Export and delete them first (${pkg.client} query -X DELETE /1.0/instances/NAME/backups/BACKUP)${formatStayOption(blocker)}.`
      );
    case 'delete-protected':
      return (
        `${formatOwners(blocker)} security.protection.delete, so this version of LXD would fail halfway through the move and leave a second copy. ` +
        `Unset the key until the restore has finished${formatStayOption(blocker)}.`
      );
    case 'start-protected':
      return `${formatOwners(blocker)} security.protection.start, so ${pkg.product} would fail to start what it has stopped. Unset the key until the restore has finished.`;
    case 'not-stateful':
      return `${formatOwners(blocker)} cluster.evacuate=stateful-stop, but ${pkg.product} can save the state only of a virtual machine with migration.stateful=true, so the evacuation would fail. Set cluster.evacuate=stop.`;
    case 'local-volume':
      return `${formatOwners(blocker)} a custom volume that another member lacks, so the start after the move that cluster.evacuate demands would fail. Set cluster.evacuate to auto or stop.`;
    case 'no-target':
      return (
        `No other member can take ${listInstances(blocker.instances)}, so the evacuation would fail in this version of ${pkg.product}. ` +
        `A target must be online and not evacuated, and its architecture, scheduler.instance and cluster groups must allow the instance. ` +
        `Make one available, or set cluster.evacuate=stop until the restore has finished.`
      );
    case 'disabled-at-boot':
      return `${pkg.product} and the instances on ${member} would not start after a reboot, because a unit is disabled or masked. Run there: ${formatEnableCommand(pkg)}`;
    case 'packages-unfinished':
    case 'initrd-missing':
    case 'zfs-tools-missing':
      return `${formatBootHazard(member, blocker)} ${formatBootRepair(member, blocker, pkg)}`;
    case 'kernel-failed':
    case 'packages-failed':
      return `${formatBootHazard(member, blocker)} ${formatUpdateAcceptance(blocker.failure)}`;
    case 'zfs-module-missing':
      return (
        `${member} would boot kernel ${blocker.kernel}, which has no ZFS module, so its ZFS pools would not load. ` +
        `Build the module${blocker.isRunning ? '' : ' or remove that kernel'} first. The explain command has the commands.`
      );
    case 'pool-failed':
      return (
        `Storage ${inflect(blocker.pools.length, 'pool', 'pools')} ${listTruncated(blocker.pools.map(formatReported))} on ${member} ${inflect(blocker.pools.length, 'has', 'have')} failed, ` +
        `so stopping or moving the instances there can hang or leave them stopped. Repair that first, as the explain command shows.`
      );
    case 'left-running':
      return `No evacuation would move or stop ${listInstances(blocker.instances)}, so ${inflect(blocker.instances.length, 'it', 'they')} would go down with ${member}. Move or stop ${inflect(blocker.instances.length, 'it', 'them')} first.`;
    case 'misplaced':
      return `The cluster's records do not match where ${listInstances(blocker.instances)} ${inflect(blocker.instances.length, 'runs or has its disk', 'run or have their disks')}, so an evacuation could start a second copy. Repair that first, as the explain command shows.`;
    case 'target-unavailable':
      return `${pkg.product} may move instances of ${member} to ${listTruncated(blocker.members)}, where ${blocker.isCutOff === true ? `the connection with ${member} or with the database is broken` : 'a storage pool or network that they use is unavailable or full'}.`;
    case 'target-without-vms':
      return (
        `${pkg.product} may move ${listInstances(blocker.instances)} to ${listTruncated(blocker.members)}, which cannot run virtual machines: ${quoteOutput(blocker.error)}. ` +
        `Repair that and then restart ${pkg.product} there, because it checks this only at its start. ` +
        `Or leave the instances on ${member} with --stop-instances.`
      );
    case 'resources-unavailable':
      return (
        `This version of LXD refuses to evacuate ${member} while ${formatUnavailable(blocker)} unavailable there. Repair that first. ` +
        `To take the host down anyway, stop each instance (lxc stop NAME), and move and start those that must keep running ` +
        `(lxc move NAME --target MEMBER, lxc start NAME). Then ask ok-to-stop again, and shut down or reboot the host yourself.`
      );
    case 'half-upgraded':
      return `${pkg.product} on ${listTruncated(blocker.members)} is half upgraded, so instances may not start there. Finish the upgrade first.`;
    case 'inhibitor':
      return `A shutdown of ${member} is blocked by ${listTruncated(blocker.holders.map((holder) => quoteOutput(holder)))} (systemd-inhibit --list).`;
    case 'ceph-flags':
      return `Ceph cannot handle a restart of the OSDs on ${member} while ${listTruncated(blocker.flags)} ${inflect(blocker.flags.length, 'is', 'are')} set. The explain command shows how to unset that.`;
    case 'ceph-unclean':
      return `Only ${blocker.clean} of ${blocker.total} Ceph placement groups are clean, and after a reboot Lockstep waits until all are. Let the recovery finish, or fix its cause (ceph -s).`;
    case 'ceph':
      return `Ceph cannot spare the ${blocker.daemon === 'osd' ? 'OSDs' : 'monitor'} on ${member}: ${quoteOutput(blocker.text)}.`;
    case 'ovn':
      return blocker.servers === 1
        ? `${member} runs the only server of the OVN ${blocker.database} database.`
        : `Without ${member}, ${blocker.remaining} of ${blocker.servers} servers of the OVN ${blocker.database} database ${inflect(blocker.remaining, 'is', 'are')} known to be online, and quorum needs ${blocker.needed}.`;
    default:
      return assertNever(blocker);
  }
}

function formatFrozen(instances: readonly InstanceRef[], { client, product }: Packaging): string {
  const them = inflect(instances.length, 'it', 'them');
  const [only] = instances.length === 1 ? instances : [];
  const project = only === undefined || only.project === 'default' ? '' : ` --project ${quote(only.project)}`;
  const name = only === undefined ? 'NAME' : `${quote(only.name)}${project}`;
  return (
    `${listInstances(instances)} ${inflect(instances.length, 'is', 'are')} frozen, and ${product} would start ${them} again after a stop or a move. ` +
    `Ask the owner to stop ${them} (${client} stop --force ${name}) or to unfreeze ${them} (${client} start ${name}).`
  );
}

function formatNoSpace(blocker: Extract<StopBlocker, { kind: 'no-space' }>, { client }: Packaging): string {
  const { pool, target, neededBytes, freeBytes, isMeasured, isRestore } = blocker;
  const subject = `The instances that ${isRestore === true ? 'would return' : 'may move'} to ${target}`;
  const room = `storage pool ${formatReported(pool)} has room for ${formatSize(freeBytes)} there`;
  const need = neededBytes === null ? '' : ` need up to ${formatSize(neededBytes)}`;
  return joinSentences(
    isMeasured
      ? `${subject}${need}, but ${room}.`
      : `${subject} could not be measured${need === '' ? '' : ` and may${need}`}, and ${room}.`,
    `Free up space or enlarge the pool (${client} storage info ${quote(pool)} --target ${quote(target)}), or move some of them yourself (${client} move NAME --target MEMBER).`,
  );
}

function formatBootRepair(member: string, hazard: BootHazard, pkg: Packaging): string {
  const [{ text, commands }, ...alternatives] = listBootRepairs(member, hazard);
  const lines = commands.map((command) => formatShellCommand(command, pkg));
  return joinSentences(
    alternatives.length === 0 ? null : 'The explain command lists all repairs.',
    lines.length === 0 ? `${text}.` : `${text}: ${lines.join('; ')}`,
  );
}

function formatSilentPools(
  member: string,
  { members, pools }: Readonly<Record<'members' | 'pools', readonly string[]>>,
): string {
  const subject = `Storage ${inflect(pools.length, 'pool', 'pools')} ${listTruncated(pools.map(formatReported))}`;
  return `${subject} ${inflect(pools.length, 'gives', 'give')} no answer on ${listTruncated(members)}, so it is unknown whether the instances of ${member} can be stopped or moved.`;
}

function formatOwners({ instances }: { readonly instances: readonly InstanceRef[] }): string {
  return `${listInstances(instances)} ${inflect(instances.length, 'has', 'have')}`;
}

function formatUnavailable({ pools, networks }: Extract<StopBlocker, { kind: 'resources-unavailable' }>): string {
  const names = [...pools.map((name) => `storage pool ${name}`), ...networks.map((name) => `network ${name}`)];
  return `${listTruncated(names)} ${inflect(names.length, 'is', 'are')}`;
}

function formatStayOption({ isRestore }: { readonly isRestore?: true }): string {
  return isRestore === true ? '' : ', or set cluster.evacuate=stop so that the instance stays on its member';
}

export function formatStopNote(member: string, note: StopNote, pkg: Packaging): string {
  switch (note.kind) {
    case 'sessions':
      return `${plural(note.operations.length, 'open session')} on ${member} will end: ${listOperations(note.operations)}.`;
    case 'tasks':
      return `${member} has ${plural(note.operations.length, 'running operation')}, for which the run will wait: ${listOperations(note.operations)}.`;
    case 'not-covered':
      return note.service === 'ceph'
        ? `Ceph was not checked: ${pkg.product} has a Ceph pool, but no member runs an OSD or a monitor on its host.`
        : `OVN was not checked: ${pkg.product} has an OVN network, but no member runs an OVN database on its host.`;
    case 'companions-not-held':
      return formatUnheldCompanions(note.snaps);
    case 'targets-unchecked':
      return (
        `${pkg.product} may move instances of ${member} to ${listTruncated(note.members)}, which could not be probed. ` +
        `Until that is fixed, Lockstep cannot check the pools, networks and instances there, or move the instances back.`
      );
    case 'target-pools-unchecked':
      return `${pkg.product} may move instances to ${listTruncated(note.members)}, where Lockstep could not measure their storage pool. If that is full, they are left stopped.`;
    case 'zfs-module-unknown':
      return `Lockstep could not read whether the next kernel of ${listTruncated(note.members)} has the ZFS module, without which no ZFS pool loads.`;
    case 'links-untested':
      return formatUntestedLinks(note.members);
    case 'voter-disk':
      return `Without ${member}, the quorum depends on ${listTruncated(note.members)}, whose disk is full or read-only. The database stops as soon as a write fails there.`;
    case 'noout-set':
      return 'The Ceph flag noout is set. Lockstep never clears a flag that it did not set.';
    default:
      return assertNever(note);
  }
}

export function formatUntestedLinks(members: readonly string[]): string {
  return `The links from ${listTruncated(members)} to the other members were not tested, so a partition may go unnoticed. The test needs curl and the current lockstep-member.`;
}

/** Names each pair once, such as "m2 and m3 cannot connect to each other". */
function formatBrokenLinks(links: readonly LinkEnds[]): string {
  const clauses = links.flatMap(({ from, to }, index) => {
    const reverse = links.findIndex((other) => other.from === to && other.to === from);
    if (reverse === -1) return `${from} cannot connect to ${to}`;
    return reverse < index ? [] : `${from} and ${to} cannot connect to each other`;
  });
  return clauses.slice(0, MAX_NAMED_LINKS).join(', ') + (clauses.length > MAX_NAMED_LINKS ? ', and more' : '');
}

const MAX_NAMED_LINKS = 3;

function formatUnheldCompanions(snaps: readonly string[]): string {
  return `Refreshes of ${listTruncated(snaps)} are not held. Use the hold command, or run on every member: ${formatSnapCommand({ of: 'hold-snaps', snaps })}`;
}

/** Returns one line for each outcome, with the most disruptive first. */
export function formatFates(fates: readonly InstanceFate[]): readonly string[] {
  const groups = new Map<string, InstanceRef[]>();
  for (const instance of fates.toSorted((a, b) => BY_HARM.indexOf(a.fate.kind) - BY_HARM.indexOf(b.fate.kind))) {
    const outcome = formatFate(instance.fate);
    groups.set(outcome, [...(groups.get(outcome) ?? []), instance]);
  }
  return [...groups].map(([outcome, instances]) => `${listInstances(instances)}: ${outcome}.`);
}

const BY_HARM = ['deleted', 'unknown', 'stopped', 'left-running', 'migrated', 'live-migrated', 'moved', 'unaffected'];

const STOP_CAUSES = {
  policy: 'cluster.evacuate=stop',
  'force-stop': 'without a clean shutdown, cluster.evacuate=force-stop',
  'stateful-stop': 'with its memory saved, cluster.evacuate=stateful-stop',
  device: 'a device cannot be moved',
  'no-target': 'no other member can take it',
  requested: '--stop-instances',
  'local-disk': 'on local storage',
};

const UNKNOWN_SUBJECTS = { mode: 'mode', device: 'device', pool: 'driver of the pool', placement: 'placement group' };

export function formatFate(fate: Fate): string {
  switch (fate.kind) {
    case 'unknown':
      return `unknown, and counted as interrupted (Lockstep has no rule for the ${UNKNOWN_SUBJECTS[fate.subject]} ${quoteOutput(fate.name)})`;
    case 'deleted':
      return 'deleted (ephemeral)';
    case 'stopped':
      return `stopped until the restore (${fate.device === null ? STOP_CAUSES[fate.cause] : `device ${fate.device} cannot be moved`})`;
    case 'left-running':
      return 'not moved, and running until the host stops';
    case 'migrated':
      return `stopped, ${fate.copiesDisk ? 'copied' : 'moved'} to another member and started`;
    case 'live-migrated':
      return 'moved live';
    case 'moved':
      return fate.isStarted ? 'not running, but moved and started (boot.autostart)' : 'not running, moved';
    case 'unaffected':
      return 'not running, not moved';
    default:
      return assertNever(fate);
  }
}

/** Formats `web1`, or `shop/web1` outside the default project. */
export function formatInstance({ project, name }: InstanceRef): string {
  return project === 'default' ? name : `${project}/${name}`;
}

export function listInstances(instances: readonly InstanceRef[]): string {
  return listTruncated(instances.map(formatInstance));
}

function formatOverdue(member: string, { overdue = [] }: Extract<StopBlocker, { kind: 'operations' }>): string {
  if (overdue.length === 0) return '';
  const ages = listTruncated(
    overdue.map(({ id, ageMs }) => `${formatReported(id)} has run for ${formatDuration(ageMs)}`),
  );
  return ` Operation ${ages}. A restart that names ${member} ends ${inflect(overdue.length, 'it', 'them')}.`;
}

export function listOperations(operations: readonly RunningOperation[]): string {
  const names = operations.map(
    ({ description, instance }) => `${quoteOutput(description)}${instance === undefined ? '' : ` (${instance})`}`,
  );
  return listTruncated([...new Set(names)]);
}

export function formatProcessName(name: string): string {
  return formatReported(formatInstance(fromProcessName(name)));
}

/** Names instances by their process names, or counts them if the list has only the first of `count`. */
export function formatInstances(instances: readonly { readonly name: string }[], count: number): string {
  const names = [...new Set(instances.map(({ name }) => formatProcessName(name)))];
  return count > names.length ? `${count} instances` : listTruncated(names);
}
