/** The remediation list on cards and in JSON data. Status, explanation and refusal cards all show it through here. */
import { lxdCommand, type RichText, richTextToString, unprefixedCommand } from '../../domain/common/rich-text.ts';
import {
  findPerformingCommand,
  listResolvedKinds,
  type Choice,
  type RemediationStep,
} from '../../domain/remediation/remediation-step.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import type { RemediationStepData } from '../../json/data.ts';
import type { ManualStep, MemberCommand } from '../../domain/remediation/shell-command.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import {
  isShort,
  formatAdvice,
  formatLaterSteps,
  formatLead,
  formatStepTitle,
  formatUnmetNeeds,
  groupCommands,
  listLaterStepTitles,
  REMEDIATION_CARD,
  withLockstepCommand,
} from '../../messages/remediation-steps.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';
import { verbatim, type Part, richTextParts, strong, text } from '../build.ts';
import type { Block } from '../message.ts';

export function remediationData(steps: readonly RemediationStep[], pkg: Packaging): readonly RemediationStepData[] {
  return steps.map((step) => {
    const command = findPerformingCommand(step);
    return {
      action: step.action,
      members: step.members,
      title: formatStepTitle(step, pkg),
      ready: step.isReady,
      optional: step.isOptional,
      manual: step.isManual,
      findings: listResolvedKinds(step),
      needs: step.needs.map(({ need, members, isMet }) => ({ need, members, met: isMet })),
      commands: step.commands.map(({ member, run }) => ({ member, command: formatShellCommand(run, pkg) })),
      lockstep: command && formatNextCommand(command),
      instructions: formatInstructions(step, pkg),
    };
  });
}

export function formatInstructions(step: RemediationStep | null, pkg: Packaging): string {
  return richTextToString(formatAdvice(step, pkg, unprefixedCommand, 'full'));
}

const MAX_COMMAND_GROUPS = 4;

/** Builds the short form for a status card: the step to do now with one way to do it, and one line for the rest. */
export function remediationSummaryBlocks(steps: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  const [first] = steps;
  if (first === undefined) return [];
  const { lockstep, commands, choices = [] } = first;
  const isShown = lockstep.role !== 'performs' && isShort(first, [], pkg);
  const hasMore =
    lockstep.role !== 'performs' &&
    (!isShown || (commands.length === 0 && choices.some((one) => one.commands.length > 0)));
  const lead = `${formatLead(first, pkg)}${hasMore ? `. ${REMEDIATION_CARD.seeExplain()}` : ''}`;
  // The card's buttons check again, and a last resort may depend on commands that are not shown.
  const isOmitted =
    lockstep.role === 'follows'
      ? ['status', 'doctor'].includes(lockstep.command.name)
      : lockstep.role === 'last-resort' && hasMore;
  const sentence = isOmitted ? `${lead}.` : withLockstepCommand(lead, first, lxdCommand);
  return [
    text(getLabel(first, true), ...richTextParts(sentence)),
    ...(isShown ? commandBlocks(commands, pkg) : []),
    ...laterStepsBlocks(steps, pkg),
  ];
}

/** Builds the line that names the required steps after the first. */
export function laterStepsBlocks(steps: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  const later = formatLaterSteps(listLaterStepTitles(steps, pkg));
  return later === null ? [] : [text(later)];
}

export function nowBlock(advice: RichText): Block {
  return text(strong(REMEDIATION_CARD.now()), ...richTextParts(advice));
}

function getLabel({ isOptional }: RemediationStep, isFirst: boolean): Part {
  return strong(REMEDIATION_CARD[isOptional ? 'optional' : isFirst ? 'now' : 'later']());
}

/**
 * Builds a step in full. Only one that is ready has commands, so that no later one is run too early. `withAlternative`
 * adds the steps by hand to a step that Lockstep can do.
 */
export function stepBlocks(
  step: RemediationStep,
  { isFirst, withAlternative }: { readonly isFirst: boolean; readonly withAlternative: boolean },
  pkg: Packaging,
): readonly Block[] {
  const label = getLabel(step, isFirst);
  const unmet = formatUnmetNeeds(step.needs, pkg);
  if (unmet !== null) return [text(label, `${formatStepTitle(step, pkg)}. It ${unmet}.`)];
  const { byHand, choices = [], commands, lockstep } = step;
  const own = byHand === undefined ? commandBlocks(commands, pkg) : numberedBlocks(byHand, pkg);
  const details = [...own, ...choices.flatMap((choice) => choiceBlocks(choice, pkg))];
  const lead = formatLead(step, pkg);
  const withCommand = (words: string): readonly Part[] => richTextParts(withLockstepCommand(words, step, lxdCommand));
  const alternative = (blocks: readonly Block[]): readonly Block[] =>
    withAlternative && blocks.length > 0 ? [text(REMEDIATION_CARD.byHand()), ...blocks] : [];
  if (lockstep.role === 'performs') return [text(label, ...withCommand(lead)), ...alternative(details)];
  const after = lockstep.role === 'last-resort' ? alternative(numberedBlocks(lockstep.byHand ?? [], pkg)) : [];
  if (details.length === 0 || lockstep.role === 'typed')
    return [text(label, ...withCommand(lead)), ...details, ...after];
  return [text(label, `${lead}.`), ...details, text(...withCommand('')), ...after];
}

function numberedBlocks(parts: readonly ManualStep[], pkg: Packaging): readonly Block[] {
  return parts.flatMap((part, index) => partBlocks({ ...part, text: `${index + 1}. ${part.text}` }, pkg));
}

function choiceBlocks({ lockstep, ...part }: Choice, pkg: Packaging): readonly Block[] {
  const run = lockstep && richTextParts(lxdCommand(formatNextCommand(lockstep.command)));
  return [...partBlocks(part, pkg), ...(run === undefined ? [] : [text(REMEDIATION_CARD.withLockstep(), ...run)])];
}

function partBlocks(part: ManualStep, pkg: Packaging): readonly Block[] {
  return [text(`${part.text}.`), ...commandBlocks(part.commands, pkg)];
}

function commandBlocks(commands: readonly MemberCommand[], pkg: Packaging): readonly Block[] {
  const groups = groupCommands(commands, pkg);
  const { runOn } = REMEDIATION_CARD;
  if (groups.length <= MAX_COMMAND_GROUPS) {
    return groups.map(({ where, lines }) => verbatim(lines.join('\n'), runOn(where)));
  }
  return [verbatim(groups.flatMap(({ where, lines }) => [`# ${runOn(where)}`, ...lines]).join('\n'))];
}
