/** The planner's answer as a person reads it. */
import type { FindingKind } from '../domain/finding/finding-kinds.ts';
import type { Alternative, Planned } from '../domain/plan/plan.ts';
import type { Answer, Choice, Next } from '../domain/planner/answer.ts';
import { commandWords } from '../domain/finding/remediation.ts';
import { refusalNext } from './acts.ts';
import { wayOf } from './findings/index.ts';
import { refusalWords } from './refusals/index.ts';
import { STRATEGY_WORDS } from './strategies.ts';
import { bare, type Phrase, lxd } from '../domain/common/rich-text.ts';

export function plannedInWords(answer: Answer): Planned {
  const alternatives = answer.alternatives.map(choiceWords);
  if (answer.kind === 'plan') return { ...answer, alternatives };
  const { cluster, reasons, next } = answer;
  return {
    kind: 'refusal',
    refusal: {
      cluster,
      reasons: reasons.map(({ code, says }) => ({ code, text: refusalWords(says) })),
      next: nextWords(next),
    },
    alternatives,
  };
}

/** Their commands stand as `doctor` prints them. */
const OF_DOCTOR: ReadonlySet<FindingKind> = new Set([
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'member-unreachable',
]);

function nextWords({ way, isFound }: Next): Phrase {
  const { act, command } = way;
  if ('kind' in act) return wayOf({ way }, OF_DOCTOR.has(act.kind) ? bare : lxd);
  if (isFound) return wayOf({ way }, lxd);
  return refusalNext(act, command === null ? '' : lxd(commandWords(command)));
}

function choiceWords({ strategy, against }: Choice): Alternative {
  return against === null
    ? { strategy, possible: true, why: STRATEGY_WORDS[strategy].why }
    : { strategy, possible: false, why: refusalWords(against) };
}
