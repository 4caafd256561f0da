/** Names the target LXD build of a plan: by version if it is known, otherwise by API extension count. */
import type { PlanBuild } from '../../domain/message-params/plan.ts';

export function formatTargetBuild({ version, extensions }: PlanBuild): string {
  return version ?? `the build with ${extensions} API extensions`;
}
