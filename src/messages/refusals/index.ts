/** Why a recovery is refused, for whoever asked for it. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RefusalParams } from '../../domain/message-params/refusals/index.ts';
import { formatFindingTitle } from '../findings/index.ts';
import { DEAD_ROW_REFUSALS } from './dead-row.ts';
import { HEALTH_REFUSALS } from './health.ts';
import { MEMBER_REFUSALS } from './members.ts';
import { VERSION_CHANGE_REFUSALS } from './moves.ts';
import { STRATEGY_REFUSALS } from './strategies.ts';
import { ROLLBACK_REFUSALS } from './undo.ts';
import { UPGRADE_REFUSALS } from './upgrade.ts';
import { VERSION_REFUSALS } from './versions.ts';
import type { RefusalMessages } from './types.ts';

const REFUSAL_MESSAGES: RefusalMessages<RefusalParams['of']> = {
  finding: ({ finding, as }) => {
    const title = formatFindingTitle(finding);
    switch (as) {
      case 'title':
        return title;
      case 'sentence':
        return `${title}.`;
      case 'what-is-wrong':
        return `A recovery corrects recorded numbers, and none is known to be wrong. What is wrong: ${title}.`;
      default:
        return assertNever(as);
    }
  },
  ...MEMBER_REFUSALS,
  ...HEALTH_REFUSALS,
  ...VERSION_REFUSALS,
  ...VERSION_CHANGE_REFUSALS,
  ...STRATEGY_REFUSALS,
  ...DEAD_ROW_REFUSALS,
  ...ROLLBACK_REFUSALS,
  ...UPGRADE_REFUSALS,
};

export function formatRefusalReason<K extends RefusalParams['of']>(params: RefusalParams<K>): string {
  return REFUSAL_MESSAGES[params.of](params);
}
