/**
 * What the shell needs to know about the chat commands and the simulator's scenarios. The build replaces this module with
 * its values as JSON, so that help, completion and the commands that only call the service load no handler.
 */
import { COMMANDS } from '../../../commands/index.ts';
import type { Command } from '../../app/parser/command-definition.ts';
import { SCENARIOS } from '../../simulator/scenarios.ts';

export type CommandOutline = Pick<Command, 'name' | 'summary' | 'help' | 'params' | 'role' | 'synonyms'>;

export const COMMAND_OUTLINES: readonly CommandOutline[] = COMMANDS.map(
  ({ name, summary, help, params, role, synonyms = [] }) => ({ name, summary, help, params, role, synonyms }),
);

export const SCENARIO_OUTLINES: readonly { readonly name: string; readonly summary: string }[] = SCENARIOS.map(
  ({ name, summary }) => ({ name, summary }),
);
