/** Formats the reason why the planner refused a recovery, an upgrade or an operation. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RefusalParams } from '../../domain/plan/refusal-params.ts';
import { formatFindingTitle } from '../../advice/finding-advice.ts';
import { formatAccessProblem } from '../member-access.ts';
import { formatUpdatesNotStaged } from '../staging.ts';
import { HEALTH_REFUSALS } from './health.ts';
import { MEMBER_REFUSALS } from './members.ts';
import { VERSION_CHANGE_REFUSALS } from './version-changes.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { VERSION_REFUSALS } from './versions.ts';
import { formatHeldUpdate } from '../../text/failed-updates.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatProcessName, formatStopBlocker } from '../../text/stop-gate.ts';
import { PROCEDURE_REFUSALS } from '../../procedures/index.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

const REFUSAL_MESSAGES: RefusalMessages<RefusalParams['of']> = {
  finding: ({ finding, as }, pkg) => {
    const title = formatFindingTitle(finding, pkg);
    switch (as) {
      case 'title':
        return title;
      case 'sentence':
        return `${title}.`;
      case 'before-version-change':
        return `${title}. Resolve this first, because a member that cannot finish a version change takes the API down on all members.`;
      case 'what-is-wrong':
        return `${title}. A recovery corrects recorded API extension counts, and none is known to be wrong.`;
      default:
        return assertNever(as);
    }
  },
  'instances-unsettled': ({ names }) =>
    `A move of ${listTruncated(names.map(formatProcessName))} has not been seen to end, so a lost disk or a second copy cannot be ruled out yet.`,
  'stop-blocked': ({ member, blocker }, pkg) => formatStopBlocker(member, blocker, pkg),
  'updates-not-staged': formatUpdatesNotStaged,
  'update-held': ({ members, failure }) => formatHeldUpdate(members, failure),
  'read-only': formatAccessProblem,
  'program-outdated': formatAccessProblem,
  'program-unreported': formatAccessProblem,
  'groups-missing': formatAccessProblem,
  'no-group': formatAccessProblem,
  'disk-unwritable': formatAccessProblem,
  ...MEMBER_REFUSALS,
  ...HEALTH_REFUSALS,
  ...VERSION_REFUSALS,
  ...VERSION_CHANGE_REFUSALS,
  ...PROCEDURE_REFUSALS,
};

export function formatRefusalReason<K extends RefusalParams['of']>(params: RefusalParams<K>, pkg: Packaging): string {
  return REFUSAL_MESSAGES[params.of](params, pkg);
}
