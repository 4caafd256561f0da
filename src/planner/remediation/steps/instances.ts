/** The steps for evacuated members, and for instances that run twice, in the wrong place, or not at all. */
import { formatInstances } from '../../../text/stop-gate.ts';
import type { MemberName } from '../../../domain/common/ids.ts';
import type { FindingData, MisplacedCopy } from '../../../domain/message-params/finding-params.ts';
import type { MemberCommand } from '../../../domain/message-params/shell-command.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import { inflect, listTruncated } from '../../../text/grammar.ts';
import { buildPart, draftFix, draftManual, draftWait, type StepDraft, type StepRules } from '../step-drafts.ts';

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
  'instance-duplicated': ({ members, names, says: { of, copies, count } }) => {
    if (of === 'decided') {
      const text = `Kill the ${inflect(count, 'copy', 'copies')} of ${formatInstances(copies, count)} on ${names} now or power ${names} off, because a clean shutdown would write to the volume`;
      return draftFix('stop-instance-copy', members, text, listKills(copies));
    }
    const text = `Choose which copy of ${formatInstances(copies, count)} to keep, and kill the others or power their hosts off`;
    const choices = members.map((member) => ({
      text: `Only to give up what runs on ${member}`,
      commands: listKills(copies.filter((copy) => copy.member === member)),
    }));
    return { ...draftManual('stop-instance-copy', members, text), choices };
  },
  'instance-stray': ({ members, names, says: { of, copies, count } }) => {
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
    const text = `Shut ${instances} on ${names} down from the inside or kill ${them}, before ${inflect(count, 'it is', 'they are')} started elsewhere`;
    return { ...draftManual('stop-instance-copy', members, text), commands: listKills(copies) };
  },
  'instance-unverified': ({ members, says }) =>
    draftWait(members, says.of === 'moving' ? 'Wait for the move to end' : undefined),
  'instance-left-stopped': ({ members, names, says: { run, instances, count, paused } }) => {
    const subject = formatInstances(instances, count);
    if (paused?.canStart === false) {
      const text = `Resume or abort run ${run}, and do not start ${subject} during a move or while ${names} ${inflect(members.length, 'is', 'are')} evacuated or offline`;
      return draftManual('follow-run', members, text);
    }
    const commands = instances.flatMap(({ member, name }) => runOn([member], { of: 'start-instance', name }));
    return draftFix('start-instance', members, `Start ${subject}`, commands);
  },
} satisfies Partial<StepRules<FindingData['kind']>>;

function draftRestore(members: readonly MemberName[], text: string): StepDraft {
  const commands = members.flatMap((member) => runOn([member], { of: 'restore', member }));
  return draftFix('restore-member', members, text, commands);
}

function listKills(copies: readonly MisplacedCopy[]): readonly MemberCommand[] {
  return copies.flatMap(({ member, name, pid, isVm }) => runOn([member], { of: 'kill-instance', name, pid, isVm }));
}
