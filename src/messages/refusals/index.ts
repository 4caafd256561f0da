/** Formats the reason why the planner refused a recovery, an upgrade or an operation. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RefusalParams } from '../../domain/message-params/refusal-params.ts';
import { formatFindingTitle } from '../findings/index.ts';
import { formatAccessProblem } from '../member-access.ts';
import { HEALTH_REFUSALS } from './health.ts';
import { MEMBER_REFUSALS } from './members.ts';
import { VERSION_CHANGE_REFUSALS, UPGRADE_REFUSALS } from './version-changes.ts';
import { DEAD_ROW_REFUSALS, STRATEGY_REFUSALS, ROLLBACK_REFUSALS } from './strategies.ts';
import type { RefusalMessages } from './types.ts';
import { VERSION_REFUSALS } from './versions.ts';
import { CERTIFICATE_REFUSALS } from '../operations/certificate.ts';
import { EVACUATION_REFUSALS } from '../operations/evacuation.ts';
import { HOLD_REFUSALS } from '../operations/hold.ts';
import { REMOVAL_REFUSALS } from '../operations/removal.ts';
import { formatStopBlocker } from '../stop-gate.ts';
import { RECOVER_QUORUM_REFUSALS } from '../operations/recover-quorum.ts';
import { RESTART_REFUSALS } from '../operations/restart.ts';
import { RESYNC_REFUSALS } from '../operations/resync.ts';

const REFUSAL_MESSAGES: RefusalMessages<RefusalParams['of']> = {
  finding: ({ finding, as }) => {
    const title = formatFindingTitle(finding);
    switch (as) {
      case 'title':
        return title;
      case 'sentence':
        return `${title}.`;
      case 'what-is-wrong':
        return `A recovery corrects recorded API extension counts, and none is known to be wrong. The actual problem: ${title}.`;
      default:
        return assertNever(as);
    }
  },
  'stop-blocked': ({ member, blocker }) => formatStopBlocker(member, blocker),
  'read-only': formatAccessProblem,
  'program-outdated': formatAccessProblem,
  'program-unreported': formatAccessProblem,
  'groups-missing': formatAccessProblem,
  'no-group': formatAccessProblem,
  ...MEMBER_REFUSALS,
  ...HEALTH_REFUSALS,
  ...VERSION_REFUSALS,
  ...VERSION_CHANGE_REFUSALS,
  ...STRATEGY_REFUSALS,
  ...DEAD_ROW_REFUSALS,
  ...ROLLBACK_REFUSALS,
  ...UPGRADE_REFUSALS,
  ...REMOVAL_REFUSALS,
  ...HOLD_REFUSALS,
  ...RESTART_REFUSALS,
  ...RESYNC_REFUSALS,
  ...RECOVER_QUORUM_REFUSALS,
  ...EVACUATION_REFUSALS,
  ...CERTIFICATE_REFUSALS,
};

export function formatRefusalReason<K extends RefusalParams['of']>(params: RefusalParams<K>): string {
  return REFUSAL_MESSAGES[params.of](params);
}
