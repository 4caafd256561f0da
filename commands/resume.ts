/** A person's verdict on a paused run. */
import { resume as resumeRun } from '../src/app/run/control.ts';
import { argument, defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { chooseRun } from '../src/app/run/run-choice.ts';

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
  meantBy: ['continue', 'retry'],
  decides: () => true,
  handle: async (call, { run, step, verdict }) => {
    const chosen = await chooseRun(call, { id: run, fits: ['paused'], command: 'resume' });
    if (!chosen.ok) {
      await call.tell(chosen.error);
      return;
    }
    // A member's name may have an @ of its own.
    const [, id = null, member = null] = /^([^@]+)(?:@(.*))?$/s.exec(step ?? '') ?? [];
    await resumeRun(call, chosen.value, { verdict, step: id, member, wait: true });
  },
});
