/** `resume`: applies an operator's decision to a paused run. */
import { resume as resumeRun } from '../src/app/run/control.ts';
import { argument, defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { chooseRun } from '../src/app/run/choose-run.ts';

export const resume = defineCommand({
  name: 'resume',
  summary: 'Resume a paused run by retrying a step or marking it as done.',
  params: {
    run: argument({ kind: 'run', or: ['cluster'] }, 'Run ID or cluster. Optional if only one run is paused.'),
    step: argument(
      { kind: 'text', placeholder: 'step' },
      'The step, as step or step@member. Default: all steps that failed or have an unknown result.',
    ),
    verdict: requiredArgument(
      { kind: 'enum', values: ['retry', 'done'] },
      'retry: run the step again. done: you verified it (requires an approver other than the requester).',
    ),
    'no-wait': option({ kind: 'flag' }, 'Return immediately while the run continues. Same as a trailing &.'),
  },
  help: { group: 'decide', brief: 'Continue a paused run' },
  discordCommand: 'lxd',
  role: 'operate',
  examples: ['resume retry', 'resume r4k2x9a 2-write-patch@m2 done'],
  synonyms: [
    ['continue', 'resume retry'],
    ['retry', 'resume retry'],
    ['try again', 'resume retry'],
  ],
  isDecision: () => true,
  handle: async (ctx, { run, step, verdict, 'no-wait': returnsAtOnce }) => {
    const rest = step === null ? verdict : `${step} ${verdict}`;
    const chosen = await chooseRun(ctx, { id: run, acceptedStates: ['paused'], command: 'resume', rest });
    if (!chosen.ok) {
      await ctx.replyPrivately(chosen.error);
      return;
    }
    // Split at the first @ only, because a member name may contain one.
    const [, id = null, member = null] = /^([^@]+)(?:@(.*))?$/s.exec(step ?? '') ?? [];
    await resumeRun(ctx, chosen.value, { verdict, step: id, member, wait: !returnsAtOnce, isTyped: true });
  },
});
