/**
 * Analyzes the calls that actually reached the members, independently of Lockstep's records. It finds steps that ran
 * again without a postcondition check or a probe of the member in between.
 */
import type { MemberCall } from '../../../src/domain/plan/member-call.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { formatCallWords, parseCall } from '../../../src/lxd/call.ts';
import type { RecordedScript } from './backend.ts';

/** Added to the recording when an operator decision permits a step to be sent again. */
export const OPERATOR_DECISION = 'operator decision';

/** The first line of a script in `shell` access mode, or the command line that the installed program receives. */
const CALL_LINE = /^(?:timeout -k 5 \d+ sh -s --|set --|lockstep-member) (.+?)(?: <<'LOCKSTEP')?(?:\n|$)/;
/** The arguments that differ between a step as it is stored, sent, checked and sent as cleanup. */
const REQUEST_KEYS = new Set(['mode', 'timeout', 'code', 'lock', 'approver', 'keep-store-blocked']);

/** Describes each repeated step that had no check, probe or operator decision before it. */
export function findBlindRepeats(run: Run, recorded: readonly RecordedScript[]): readonly string[] {
  const steps = listPlannedSteps(run);
  return steps.flatMap((step) => {
    // A plan can send the same call to a member in several stages, and the recording cannot tell those steps apart.
    const same = steps.filter(({ member, identity }) => member === step.member && identity === step.identity);
    return same[0] === step ? findStepRepeats(step, same.length, recorded) : [];
  });
}

/** Lists every executed step as `step@member`, in order. */
export function findExecuted(run: Run, recorded: readonly RecordedScript[]): readonly string[] {
  const steps = listPlannedSteps(run);
  return recorded.flatMap((entry) => steps.filter((step) => classify(entry, step) === 'step').map(({ name }) => name));
}

interface PlannedStep {
  readonly name: string;
  readonly member: string;
  readonly identity: string;
}

function listPlannedSteps(run: Run): readonly PlannedStep[] {
  return run.compiled.map(({ id, member, text }) => {
    const call = parseCall(text);
    if (call === null) throw new Error(`${id} is not stored as a call`);
    return { name: `${id}@${member}`, member, identity: formatIdentity(call) };
  });
}

function formatIdentity({ command, args }: MemberCall): string {
  const own = Object.entries(args).filter(([key]) => !REQUEST_KEYS.has(key));
  return formatCallWords({ command, args: Object.fromEntries(own) });
}

/** Tells whether a recorded request executed the step, or observed its effect through its check or a probe. */
function classify({ member, text }: RecordedScript, step: PlannedStep): 'step' | 'observation' | 'other' {
  const words = CALL_LINE.exec(text)?.[1];
  const call = words === undefined || member !== step.member ? null : parseCall(`lockstep-member ${words}`);
  if (call?.command === 'probe') return 'observation';
  if (call === null || formatIdentity(call) !== step.identity) return 'other';
  return call.args['mode'] === 'check' ? 'observation' : 'step';
}

function findStepRepeats(
  step: PlannedStep,
  plannedCount: number,
  recorded: readonly RecordedScript[],
): readonly string[] {
  const repeats: string[] = [];
  let executedAt: number | null = null;
  let count = 0;
  for (const entry of recorded) {
    const kind = classify(entry, step);
    if (entry.text === OPERATOR_DECISION || kind === 'observation') executedAt = null;
    if (kind !== 'step') continue;
    count += 1;
    if (executedAt !== null && count > plannedCount)
      repeats.push(`${step.name} ran again ${String(entry.at - executedAt)} ms later, without a check in between`);
    executedAt = entry.at;
  }
  return repeats;
}
