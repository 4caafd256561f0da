/** The steps for evacuated members, and for instances that run twice, in the wrong place, or not at all. */
import { formatInstances, formatProcessName } from '../../../text/stop-gate.ts';
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import type { MisplacedCopy } from '../../../domain/finding/kinds/instances.ts';
import type { ManualStep } from '../../../domain/remediation/shell-command.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { inflect, listAll, listTruncated } from '../../../text/grammar.ts';
import {
  buildPart,
  draftFix,
  draftManual,
  draftRestart,
  draftSymptom,
  draftWait,
  type StepDraft,
  type StepRules,
} from '../step-drafts.ts';
import { MAX_OPERATION_MS } from '../../../domain/cluster/operations.ts';
import { hasDatabase } from '../../../domain/cluster/liveness.ts';

/** The stop hook of a copy ignores where the instance is recorded. */
const EPHEMERAL_WARNING = 'For an ephemeral instance, power off, because a kill would delete it';

export const INSTANCE_STEPS = {
  'member-evacuated': ({ members }, { input }) => {
    // That finding's step is required, and must not make the restore of other members so.
    const occupied = input.diagnosis.findings.flatMap((one) =>
      one.kind === 'instance-stray' && one.says.of === 'evacuated' ? one.members : [],
    );
    const empty = members.filter((member) => !occupied.includes(member));
    const restored = empty.length === 0 ? members : empty;
    return draftRestore(restored, `Restore ${listTruncated(restored)} when ready to run instances`);
  },
  'evacuation-unfinished': ({ members, names, product, says }, context) => {
    if (says.of === 'evacuation') return draftRestore(members, `Restore ${names}`);
    if (says.of === 'unknown')
      return draftManual('investigate', members, `Look up the state of ${names} in ${product}'s manual`, 'log');
    // Incus rejects a restore of a member that is already restoring. After a failed restore, it makes this change itself.
    const commands = context.members.flatMap(({ member, row }) =>
      members.includes(member) && row !== null ? runOn([member], { of: 'mark-evacuated', id: row.id }) : [],
    );
    const restore = { ...buildNextCommand('restore', context.cluster), members };
    return {
      ...draftFix('fix-membership', members, `Mark ${names} as evacuated again, so that it can be restored`, commands),
      lockstep: { role: 'follows', command: restore },
    };
  },
  'operation-stuck': ({ members }, context) => {
    const restart = draftRestart(context, members);
    return { ...restart, text: `Unless the operation is still making progress, end it. ${restart.text}` };
  },
  'instance-duplicated': ({ members, names, product, says: { of, copies, count } }, context) => {
    if (of === 'decided' || !hasDatabase(context)) {
      const action =
        of === 'decided'
          ? `Kill the ${inflect(count, 'copy', 'copies')}`
          : `The database cannot be read, and if you keep the wrong copy, ${product} starts the other one again. Kill all copies`;
      const text = `${action} of ${formatInstances(copies, count)} on ${names} now or power ${names} off, because a clean shutdown would write to the volume. ${EPHEMERAL_WARNING}`;
      return {
        ...draftFix('stop-instance-copy', members, text, []),
        ...withParts(listKills(copies, members, 'Kill', true)),
      };
    }
    const text = `Choose which copy of ${formatInstances(copies, count)} to keep, and kill the others or power their hosts off. ${EPHEMERAL_WARNING}`;
    const choices = listKills(copies, members, 'Only if it is not the copy to keep, kill', true);
    return { ...draftManual('stop-instance-copy', members, text), choices };
  },
  'instance-stray': ({ members, names, says: { of, copies, count } }, { reached }) => {
    const [instances, them] = [formatInstances(copies, count), inflect(count, 'it', 'them')];
    if (of === 'evacuated')
      return draftRestore(members, `Move ${instances} to another member, or else restore ${names} and evacuate again`);
    if (of === 'unrecorded') {
      return {
        ...draftManual(
          'investigate',
          members,
          `Import ${instances} on ${names} again, or shut ${them} down from the inside`,
        ),
        choices: [
          buildPart(`To import ${them}, answer the questions of this command`, members, { of: 'import-instances' }),
        ],
      };
    }
    const text = `Shut ${instances} on ${names} down from the inside or kill ${them}, and start ${them} only once status no longer reports ${them} there`;
    const links = reached.flatMap(({ member }) => {
      const own = copies.flatMap((one) => (one.other === member ? [{ ...one, of: 'link-instance' } as const] : []));
      return own.length === 0 ? [] : buildPart(`Link the volume of ${formatNames(own)} on ${member}`, [member], ...own);
    });
    const parts = [...links, ...listKills(copies, members, 'Unless already shut down, kill', false)];
    return { ...draftManual('stop-instance-copy', members, text), ...withParts(parts) };
  },
  'instance-unverified': ({ members, says }) =>
    says.of === 'moving' ? draftMoveWait(members, 'Wait for the move to end') : draftWait(members),
  'instance-left-stopped': ({ members, names, says: { run, instances, count, paused } }) => {
    const subject = formatInstances(instances, count);
    if (paused?.canStart === false) {
      const text = `Resume or abort run ${run}, and do not start ${subject} during a move or while ${names} ${inflect(members.length, 'is', 'are')} evacuated or offline`;
      return draftManual('follow-run', members, text);
    }
    return draftFix('start-instance', members, `Start ${subject}`, listStarts(instances));
  },
  'instance-down': ({ members, names, says: { instances, count, obstacle, isUnconfirmed } }, context) => {
    const subject = formatInstances(instances, count);
    if (obstacle === 'moving') return draftMoveWait(members, `Wait for the move to end before you start ${subject}`);
    if (obstacle === 'evacuated') {
      const isBlocked = context.input.diagnosis.findings.some(
        (one) => one.kind === 'evacuation-unfinished' && one.says.of !== 'evacuation',
      );
      const restore = draftRestore(members, `Restore ${names}, which starts ${subject}`);
      return { ...restore, isPreferred: true, ...(isBlocked && { isSymptom: true }) };
    }
    if (obstacle === null && isUnconfirmed === true) return draftStartDecision(members, subject, instances);
    if (obstacle === null) return draftFix('start-instance', members, `Start ${subject}`, listStarts(instances));
    const unread = listTruncated(memberNames(context.members.filter((one) => one.instances === null)));
    return {
      ...draftManual(
        'start-instance',
        members,
        `Before you start ${subject}, make sure that no copy runs on ${unread}`,
      ),
      choices: [{ text: 'Only if none does', commands: listStarts(instances) }],
    };
  },
} satisfies Partial<StepRules<FindingData['kind']>>;

function draftMoveWait(members: readonly MemberName[], text: string): StepDraft {
  const instead = draftSymptom(members, 'See with the operations command which instances are being moved');
  return draftWait(members, text, { afterMs: MAX_OPERATION_MS, instead });
}

type Instances = readonly Pick<MisplacedCopy, 'member' | 'name'>[];

function draftStartDecision(members: readonly MemberName[], subject: string, instances: Instances): StepDraft {
  const stops = instances.flatMap(({ member, name }) => runOn([member], { of: 'record-stopped', name }));
  return {
    ...draftManual('start-instance', members, `Find out whether ${subject} should run`),
    choices: [
      { text: 'Start each one that should', commands: listStarts(instances) },
      { text: 'Record any other as stopped', commands: stops },
    ],
  };
}

function listStarts(instances: Instances): StepDraft['commands'] {
  return instances.flatMap(({ member, name }) => runOn([member], { of: 'start-instance', name }));
}

function draftRestore(members: readonly MemberName[], text: string): StepDraft {
  const commands = members.flatMap((member) => runOn([member], { of: 'restore', member }));
  return draftFix('restore-member', members, text, commands);
}

function withParts(byHand: readonly ManualStep[]): Pick<StepDraft, 'byHand' | 'commands'> {
  return { byHand, commands: byHand.flatMap(({ commands }) => commands) };
}

function listKills(
  copies: readonly MisplacedCopy[],
  members: readonly MemberName[],
  verb: string,
  isShared: boolean,
): ManualStep[] {
  return members.flatMap((member) => {
    const own = copies.flatMap((one) =>
      one.member === member ? [{ ...one, of: 'kill-instance', isShared } as const] : [],
    );
    const release = { of: 'release-volumes', names: own.map(({ name }) => name), isShared } as const;
    const text = `${verb} ${formatNames(own)} on ${member}, and release what stays mounted there`;
    return own.length === 0 ? [] : buildPart(text, [member], ...own, release);
  });
}

/** The list is never truncated, because it stands above destructive commands. */
function formatNames(copies: readonly MisplacedCopy[]): string {
  return listAll(copies.map(({ name }) => formatProcessName(name)));
}
