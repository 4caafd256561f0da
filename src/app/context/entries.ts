/** Timeline entries of the use cases, with the fields that are the same in all of them filled in. */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import { describePerson } from '../../domain/policy/person.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import type { NewTimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import { runWords } from '../../messages/runs/run.ts';
import type { Call } from './command-context.ts';

/** By the person of this call, now. */
export function entryBy(
  call: Call,
  kind: TimelineKind,
  about: { readonly cluster: ClusterName; readonly run: RunId | null },
  says: RunSays,
): NewTimelineEntry {
  return {
    happenedAt: call.deps.clock.nowMs(),
    kind,
    cluster: about.cluster,
    run: about.run,
    incident: null,
    member: null,
    actor: describePerson(call.person),
    text: runWords([says]),
    evidence: null,
    says: [says],
  };
}
