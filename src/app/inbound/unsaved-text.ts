/**
 * Returns the text of a report to its author if it was not saved, whatever the reason. A chat keeps neither a submitted
 * form nor a slash command.
 */
import { unsavedTextMessage } from '../../chat/views/report.ts';
import { redactProse } from '../../domain/common/redact-secrets.ts';
import { formatLabeledFields } from '../../messages/answers/report-form.ts';
import type { CommandContext } from '../context/command-context.ts';
import { readReportOptions } from '../incident/report-command.ts';
import { extractCommandText } from '../parser/command-text.ts';
import type { Fields } from '../parser/parse-fields.ts';

/** A line that may not parse, but has one of the report's text options. Phones turn two hyphens into a dash. */
const REPORT_LINE = /^incident\s+report\s(?:.*\s)?(?:--|[\u2013\u2014])(?:title|summary|cause|follow)/is;
/** A chat may truncate a longer message, so the text is sent as a file. */
const MAX_INLINE_LENGTH = 1_000;

export function findReportTextInLine(line: string): string | null {
  const command = extractCommandText(line);
  return REPORT_LINE.test(command) ? command : null;
}

export function findReportTextInFields(command: string, fields: Fields): string | null {
  return command === 'incident' ? formatLabeledFields(readReportOptions(fields)) || null : null;
}

/** Never rejects. */
export async function returnUnsavedText(ctx: CommandContext, typed: string): Promise<void> {
  const text = redactProse(typed);
  const isInline = ctx.address.platform === 'console' || text.length <= MAX_INLINE_LENGTH;
  const file = { name: 'unsaved-report.txt', mime: 'text/plain', bytes: new TextEncoder().encode(`${text}\n`) };
  await ctx
    .replyPrivately({ message: unsavedTextMessage(isInline ? text : null), data: null, files: isInline ? [] : [file] })
    .catch((error: unknown) => ctx.deps.log.error('failed to return the text of a report', {}, error));
}
