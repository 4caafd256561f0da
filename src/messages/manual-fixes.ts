/** Formats manual fixes: what to do, and the exact commands to run on the members. */
import { assertNever } from '../domain/common/assert-never.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { LOCK_FILE_PATH } from '../domain/diagnosis/lock-files.ts';
import type { ManualCommandParams, ManualRefreshParams, CountUpdateParams } from '../domain/message-params/actions.ts';
import { shortTime } from './cards/values.ts';
import { START_LXD_COMMAND, RESET_AND_START_LXD_COMMAND, buildRefreshCommand } from '../text/shell-commands.ts';
import { listAll } from '../text/grammar.ts';

export function formatManualFix(fix: ManualCommandParams): RichText {
  switch (fix.of) {
    case 'roll-forward':
      return `Upgrade ${listAll(fix.members)} to ${fix.version}${formatAllAtOnce(fix.members)}. ${formatRefreshCommands(fix)}`;
    case 'roll-back':
      return `Return ${listAll(fix.members)} to ${fix.version}, on the same track as the other members. ${formatRefreshCommands(fix)}`;
    case 'sql': {
      const commands = fix.statements.map(buildSqlCommand);
      return `${fix.isFirst ? 'Before anything else, run' : 'Run'} this on ${fix.member}: ${commands.join(' && ')}`;
    }
    case 'remove-dead':
      return `Bring ${fix.dead} back. Only if it is gone for good, take it out of the cluster with the remove command`;
    case 'start':
      return `Start LXD on ${listAll(fix.members)}${formatAllAtOnce(fix.members)}: ${fix.isReset ? RESET_AND_START_LXD_COMMAND : START_LXD_COMMAND}`;
    case 'end-other-run':
      return richText`On ${fix.installation}, run ${lxdCommand(`wait ${fix.run}`)} or ${lxdCommand(`abort ${fix.run}`)}, or wait until the lock (${LOCK_FILE_PATH}) expires at ${shortTime(fix.until)}. If that host is permanently gone, run: ${lxdCommand(`recover ${fix.cluster} --take-over`)}`;
    default:
      return assertNever(fix);
  }
}

function formatAllAtOnce(members: readonly string[]): string {
  return members.length > 1 ? ', all at the same time' : '';
}

/**
 * Lists the refresh commands. Revisions differ per architecture, so an unknown revision is shown as N with the version
 * to look up.
 */
function formatRefreshCommands({
  version,
  refreshes,
}: {
  readonly version: string;
  readonly refreshes: readonly ManualRefreshParams[];
}) {
  return refreshes
    .map(({ members, revision, architecture, isDevmode }) => {
      const revisionNote = `, where N is the revision of ${version} for ${architecture ?? 'that architecture'}`;
      return `On ${listAll(members)}: ${buildRefreshCommand(revision, isDevmode)}${revision === null ? revisionNote : ''}`;
    })
    .join('. ');
}

/** The command that sets the healing threshold. It must be run on an online member. */
export function buildHealingCommand(thresholdS: number): string {
  return `lxc config set cluster.healing_threshold ${thresholdS}`;
}

export function buildSqlCommand(statement: CountUpdateParams): string {
  return `sudo lxd sql global "${buildUpdateStatement(statement)}"`;
}

/**
 * Builds the UPDATE statement. Unlike a patch file it has no deadline guard, because the operator runs it immediately.
 */
function buildUpdateStatement({ target, schema, rowIds, oldCounts }: CountUpdateParams): string {
  return (
    `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} ` +
    `AND id IN (${rowIds.join(',')}) AND api_extensions IN (${oldCounts.join(',')})`
  );
}
