/** Converts command definitions to help entries. */
import type { CommandDoc } from '../../chat/views/help.ts';
import { formatParam, formatCommandUsage, type Command } from './command-definition.ts';

const ROLE_LABELS = { view: 'viewer', operate: 'operator', approve: 'approver' } as const;

export function buildCommandDocs(commands: readonly Command[]): readonly CommandDoc[] {
  return commands.map((command) => ({
    name: command.name,
    usage: formatCommandUsage(command),
    summary: command.summary,
    who: command.role === null ? 'anyone' : ROLE_LABELS[command.role],
    params: Object.entries(command.params).map(([name, param]) => ({
      shown: formatParam(name, param),
      help: param.help,
    })),
    examples: command.examples,
  }));
}
