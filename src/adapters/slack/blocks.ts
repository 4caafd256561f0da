/**
 * Blocks of the neutral model → parts in Slack's `mrkdwn`, every text escaped. Pure. Remote output stands in fences alone. A picture
 * is a file of its own below the message: here stands its name.
 */
import type { Block, Inline } from '../../chat/message.ts';
import { visibleLine } from '../../chat/visible.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { cut } from '../chat-common/cut.ts';
import type { Part } from './clamp.ts';
import { boldText, escapeText, fenceLines, guardLine, linkTarget, monoText } from './escape.ts';
import { TABLE_COLUMNS } from './limits.ts';
import { gridLines, listItem } from '../../chat/table.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

const PERSON = /^slack:([UW][A-Z0-9]{1,20})$/;
const GROUP = /^slack:group:(S[A-Z0-9]{1,20})$/;
const LONGEST_TITLE = 200;
/** A folded block of more lines is one line of small print: its beginning alone says nothing. */
const FOLD_ABOVE = 6;

export interface BlockParts {
  readonly parts: readonly Part[];
  /** What folding hid, in words. */
  readonly folded: readonly string[];
}

export function renderBlock(block: Block): BlockParts {
  switch (block.kind) {
    case 'heading':
      return shown('text', boldText(block.text));
    case 'text':
      return shown('text', inlineLine(block.parts));
    case 'note':
      return shown('note', inlineLine(block.parts));
    case 'divider':
      return { parts: [{ kind: 'divider' }], folded: [] };
    case 'fields':
      return renderFields(block.fields);
    case 'table':
      return renderTable(block);
    case 'code':
      return renderCode(block);
    case 'image':
      return shown('note', SLACK_DELIVERY.pictureInThread(escapeText(block.alt), monoText(block.file)));
    default:
      return assertNever(block);
  }
}

/** A part without text would be refused. */
function shown(kind: 'text' | 'note', text: string): BlockParts {
  return { parts: text.trim() === '' ? [] : [{ kind, text }], folded: [] };
}

function inlineLine(parts: readonly Inline[]): string {
  return guardLine(parts.map(inlinePart).join(''));
}

function inlinePart(part: Inline): string {
  switch (part.kind) {
    case 'plain':
      return escapeText(part.text);
    case 'strong':
      return boldText(part.text);
    case 'mono':
      return monoText(part.text);
    case 'time':
      // One clock on a card: Slack's own dates are in each reader's zone, beside logs in UTC.
      return shortTime(part.at);
    case 'user': {
      const id = PERSON.exec(part.principal)?.[1];
      if (id !== undefined) return `<@${id}>`;
      // https://docs.slack.dev/messaging/formatting-message-text#mentioning-groups
      const group = GROUP.exec(part.principal)?.[1];
      return group === undefined ? escapeText(part.name) : `<!subteam^${group}>`;
    }
    case 'link': {
      const url = linkTarget(part.url);
      const words = escapeText(part.text).replaceAll('|', '¦');
      return url === null ? `${words} (${escapeText(part.url)})` : `<${url}|${words === '' ? url : words}>`;
    }
    default:
      return assertNever(part);
  }
}

/** A line each: two columns are two lines on a phone. */
function renderFields(fields: Extract<Block, { kind: 'fields' }>['fields']): BlockParts {
  const lines = fields.map(({ label, value }) => `${boldText(label)}  ${inlineLine(value)}`.trim());
  return shown('text', lines.filter((line) => line !== '').join('\n'));
}

/** Too wide for columns it is a list: a phone breaks the lines of a fence wherever they end. */
function renderTable(block: Extract<Block, { kind: 'table' }>): BlockParts {
  const columns = block.columns.map(visibleLine);
  const rows = block.rows.map((row) => row.map(visibleLine));
  if (rows.length === 0) return { parts: [], folded: [] };
  const grid = gridLines(columns, rows, TABLE_COLUMNS);
  const bare = grid === null;
  const lines =
    grid?.flatMap((line) => fenceLines(line)) ??
    [namesLine(columns), ...rows.map((row) => itemLine(columns, row))].filter((line) => line !== '');
  return { parts: [{ kind: 'fenced', title: '', lines, name: 'the table', bare }], folded: [] };
}

/** What the cells of each line are. */
function namesLine(columns: readonly string[]): string {
  return guardLine(escapeText(columns.filter((name) => name.trim() !== '').join(' · ')));
}

function itemLine(columns: readonly string[], row: readonly string[]): string {
  const { head, rest } = listItem(columns, row);
  return guardLine(`${boldText(head)}  ${escapeText(rest)}`.trim());
}

function renderCode(block: Extract<Block, { kind: 'code' }>): BlockParts {
  const lines = fenceLines(block.text.replace(/\n+$/, ''));
  const title = block.title === null ? '' : guardLine(escapeText(cut(block.title, LONGEST_TITLE)));
  const name = title === '' ? 'the output' : `“${title.replace(/:$/, '')}”`;
  if (block.fold === true && lines.length > FOLD_ABOVE) {
    const small = `${title === '' ? escapeText(name) : title} ${lines.length} lines, folded`;
    return { parts: [{ kind: 'note', text: small }], folded: [`${lines.length} lines of ${name}`] };
  }
  return { parts: [{ kind: 'fenced', title, lines, name, bare: false }], folded: [] };
}
