/**
 * What stands before a command, and around it, when it is typed to a bot, copied from a card or quoted: `@lockstep: status`,
 * `` `/lxd status` ``, `> status`, `Next: /lxd status`. Pure.
 */
const BEFORE: readonly RegExp[] = [
  /^(?:@lockstep|<@!?[A-Za-z0-9]+(?:\|[^>]*)?>)(?=[\s:,;.!\u2013\u2014]|$)/i,
  /^([`*_]{0,3})[/\uff0f]?(?:lxd|lockstep)\1(?=[\s:,]|$)/i,
  /^next:(?=\s)/i,
  /^[>:,;.!\u2022]+/,
  /^[-*$\u2013\u2014](?=\s)/,
];
/** Marks of a chat, and quotation marks, around the whole line. */
const AROUND: readonly RegExp[] = [
  /^(`{1,3}|\*{1,3}|_{1,3}|~{1,2})([^`*_~][\s\S]*)\1$/,
  /^(["\u201c\u201d\u201e\u00ab])([\s\S]+)["\u201c\u201d\u00bb]$/,
  /^(['\u2018\u201a])([\s\S]+)['\u2018\u2019]$/,
];
/** Blanks, and the invisible characters that come along from web pages and phones. */
const NOTHING = /[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069]/;

export function commandPart(line: string): string {
  let text = trimmed(line);
  for (let before = ''; before !== text; ) {
    before = text;
    for (const pattern of AROUND) text = trimmed(unwrapped(text, pattern));
    for (const pattern of BEFORE) text = trimmed(text.replace(pattern, ''));
  }
  return text;
}

/** Marks that stand inside as well are not around the whole. */
function unwrapped(text: string, around: RegExp): string {
  const [, mark = '', inner] = around.exec(text) ?? [];
  return inner === undefined || inner.includes(mark.charAt(0)) ? text : inner;
}

function trimmed(text: string): string {
  let [from, to] = [0, text.length];
  while (from < to && NOTHING.test(text.charAt(from))) from += 1;
  while (to > from && NOTHING.test(text.charAt(to - 1))) to -= 1;
  return text.slice(from, to);
}
