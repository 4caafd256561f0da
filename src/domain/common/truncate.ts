/**
 * Truncates unescaped text to at most `length` UTF-16 code units, including a trailing ellipsis. Never splits a
 * surrogate pair.
 */
export function truncate(text: string, length: number): string {
  if (text.length <= length) return text;
  return `${text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '')}…`.slice(0, length);
}

/** Maximum length of a line of member output, in characters. */
const MAX_TEXT_LENGTH = 500;

export function toSingleLine(text: string): string {
  // Remove control characters, which could break the line, color a terminal or hide text.
  const flat = text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, ' ').trim();
  return shortenError(flat, MAX_TEXT_LENGTH);
}

const COMMAND_ARGUMENTS = /(Failed (?:to run|running): [^\s:]{1,200}) .{1,2000}?(?=: (?:exit status \d|signal: ))/;
/** Logs escape the line breaks of a command's output, and an error that was shortened before has the symbol. */
const LINE_BREAK = /\\n|\n| ⏎ /;
const MIN_LENGTH_FOR_TWO_LINES = 120;

/**
 * Shortens an error and keeps its cause, which Go puts at the end. A failed command's arguments go first, and then the
 * middle. A program that prints several lines has the cause in the first or the last.
 */
export function shortenError(text: string, length: number): string {
  if (text.length <= length) return text;
  const bare = text.replace(COMMAND_ARGUMENTS, '$1 …');
  if (bare.length <= length) return bare;
  const [first = '', ...others] = bare.split(LINE_BREAK).filter((line) => /[^\s)"]/.test(line));
  const last = others.at(-1);
  if (last === undefined || length < MIN_LENGTH_FOR_TWO_LINES) return cutMiddle(first, length);
  const separator = others.length > 1 ? ' ⏎ … ⏎ ' : ' ⏎ ';
  const room = length - separator.length;
  const end = cutMiddle(last, Math.max(room - first.length, Math.floor(room / 3)));
  return cutMiddle(first, room - end.length) + separator + end;
}

/** Cuts between words where it can. */
function cutMiddle(text: string, length: number): string {
  if (text.length <= length) return text;
  const head = text.slice(0, Math.floor(length * 0.4)).replace(/ [^ ]*$/, '');
  const tail = text.slice(head.length + ' … '.length - length).replace(/^[^ ]* (?=.)/, '');
  return `${head} … ${tail}`.toWellFormed();
}
