/**
 * What a line of lxd.log or of the journal says once its frame is taken off: the innermost error, as it stands. Owns the forms of that
 * frame (logrus, log15, the command's own `Error: …`, systemd's prefix) and the phrases by which LXD wraps an error again and again.
 */
import { clipText } from './bytes.ts';

const JOURNAL_FRAME = /^\d{4}-\d{2}-\d{2}T\S+ \S+ [^:[\]]{1,80}\[\d{1,10}\]: /;

/** A value ends at the quote before the next key: LXD does not always escape quotes inside. */
const ERROR_VALUE = /\berr(?:or)?="([^\n]*?)"(?= [A-Za-z_]{1,40}=|\s*$)/;
const MESSAGE_VALUE = /\bmsg="([^\n]*?)"(?= [A-Za-z_]{1,40}=|\s*$)/;

/** Phrases around an error that say that something failed, and not why. */
const WRAPPING =
  /^(?:Error: |Failed (?:to start the daemon|starting daemon|to initiali[sz]e global database|initiali[sz]ing global database)(?:: |$)|[Ff]ailed (?:to open cluster database|opening cluster database|to ensure schema|ensuring schema)(?:: |$)|=> LXD failed to start$|Daemon stopped$)/;

/** With fewer words than these an error is no sentence: what stood before it stays. */
const WORDS_OF_A_SENTENCE = 4;

/** Null when the line only says that something failed. */
export function saidIn(line: string): string | null {
  const text = line.replace(JOURNAL_FRAME, '');
  const value = ERROR_VALUE.exec(text)?.[1] ?? MESSAGE_VALUE.exec(text)?.[1];
  let rest = (value ?? text).replaceAll('\\"', '"').replace(/\s+/g, ' ').trim();
  let before = '';
  for (;;) {
    const wrapping = WRAPPING.exec(rest)?.[0];
    if (wrapping === undefined) break;
    before = wrapping;
    rest = rest.slice(wrapping.length);
  }
  if (rest === '') return null;
  const isSentence = rest.split(' ').length >= WORDS_OF_A_SENTENCE || before === 'Error: ';
  return clipText(isSentence ? rest : before + rest);
}

const LEVEL = /\b(?:level=(?:error|fatal|panic)|lvl=(?:eror|crit))\b/;
const FRAMED = /\b(?:level|lvl)=[a-z]+ /;
const TROUBLE =
  /\b(?:fail(?:ed|ure|s)?|error|can(?:not|'t)|could not|unable|denied|missing|not found|no such|refused|invalid|abort(?:ed)?|fatal|unsupported|too many|expired|no space|read-only|not permitted|segmentation fault)\b/i;
/** Stack traces, the snap's own steps, and a request that failed inside a daemon that goes on. */
const CHATTER =
  /^\s|^goroutine |^created by |\.go:\d+|^[\w./*()-]+\(.*\)$|^=+> |^\+ |^http: panic serving|^- |^WARNING:/;

/** Whether a line that no pattern knows tells of trouble. */
export function tellsOfTrouble(line: string, source: 'lxd.log' | 'journal'): boolean {
  if (LEVEL.test(line)) return true;
  if (FRAMED.test(line) || source !== 'journal') return false;
  const frame = JOURNAL_FRAME.exec(line)?.[0] ?? '';
  const text = line.slice(frame.length);
  return frame.includes(' systemd[') ? false : !CHATTER.test(text) && TROUBLE.test(text);
}
