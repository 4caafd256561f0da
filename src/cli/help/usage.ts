/** Formats `lockstep help`: the overview and the help for one command. */
import { HELP_GROUPS } from '../../messages/cards/answers.ts';
import { keepTogether, wrap } from '../../adapters/console/word-wrap.ts';
import {
  GETTING_STARTED,
  GLOBAL_USAGE,
  SERVICE_COMMAND_HELP,
  SETUP_GROUP,
  formatMoreHelpHint,
  formatOtherCommands,
  formatScenarioList,
  toShellName,
} from '../../messages/cli/manual.ts';
import { COMMAND_OUTLINES, SCENARIO_OUTLINES } from './catalog.ts';
import { CLI_COMMANDS, formatOption, type CommandSyntax } from './command-syntax.ts';
import { ALL_COMMANDS } from './service-syntax.ts';

const INDENT = 6;
const SYNOPSIS = `lockstep ${GLOBAL_USAGE} COMMAND`;

/** Formats the command overview, in the groups of the console's help. */
export function formatCliOverview(width: number): string {
  const chat = COMMAND_OUTLINES.flatMap(({ name, help }) =>
    ALL_COMMANDS.filter((each) => each.name === toShellName(name)).map((command) => ({ command, group: help.group })),
  );
  const list = (title: string, commands: readonly CommandSyntax[]): readonly string[] => [
    `${title}:`,
    ...formatList(
      commands.map((command) => [command.title, command.brief] as const),
      width,
    ),
  ];
  return [
    ...wrap(SYNOPSIS, width),
    '',
    ...Object.entries(HELP_GROUPS).flatMap(([key, title]) =>
      list(
        title,
        chat.filter(({ group }) => group === key).map(({ command }) => command),
      ),
    ),
    ...list(
      SETUP_GROUP,
      CLI_COMMANDS.filter((each) => !chat.some(({ command }) => command === each)),
    ),
    ...wrap(SERVICE_COMMAND_HELP.overview, width),
    ...wrap(formatMoreHelpHint(), width),
    '',
    `${GETTING_STARTED.title}:`,
    ...GETTING_STARTED.steps.flatMap((step, index) => wrapWithPrefix(`  ${index + 1}. `, step, width)),
    '',
  ].join('\n');
}

/** Formats the help for one command, or returns null if there is no such command. */
export function formatCliCommandHelp(name: string, width: number): string | null {
  const command = ALL_COMMANDS.find((each) => each.name === name);
  if (command === undefined) return null;
  const usage = command.usage.replace(/\[.+?\]/g, (option) =>
    option.length <= width - 'lockstep '.length ? keepTogether(option) : option,
  );
  const options = command.options.map(
    (option) => [formatOption(option).replace(/ .*\|.*/, ' …'), option.help] as const,
  );
  const others = ALL_COMMANDS.filter((other) => other !== command).map((other) => other.spelling);
  return [
    ...wrapWithPrefix('lockstep ', `${command.spelling} ${usage}`, width),
    '',
    ...wrap(command.description, width),
    '',
    ...formatList(options, width),
    ...(name === 'console' ? [...formatScenarioNames(width), ''] : []),
    ...(name === 'rehearsal'
      ? formatList(
          SCENARIO_OUTLINES.map((scenario) => [scenario.name, scenario.summary]),
          width,
        )
      : []),
    ...wrap(formatOtherCommands(others), width),
    '',
  ].join('\n');
}

/** Lists only the scenario names, because their descriptions would fill a window. */
function formatScenarioNames(width: number): readonly string[] {
  return wrap(formatScenarioList(SCENARIO_OUTLINES.map(({ name }) => name)), width);
}

function formatList(rows: readonly (readonly [string, string])[], width: number): readonly string[] {
  if (rows.length === 0) return [];
  const column = Math.max(...rows.map(([name]) => name.length));
  return [
    ...rows.flatMap(([name, description]) => wrapWithPrefix(`  ${name.padEnd(column)}  `, description, width)),
    '',
  ];
}

/**
 * Wraps `text` with a hanging indent after `prefix`. If that leaves too little room, the text starts on the line below
 * the prefix.
 */
function wrapWithPrefix(prefix: string, text: string, width: number): readonly string[] {
  const isNarrow = width - prefix.length < 30;
  const indent = ' '.repeat(isNarrow ? INDENT : prefix.length);
  const lines = wrap(text, width - indent.length);
  if (isNarrow && prefix.trim() !== '') return [prefix.trimEnd(), ...lines.map((line) => indent + line)];
  return lines.map((line, index) => (index === 0 ? prefix : indent) + line);
}
