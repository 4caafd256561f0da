/** Builds timeline entries for the actions of users. */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import { formatPerson } from '../../domain/common/person.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { NewTimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import type { CommandContext } from './command-context.ts';
import { formatOwnEvents } from '../../messages/runs/run.ts';

/** Returns an entry that is attributed to the command's user and timestamped now. */
export function buildUserEntry(
  ctx: CommandContext,
  kind: TimelineKind,
  about: { readonly cluster: ClusterName; readonly run: RunId | null },
  event: RunEvent,
): NewTimelineEntry {
  return {
    happenedAt: ctx.deps.clock.nowMs(),
    kind,
    cluster: about.cluster,
    run: about.run,
    incident: null,
    member: null,
    actor: formatPerson(ctx.person),
    text: formatOwnEvents([event]),
    evidence: null,
    says: [event],
  };
}
