/** Text of the operations `evacuate` and `restore`. */
import type { RestoreTypes, ReturningInstance } from '../../domain/plan/operations/evacuation.ts';
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { InstanceRef } from '../../domain/observation/maintenance-facts.ts';
import { joinSentences } from '../../text/grammar.ts';
import { formatFates, formatInstance, formatStopBlocker, formatStopNote, listInstances } from '../../text/stop-gate.ts';
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import {
  formatEveryFate,
  formatHostStageTitle,
  formatStopCount,
  LATER_INSTANCES,
  formatTargetChoice,
  listCopyWarnings,
  movesAny,
} from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

function formatApiStaysUp(pkg: Packaging): string {
  return `None for the ${pkg.product} API.`;
}

export const EVACUATE_MESSAGES: ProcedureMessages<'evacuate'> = {
  summary: 'move or stop all instances of one member',
  refusalTitle: (cluster) => `Cannot evacuate a member of ${cluster}`,
  noun: ({ members }) => `evacuation of ${members.join()}`,
  action: ({ members }) => ({ verb: 'evacuate', object: members.join() }),
  success: ({ members }) => `${members.join()} evacuated`,
  describe(plan, operation) {
    const {
      members: [member = ''],
      details: { fates, hostBlockers, notes = [] },
      options,
    } = operation;
    const pkg = getPackaging(plan);
    return {
      action: `Evacuate ${member}. ${pkg.product} keeps running there, but takes no instances until the member is restored.`,
      downtime: formatApiStaysUp(pkg),
      instances: joinSentences(
        fates.length === 0
          ? `${member} has no instances.`
          : `${formatStopCount(plan, options)}${formatFates(fates).join(' ')}`,
        LATER_INSTANCES,
      ),
      rollback: lxdCommand(formatRestoreCommand(plan.cluster, operation)),
      warnings: [
        ...listCopyWarnings(options, movesAny(fates)),
        ...notes.map((note) => formatStopNote(member, note, pkg)),
        ...hostBlockers.map((blocker) => `Do not stop the host yet. ${formatStopBlocker(member, blocker, pkg)}`),
      ],
      details: [...formatEveryFate(member, fates), ...(movesAny(fates) ? [formatTargetChoice(pkg)] : [])],
    };
  },
  verified: ({ members }) => `${members.join()} is evacuated and runs no instance.`,
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
  followUp(cluster, operation) {
    const [member = ''] = operation.members;
    const restore = formatRestoreCommand(cluster, operation);
    return { commands: [restore], text: richText`when your work on ${member} is done, run ${lxdCommand(restore)}.` };
  },
};

function formatRestoreCommand(cluster: string, { members, options }: PlannedOperation<'evacuate'>): string {
  return `restore ${cluster} ${members.join()}${formatMoveOption(options)}`;
}

function formatMoveOption(options: { readonly 'move-instances'?: boolean }): string {
  return options['move-instances'] === true ? ' --move-instances' : '';
}

export const RESTORE_MESSAGES: ProcedureMessages<'restore'> = {
  summary: 'return the instances of an evacuated member',
  refusalTitle: (cluster) => `Cannot restore a member of ${cluster}`,
  noun: ({ members }) => `restore of ${members.join()}`,
  action: ({ members }) => ({ verb: 'restore', object: members.join() }),
  success: ({ members }) => `${members.join()} restored`,
  describe(plan, { members: [member = ''], details, options }) {
    const { cluster } = plan;
    const pkg = getPackaging(plan);
    return {
      action:
        details.evacuatesFirst === undefined
          ? `Restore ${member}${details.returning.length > 0 ? ' and move its instances back' : ''}.`
          : `Complete the failed evacuation of ${member}, then restore it. ${pkg.product} can restore only an evacuated member.`,
      downtime: formatApiStaysUp(pkg),
      instances: joinSentences(
        formatRestoredInstances(details) || `${member} has no instances to move or start.`,
        details.returning.length === 0 ? null : LATER_INSTANCES,
      ),
      rollback: lxdCommand(`evacuate ${cluster} ${member}${formatMoveOption(options)}`),
      warnings: listCopyWarnings(options, details.returning.length > 0),
      details: [
        ...details.returning.map((one) => `${formatInstance(one)} on ${one.from}: ${RETURNS[one.how]}.`),
        ...formatEveryFate(member, details.evacuatesFirst ?? []),
      ],
    };
  },
  verified: ({ members }) => `${members.join()} is restored.`,
  stageTitle: (_, stage, pkg) => formatHostStageTitle(stage, pkg),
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
