/** Answers a command such as `lockstep recover prod`, which exists only in chat and in the console. */
import { ARGUMENT_ERRORS } from '../messages/cli/arguments.ts';
import type { Hint } from '../messages/hint.ts';
import { loadConfig } from '../config/load.ts';
import { extractPathOptions } from './options.ts';
import { formatConsoleCommand } from './shell-hints.ts';

/** Explains how to open the console for the user's configuration, and what to type there. */
export function describeConsoleRoute(name: string, args: readonly string[]): Hint {
  const { config, data, rest } = extractPathOptions(args);
  const loaded = loadConfig({ cwd: process.cwd(), clusters: 'required', chats: 'ignore' });
  const clustersPath = (loaded.ok ? loaded.value.clustersPath : null) ?? 'clusters.yaml';
  const line = [name, ...rest.map((word) => (/\s/.test(word) ? JSON.stringify(word) : word))].join(' ');
  return ARGUMENT_ERRORS.chatOnlyCommand(name, formatConsoleCommand({ config, data, clustersPath }), line);
}
