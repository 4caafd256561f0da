/** The doctor's card: what fails and the next step for it; and all checks for its thread. */
import type { DoctorData } from '../../domain/json-output.ts';
import { takeFitting, MAX_CARD_LINES } from '../budget.ts';
import { heading, message, nextCommand, note, table, text } from '../build.ts';
import type { Message, Tone } from '../message.ts';
import { plural } from '../../messages/grammar.ts';

const CHECK_SYMBOLS = { ok: '✓', warn: '!', fail: '✗' } as const;

/** What needs somebody; the checks that passed are a number. */
export function doctorMessage({ checks }: DoctorData): Message {
  const problems = checks.filter(({ state }) => state !== 'ok').toSorted((a, b) => getRank(a) - getRank(b));
  const title = formatTitle(checks);
  const texts = problems.map(
    ({ state, id, target, next }) => `${CHECK_SYMBOLS[state]} ${id} of ${target}${next === null ? '' : `: ${next}`}`,
  );
  const shown = takeFitting(texts, MAX_CARD_LINES.doctor - 3);
  const more = problems.length - shown.length;
  const passed = checks.length - problems.length;
  return message(title, getTone(checks), [
    heading(title),
    ...shown.map((each) => text(each)),
    ...(more === 0 ? [] : [text(`${more} more below.`)]),
    ...(problems.length === 0 ? [] : [note(`${plural(passed, 'other check')} passed.`)]),
  ]);
}

/** Every check with its result and what to do. */
export function doctorDetailMessage({ checks }: DoctorData): Message {
  const title = formatTitle(checks);
  return message(title, getTone(checks), [
    heading(title),
    table(
      ['', 'check', 'of'],
      checks.map((check) => [CHECK_SYMBOLS[check.state], check.id, check.target]),
    ),
    ...checks.flatMap((check) =>
      check.next === null ? [] : [text(`${CHECK_SYMBOLS[check.state]} ${check.id} of ${check.target}: ${check.next}`)],
    ),
    nextCommand(getTone(checks) === 'danger' ? 'doctor' : 'status'),
  ]);
}

type Checks = DoctorData['checks'];

function getRank({ state }: Checks[number]): number {
  return state === 'fail' ? 0 : 1;
}

function getTone(checks: Checks): Tone {
  if (checks.some(({ state }) => state === 'fail')) return 'danger';
  return checks.some(({ state }) => state === 'warn') ? 'warning' : 'good';
}

function formatTitle(checks: Checks): string {
  const failed = checks.filter(({ state }) => state === 'fail').length;
  const warned = checks.filter(({ state }) => state === 'warn').length;
  return failed + warned === 0 ? `All ${plural(checks.length, 'check')} passed` : summaryOf(failed, warned);
}

function summaryOf(failed: number, warned: number): string {
  const said = [failed > 0 ? `${plural(failed, 'check')} failed` : '', warned > 0 ? plural(warned, 'warning') : ''];
  return said.filter((each) => each !== '').join(', ');
}
