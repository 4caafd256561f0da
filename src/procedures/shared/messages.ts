/** Text that several procedures use on their cards, and the refusals of their shared guards. */
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { SITE_CHECK_NAMES } from '../../domain/observation/maintenance-facts.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { inflect, listAll, listTruncated, plural } from '../../text/grammar.ts';
import type { InstanceFate } from '../../domain/maintenance/stop-results.ts';
import { formatFate, formatInstance, listInstances } from '../../text/stop-gate.ts';
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import type { EvacuationMode, EvacuationOptions, EvacuationRefusals } from '../../domain/plan/operations/evacuation.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import type { RunType } from '../../domain/common/operation-names.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function formatUnaffectedInstances({ baseline, starts }: Plan, pkg: Packaging): string {
  const affected = baseline.instances.filter(({ member }) => baseline.targets.some((one) => one.member === member));
  const where =
    affected.length === baseline.instances.length || affected.length === 0
      ? ''
      : ` on ${listTruncated(affected.map(({ member }) => member))}`;
  const running = `${affected.flatMap(({ pids }) => pids).length} running${where}, not affected.`;
  if (starts === null) return `${running} ${pkg.product} may auto-start others.`;
  const names = starts.flatMap(({ instances }) => instances);
  const count = starts.reduce((sum, { more }) => sum + more, names.length);
  if (count === 0) return running;
  return `${running} ${pkg.product} ${formatCertainty(starts)} auto-start ${count > names.length ? `${count} more` : listTruncated(names)}.`;
}

/** A dump may be older than the last change to an instance. */
function formatCertainty(starts: Plan['starts']): string {
  return starts?.some(({ isFromDump }) => isFromDump) === true ? 'may' : 'will';
}

export function formatTargetChoice(pkg: Packaging): string {
  return `${pkg.product} moves one instance at a time to the member with the fewest instances, regardless of free memory. It forces a stop after boot.host_shutdown_timeout (default: 30 s).`;
}

export const EVACUATION_MODE_LABELS: Readonly<Record<EvacuationMode, string>> = {
  'stop-instances': 'Stop in place',
  'stop-local': 'Stop in place',
  'move-instances': 'Move with disks',
};

/** The daemons reserve no instance for an evacuation or a restore. */
const COPY_RISK = "A user's move during a copy can misplace the disk, which pauses the run.";

/** Returns the risk for a plan that may copy local disks. */
export function listCopyWarnings(options: EvacuationOptions, movesInstances: boolean): readonly string[] {
  return options['move-instances'] && movesInstances ? [COPY_RISK] : [];
}

export function movesAny(fates: readonly InstanceFate[]): boolean {
  return fates.some(({ fate }) => fate.kind === 'migrated' || fate.kind === 'live-migrated' || fate.kind === 'moved');
}

/** Returns one paragraph for each outcome, with all names. */
export function formatEveryFate(member: string, fates: readonly InstanceFate[]): readonly string[] {
  return [...new Set(fates.map(({ fate }) => formatFate(fate)))].map((outcome) => {
    const names = fates.filter(({ fate }) => formatFate(fate) === outcome).map(formatInstance);
    return `On ${member}, ${outcome}: ${names.join(', ')}.`;
  });
}

export function formatHostStageTitle({ steps: [step] }: PlanStage, pkg: Packaging): string | null {
  if (step?.call.kind === 'site-check') return `Run the site check ${step.call.name} on ${step.member}`;
  return step === undefined ? null : (getHostStageTitles(pkg)[step.call.kind]?.(step.member) ?? null);
}

function getHostStageTitles(pkg: Packaging): Readonly<Partial<Record<StepKind, (member: string) => string>>> {
  return {
    'install-updates': (member) => `Install the updates on ${member}`,
    'restart-services': (member) => `Restart the outdated services on ${member}`,
    'check-login': (member) => `Open a new SSH connection to ${member}`,
    evacuate: (member) => `Evacuate ${member}`,
    reboot: (member) => `Reboot ${member}`,
    'await-online': (member) => `Wait for ${pkg.product}, storage pools and networks on ${member}`,
    restore: (member) => `Restore ${member}`,
    settle: (member) => `Let ${member} settle`,
    'record-instances': (member) => `Record the state of the instances on ${member}`,
    'compare-instances': (member) => `Compare the instances on ${member} with their earlier state`,
  };
}

/** Returns a sentence and a space, or nothing if the instances are not stopped in place. */
export function formatStopCount({ instancesStopped }: Plan, options: EvacuationOptions): string {
  return options['stop-instances']
    ? `${plural(instancesStopped, 'instance')} will be stopped in place, and none is moved. `
    : '';
}

export const LATER_INSTANCES = 'The approval also covers instances that start later.';

export const SITE_CHECKS_DIR = '/etc/lockstep/checks';

/** Names the site checks that the plan calls, or returns an empty string. */
export function formatSiteChecks({ stages }: Plan): string {
  const steps = stages.flatMap((stage) => stage.steps);
  const checks = SITE_CHECK_NAMES.flatMap((name) => {
    const members = memberNames(steps.filter(({ call }) => call.kind === 'site-check' && call.name === name));
    return members.length === 0 ? [] : [{ name, on: listTruncated(members.toSorted()) }];
  });
  const clauses = groupBy(checks, ({ on }) => on).map(
    (same) => `${listAll(same.map(({ name }) => name))} on ${same[0]?.on}`,
  );
  return clauses.length === 0 ? '' : `${clauses.join(', and ')}.`;
}

export function formatUnknownRebootNeed(members: readonly string[]): string {
  return `Lockstep cannot tell whether a reboot is needed on ${listTruncated(members)}, because it did not find the running kernel in /boot.`;
}

function askStopOrMove(member: string, count: number): string {
  const them = inflect(count, 'it', 'them');
  return `Stop ${them} until ${member} is restored, or move ${them}? A move copies every local disk away and back.`;
}

export const EVACUATION_REFUSALS: RefusalMessages<keyof EvacuationRefusals> = {
  'stop-or-move': ({ member, instances }) =>
    `${listInstances(instances)} ${inflect(instances.length, 'is', 'are')} on local storage. ${askStopOrMove(member, instances.length)}`,
  'stop-or-move-live': ({ member, instances }) =>
    `${listInstances(instances)} could move live, but ${inflect(instances.length, 'is', 'are')} on local storage. ${askStopOrMove(member, instances.length)}`,
  'copies-back': ({ member, instances }) =>
    `An evacuation has moved ${listInstances(instances)} away from ${member}, and a restore would copy ${inflect(instances.length, 'its local disk', 'their local disks')} back. That needs --move-instances.`,
  'site-check-unusable': ({ member, name, state }) =>
    state === 'not-executable'
      ? `The site check ${SITE_CHECKS_DIR}/${name} on ${member} is not executable. Run "chmod 755" on it, or remove it.`
      : `A user other than root could change the site check ${SITE_CHECKS_DIR}/${name} on ${member}. It must be a regular file, and root must own it and its directories, with no write permission for others or the group.`,
  'changing-state': ({ member }) => `An evacuation or a restore of ${member} is still running.`,
  'members-offline': ({ members }, pkg) =>
    `${pkg.product} on ${listTruncated(members)} is not online or cannot read its database.`,
  'already-evacuated': ({ member }) => `${member} is already evacuated.`,
  'not-evacuated': ({ member }) => `${member} is not evacuated, and none of its instances is on another member.`,
  'partly-evacuated': ({ cluster, member, running }, pkg) =>
    `${member} is marked as evacuated but still runs ${plural(running, 'instance')}, and ${pkg.product} cannot evacuate it twice. Restore it first with "restore ${cluster} ${member}".`,
  'no-live-target': ({ member, instances }, pkg) =>
    `No other member can take ${listInstances(instances)}, so ${pkg.product} would leave ${inflect(instances.length, 'it', 'them')} running on ${member}. Stop ${inflect(instances.length, 'it', 'them')}, or set cluster.evacuate=stop.`,
  'only-voter-stays': ({ member }) =>
    `${member} is the only database voter, which LXD 6.9 and later refuse to evacuate. Leave it out, and reboot it by hand, which stops its instances and the LXD API.`,
  'instances-stranded': ({ member, locations }, pkg) =>
    `Instances of ${member} are on ${listTruncated(locations)}, where ${pkg.product} is offline or could not be probed, so Lockstep cannot move them back.`,
  'runs-lockstep': ({ member, instance }) =>
    instance === null
      ? `Lockstep itself runs on ${member}, so it cannot supervise that reboot. Name only the other members.`
      : `Lockstep's host name is that of the instance ${instance}, which the plan for ${member} would stop. Move that instance, or run Lockstep elsewhere.`,
  'version-unread': ({ members }, pkg) =>
    `The installed version of ${pkg.product} on ${listTruncated(members)} could not be read, so Lockstep could not verify that it is the same after a reboot.`,
  'boot-unread': ({ members }) =>
    `The boot ID of ${listTruncated(members)} could not be read, so a reboot could not be confirmed.`,
  'no-reboot-needed': ({ members }) =>
    `No reboot is needed on ${listTruncated(members)}: no kernel was installed since the last boot, no service runs a replaced library, and /var/run/reboot-required does not exist.`,
  'kernel-unknown': ({ members }) => formatUnknownRebootNeed(members),
  'state-differs': ({ member, isEvacuated }) => `${member} is ${isEvacuated ? 'still evacuated' : 'not evacuated'}.`,
  'same-boot': ({ member }) => `${member} has not been rebooted: its boot ID is unchanged.`,
  'instances-remain': ({ member, names }) => `Still running on ${member}: ${listTruncated(names)}.`,
};

export function formatInstanceImpact({ baseline, instancesStopped, starts }: Plan, pkg: Packaging): string {
  const running = baseline.instances.reduce((sum, { pids }) => sum + pids.length, 0);
  const autoStarted = (starts ?? []).reduce((sum, { instances, more }) => sum + instances.length + more, 0);
  const qualifier = baseline.instances.length < baseline.targets.length ? 'At least ' : '';
  const first =
    instancesStopped > 0
      ? `${instancesStopped} of ${running} running will be SHUT DOWN.`
      : `${qualifier}${running} running, not affected.`;
  return autoStarted === 0
    ? first
    : `${first} ${pkg.product} ${formatCertainty(starts)} auto-start ${autoStarted} more.`;
}

/** Maximum length of an irreversible effect on the card, in characters. The Details view has the full text. */
export const MAX_IRREVERSIBLE_LENGTH = 160;

const UNKNOWN = 'Unknown to this Lockstep version.';

export const NEWER_OPERATION_MESSAGES: ProcedureMessages<RunType> = {
  summary: 'an operation from a newer Lockstep version',
  refusalTitle: (cluster) => `Cannot change ${cluster}`,
  noun: ({ name }) => name,
  action: ({ name }) => ({ verb: 'run', object: name }),
  success: ({ name }) => `${name} succeeded`,
  describe: () => ({ action: UNKNOWN, downtime: UNKNOWN, instances: UNKNOWN, rollback: UNKNOWN }),
  verified: () => 'The result was verified.',
};

/** A plan skips a member that is unreachable or was declared dead, and does not record which. */
export function listSkippedWarnings(skipped: readonly string[]): readonly string[] {
  if (skipped.length === 0) return [];
  return [`${listTruncated(skipped)} ${inflect(skipped.length, 'is', 'are')} unavailable and will be skipped.`];
}
