/**
 * An approval is bound to a digest of the plan and the exact scripts that its steps run. Changing one character of any
 * script changes the digest and invalidates the approval.
 */
import { canonicalJson, sha256 } from '../common/canonical-json.ts';
import type { Plan } from './plan.ts';
import type { CompiledStep } from './step.ts';

/** Returns the SHA-256 (hex) of the canonical JSON of the plan and its compiled scripts. */
export function computePlanDigest(plan: Plan, compiled: readonly CompiledStep[]): string {
  return sha256(canonicalJson({ plan, compiled }));
}
