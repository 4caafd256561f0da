/**
 * Rewrites the commands that a card suggests, which are written for chat, for a user at a shell. `/lxd explain prod`
 * becomes `lockstep explain prod` with the paths and name that the user passed. While no service is running, a command that
 * needs one, such as `recover`, comes with the command that opens the console.
 */
import { mono, text } from '../../chat/build.ts';
import type { Block, Inline, Message } from '../../chat/message.ts';
import { formatConsoleRoute } from '../../messages/cli/arguments.ts';
import { isCliCommandName, needsService, toShellName } from '../../messages/cli/manual.ts';
import { SHELL_HINTS } from '../../messages/cli/query.ts';
import { formatCliCommand } from './installation.ts';
import type { PathOptions } from './options.ts';

/** Includes the values of `--config` and `--data`, which a suggested command must repeat. */
export interface HintPaths extends PathOptions {
  /** The configuration in use. The console needs it even if it is the default, or it would start the simulator. */
  readonly clustersPath: string;
  readonly hasService?: boolean;
  /** The value for `--as` in a simulation. */
  readonly as?: string | undefined;
}

const CHAT_PREFIX = '/lxd ';
/** Matches the start of a command inside a sentence. Some texts, such as those of a stored plan, have no structure. */
const COMMAND_IN_SENTENCE = /(?<=[ (])\/lxd ([a-z-]+)/g;

export function quoteForShell(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Formats `--config` and `--data` for a shell, omitting those that are undefined. */
function formatPathOptions({ config, data }: PathOptions): readonly string[] {
  return [
    ...(config === undefined ? [] : [`--config ${quoteForShell(config)}`]),
    ...(data === undefined ? [] : [`--data ${quoteForShell(data)}`]),
  ];
}

/** Formats a command of this installation, followed by the paths that are given. */
export function formatCommandWithPaths(line: string, paths: PathOptions): string {
  return formatCliCommand([line, ...formatPathOptions(paths)].join(' '));
}

/** Formats a command with the arguments that it was given, to run it again. */
export function formatCommandLine(name: string, args: readonly string[]): string {
  return formatCliCommand([name, ...args.map(quoteForShell)].join(' '));
}

function formatNameOption(command: string, { as }: HintPaths): readonly string[] {
  return as !== undefined && needsService(command) ? [`--as ${quoteForShell(as)}`] : [];
}

export function formatConsoleCommand({ config, data, as, clustersPath }: HintPaths): string {
  const options = formatPathOptions({ config: config ?? clustersPath, data });
  return formatCliCommand(
    ['console', ...options, ...(as === undefined ? [] : [`--as ${quoteForShell(as)}`])].join(' '),
  );
}

function isShellCommand(line: string, { hasService }: HintPaths): boolean {
  const [name = ''] = line.split(' ');
  return hasService === true || isCliCommandName(toShellName(name));
}

/** Formats a chat command, given without its prefix, as an instruction that works in a shell. */
export function formatShellHint(line: string, paths: HintPaths): string {
  if (!isShellCommand(line, paths)) return formatConsoleRoute(formatConsoleCommand(paths), line);
  const [name = '', ...words] = line.split(' ');
  // A line can end with an option whose value the user must add.
  const at = /^--(?:break-glass|confirm-dead)$/.test(words.at(-1) ?? '') ? words.length - 1 : words.length;
  const options = [...formatPathOptions(paths), ...formatNameOption(name, paths)];
  return formatCliCommand([toShellName(name), ...words.toSpliced(at, 0, ...options)].join(' '));
}

/** Returns the card with its commands rewritten, and with a `Next:` line in place of its buttons. */
export function toShellMessage(message: Message, paths: HintPaths): Message {
  const blocks = message.blocks.map((block) => mapInlines(block, (part) => rewriteInline(part, paths)));
  const buttons = message.actions.flatMap(({ command }) => command ?? []);
  const inConsole = buttons.filter((line) => !isShellCommand(line, paths));
  // The first button is the card's next step. If that needs the console, a shell command must not take its place.
  const inShell = buttons[0] === inConsole[0] ? [] : buttons.filter((line) => isShellCommand(line, paths));
  const needsConsole = !listSuggestedCommands(message).every((line) => isShellCommand(line, paths));
  const next = [
    ...inShell.map((line) => [mono(formatShellHint(line, paths))]),
    ...inConsole.map((line) => SHELL_HINTS.viaConsole(mono(formatConsoleCommand(paths)), mono(line))),
  ];
  const footer = [
    ...next.map((parts, index) => text(index === 0 ? SHELL_HINTS.next() : SHELL_HINTS.alternative(), ...parts)),
    ...(needsConsole && inConsole.length === 0
      ? [text(SHELL_HINTS.openConsole(), mono(formatConsoleCommand(paths)))]
      : []),
  ];
  return { ...message, blocks: [...blocks, ...footer], actions: [] };
}

/**
 * Rewrites the `next` field of a card's JSON data. That field is plain text that ends with a command, so only the
 * commands that the card holds as structured values are recognized.
 */
export function toShellNext(next: string, message: Message, paths: HintPaths): string {
  for (const line of listSuggestedCommands(message)) {
    const suffix = [CHAT_PREFIX + line, line].find((each) => next === each || next.endsWith(` ${each}`));
    if (suffix !== undefined)
      return rewriteSentence(next.slice(0, -suffix.length), paths) + formatShellHint(line, paths);
  }
  return rewriteSentence(next, paths);
}

function listSuggestedCommands({ blocks }: Message): readonly string[] {
  return blocks.flatMap(listInlines).flatMap((part) => {
    if (part.kind === 'plain') return [...part.text.matchAll(COMMAND_IN_SENTENCE)].map(([, name = '']) => name);
    return part.kind === 'mono' && part.text.startsWith(CHAT_PREFIX) ? [part.text.slice(CHAT_PREFIX.length)] : [];
  });
}

function rewriteInline(part: Inline, paths: HintPaths): readonly Inline[] {
  if (part.kind === 'plain') return [{ ...part, text: rewriteSentence(part.text, paths) }];
  if (part.kind !== 'mono' || !part.text.startsWith(CHAT_PREFIX)) return [part];
  const line = part.text.slice(CHAT_PREFIX.length);
  if (isShellCommand(line, paths)) return [mono(formatShellHint(line, paths))];
  return [mono(line), { kind: 'plain', text: ` ${SHELL_HINTS.inConsole()}` }];
}

/** The end of a command in a sentence is unknown, so the path options go before the command's name. */
function rewriteSentence(sentence: string, paths: HintPaths): string {
  return sentence.replaceAll(COMMAND_IN_SENTENCE, (_match, name: string) =>
    isShellCommand(name, paths)
      ? formatCliCommand([...formatPathOptions(paths), toShellName(name), ...formatNameOption(name, paths)].join(' '))
      : `${SHELL_HINTS.inConsole()} ${name}`,
  );
}

function listInlines(block: Block): readonly Inline[] {
  if (block.kind === 'fields') return block.fields.flatMap(({ value }) => value);
  return block.kind === 'text' || block.kind === 'note' ? block.parts : [];
}

/** Code blocks and tables hold output from members and recorded text, and are left as they are. */
function mapInlines(block: Block, map: (part: Inline) => readonly Inline[]): Block {
  if (block.kind === 'fields') {
    return { ...block, fields: block.fields.map((field) => ({ ...field, value: field.value.flatMap(map) })) };
  }
  return block.kind === 'text' || block.kind === 'note' ? { ...block, parts: block.parts.flatMap(map) } : block;
}
