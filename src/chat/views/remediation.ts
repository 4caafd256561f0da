/** The remediation list on cards and in JSON data. Status, explanation and refusal cards all show it through here. */
import { lxdCommand, richTextToString } from '../../domain/common/rich-text.ts';
import { unblocksRuns, type RemediationStep } from '../../domain/finding/remediation-step.ts';
import { formatNextCommand } from '../../domain/finding/remediation.ts';
import type { RemediationStepData } from '../../domain/json-output.ts';
import type { Refusal } from '../../domain/plan/refusal.ts';
import { formatRemediation } from '../../messages/findings/index.ts';
import { lowercaseFirst } from '../../text/grammar.ts';
import {
  formatOperationLead,
  formatShortStepTitle,
  formatStepTitle,
  formatUnmetNeeds,
  groupCommands,
  REMEDIATION_CARD,
} from '../../messages/remediation-steps.ts';
import { formatShellCommand } from '../../text/shell-commands.ts';
import { countPhoneLines } from '../budget.ts';
import { verbatim, mono, note, type Part, richTextParts, strong, text } from '../build.ts';
import type { Block } from '../message.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function remediationData(steps: readonly RemediationStep[], pkg: Packaging): readonly RemediationStepData[] {
  return steps.map((step) => ({
    action: step.action,
    members: step.members,
    title: formatStepTitle(step, pkg),
    ready: step.isReady,
    optional: step.isOptional,
    manual: step.isManual,
    findings: step.findings,
    needs: step.needs.map(({ need, members, isMet }) => ({ need, members, met: isMet })),
    commands: step.commands.map(({ member, run }) => ({ member, command: formatShellCommand(run, pkg) })),
    lockstep: step.lockstep === null ? null : formatNextCommand(step.lockstep),
    instructions: richTextToString(formatRemediation(step, pkg)),
  }));
}

/** A summary names this many later steps, and shows the first step's commands if they have at most this many lines. */
const MAX_SUMMARY_STEPS = 2;
const MAX_SUMMARY_COMMANDS = 4;
const MAX_INSTRUCTION_LINES = 6;
/** A full list stays within the platforms' limits on blocks per message. */
const MAX_LISTED_STEPS = 6;
const MAX_COMMAND_GROUPS = 4;

/** Builds the short form for a status card: the step to do now with one way to do it, and one line for the rest. */
export function remediationSummaryBlocks(steps: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  const [first] = steps;
  if (first === undefined) return [];
  const label = strong(first.isOptional ? REMEDIATION_CARD.optional() : REMEDIATION_CARD.now());
  const later = laterStepsBlocks(steps, pkg);
  const instructions = later.length === 0 || unblocksRuns(first) ? findShortInstructions(first, pkg) : null;
  if (instructions !== null) return [text(label, ...instructions), ...later];
  const lines = groupCommands(first.commands, pkg).flatMap((group) => group.lines);
  return [
    text(label, ...titleParts(first, pkg)),
    ...(first.lockstep === null && lines.length <= MAX_SUMMARY_COMMANDS ? commandBlocks(first, pkg) : []),
    ...lastResortBlocks(first),
    ...later,
  ];
}

/** If no command fixes the problem, the title says too little, so the instructions replace it if they fit. */
function findShortInstructions(step: RemediationStep, pkg: Packaging): readonly Part[] | null {
  // The title is followed by the command of an operation that performs the step.
  if (step.lockstep !== null || step.way.operation?.kind === 'next') return null;
  if (!step.isManual || step.commands.some(({ run }) => run.of !== 'inspect')) return null;
  const instructions = formatRemediation(step, pkg, lxdCommand);
  return countPhoneLines(richTextToString(instructions)) <= MAX_INSTRUCTION_LINES ? richTextParts(instructions) : null;
}

/** Builds the line that names the required steps after the first. */
export function laterStepsBlocks(steps: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  const titles = steps
    .slice(1)
    .filter(({ isOptional }) => !isOptional)
    .map((step) => lowercaseFirst(formatShortStepTitle(step, pkg)));
  if (titles.length === 0) return [];
  const more = titles.length - MAX_SUMMARY_STEPS;
  const shown = [...titles.slice(0, MAX_SUMMARY_STEPS), ...(more > 0 ? [REMEDIATION_CARD.more(more)] : [])];
  return [text(REMEDIATION_CARD.later(), shown.join('; '))];
}

/** Builds the step to do now, with its full instructions. */
export function nextStepBlocks([first]: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  return first === undefined ? [] : stepBlocks(first, first.isOptional ? 'optional' : 'now', pkg);
}

/** Builds the steps after the first. */
export function remainingStepsBlocks(steps: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  const more = steps.length - MAX_LISTED_STEPS;
  return [
    ...steps
      .slice(1, MAX_LISTED_STEPS)
      .flatMap((step) => stepBlocks(step, step.isOptional ? 'optional' : 'later', pkg)),
    ...(more > 0 ? [note(REMEDIATION_CARD.moreSteps(more))] : []),
  ];
}

/** Builds the shell commands that do the same as the first step's Lockstep command. */
export function manualAlternativeBlocks([first]: readonly RemediationStep[], pkg: Packaging): readonly Block[] {
  return first === undefined || first.lockstep === null ? [] : commandBlocks(first, pkg);
}

/** Names the Lockstep command for a refusal's next step, if that step describes only the manual way. */
export function commandAlternativeBlocks({ next, remediation = [] }: Refusal, pkg: Packaging): readonly Block[] {
  const [first] = remediation;
  if (first === undefined || first.lockstep === null || !isRoutine(first)) return [];
  const isNext = richTextToString(next) === richTextToString(formatRemediation(first, pkg, lxdCommand));
  const command = lxdCommand(formatNextCommand(first.lockstep));
  return isNext ? [text(REMEDIATION_CARD.orRequest(), ...richTextParts(command))] : [];
}

/** The instructions of a routine step describe only the manual way. */
function isRoutine({ lockstep, action, way }: RemediationStep): boolean {
  return lockstep !== null && action !== 'recover' && way.operation?.kind !== 'repair';
}

/** Only a step that is ready has its instructions and commands, so that no later one is run too early. */
function stepBlocks(step: RemediationStep, when: 'now' | 'later' | 'optional', pkg: Packaging): readonly Block[] {
  const label = strong(REMEDIATION_CARD[when]());
  const unmet = formatUnmetNeeds(step.needs, pkg);
  if (unmet !== null) return [text(label, ...titleParts(step, pkg), `. It ${unmet}.`)];
  if (isRoutine(step)) return [text(label, ...titleParts(step, pkg))];
  const instructions = richTextParts(formatRemediation(step, pkg));
  return step.lockstep === null ? manualStepBlocks(step, label, instructions, pkg) : [text(label, ...instructions)];
}

/** Shows the shell commands once, as a block: where the instructions have them, or else after the instructions. */
function manualStepBlocks(
  step: RemediationStep,
  label: Part,
  instructions: readonly Part[],
  pkg: Packaging,
): readonly Block[] {
  const [opening, ...rest] = instructions;
  const sentence = typeof opening === 'string' ? opening : '';
  const needsTitle = step.isManual && !step.members.some((member) => sentence.includes(member));
  const lead = needsTitle && !unblocksRuns(step) ? [label, `${formatStepTitle(step, pkg)}. `] : [label];
  const line = groupCommands(step.commands, pkg)
    .flatMap(({ lines }) => lines)
    .join(' && ');
  const [before = '', after, ...more] = sentence.split(`: ${line}. `);
  if (after === undefined || more.length > 0) return [text(...lead, ...instructions), ...commandBlocks(step, pkg)];
  return [text(...lead, `${before}:`), verbatim(line), text(after, ...rest)];
}

function titleParts(step: RemediationStep, pkg: Packaging): readonly Part[] {
  const title = formatStepTitle(step, pkg);
  const { operation, readOnly } = step.way;
  const command = operation?.kind === 'next' ? operation.command : step.lockstep;
  if (command === null || !step.isReady || readOnly !== undefined) return [title];
  return [`${title}: `, mono(`/lxd ${formatNextCommand(command)}`)];
}

function lastResortBlocks({ way: { operation } }: RemediationStep): readonly Block[] {
  if (operation?.kind !== 'last-resort') return [];
  return [text(`${formatOperationLead(operation)}: `, mono(`/lxd ${formatNextCommand(operation.command)}`))];
}

function commandBlocks({ commands, lockstep }: RemediationStep, pkg: Packaging): readonly Block[] {
  const groups = groupCommands(commands, pkg);
  const formatTitle = lockstep === null ? REMEDIATION_CARD.runOn : REMEDIATION_CARD.orRunOn;
  if (groups.length <= MAX_COMMAND_GROUPS) {
    return groups.map(({ where, lines }) => verbatim(lines.join('\n'), formatTitle(where)));
  }
  return [verbatim(groups.flatMap(({ where, lines }) => [`# ${formatTitle(where)}`, ...lines]).join('\n'))];
}
