/** `resume`: applies an operator's decision to a paused run. */
import { resume as resumeRun } from '../src/app/run/control.ts';
import { argument, defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { chooseRun } from '../src/app/run/choose-run.ts';

export const resume = defineCommand({
  name: 'resume',
  summary: 'Goes on with a paused run: sends a step again, or takes it as done.',
  params: {
    run: argument({ kind: 'run' }, 'Which run; without it the only paused one.'),
    step: argument(
      { kind: 'text', placeholder: 'step' },
      'Which step, as step or step@member; without it every open one.',
    ),
    verdict: requiredArgument(
      { kind: 'enum', values: ['retry', 'done'] },
      'retry sends it again; done says that you looked and it is done, which takes an approver who did not ask for the run.',
    ),
  },
  role: 'operate',
  examples: ['resume retry', 'resume r4k2x9a 2-write-patch@m2 done'],
  suggestFor: ['continue', 'retry'],
  isDecision: () => true,
  handle: async (ctx, { run, step, verdict }) => {
    const chosen = await chooseRun(ctx, { id: run, fits: ['paused'], command: 'resume' });
    if (!chosen.ok) {
      await ctx.replyPrivately(chosen.error);
      return;
    }
    // Split at the first @ only, because a member name may contain one.
    const [, id = null, member = null] = /^([^@]+)(?:@(.*))?$/s.exec(step ?? '') ?? [];
    await resumeRun(ctx, chosen.value, { verdict, step: id, member, wait: true });
  },
});
