/** The `doctor` card, which shows failed checks and their fixes, and the full check list for its thread. */
import type { DoctorData } from '../../domain/json-output.ts';
import { takeFitting, MAX_CARD_LINES } from '../budget.ts';
import { heading, message, nextCommand, note, table, text } from '../build.ts';
import type { Message, Tone } from '../message.ts';
import { DOCTOR_CARD } from '../../messages/cards/answers.ts';

const CHECK_SYMBOLS = { ok: '✓', warn: '!', fail: '✗' } as const;

/** Builds the summary card. It lists failures and warnings, and only counts the checks that passed. */
export function doctorMessage({ checks }: DoctorData): Message {
  const problems = checks.filter(({ state }) => state !== 'ok').toSorted((a, b) => getRank(a) - getRank(b));
  const title = formatTitle(checks);
  const texts = problems.map(({ state, id, target, next }) =>
    DOCTOR_CARD.check(CHECK_SYMBOLS[state], DOCTOR_CARD.name(id), target, next),
  );
  const shown = takeFitting(texts, MAX_CARD_LINES.doctor - 3);
  const more = problems.length - shown.length;
  const passed = checks.length - problems.length;
  return message(title, getTone(checks), [
    heading(title),
    ...shown.map((each) => text(each)),
    ...(more === 0 ? [] : [text(DOCTOR_CARD.more(more))]),
    ...(problems.length === 0 ? [] : [note(DOCTOR_CARD.passed(passed))]),
  ]);
}

/** Builds the full list of checks, with each result and any suggested fix. */
export function doctorDetailMessage({ checks }: DoctorData): Message {
  const title = formatTitle(checks);
  return message(title, getTone(checks), [
    heading(title),
    table(
      DOCTOR_CARD.columns(),
      checks.map((check) => [CHECK_SYMBOLS[check.state], DOCTOR_CARD.name(check.id), check.target]),
    ),
    ...checks.flatMap((check) =>
      check.next === null
        ? []
        : [text(DOCTOR_CARD.check(CHECK_SYMBOLS[check.state], DOCTOR_CARD.name(check.id), check.target, check.next))],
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
  return DOCTOR_CARD.title(checks.length, failed, warned);
}
