/** Short replies: refusals, errors and version check results. Each gives a reason and a next step. */
import type { CheckData, ProblemData, RefusalData } from '../../json/data.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { takeFitting, MAX_CARD_LINES } from '../budget.ts';
import { code, fields, heading, message, nextStepBlock, people, text } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';
import { orUnknown } from '../../messages/cards/values.ts';
import { ANSWER_CARD } from '../../messages/cards/answers.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import { laterStepsBlocks, remediationData } from './remediation.ts';
import { splitSentences } from '../../text/grammar.ts';
import type { Health } from '../../domain/diagnosis/health.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function refusalData(refusal: Refusal, pkg: Packaging): RefusalData {
  const { cluster, reasons, next, remediation } = refusal;
  const list = remediation === undefined ? {} : { remediation: remediationData(remediation, pkg) };
  return { kind: 'refusal', cluster, reasons, next: richTextToString(next), ...list };
}

/** Builds the card for a refused request, which has changed nothing. `title` says what was refused. */
export function refusalMessage(
  title: string,
  refusal: Refusal,
  pkg: Packaging,
  actions: readonly Action[] = [],
): Message {
  const texts = refusal.reasons.map((reason) => reason.text);
  // The user must choose one of these runs, or repair each of these members, so show all of them.
  const needsAll = refusal.reasons.every((reason) => reason.code === 'ambiguous-run' || reason.code === 'not-staged');
  const shown = needsAll ? texts : takeFitting(texts, MAX_CARD_LINES.refusal - 3);
  const more = texts.length - shown.length;
  const authorized = AUTHORIZATION_CODES.has(refusal.reasons[0]?.code ?? '')
    ? (refusal.reasons.find((reason) => (reason.named ?? []).length > 0)?.named ?? [])
    : [];
  const next =
    authorized.length === 0 ? nextStepBlock(refusal.next) : text(ANSWER_CARD.nextAsk(), ...people(authorized), '.');
  const [only] = refusal.reasons;
  if (refusal.reasons.length === 1 && only?.code === 'nothing-to-do') {
    // The cluster is already as requested, which is not a failure.
    const [state = '', ...rest] = splitSentences(only.text);
    const blocks = [heading(state.replace(/\.$/, '')), ...rest.map((each) => text(each)), next];
    return message(only.text, 'neutral', blocks, actions);
  }
  return message(
    `${title}: ${texts[0] ?? ANSWER_CARD.noReason()}`,
    'warning',
    [
      heading(title),
      ...shown.map((each) => text(each)),
      ...(more === 0 ? [] : [text(ANSWER_CARD.moreReasons(more))]),
      ...(actions.length === 0 || authorized.length > 0 ? [next] : []),
      ...laterStepsBlocks(refusal.remediation ?? [], pkg),
    ],
    actions,
  );
}

/** Refusal codes that depend on who asked. For these, the card names users who are authorized. */
const AUTHORIZATION_CODES: ReadonlySet<string> = new Set(['own-approval', 'not-allowed']);

export function problemData(problem: Problem): ProblemData {
  return { kind: 'problem', code: problem.code, text: problem.text, next: richTextToString(problem.next) };
}

export function problemMessage(problem: Problem): Message {
  return message(problem.text, problem.code === 'internal' ? 'danger' : 'warning', [
    text(problem.text),
    nextStepBlock(problem.next),
  ]);
}

/** `next` says what to do. No change is called safe on a cluster that is not healthy. */
export function checkMessage(
  data: CheckData,
  { health, isInstalled }: { readonly health: Health; readonly isInstalled: boolean },
  next: readonly Block[],
): Message {
  const title = ANSWER_CARD.checkTitle(data, { health, isInstalled });
  const isSafe = data.verdict === 'safe' && health === 'ok';
  const tone = isSafe ? 'good' : data.verdict === 'unsafe' || health === 'critical' ? 'danger' : 'warning';
  return message(title, tone, [
    heading(title),
    ...data.reasons.map((reason) => text(`• ${reason}`)),
    fields([
      [ANSWER_CARD.targetExtensions(), orUnknown(data.count)],
      [ANSWER_CARD.targetSchema(), orUnknown(data.schema)],
      [ANSWER_CARD.fixedIn(), data.fixedIn],
    ]),
    ...next,
  ]);
}

/** Shows a user's text as it is after the removal of a secret. */
export function redactionMessage(redacted: string): Message {
  const notice = ANSWER_CARD.redacted();
  return message(notice, 'warning', [text(notice), code(redacted)]);
}

/** A console shows a message without blocks in place of the previous one. */
export function progressMessage(line: string): Message {
  return message(line, 'neutral', []);
}
