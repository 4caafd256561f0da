/** `approve`: approves a pending run. Equivalent to the Approve button. */
import { approve as approveRun } from '../src/app/run/decide.ts';
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { chooseRun } from '../src/app/run/choose-run.ts';

export const approve = defineCommand({
  name: 'approve',
  summary: 'Approve a pending run. It starts or resumes once it has enough approvals.',
  params: {
    run: argument(
      { kind: 'run', or: ['cluster'] },
      'Run ID or cluster. Optional if only one run is awaiting approval.',
    ),
    'confirm-stop': option(
      { kind: 'int', min: 0, max: 100_000 },
      'Confirm the number of instances that the plan stops. Required if it stops any.',
    ),
    'confirm-dead': option(
      { kind: 'text', placeholder: 'NAMES' },
      'Name the members that the plan declares dead, separated by commas. Required if it declares any.',
    ),
    'break-glass': option(
      { kind: 'text', placeholder: '"reason"' },
      'Approve alone (break-glass approvers only). Some plans require it. Flagged in the audit log.',
    ),
    'no-wait': option({ kind: 'flag' }, 'Return immediately while the run continues. Same as a trailing &.'),
  },
  help: { group: 'decide', brief: 'Approve a run' },
  discordCommand: 'lxd',
  role: 'approve',
  examples: [
    'approve',
    'approve r4k2x9a',
    'approve r4k2x9a --confirm-stop 4',
    'approve r4k2x9a --confirm-dead m2,m3',
    'approve r4k2x9a --break-glass "m3 hardware failure"',
  ],
  synonyms: [
    'yes',
    'y',
    'ok',
    'lgtm',
    'apply',
    'confirm',
    'accept',
    'approved',
    'go',
    'go ahead',
    'proceed',
    'do it',
    'ship it',
    ':+1:',
    ':thumbsup:',
    '\u{1f44d}',
  ],
  isDecision: () => true,
  handle: async (ctx, values) => {
    const chosen = await chooseRun(ctx, { id: values.run, acceptedStates: ['awaiting-approval'], command: 'approve' });
    if (!chosen.ok) {
      await ctx.replyPrivately(chosen.error);
      return;
    }
    await approveRun(ctx, chosen.value, {
      confirmStop: values['confirm-stop'],
      confirmDead: values['confirm-dead'],
      breakGlass: values['break-glass'],
      wait: !values['no-wait'],
      tokenHash: null,
    });
  },
});
