/**
 * Extracts the innermost error message, verbatim, from a line of lxd.log or the journal. This file knows the line
 * formats (logrus, log15, the command's own `Error: …`, systemd's prefix) and the phrases in which LXD repeatedly wraps
 * an error.
 */
import { clipText } from './bytes.ts';

const JOURNAL_PREFIX = /^\d{4}-\d{2}-\d{2}T\S+ \S+ [^:[\]]{1,80}\[\d{1,10}\]: /;

/**
 * Matches the `err="…"` field of a log line. The value ends at the quote before the next key, because LXD does not
 * always escape quotes inside a value.
 */
const ERROR_VALUE = /\berr(?:or)?="([^\n]*?)"(?= [A-Za-z_]{1,40}=|\s*$)/;
const MESSAGE_VALUE = /\bmsg="([^\n]*?)"(?= [A-Za-z_]{1,40}=|\s*$)/;

/** Prefixes that LXD wraps around an error. They say that something failed, but not why. */
const ERROR_WRAPPER =
  /^(?:Error: |Failed (?:to start the daemon|starting daemon|to initiali[sz]e global database|initiali[sz]ing global database)(?:: |$)|[Ff]ailed (?:to open cluster database|opening cluster database|to ensure schema|ensuring schema)(?:: |$)|=> LXD failed to start$|Daemon stopped$)/;

/**
 * An error with fewer words than this is unclear on its own, so the innermost "Failed to …" prefix around it is kept.
 */
const MIN_SENTENCE_WORDS = 4;

/** Returns the innermost error message of a log line, or null if the line only says that something failed. */
export function extractLogMessage(line: string): string | null {
  const text = line.replace(JOURNAL_PREFIX, '');
  const value = ERROR_VALUE.exec(text)?.[1] ?? MESSAGE_VALUE.exec(text)?.[1];
  let rest = (value ?? text).replaceAll('\\"', '"').replace(/\s+/g, ' ').trim();
  let lastWrapper = '';
  for (;;) {
    const wrapper = ERROR_WRAPPER.exec(rest)?.[0];
    if (wrapper === undefined) break;
    lastWrapper = wrapper;
    rest = rest.slice(wrapper.length);
  }
  if (rest === '') return null;
  const isSentence = rest.split(' ').length >= MIN_SENTENCE_WORDS || lastWrapper === 'Error: ';
  return clipText(isSentence ? rest : lastWrapper + rest);
}

const ERROR_LEVEL = /\b(?:level=(?:error|fatal|panic)|lvl=(?:eror|crit))\b/;
const ANY_LEVEL = /\b(?:level|lvl)=[a-z]+ /;
const ERROR_KEYWORDS =
  /\b(?:fail(?:ed|ure|s)?|error|can(?:not|'t)|could not|unable|denied|missing|not found|no such|refused|invalid|abort(?:ed)?|fatal|unsupported|too many|expired|no space|read-only|not permitted|segmentation fault)\b/i;
/**
 * Lines to ignore: stack traces, progress output of the snap's scripts, a failed request that the daemon survives, and
 * notices such as the one that LXCFS prints at every start.
 */
const NOISE =
  /^\s|^goroutine |^created by |\.go:\d+|^[\w./*()-]+\(.*\)$|^=+> |^\+ |^http: panic serving|^- |^WARNING:|^Ignoring /;

/** Returns whether a log line that matches no known pattern looks like an error. */
export function looksLikeError(line: string, source: 'lxd.log' | 'journal'): boolean {
  if (ERROR_LEVEL.test(line)) return true;
  if (ANY_LEVEL.test(line) || source !== 'journal') return false;
  const prefix = JOURNAL_PREFIX.exec(line)?.[0] ?? '';
  const text = line.slice(prefix.length);
  return prefix.includes(' systemd[') ? false : !NOISE.test(text) && ERROR_KEYWORDS.test(text);
}

/**
 * Returns the first function outside Go's own libraries in the stack trace with which these journal lines begin. Only
 * the first goroutine has crashed. The others are merely listed.
 */
export function findStackFrame(lines: readonly string[]): string | null {
  const end = lines.findIndex((line) => line.includes(' systemd['));
  const texts = lines.slice(0, end < 0 ? undefined : end).map((line) => line.slice(0, 500).replace(JOURNAL_PREFIX, ''));
  const [, stack = ''] = texts.join('\n').split(/^goroutine \d/m);
  const name = /^((?:main|[\w-]+\.\S+\/[^\s/.]+)\.\S+)\([^()\n]*\)$/m.exec(stack)?.[1];
  return name === undefined ? null : clipText(name.slice(name.lastIndexOf('/') + 1));
}

/** Returns a structured line's message followed by its error, or null if it reports no problem of the daemon. */
export function extractProblem(line: string): string | null {
  const [message, error] = [MESSAGE_VALUE.exec(line)?.[1], ERROR_VALUE.exec(line)?.[1]];
  // A warning without an error is a notice, and one about an instance is repeated by every client that lists it.
  const isWarning = error !== undefined && /\b(?:level=warning|lvl=warn) /.test(line) && !/ instance=/.test(line);
  if (message === undefined || !(isWarning || ERROR_LEVEL.test(line) || /timed out/.test(message))) return null;
  return (error === undefined ? message : `${message}: ${error}`).replaceAll('\\"', '"');
}
