/** The exact commands that a person types on the members, with what they do. */
import { assertNever } from '../domain/common/assert-never.ts';
import { MARKER_PATH } from '../domain/diagnosis/held.ts';
import type { ByHand, Refresh, Statement } from '../domain/message-params/by-hand.ts';
import { START, START_AGAIN } from './findings/commands.ts';
import { listAll } from './grammar.ts';
import { shortTime } from './cards/values.ts';
import { type Phrase, lxd, phrase } from '../domain/common/rich-text.ts';

export function byHandWords(does: ByHand): Phrase {
  switch (does.of) {
    case 'roll-forward':
      return `Roll ${listAll(does.members)} forward to ${does.version}${together(does.members)}: ${refreshWords(does)}`;
    case 'roll-back':
      return `Put ${listAll(does.members)} back to ${does.version}, the track of the others: ${refreshWords(does)}`;
    case 'sql': {
      const commands = does.statements.map((one) => `sudo lxd sql global "${statementOf(one)}"`);
      return `On ${does.member}${does.isFirst ? ', before anything else' : ''}: ${commands.join(' && ')}`;
    }
    case 'remove-dead':
      return `Bring ${does.dead} back; or, if it is gone for good, on ${does.serving}: lxc cluster remove --force ${does.dead}`;
    case 'start':
      return `Start LXD on ${listAll(does.members)}${together(does.members)}: ${does.isReset ? START_AGAIN : START}`;
    case 'end-other-run':
      return phrase`On ${does.installation}: ${lxd(`wait ${does.run}`)}, or ${lxd(`abort ${does.run}`)}; or wait until ${shortTime(does.until)}, as ${MARKER_PATH} there says. If that host is gone for good: ${lxd(`recover ${does.cluster} --take-over`)}`;
    default:
      return assertNever(does);
  }
}

function together(members: readonly string[]): string {
  return members.length > 1 ? ', all at the same time' : '';
}

/** Revisions are per architecture: without one for this architecture, say which version to find. */
function refreshWords({ version, refreshes }: { readonly version: string; readonly refreshes: readonly Refresh[] }) {
  return refreshes
    .map(({ members, revision, architecture, isDevmode }) => {
      const find = `, with the revision of ${version} for ${architecture ?? 'its architecture'}`;
      return `on ${listAll(members)}: ${refreshCommand(revision, isDevmode)}${revision === null ? find : ''}`;
    })
    .join('; ');
}

export function refreshCommand(revision: string | null, isDevmode: boolean): string {
  return `sudo snap refresh lxd --no-wait --revision=${revision ?? 'N'}${isDevmode ? ' --devmode' : ''}`;
}

/** On a member that serves. */
export function healingByHand(thresholdS: number): string {
  return `lxc config set cluster.healing_threshold ${thresholdS}`;
}

/** Without a deadline: a person types it now. */
function statementOf({ target, schema, rowIds, oldCounts }: Statement): string {
  return (
    `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} ` +
    `AND id IN (${rowIds.join(',')}) AND api_extensions IN (${oldCounts.join(',')})`
  );
}
