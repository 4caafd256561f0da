/** The steps for a failure whose cause Lockstep does not know: read the logs, and report it. */
import type { MemberName } from '../../domain/common/ids.ts';
import { buildPart, draftManual, type Members, type StepDraft, withTypedCommand } from './step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { findGeneralBlockers } from '../../procedures/upgrade/guards.ts';

export const SEARCH_TRACKER = 'back up the database, and search the issue tracker for the error';

function formatAttachments({ input }: PlannerContext, members: Members): string {
  const { name } = input.cluster;
  return `with the output of "lockstep explain ${name}" and "lockstep logs ${name} ${members[0]}"`;
}

/** `upgrade` needs every member online. A dry run names the available release, and changes nothing. */
export function draftBugReport(context: PlannerContext, members: Members): StepDraft {
  const release = `newer ${context.pkg.product} release that fixes the crash`;
  const report = `report the bug ${formatAttachments(context, members)}`;
  if (findGeneralBlockers(context).length > 0)
    return draftManual('investigate', members, `Look for a ${release}, or ${report}`);
  const text = `Unless there is a ${release}, ${report}. To see which release is available, run`;
  return withTypedCommand(context, draftManual('investigate', members, text), 'upgrade', { 'dry-run': true });
}

/** The way on from an error that Lockstep does not know: the log, a start with debug output, and a bug report. */
export function draftLogReading(
  context: PlannerContext,
  members: Members,
  action: 'investigate' | 'fix-startup-failure',
): StepDraft {
  const first = members.slice(0, 1);
  const logs = `lockstep logs ${context.input.cluster.name} ${first.join()}`;
  const draft = draftManual(action, members, `See what preceded the error with "${logs}"`);
  const debug = [
    buildPart('If that is not enough, turn on debug output', first, { of: 'debug', isOn: true }),
    buildPart('After the next start, read it on the member, because it contains secrets', first, {
      of: 'inspect',
      what: 'log',
    }),
    buildPart('Turn it off again', first, { of: 'debug', isOn: false }),
  ];
  const report = `If the cause stays unclear, search the issue tracker for the error, or report it ${formatAttachments(context, members)}`;
  return {
    ...draft,
    choices: [...(action === 'investigate' ? [] : debug), buildPart(report, [])],
  };
}

export function draftInstanceLog(
  members: Members,
  text: string,
  { member, name }: { readonly member: MemberName; readonly name: string },
): StepDraft {
  return { ...draftManual('investigate', members, text), commands: runOn([member], { of: 'show-instance-log', name }) };
}
