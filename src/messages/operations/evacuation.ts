/** Text of the operations `evacuate` and `restore`, and the refusals that they share with `reboot`. */
import type { StepKind } from '../../domain/enums/step-kinds.ts';
import type { EvacuationRefusals, RestoreTypes, ReturningInstance } from '../../domain/message-params/evacuation.ts';
import type { InstanceFate } from '../../domain/message-params/stop-gate.ts';
import type { InstanceRef } from '../../domain/observation/maintenance-facts.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { inflect, listTruncated, plural } from '../grammar.ts';
import type { RefusalMessages } from '../refusals/types.ts';
import { formatFate, formatFates, formatInstance, formatStopBlocker } from '../stop-gate.ts';
import type { OperationMessages } from './types.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';

const API_STAYS_UP = 'None for the LXD API.';

export const EVACUATE_MESSAGES: OperationMessages<'evacuate'> = {
  summary: 'move or stop all instances of one member',
  refusalTitle: (cluster) => `Cannot evacuate a member of ${cluster}`,
  noun: ({ members }) => `evacuation of ${members.join()}`,
  progress: ({ members }) => `evacuating ${members.join()}`,
  success: ({ members }) => `${members.join()} evacuated`,
  describe: ({ cluster }, { members: [member = ''], details: { fates, hostBlockers } }) => ({
    action: `Evacuate ${member}. LXD keeps running there, but takes no instances until the member is restored.`,
    downtime: API_STAYS_UP,
    instances: fates.length === 0 ? `${member} has no instances.` : formatFates(fates).join(' '),
    rollback: lxdCommand(`restore ${cluster} ${member}`),
    warnings: hostBlockers.map((blocker) => `Do not stop the host yet. ${formatStopBlocker(member, blocker)}`),
    details: [...formatEveryFate(member, fates), ...(fates.length === 0 ? [] : [TARGET_CHOICE])],
  }),
  verified: ({ members }) =>
    `${members.join()} is evacuated and runs no instance. Each moved instance that ran before is running.`,
  stageTitle: (_, stage) => formatHostStageTitle(stage),
};

export const TARGET_CHOICE =
  'LXD moves one instance at a time to the member with the fewest instances, regardless of free memory. It forces a stop after boot.host_shutdown_timeout (default: 30 s).';

export const RESTORE_MESSAGES: OperationMessages<'restore'> = {
  summary: 'return the instances of an evacuated member',
  refusalTitle: (cluster) => `Cannot restore a member of ${cluster}`,
  noun: ({ members }) => `restore of ${members.join()}`,
  progress: ({ members }) => `restoring ${members.join()}`,
  success: ({ members }) => `${members.join()} restored`,
  describe: ({ cluster }, { members: [member = ''], details }) => ({
    action:
      details.evacuatesFirst === undefined
        ? `Restore ${member} and move its instances back.`
        : `Complete the failed evacuation of ${member}, then restore it. LXD can restore only an evacuated member.`,
    downtime: API_STAYS_UP,
    instances: formatRestoredInstances(details) || `${member} has no instances to move or start.`,
    rollback: lxdCommand(`evacuate ${cluster} ${member}`),
    details: [
      ...details.returning.map((one) => `${formatInstance(one)} on ${one.from}: ${RETURNS[one.how]}.`),
      ...formatEveryFate(member, details.evacuatesFirst ?? []),
    ],
  }),
  verified: ({ members }) =>
    `${members.join()} is restored. Its instances are back, and each one that ran before is running.`,
  stageTitle: (_, stage) => formatHostStageTitle(stage),
};

const RETURNS: Readonly<Record<ReturningInstance['how'], string>> = {
  restarted: 'stopped, moved back and started',
  live: 'moved back live',
  stopped: 'not running, moved back',
};

function formatRestoredInstances({ returning, starting, evacuatesFirst = [] }: RestoreTypes['details']): string {
  const groups: readonly (readonly [readonly InstanceRef[], string])[] = [
    ...Object.entries(RETURNS).map(([how, text]) => [returning.filter((one) => one.how === how), text] as const),
    [starting, 'started'],
  ];
  const running = evacuatesFirst.filter(({ fate }) => fate.kind !== 'moved' && fate.kind !== 'unaffected');
  return [
    ...groups.flatMap(([instances, text]) => (instances.length === 0 ? [] : `${listInstances(instances)}: ${text}.`)),
    ...(running.length === 0 ? [] : [`Evacuated first: ${formatFates(running).join(' ')}`]),
  ].join(' ');
}

/** Returns one paragraph for each outcome, with all names. */
export function formatEveryFate(member: string, fates: readonly InstanceFate[]): readonly string[] {
  return [...new Set(fates.map(({ fate }) => formatFate(fate)))].map((outcome) => {
    const names = fates.filter(({ fate }) => formatFate(fate) === outcome).map(formatInstance);
    return `On ${member}, ${outcome}: ${names.join(', ')}.`;
  });
}

const HOST_STAGE_TITLES: Readonly<Partial<Record<StepKind, (member: string) => string>>> = {
  evacuate: (member) => `Evacuate ${member}`,
  reboot: (member) => `Reboot ${member}`,
  'await-online': (member) => `Wait for LXD, storage pools and networks on ${member}`,
  restore: (member) => `Restore ${member}`,
  settle: (member) => `Let ${member} settle`,
};

export function formatHostStageTitle({ steps: [step] }: PlanStage): string | null {
  return step === undefined ? null : (HOST_STAGE_TITLES[step.call.kind]?.(step.member) ?? null);
}

function listInstances(instances: readonly InstanceRef[]): string {
  return listTruncated(instances.map(formatInstance));
}

export const EVACUATION_REFUSALS: RefusalMessages<keyof EvacuationRefusals> = {
  'members-offline': ({ members }) => `LXD on ${listTruncated(members)} is not online or cannot read its database.`,
  'already-evacuated': ({ member }) => `${member} is already evacuated.`,
  'not-evacuated': ({ member }) => `${member} is not evacuated, and none of its instances is on another member.`,
  'partly-evacuated': ({ cluster, member, running }) =>
    `${member} is marked as evacuated but still runs ${plural(running, 'instance')}, and LXD cannot evacuate it twice. Restore it first with "restore ${cluster} ${member}".`,
  'no-live-target': ({ member, instances }) =>
    `No other member can take ${listInstances(instances)}, so LXD would leave ${inflect(instances.length, 'it', 'them')} running on ${member}. Stop ${inflect(instances.length, 'it', 'them')}, or set cluster.evacuate=stop.`,
  'instances-stranded': ({ member, locations }) =>
    `Instances of ${member} are on ${listTruncated(locations)}, where LXD is not online, so they cannot be moved back.`,
  'runs-lockstep': ({ member, instance }) =>
    instance === null
      ? `Lockstep itself runs on ${member}, so it cannot supervise that reboot. Name only the other members.`
      : `Lockstep's host name is that of the instance ${instance}, which the plan for ${member} would stop. Move that instance, or run Lockstep elsewhere.`,
  'more-interrupted': ({ approved, now }) =>
    `The run would now interrupt ${plural(now, 'instance')}, but the approval covers ${approved}.`,
  'boot-unread': ({ members }) =>
    `The boot ID of ${listTruncated(members)} could not be read, so a reboot could not be confirmed.`,
  'no-reboot-needed': ({ members }) =>
    `No reboot is needed: /var/run/reboot-required does not exist on ${listTruncated(members)}.`,
  'state-differs': ({ member, isEvacuated }) => `${member} is ${isEvacuated ? 'still evacuated' : 'not evacuated'}.`,
  'same-boot': ({ member }) => `${member} has not been rebooted: its boot ID is unchanged.`,
  'instances-remain': ({ member, names }) => `Still running on ${member}: ${listTruncated(names)}.`,
};
