/**
 * How many commands one person gets in a chat: so many a minute, then one line that says when the next one counts, then silence until
 * then. Whatever decides over a run always gets through, and the console has no limit.
 */
import type { Problem } from '../../domain/common/problem.ts';
import type { Clock } from '../../ports/system.ts';
import { tooManyCommands } from '../../messages/answers/door.ts';
import type { Call } from '../context/command-context.ts';
import { suggest } from '../parser/suggest.ts';

const MOST = 10;
const WINDOW_MS = 60_000;
/** Somebody at work on a run must never be held up by what was asked before. */
const ALWAYS: readonly string[] = ['approve', 'reject', 'abort', 'resume'];

/** `over`: with the time in ms until the next command counts, once; then `silent`. */
type Admission = { readonly kind: 'admitted' | 'silent' } | { readonly kind: 'over'; readonly waitMs: number };

/** `typed`: the name of a command, or a line that none could be read from. */
export type Admit = (person: Call['person'], typed: string) => Admission;

export function createLimit(clock: Pick<Clock, 'monotonicMs'>): Admit {
  const people = new Map<string, { times: readonly number[]; told: boolean }>();
  return ({ platform, id }, typed) => {
    if (platform === 'console' || decides(typed)) return { kind: 'admitted' };
    const now = clock.monotonicMs();
    for (const [key, { times }] of people) if ((times.at(-1) ?? 0) <= now - WINDOW_MS) people.delete(key);
    const key = `${platform}:${id}`;
    const known = people.get(key) ?? { times: [], told: false };
    const times = known.times.filter((at) => at > now - WINDOW_MS);
    const [first = now] = times;
    if (times.length < MOST) {
      people.set(key, { times: [...times, now], told: false });
      return { kind: 'admitted' };
    }
    people.set(key, { times, told: true });
    return known.told ? { kind: 'silent' } : { kind: 'over', waitMs: first + WINDOW_MS - now };
  };
}

/** Also when it is misspelt or lacks a word: somebody at work on a run must hear of the slip. */
function decides(typed: string): boolean {
  const words = typed.toLowerCase().split(/\s+/).slice(0, 2);
  return words.some((word) => suggest(word, ALWAYS) !== null);
}

export function limitProblem(waitMs: number): Problem {
  return { code: 'too-many-commands', ...tooManyCommands(MOST, Math.max(1, Math.ceil(waitMs / 1000))) };
}
