/**
 * Builds help entries from the command definitions, and implements `help`, which lists all commands or shows one in
 * detail.
 */
import { commandHelpMessage, helpData, helpMessage } from '../../chat/views/help.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { CommandContext } from '../context/command-context.ts';
import { adaptExample } from './example.ts';

export async function help(ctx: CommandContext, name: string | null): Promise<void> {
  const { docs, helpNotes } = ctx.deps;
  const doc = docs.find((each) => each.name === name);
  if (doc === undefined) {
    await ctx.post({ message: helpMessage(docs, helpNotes), data: helpData(docs) });
    return;
  }
  const cluster = visibleClusters(ctx.person, ctx.deps.clusters)[0]?.name ?? null;
  const examples = doc.examples.map((example) => adaptExample(example, cluster));
  await ctx.post({ message: commandHelpMessage({ ...doc, examples }), data: helpData([doc]) });
}
