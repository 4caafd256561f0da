/**
 * Counts the lines that a card occupies on a phone, from its first line to its buttons, and looks up its line budget.
 */
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import { countPhoneLines, MAX_CARD_LINES } from '../../../src/chat/budget.ts';
import type { Block, Inline, Message } from '../../../src/chat/message.ts';
import { gridLines, listItem, singleGridLines, toChatTable } from '../../../src/chat/table.ts';
import { clockTime } from '../../../src/text/time.ts';
import { findDisplayName } from './people.ts';
import type { CardSample } from './card-sample.ts';

/** Number of characters that fit in a code block on a phone without wrapping. */
const GRID_WIDTH = 36;

/** A header, and one row each for the members that are done, the current one, and those that wait. */
const PROGRESS_TABLE_LINES = 4;

/** The plan of a host update also has the notable packages, what was left out, the expected reboots and the site checks. */
const HOST_UPDATE_LINES = 7;

/** A plan that evacuates hosts gives its duration, and says that the approval covers instances that start later. */
const HOST_PLAN_LINES = 2;

const PROBLEM_LINES = 6;
const NEXT_STEP_LINES = 2;

const LINE_BUDGETS: Readonly<Record<string, number>> = {
  statusMessage: MAX_CARD_LINES.status,
  incidentMessage: MAX_CARD_LINES.incident,
  planMessage: MAX_CARD_LINES.plan,
  runMessage: MAX_CARD_LINES.run,
  refusalMessage: MAX_CARD_LINES.refusal,
  doctorMessage: MAX_CARD_LINES.doctor,
};

/** Returns null for messages that have no line budget, such as lists, files and explanations. */
export function getLineBudget({ id, views, rendered }: Pick<CardSample, 'id' | 'views' | 'rendered'>): number | null {
  if (/^(?:updates|procedure-update-hosts)-(?:.*-)?plan$/.test(id ?? ''))
    return MAX_CARD_LINES.plan + HOST_PLAN_LINES + HOST_UPDATE_LINES;
  if (/^(?:procedure-)?(?:reboot|evacuate)-plan$/.test(id ?? '')) return MAX_CARD_LINES.plan + HOST_PLAN_LINES;
  if (/^updates-.*paused$/.test(id ?? '')) return MAX_CARD_LINES.plan + PROGRESS_TABLE_LINES;
  // These say in full what a run has changed or what must follow it, which can take as long as its plan.
  if (/^(?:procedure|updates)-.*(?:paused|succeeded)$/.test(id ?? '')) return MAX_CARD_LINES.plan;
  // An incident card with an Approve button is the whole approval card, below the problem and its impact.
  const asksForApproval = rendered.message.actions.some(({ command }) => command?.startsWith('approve '));
  if (views[0] === 'incidentMessage' && asksForApproval) return MAX_CARD_LINES.plan + PROBLEM_LINES;
  const budget = LINE_BUDGETS[views[0] ?? ''] ?? null;
  const hasNextStep = views[0] === 'incidentMessage' && JSON.stringify(rendered.message.blocks).includes('Now:');
  if (hasNextStep) return budget + NEXT_STEP_LINES;
  // The progress table of a rolling reboot comes on top of the run card's budget.
  const hasProgressTable = views[0] === 'runMessage' && rendered.message.blocks.some(({ kind }) => kind === 'table');
  return hasProgressTable ? budget + PROGRESS_TABLE_LINES : budget;
}

export function countCardLines({ blocks, summary }: Message): number {
  if (blocks.length === 0) return countPhoneLines(`🟢 ${summary}`);
  return blocks.reduce((sum, block, index) => sum + countBlockLines(block, index === 0), 0);
}

function countBlockLines(block: Block, isFirst: boolean): number {
  switch (block.kind) {
    case 'heading':
      return countPhoneLines(isFirst ? `🟢 ${block.text}` : block.text);
    case 'text':
    case 'note':
      return countPhoneLines(block.parts.map(toPlainText).join(''));
    // The budget limits text, so a label counts as part of its value even where it is shown above it.
    case 'fields':
      return block.fields.reduce(
        (sum, { label, value }) => sum + countPhoneLines(`${label} ${value.map(toPlainText).join('')}`),
        0,
      );
    case 'table':
      return countTableLines(block);
    case 'code':
      return block.text.split('\n').length;
    case 'divider':
    case 'image':
      return 1;
    default:
      return assertNever(block);
  }
}

function countTableLines(block: Extract<Block, { kind: 'table' }>): number {
  const { columns, rows } = toChatTable(block, (cell) => cell);
  const grid = (block.chatColumns === undefined ? gridLines : singleGridLines)(columns, rows, GRID_WIDTH);
  if (grid !== null) return grid.length;
  const lines = rows.map((row) => listItem(columns, row)).map(({ head, rest }) => countPhoneLines(`${head} ${rest}`));
  return lines.reduce((sum, each) => sum + each, columns.some((name) => name !== '') ? 1 : 0);
}

function toPlainText(part: Inline): string {
  if (part.kind === 'time') return clockTime(part.at, part.now);
  if (part.kind === 'user') return `@${findDisplayName(part.principal.split(':').at(-1) ?? '') ?? part.name}`;
  return part.text;
}
