/** What speaks against an approved plan in one fresh look at its cluster. */
import { canonicalJson } from '../domain/base/canonical.ts';
import type { MemberName } from '../domain/base/ids.ts';
import { stillHolds } from '../domain/planner/still-holds.ts';
import type { Run } from '../domain/run/run.ts';
import type { ChangedSays } from '../domain/says/changed.ts';
import type { RunSays } from '../domain/says/run.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { changedWords } from '../words/changed.ts';
import type { RunContext } from './context.ts';
import { planInputOf, type Seen } from './look-again.ts';

interface Change {
  readonly what: RunSays;
  /** The same for the same change, whatever its details. */
  readonly topic: string;
  /** Another look could say otherwise. */
  readonly mayBlur: boolean;
}

/** A member that does not take the marker is nobody's, as far as others can see: not before it answered may anything begin. */
export function changeSince(context: RunContext, run: Run, seen: Seen, [silent]: readonly MemberName[]): Change | null {
  const holding = stillHolds(run.plan, planInputOf(context, run, seen), VERBS);
  if (holding.kind === 'changed') {
    return { what: changeOf(holding.what), topic: topicOf(holding.what), mayBlur: holding.mayBlur };
  }
  return silent === undefined ? null : { what: { code: 'silent', member: silent }, topic: silent, mayBlur: true };
}

/** A refusal is told in the words of now: its own values may change their form. */
function changeOf(changed: ChangedSays): RunSays {
  return changed.of === 'refused' ? { code: 'text', text: changedWords(changed) } : { code: 'changed', changed };
}

function topicOf(changed: ChangedSays): string {
  if (changed.of !== 'refused' || changed.says.of !== 'finding') return canonicalJson(changed);
  const { kind, members } = changed.says.finding;
  return canonicalJson({ kind, members });
}
