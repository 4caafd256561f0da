/** What applies to every step that takes a daemon down: it waits until its finding has lasted, and states its downtime. */
import { findFindingAgeMs, hasLasted } from '../domain/diagnosis/shared/symptom-age.ts';
import type { Finding } from '../domain/finding/finding.ts';
import { listSubjects } from '../domain/finding/subjects.ts';
import { losesWrites } from '../domain/maintenance/predict-stop.ts';
import type { ManualStep } from '../domain/remediation/shell-command.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import { listTruncated, lowercaseFirst } from '../text/grammar.ts';
import { draftWait, type StepDraft } from './shared/step-drafts.ts';
import { predictAdvice } from './shared/stop-commands.ts';

export function deferUntilSettled(context: PlannerContext, finding: Finding, draft: StepDraft): StepDraft {
  const problems = listSubjects(finding, []).map(({ member, subject }) => ({ kind: finding.kind, member, subject }));
  if (draft.maySettle !== true || problems.every((problem) => hasLasted(context, problem))) return draft;
  const { members, text, commands, isSymptom } = draft;
  // No later probe would end the wait. Like a wait, the step yields to one that acts on a cause.
  if (findFindingAgeMs(context, finding) === null) {
    const condition = `If this has lasted for over a minute, ${lowercaseFirst(text)}`;
    return { ...draft, text: condition, isSymptom: true, isConditional: true };
  }
  return {
    ...draftWait(members, `Wait a minute, because ${context.pkg.product} usually reconnects by itself`, {
      instead: draft,
    }),
    choices: [{ text: `Only if this has lasted for over a minute: ${text}`, commands }],
    ...(isSymptom && { isSymptom }),
  };
}

export function stateDowntime(context: PlannerContext, draft: StepDraft): StepDraft {
  const choices = draft.choices?.map((choice) => addDowntime(context, choice));
  return { ...addDowntime(context, draft), ...(choices && { choices }) };
}

function addDowntime<Step extends ManualStep>(context: PlannerContext, step: Step): Step {
  const forecast = predictAdvice(context, step).find(losesWrites);
  if (forecast === undefined) return step;
  const effect =
    forecast.outage === 'partial'
      ? `can leave ${listTruncated(forecast.cutOff)} without the database until the network is repaired`
      : 'stops all database writes until it is back';
  return { ...step, text: `${step.text}, which ${effect}` };
}
