/** How an LXD is called that members are to have. */
import type { PlanBuild } from '../../domain/message-params/plan.ts';

export function formatTargetBuild({ version, extensions }: PlanBuild): string {
  return version ?? `the build with ${extensions} API extensions`;
}
