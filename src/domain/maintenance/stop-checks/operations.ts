/** Checks that a stop would not cut off the operations that run on the member. */
import type { DiagnosisContext } from '../../diagnosis/diagnosis-context.ts';
import { assessOperations } from '../running-operations.ts';
import { type CheckResult, readOwn, type StopGateInput } from './gate-input.ts';

export function checkOperations(context: DiagnosisContext, input: StopGateInput): CheckResult {
  if (context.members.some(({ member, phase }) => member === input.member && phase === 'stopped')) return {};
  const reading = readOwn(input, ({ operations }) => operations);
  if (!reading.ok) return { blockers: [{ kind: 'unknown', check: 'operations', text: reading.error }] };
  return assessOperations(context, input.member, reading.value, input.time ?? { kind: 'now' });
}
