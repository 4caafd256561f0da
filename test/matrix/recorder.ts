/**
 * Analyzes the scripts that actually reached the members, independently of Lockstep's records. It finds steps that ran
 * again without a postcondition check or a probe of the member in between.
 */
import type { Run } from '../../src/domain/run/run.ts';
import { compileStepCheck } from '../../src/lxd/compile.ts';
import { buildEnvelope } from '../../src/lxd/envelope.ts';
import type { RecordedScript } from './backend.ts';

/** Added to the recording when an operator decision permits a step to be sent again. */
export const OPERATOR_DECISION = 'operator decision';
const PROBE = 'lockstep-probe 1';

/** Describes each repeated step that had no check, probe or operator decision before it. */
export function findBlindRepeats(run: Run, recorded: readonly RecordedScript[]): readonly string[] {
  const steps = listPlannedSteps(run);
  return steps.flatMap((step) => {
    // A plan can send the same script to a member in several stages, and the recording cannot tell those steps apart.
    const same = steps.filter(({ member, text }) => member === step.member && text === step.text);
    return same[0] === step ? findStepRepeats(step, same.length, recorded) : [];
  });
}

/** Lists every executed step as `step@member`, in order. */
export function findExecuted(run: Run, recorded: readonly RecordedScript[]): readonly string[] {
  const steps = listPlannedSteps(run);
  return recorded.flatMap(({ member, text }) =>
    steps.filter((step) => step.member === member && isStep(text, step.text)).map(({ name }) => name),
  );
}

/** Matches the suffix only, because steps that require the run's lock are prefixed with a lock check. */
function isStep(recorded: string, text: string): boolean {
  return recorded.endsWith(text);
}

interface PlannedStep {
  readonly name: string;
  readonly member: string;
  readonly text: string;
  readonly look: string;
}

function listPlannedSteps(run: Run): readonly PlannedStep[] {
  return run.plan.stages.flatMap(({ steps }) =>
    steps.map((step) => {
      const compiled = run.compiled.find(({ id, member }) => id === step.id && member === step.member);
      if (compiled === undefined) throw new Error(`${step.id} was never compiled`);
      const name = `${step.id}@${step.member}`;
      return { name, member: step.member, text: toStdinText(compiled.text), look: toStdinText(compileStepCheck(step)) };
    }),
  );
}

/** Returns a script as it arrives on a member's standard input. */
export function toStdinText(text: string): string {
  return new TextDecoder().decode(buildEnvelope({ text }, { sudo: true, access: 'shell' }).input);
}

function findStepRepeats(
  { name, member, text, look }: PlannedStep,
  plannedCount: number,
  recorded: readonly RecordedScript[],
): readonly string[] {
  const repeats: string[] = [];
  let executedAt: number | null = null;
  let count = 0;
  for (const entry of recorded) {
    if (entry.text === OPERATOR_DECISION) executedAt = null;
    if (entry.member !== member) continue;
    if (entry.text === look || entry.text.includes(PROBE)) executedAt = null;
    if (!isStep(entry.text, text)) continue;
    count += 1;
    if (executedAt !== null && count > plannedCount)
      repeats.push(`${name} ran again ${String(entry.at - executedAt)} ms later, without a check in between`);
    executedAt = entry.at;
  }
  return repeats;
}
