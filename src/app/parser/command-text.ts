/**
 * Strips the prefixes and markup that surround a command when it is addressed to the bot, copied from a card or quoted:
 * `@lockstep: status`, `` `/lxd status` ``, `> status`, `Next: /lxd status`.
 */
const PREFIXES: readonly RegExp[] = [
  /^(?:@lockstep|<@!?[A-Za-z0-9]+(?:\|[^>]*)?>)(?=[\s:,;.!\u2013\u2014]|$)/i,
  /^([`*_]{0,3})[/\uff0f]?(?:lxd(?:-ops)?|lockstep)\1(?=[\s:,]|$)/i,
  /^next:(?=\s)/i,
  /^[>:,;.!\u2022]+/,
  /^[-*$\u2013\u2014](?=\s)/,
];
/** Chat markup or quotation marks that enclose the whole line. */
const WRAPPERS: readonly RegExp[] = [
  /^(`{1,3}|\*{1,3}|_{1,3}|~{1,2})([^`*_~][\s\S]*)\1$/,
  /^(["\u201c\u201d\u201e\u00ab])([\s\S]+)["\u201c\u201d\u00bb]$/,
  /^(['\u2018\u201a])([\s\S]+)['\u2018\u2019]$/,
];
/** Whitespace, and the invisible characters that come with text pasted from web pages and phones. */
const BLANK = /[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069]/;

export function extractCommandText(line: string): string {
  let text = trimBlanks(line);
  for (let previous = ''; previous !== text; ) {
    previous = text;
    for (const pattern of WRAPPERS) text = trimBlanks(unwrap(text, pattern));
    for (const pattern of PREFIXES) text = trimBlanks(text.replace(pattern, ''));
  }
  return text;
}

/** Removes enclosing delimiters, unless the delimiter also occurs inside the text. */
function unwrap(text: string, wrapper: RegExp): string {
  const [, mark = '', inner] = wrapper.exec(text) ?? [];
  return inner === undefined || inner.includes(mark.charAt(0)) ? text : inner;
}

function trimBlanks(text: string): string {
  let [from, to] = [0, text.length];
  while (from < to && BLANK.test(text.charAt(from))) from += 1;
  while (to > from && BLANK.test(text.charAt(to - 1))) to -= 1;
  return text.slice(from, to);
}
