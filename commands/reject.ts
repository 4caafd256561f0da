/** `reject`: rejects a pending run. Equivalent to the Reject button. */
import { reject as rejectRun } from '../src/app/run/decide.ts';
import { argument, defineCommand, restOfLine } from '../src/app/parser/command-definition.ts';
import { chooseRunWithText } from '../src/app/run/choose-run.ts';

export const reject = defineCommand({
  name: 'reject',
  summary: 'Reject a run that is awaiting approval. Its requester can do so too.',
  params: {
    run: argument({ kind: 'run' }, 'Run ID. Optional if only one run is awaiting approval.'),
    why: restOfLine('why', 'Reason for the rejection. Shown in the chat and recorded in the timeline.'),
  },
  help: { group: 'decide', brief: 'Reject a run' },
  discordCommand: 'lxd',
  role: 'approve',
  examples: ['reject', 'reject r4k2x9a wait until tonight'],
  synonyms: ['no$', 'deny', 'decline', 'rejected', 'veto', 'discard'],
  isDecision: () => true,
  handle: async (ctx, { run, why }) => {
    const selector = { id: run, acceptedStates: ['awaiting-approval'], command: 'reject' } as const;
    const chosen = await chooseRunWithText(ctx, selector, why);
    if (!chosen.ok) await ctx.replyPrivately(chosen.error);
    else await rejectRun(ctx, chosen.value.run, chosen.value.freeText, null);
  },
});
