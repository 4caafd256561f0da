/** `reject`: rejects a pending run. Equivalent to the Reject button. */
import { reject as rejectRun } from '../src/app/run/decide.ts';
import { argument, defineCommand, restOfLine } from '../src/app/parser/command-definition.ts';
import { chooseRunWithText } from '../src/app/run/choose-run.ts';

export const reject = defineCommand({
  name: 'reject',
  summary: 'Rejects a run that waits for approval.',
  params: {
    run: argument({ kind: 'run' }, 'Which run; without it the only one that waits for approval.'),
    why: restOfLine('why', 'Why, for the card and the timeline.'),
  },
  role: 'approve',
  examples: ['reject', 'reject r4k2x9a wait for the night'],
  suggestFor: ['no', 'deny'],
  isDecision: () => true,
  handle: async (ctx, { run, why }) => {
    const selector = { id: run, fits: ['awaiting-approval'], command: 'reject' } as const;
    const chosen = await chooseRunWithText(ctx, selector, why);
    if (!chosen.ok) await ctx.replyPrivately(chosen.error);
    else await rejectRun(ctx, chosen.value.run, chosen.value.freeText, null);
  },
});
