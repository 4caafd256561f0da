/** The exact commands that a person types on the members, with what they do. */
import { assertNever } from '../domain/common/assert-never.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { LOCK_FILE_PATH } from '../domain/diagnosis/lock-files.ts';
import type { ManualCommandParams, ManualRefreshParams, CountUpdateParams } from '../domain/message-params/actions.ts';
import { shortTime } from './cards/values.ts';
import { START_LXD_COMMAND, RESET_AND_START_LXD_COMMAND } from './findings/shell-commands.ts';
import { listAll } from './grammar.ts';

export function formatManualFix(fix: ManualCommandParams): RichText {
  switch (fix.of) {
    case 'roll-forward':
      return `Roll ${listAll(fix.members)} forward to ${fix.version}${formatAllAtOnce(fix.members)}: ${formatRefreshCommands(fix)}`;
    case 'roll-back':
      return `Put ${listAll(fix.members)} back to ${fix.version}, the track of the others: ${formatRefreshCommands(fix)}`;
    case 'sql': {
      const commands = fix.statements.map((statement) => `sudo lxd sql global "${buildUpdateStatement(statement)}"`);
      return `On ${fix.member}${fix.isFirst ? ', before anything else' : ''}: ${commands.join(' && ')}`;
    }
    case 'remove-dead':
      return `Bring ${fix.dead} back; or, if it is gone for good, on ${fix.serving}: lxc cluster remove --force ${fix.dead}`;
    case 'start':
      return `Start LXD on ${listAll(fix.members)}${formatAllAtOnce(fix.members)}: ${fix.isReset ? RESET_AND_START_LXD_COMMAND : START_LXD_COMMAND}`;
    case 'end-other-run':
      return richText`On ${fix.installation}: ${lxdCommand(`wait ${fix.run}`)}, or ${lxdCommand(`abort ${fix.run}`)}; or wait until ${shortTime(fix.until)}, as ${LOCK_FILE_PATH} there says. If that host is gone for good: ${lxdCommand(`recover ${fix.cluster} --take-over`)}`;
    default:
      return assertNever(fix);
  }
}

function formatAllAtOnce(members: readonly string[]): string {
  return members.length > 1 ? ', all at the same time' : '';
}

/** Revisions are per architecture: without one for this architecture, say which version to find. */
function formatRefreshCommands({
  version,
  refreshes,
}: {
  readonly version: string;
  readonly refreshes: readonly ManualRefreshParams[];
}) {
  return refreshes
    .map(({ members, revision, architecture, isDevmode }) => {
      const revisionNote = `, with the revision of ${version} for ${architecture ?? 'its architecture'}`;
      return `on ${listAll(members)}: ${buildRefreshCommand(revision, isDevmode)}${revision === null ? revisionNote : ''}`;
    })
    .join('; ');
}

export function buildRefreshCommand(revision: string | null, isDevmode: boolean): string {
  return `sudo snap refresh lxd --no-wait --revision=${revision ?? 'N'}${isDevmode ? ' --devmode' : ''}`;
}

/** On a member that serves. */
export function buildHealingCommand(thresholdS: number): string {
  return `lxc config set cluster.healing_threshold ${thresholdS}`;
}

/** Without a deadline: a person types it now. */
function buildUpdateStatement({ target, schema, rowIds, oldCounts }: CountUpdateParams): string {
  return (
    `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} ` +
    `AND id IN (${rowIds.join(',')}) AND api_extensions IN (${oldCounts.join(',')})`
  );
}
