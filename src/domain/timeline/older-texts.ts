/**
 * Texts that an older Lockstep stored where values stand now. The only place that reads sentences, and only of data from before; what is
 * written today never comes here.
 */
import { FINDING_KINDS, type FindingKind } from '../finding/finding-kinds.ts';
import type { MemberName } from '../common/ids.ts';
import type { RunState } from '../run/run.ts';
import type { EntrySays } from '../message-params/entry.ts';
import type { RunSays } from '../message-params/run.ts';
import type { StepSays } from '../message-params/step.ts';
import type { TimelineEntry, TimelineKind } from './timeline.ts';

const ANSWER = /^([a-z-]{1,20})((?: [a-z0-9-]{1,40}=\S{0,200})+)$/;

/** `done bytes=10 sha256=… consistent=yes` was a member's answer; the rest is shown as it is. */
export function olderNote(text: string): StepSays {
  const [, status, values = ''] = ANSWER.exec(text) ?? [];
  if (status === undefined) return { code: 'text', text };
  const pairs = values.trim().split(' ');
  const named = pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const);
  return { code: 'answer', status, values: Object.fromEntries(named) };
}

/** `stale-counter@m1,m2` was the key of a finding; `names` are the members that are known. */
export function olderFinding(
  id: string,
  names: readonly MemberName[],
): { readonly kind: FindingKind | null; readonly members: readonly MemberName[] } {
  const kind = id.slice(0, id.indexOf('@'));
  const listed = `,${id.slice(kind.length + 1)},`;
  return {
    kind: FINDING_KINDS.find((each) => each === kind) ?? null,
    members: names.filter((name) => listed.includes(`,${name},`)),
  };
}

/** Why a run stood where it did; of one that was rejected, the person's reason. */
export function olderExplanation(text: string, state: RunState): readonly RunSays[] {
  return state === 'rejected' ? [{ code: 'reason', text }] : withWay(text);
}

const ENDS_WITH_WAY: ReadonlySet<TimelineKind> = new Set(['run-paused', 'run-stale', 'run-ended']);
const GLASS = /^BREAK-GLASS approval of (r[0-9a-z]{6}), digest ([0-9a-f]{12}): (.*)$/s;

/** What an entry says, also where only its text was kept. */
export function saysOf({ kind, run, text, says }: TimelineEntry): readonly EntrySays[] {
  if (says !== undefined) return says;
  if (ENDS_WITH_WAY.has(kind)) return withWay(text);
  const [, , digest, glass] = (kind === 'approval-given' ? GLASS.exec(text) : null) ?? [];
  if (run === null || digest === undefined || glass === undefined) return [{ code: 'text', text }];
  return [{ code: 'approved', run, digest, glass }];
}

/** What to do next stood at the end. */
function withWay(text: string): readonly RunSays[] {
  const [told = '', way] = text.split(/\s*Next: (.*)/s);
  return way === undefined
    ? [{ code: 'text', text }]
    : [
        { code: 'text', text: told },
        { code: 'way-text', text: way },
      ];
}
