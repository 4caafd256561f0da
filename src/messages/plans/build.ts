/** How an LXD is called that members are to have. */
import type { Build } from '../../domain/message-params/plan.ts';

export function buildName({ version, extensions }: Build): string {
  return version ?? `the build with ${extensions} API extensions`;
}
