/** `abort`: stops a run after its current step, or cancels the staging of an upgrade. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { abort as abortRun } from '../src/app/run/control.ts';
import { chooseRun } from '../src/app/run/choose-run.ts';
import {
  abortOnlyPreparation,
  abortPreparation,
  listPreparing,
  listPreparingHere,
} from '../src/app/run/preparations.ts';
import { validateAbort } from '../src/app/run/unused-options.ts';

export const abort = defineCommand({
  name: 'abort',
  summary: 'Stop a run after its current step. Completed steps are not rolled back.',
  params: {
    run: argument({ kind: 'run', or: ['cluster'] }, 'Run ID or cluster. Optional if only one run is active.'),
    staging: option({ kind: 'cluster' }, 'Cancel the download on this cluster instead of a run (operators only).'),
  },
  help: { group: 'decide', brief: 'Stop a run' },
  discordCommand: 'lxd',
  role: 'intervene',
  examples: ['abort', 'abort r4k2x9a', 'abort --staging prod'],
  synonyms: ['stop', 'cancel', 'halt'],
  isDecision: () => true,
  validate: validateAbort,
  handle: async (ctx, { run, staging }) => {
    if (staging !== null) return abortPreparation(ctx, requireCluster(ctx.deps, staging));
    const preparing = listPreparing(ctx).find(({ name }) => name === run);
    if (preparing !== undefined) return abortPreparation(ctx, preparing);
    if (run === null && listPreparingHere(ctx).length > 0) return abortOnlyPreparation(ctx);
    const fits = ['awaiting-approval', 'approved', 'running', 'paused'] as const;
    const chosen = await chooseRun(ctx, { id: run, acceptedStates: fits, command: 'abort' });
    if (!chosen.ok) await ctx.replyPrivately(chosen.error);
    else await abortRun(ctx, chosen.value, { isTyped: true });
  },
});
