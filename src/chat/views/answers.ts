/** The short answers: a refusal, a problem, a check before a change. Each with its reason and the way forward. */
import type { CheckData, ProblemData, RefusalData } from '../../domain/json-output.ts';
import type { Refusal } from '../../domain/plan/refusal.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { fitting, MOST_LINES } from '../budget.ts';
import { fields, heading, message, nextCommand, nextWords, people, text } from '../build.ts';
import type { Action, Message } from '../message.ts';
import { orUnknown } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { VERDICT_WORDS, ANSWER_CARD } from '../../messages/cards/answers.ts';
import { phraseText } from '../../domain/common/rich-text.ts';

export function refusalData(refusal: Refusal): RefusalData {
  return { kind: 'refusal', cluster: refusal.cluster, reasons: refusal.reasons, next: phraseText(refusal.next) };
}

/** `title` says what was refused: "Not recovering prod". Nothing was changed, or it would be no refusal. */
export function refusalMessage(title: string, refusal: Refusal, actions: readonly Action[] = []): Message {
  const texts = refusal.reasons.map((reason) => reason.text);
  // The reader has to choose between these, so none can be left out.
  const isChoice = refusal.reasons.every(({ code }) => code === 'ambiguous-run');
  const shown = isChoice ? texts : fitting(texts, MOST_LINES.refusal - 2);
  const more = texts.length - shown.length;
  const named = MATTERS_WHO.has(refusal.reasons[0]?.code ?? '')
    ? (refusal.reasons.find((reason) => (reason.named ?? []).length > 0)?.named ?? [])
    : [];
  const next =
    named.length === 0 ? nextWords(refusal.next) : text('Next: Ask ', ...people(named, MOST_NAMED, 'or'), '.');
  return message(
    `${title}: ${texts[0] ?? ANSWER_CARD.noReason()}`,
    'warning',
    [
      heading(title),
      ...shown.map((each) => text(each)),
      ...(more === 0 ? [] : [text(`${plural(more, 'more reason')} after that.`)]),
      ...(actions.length === 0 || named.length > 0 ? [next] : []),
    ],
    actions,
  );
}

const MOST_NAMED = 3;
/** Another person may. */
const MATTERS_WHO: ReadonlySet<string> = new Set(['own-approval', 'not-allowed']);

export function problemData(problem: Problem): ProblemData {
  return { kind: 'problem', code: problem.code, text: problem.text, next: phraseText(problem.next) };
}

export function problemMessage(problem: Problem): Message {
  return message(problem.text, problem.code === 'internal' ? 'danger' : 'warning', [
    text(problem.text),
    nextWords(problem.next),
  ]);
}

export function checkMessage(data: CheckData): Message {
  const title = `Moving ${data.cluster} to ${data.to} ${VERDICT_WORDS[data.verdict]}`;
  const tone = data.verdict === 'safe' ? 'good' : data.verdict === 'unsafe' ? 'danger' : 'warning';
  return message(title, tone, [
    heading(title),
    ...data.reasons.map((reason) => text(`• ${reason}`)),
    fields([
      ['API extensions there', orUnknown(data.count)],
      [ANSWER_CARD.schemaThere(), orUnknown(data.schema)],
      ['Fixed in', data.fixedIn ?? 'unknown'],
      ['Order', data.order.length === 0 ? null : data.order.join(' → ')],
    ]),
    nextCommand(`status ${data.cluster}`),
  ]);
}
