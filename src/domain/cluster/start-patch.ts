/** Recognizes the `patch.global.sql` files that Lockstep leaves on purpose, because they make LXD's next start safe. */
import type { MemberFacts } from '../observation/observation.ts';

/** A quorum recovery has changed the member's raft log, and LXD has not opened the database since. */
export interface UnusedRewrite {
  readonly run: string;
  /** Whether the member is the only voter of that log. The other survivors have a copy of it. */
  readonly isSource: boolean;
}

export function findUnusedRewrite(facts: MemberFacts | null): UnusedRewrite | null {
  const [, run, side] =
    /^-- lockstep lockout (r[\da-z]+) (source|copy)\s/.exec(facts?.leftovers?.patchGlobal ?? '') ?? [];
  return run === undefined ? null : { run, isSource: side === 'source' };
}

/** Whether the member has a patch file whose effect on a start is unknown. */
export function hasUnknownPatch(facts: MemberFacts): boolean {
  const { patchGlobal = null, patchLocal = false } = facts.leftovers ?? {};
  if (findUnusedRewrite(facts) !== null) return false;
  return (
    patchLocal ||
    (patchGlobal !== null && !/^-- lockstep \w+\s+UPDATE nodes SET heartbeat=[^;]+;\s*$/.test(patchGlobal))
  );
}
