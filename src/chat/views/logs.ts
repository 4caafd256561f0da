/** The card of `logs`, its JSON data, and the log as text. */
import type { LogsData } from '../../json/data.ts';
import type { FoldedLine } from '../../domain/listings/log.ts';
import type { ReadFailure } from '../../domain/listings/records.ts';
import { formatReadFailure, LISTING_CARD, LOG_CARD } from '../../messages/cards/listings.ts';
import { isoTime } from '../../text/time.ts';
import { code, heading, message, nextStepBlock, note, text } from '../build.ts';
import type { Message } from '../message.ts';
import { toVisibleLine } from '../visible.ts';
import { toReadErrorData } from './listings.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { shortenError } from '../../domain/common/truncate.ts';

export interface LogsView {
  readonly cluster: string;
  readonly member: string;
  readonly sinceMs: number | null;
  readonly lines: readonly FoldedLine[];
  readonly truncated: LogsData['truncated'];
  readonly failure: ReadFailure | null;
}

/** With `file`, the card only describes the lines, which the caller attaches. */
export function logsMessage(view: LogsView, place: 'inline' | 'file', pkg: Packaging): Message {
  const { cluster, lines, truncated, failure } = view;
  const scope = LISTING_CARD.scope(cluster, view.member);
  if (failure !== null) {
    const title = LOG_CARD.failed(scope);
    const error = formatReadFailure(cluster, 'log', failure, pkg);
    return message(title, 'warning', [heading(title), text(error.text), nextStepBlock(error.next)]);
  }
  const title = LOG_CARD.title(scope, lines.length, view.sinceMs);
  const [first] = lines;
  const body =
    first === undefined
      ? []
      : [place === 'inline' ? code(formatLog(lines)) : text(LOG_CARD.range(first.firstAt, lines.at(-1)?.at ?? 0))];
  return message(title, 'neutral', [
    heading(title),
    ...body,
    ...(truncated === null ? [] : [text(LOG_CARD.truncated[truncated])]),
    note(LOG_CARD.filtered(pkg)),
  ]);
}

export function logsData({ cluster, member, lines, truncated, failure }: LogsView, pkg: Packaging): LogsData {
  return {
    kind: 'logs',
    cluster,
    member,
    error: failure === null ? null : toReadErrorData(cluster, 'log', failure, pkg),
    truncated,
    lines: lines.map((line) => ({ ...line, at: isoTime(line.at), firstAt: isoTime(line.firstAt) })),
  };
}

export function formatLogData({ lines }: LogsData): string {
  return formatLog(lines.map((line) => ({ ...line, at: Date.parse(line.at), firstAt: Date.parse(line.firstAt) })));
}

/** Returns what a reader of the bare lines has to be told. */
export function listLogRemarks({ cluster, member, lines, truncated }: LogsData): readonly string[] {
  if (truncated !== null) return [LOG_CARD.truncated[truncated]];
  return lines.length === 0 ? [LOG_CARD.title(LISTING_CARD.scope(cluster, member), 0, null)] : [];
}

/** Formats the lines as text without control characters. A sequence that repeats gets a line that says how often. */
export function formatLog(lines: readonly FoldedLine[], maxLineLength: number = Infinity): string {
  const isSameSequence = (a: FoldedLine, b: FoldedLine | undefined): boolean =>
    a.count === b?.count && a.firstAt === b.firstAt;
  const formatted = lines.flatMap((line, index) => {
    const entry = shortenError(toVisibleLine(`${isoTime(line.at)} ${line.program}: ${line.text}`), maxLineLength);
    if (line.count === 1 || isSameSequence(line, lines[index - 1])) return [entry];
    let length = 1;
    while (isSameSequence(line, lines[index + length])) length += 1;
    return [LOG_CARD.repeats(length, line.count, line.firstAt), entry];
  });
  return formatted.map((line) => `${line}\n`).join('');
}
