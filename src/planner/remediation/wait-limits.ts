/** Every step that says to wait has a limit. Once its finding has lasted longer than that, the advice changes. */
import { hasJustStarted } from '../../domain/diagnosis/diagnosis-context.ts';
import { getFindingAgeMs } from '../../domain/diagnosis/sight/symptom-age.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { listTruncated, lowercaseFirst } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import { draftManual, type StepDraft } from './step-drafts.ts';

const DEFAULT_LIMIT_MS = 10 * 60_000;

export function applyWaitLimit(context: PlannerContext, finding: Finding, draft: StepDraft): StepDraft {
  const { limit, members, isSymptom } = draft;
  if (limit === undefined) return draft;
  const { afterMs = DEFAULT_LIMIT_MS, instead = draftLogReading(draft) } = limit;
  if (!hasWaitedFor(context, finding, afterMs)) return draft;
  // However old the finding is, a daemon that has just been started needs its first minute.
  const isStarting = context.reached.some(
    (node) => members.includes(node.member) && node.phase !== 'crash-looping' && hasJustStarted(node),
  );
  if (isStarting) return draft;
  const text = `This has lasted for over ${formatDuration(afterMs)}, so ${lowercaseFirst(instead.text)}`;
  return { ...instead, text, ...(isSymptom && { isSymptom }) };
}

export function hasWaitedFor(context: PlannerContext, finding: Finding, limitMs: number = DEFAULT_LIMIT_MS): boolean {
  return getFindingAgeMs(context, finding) > limitMs;
}

/** Like the wait that it replaces, it yields to a step that acts on a cause. */
function draftLogReading({ members }: StepDraft): StepDraft {
  const where = members.length === 0 ? 'the members' : listTruncated(members);
  return {
    ...draftManual('investigate', members, `Look for the cause in the log on ${where}`, 'log'),
    isSymptom: true,
  };
}
