/**
 * Lays out a message as terminal lines. All text is escaped, and colors come from the `Style`. A message without blocks
 * is rendered as its summary, and buttons are rendered as numbered choices.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Block, Inline, Message } from '../../chat/message.ts';
import { toVisibleLine, toVisibleLines } from '../../chat/visible.ts';
import { SEVERITY_SYMBOLS } from '../../messages/cards/values.ts';
import { clockTime } from '../../text/time.ts';
import { padTo, displayWidth } from '../../chat/columns.ts';
import { keepTogether, wrap, wrapProse } from './word-wrap.ts';
import { PLAIN, type Style } from './style.ts';
import { renderTable } from './table.ts';

export interface Layout {
  readonly width: number;
  readonly style: Style;
}

const INDENT = '  ';
/** Matches a heading that already starts with a severity icon and therefore needs no bullet. */
const HEADING_WITH_ICON = new RegExp(`^([${Object.values(SEVERITY_SYMBOLS).join('')}]) (.+)$`, 's');
/** A foldable code block of more than `FOLD_ABOVE` lines is shortened to `FOLD_TO` lines. */
const FOLD_ABOVE = 6;
const FOLD_TO = 1;

/** Renders a top-level card after a blank line, or a thread reply with a vertical rule on its left. */
export function renderCard(message: Message, thread: string | null, layout: Layout): string {
  if (thread === null) return `\n${renderMessage(message, layout).join('\n')}`;
  const addRule = (line: string): string => `${layout.style.faint('┊')} ${line}`.trimEnd();
  return renderMessage(message, { ...layout, width: layout.width - 2 }, addRule).join('\n');
}

/** `decorate` is applied to every line except those that the user copies, which start in the first column. */
export function renderMessage(
  message: Message,
  layout: Layout,
  decorate: (line: string) => string = (line) => line,
): readonly string[] {
  const inner = { ...layout, width: Math.max(20, layout.width - INDENT.length) };
  if (message.blocks.length === 0) return wrapProse(toVisibleLine(message.summary), layout.width).map(decorate);
  const lines = message.blocks.flatMap((block, index) => {
    if (index === 0 && block.kind === 'heading') return renderHeading(message, block.text, layout).map(decorate);
    const indented = [...(needsSpace(block, message.blocks[index - 1]) ? [''] : []), ...renderBlock(block, inner)];
    const verbatim = block.kind === 'code' && block.isVerbatim === true ? toVisibleLines(block.text.trimEnd()) : [];
    return [...indented.map((line) => decorate(line === '' ? '' : INDENT + line)), ...verbatim.map(layout.style.mono)];
  });
  return [...lines, ...renderButtons(message, layout).map(decorate)];
}

function renderHeading(message: Message, text: string, { width, style }: Layout): readonly string[] {
  const [, sign = '●', words = text] = HEADING_WITH_ICON.exec(text) ?? [];
  return wrap(toVisibleLine(words), width - INDENT.length).map((line, index) =>
    style.toned(message.tone, `${index === 0 ? `${sign} ` : INDENT}${line}`),
  );
}

function needsSpace(block: Block, before: Block | undefined): boolean {
  if (before === undefined) return false;
  if (block.kind === 'table' || block.kind === 'code' || block.kind === 'heading') return true;
  return before.kind === 'table' || before.kind === 'code' || before.kind === 'fields';
}

function renderBlock(block: Block, layout: Layout): readonly string[] {
  const { style, width } = layout;
  switch (block.kind) {
    case 'heading':
      return wrap(toVisibleLine(block.text), width).map((line) => style.strong(line));
    case 'text':
      return renderInline(block.parts, layout);
    case 'note':
      return renderInline(block.parts, { width, style: PLAIN }).map((line) => style.faint(line));
    case 'fields':
      return renderFields(block.fields, layout);
    case 'table':
      return renderTableBlock(block, layout);
    case 'code':
      return renderCode(block, layout);
    case 'divider':
      return [style.faint('─'.repeat(Math.min(width, 40)))];
    case 'image':
      return wrap(`[${toVisibleLine(block.alt)}: ${toVisibleLine(block.file)}]`, width);
    default:
      return assertNever(block);
  }
}

/**
 * Renders a paragraph of inline text elements. Text that fits on one line is fully styled. In wrapped text only
 * commands are styled, and they are kept on one line so that they can be copied.
 */
function renderInline(parts: readonly Inline[], layout: Layout): readonly string[] {
  const { width, style } = layout;
  if (displayWidth(parts.map(toPlainText).join('')) <= width)
    return [parts.map((part) => toStyledText(part, style)).join('')];
  const commands = parts.flatMap((part) => (part.kind === 'mono' ? [toPlainText(part)] : []));
  const joined = parts
    .map((part) => (part.kind === 'mono' ? keepTogether(toPlainText(part)) : toPlainText(part)))
    .join('');
  return wrapProse(joined, width).map((line) =>
    commands.reduce((styled, command) => styled.replace(command, () => style.mono(command)), line),
  );
}

function toPlainText(part: Inline): string {
  switch (part.kind) {
    case 'plain':
    case 'strong':
    case 'mono':
      return toVisibleLine(part.text);
    case 'time':
      return clockTime(part.at, part.now);
    case 'user':
      return toVisibleLine(part.name.replace(/^console:/, ''));
    case 'link':
      return `${toVisibleLine(part.text)} (${toVisibleLine(part.url)})`;
    default:
      return assertNever(part);
  }
}

function toStyledText(part: Inline, style: Style): string {
  if (part.kind === 'strong') return style.strong(toPlainText(part));
  if (part.kind === 'mono') return style.mono(toPlainText(part));
  return toPlainText(part);
}

function renderFields(
  fields: readonly { readonly label: string; readonly value: readonly Inline[] }[],
  { width, style }: Layout,
): readonly string[] {
  const labels = fields.map(({ label }) => toVisibleLine(label));
  const labelWidth = Math.max(0, ...labels.map(displayWidth));
  return fields.flatMap(({ value }, index) => {
    const lines = renderInline(value, { width: Math.max(20, width - labelWidth - 2), style });
    return lines.map((line, at) => {
      const label = padTo(at === 0 ? (labels[index] ?? '') : '', labelWidth);
      return `${style.faint(label)}  ${line}`;
    });
  });
}

function renderTableBlock(block: Extract<Block, { kind: 'table' }>, { width, style }: Layout): readonly string[] {
  const hasHead = block.columns.some((column) => column !== '');
  const rows = block.rows.map((row) => row.map(toVisibleLine));
  const lines = renderTable(block.columns.map(toVisibleLine), rows, width);
  return lines.map((line, index) => (index === 0 && hasHead ? style.faint(line) : line));
}

function renderCode(block: Extract<Block, { kind: 'code' }>, { width, style }: Layout): readonly string[] {
  const title = block.title === null ? [] : wrap(toVisibleLine(block.title), width).map((line) => style.faint(line));
  if (block.isVerbatim === true) return title;
  const lines = toVisibleLines(block.text.replace(/\n+$/, '')).flatMap((line) =>
    displayWidth(line) <= width - 2 ? [line] : wrap(line, width - 2),
  );
  const shown = block.fold === true && lines.length > FOLD_ABOVE ? lines.slice(0, FOLD_TO) : lines;
  const more = lines.length - shown.length;
  const rest = more > 0 ? [style.faint(`┊ … ${more} more lines`)] : [];
  return [...title, ...shown.map((line) => `${style.faint('│')} ${line}`), ...rest];
}

function renderButtons(message: Message, { style, width }: Layout): readonly string[] {
  if (message.actions.length === 0) return [];
  const buttons = message.actions.map(
    (action, index) => `[${index + 1}${action.ask === undefined ? '' : ' "text"'}] ${toVisibleLine(action.label)}`,
  );
  const together = buttons.join('   ');
  const lines = displayWidth(together) <= width - INDENT.length ? [together] : buttons;
  return ['', ...lines.map((line) => INDENT + style.strong(line))];
}
