/** `wait`: waits until a run ends or pauses. */
import { wait as waitFor } from '../src/app/run/control.ts';
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';
import { chooseRunToWaitFor } from '../src/app/run/choose-run.ts';

export const wait = defineCommand({
  name: 'wait',
  summary: 'Wait until a run ends or needs attention, then show its state.',
  params: { run: argument({ kind: 'run', or: ['cluster'] }, 'Run ID or cluster. Optional if only one run is active.') },
  help: { group: 'decide', brief: 'Wait for a run to end' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['wait', 'wait r4k2x9a'],
  handle: async (ctx, { run }) => {
    const chosen = await chooseRunToWaitFor(ctx, run);
    if (!chosen.ok) await ctx.replyPrivately(chosen.error);
    else await waitFor(ctx, chosen.value);
  },
});
