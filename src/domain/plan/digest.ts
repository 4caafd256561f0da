/**
 * An approval is bound to a digest of the plan and the call of each step, which contains its arguments and the hash of
 * the member program. Changing one character of any call changes the digest and invalidates the approval.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import type { Plan } from './plan.ts';
import type { CompiledStep } from './step.ts';

/** Returns the SHA-256 (hex) of the canonical JSON of the plan and its compiled steps. */
export function computePlanDigest(plan: Plan, compiled: readonly CompiledStep[]): string {
  return sha256(canonicalJson({ plan, compiled }));
}
