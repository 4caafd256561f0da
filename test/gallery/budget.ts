/** How many lines a card takes on a phone, from the first line to the buttons, and how many it may take. */
import { assertNever } from '../../src/domain/common/assert-never.ts';
import { countPhoneLines, MAX_CARD_LINES } from '../../src/chat/budget.ts';
import type { Block, Inline, Message } from '../../src/chat/message.ts';
import { gridLines, listItem } from '../../src/chat/table.ts';
import { shortTime } from '../../src/messages/cards/values.ts';
import { nameOf } from './people.ts';
import type { Picture } from './picture.ts';

/** Characters that a code block takes there without breaking its lines. */
const GRID_WIDTH = 36;

const BUDGET_OF: Readonly<Record<string, number>> = {
  statusMessage: MAX_CARD_LINES.status,
  incidentMessage: MAX_CARD_LINES.incident,
  planMessage: MAX_CARD_LINES.plan,
  runMessage: MAX_CARD_LINES.run,
  milestoneMessage: MAX_CARD_LINES.milestone,
  refusalMessage: MAX_CARD_LINES.refusal,
  doctorMessage: MAX_CARD_LINES.doctor,
};

/** Null for what is read at length: lists, files, explanations. */
export function budgetOf({ views }: Pick<Picture, 'views'>): number | null {
  return BUDGET_OF[views[0] ?? ''] ?? null;
}

export function phoneLines({ blocks, summary }: Message): number {
  if (blocks.length === 0) return countPhoneLines(`🟢 ${summary}`);
  return blocks.reduce((sum, block, index) => sum + linesOfBlock(block, index === 0), 0);
}

function linesOfBlock(block: Block, isFirst: boolean): number {
  switch (block.kind) {
    case 'heading':
      return countPhoneLines(isFirst ? `🟢 ${block.text}` : block.text);
    case 'text':
    case 'note':
      return countPhoneLines(block.parts.map(wordsOf).join(''));
    case 'fields':
      return block.fields.reduce(
        (sum, { label, value }) => sum + countPhoneLines(`${label} ${value.map(wordsOf).join('')}`),
        0,
      );
    case 'table':
      return tableLines(block.columns, block.rows);
    case 'code':
      return block.text.split('\n').length;
    case 'divider':
    case 'image':
      return 1;
    default:
      return assertNever(block);
  }
}

function tableLines(columns: readonly string[], rows: readonly (readonly string[])[]): number {
  const grid = gridLines(columns, rows, GRID_WIDTH);
  if (grid !== null) return grid.length;
  const lines = rows.map((row) => listItem(columns, row)).map(({ head, rest }) => countPhoneLines(`${head} ${rest}`));
  return lines.reduce((sum, each) => sum + each, columns.some((name) => name !== '') ? 1 : 0);
}

function wordsOf(part: Inline): string {
  if (part.kind === 'time') return shortTime(part.at);
  if (part.kind === 'user') return `@${nameOf(part.principal.split(':').at(-1) ?? '') ?? part.name}`;
  return part.text;
}
