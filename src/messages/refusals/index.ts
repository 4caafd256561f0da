/** Why a recovery is refused, for whoever asked for it. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RefusalSays } from '../../domain/message-params/refusals/index.ts';
import { titleOf } from '../findings/index.ts';
import { DEAD_ROW_REFUSALS } from './dead-row.ts';
import { HEALTH_REFUSALS } from './health.ts';
import { MEMBER_REFUSALS } from './members.ts';
import { MOVE_REFUSALS } from './moves.ts';
import { STRATEGY_REFUSALS } from './strategies.ts';
import { UNDO_REFUSALS } from './undo.ts';
import { UPGRADE_REFUSALS } from './upgrade.ts';
import { VERSION_REFUSALS } from './versions.ts';
import type { RefusalWords } from './types.ts';

const WORDS: RefusalWords<RefusalSays['of']> = {
  finding: ({ finding, as }) => {
    const title = titleOf(finding);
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
  ...MOVE_REFUSALS,
  ...STRATEGY_REFUSALS,
  ...DEAD_ROW_REFUSALS,
  ...UNDO_REFUSALS,
  ...UPGRADE_REFUSALS,
};

export function refusalWords<K extends RefusalSays['of']>(says: RefusalSays<K>): string {
  return WORDS[says.of](says);
}
