/** Stores a typed note, which can correct an earlier entry. A correction takes back what a user wrote in that entry. */
import { message, nextCommand, text } from '../../chat/build.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { hasUserText, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatNoteAdded, formatNoteNotAddedTitle, TAKEN_BACK } from '../../messages/answers/incidents.ts';
import type { Writing } from '../../ports/store.ts';
import { joinSentences } from '../../text/grammar.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { refuse } from '../context/error-replies.ts';
import { findRoleRefusal, visibleClusters } from '../context/role-checks.ts';
import { refreshIncidentCards } from '../problems/record-probe.ts';

export type ClusterEntry = TimelineEntry & { readonly cluster: ClusterName };

export interface Note {
  /** Null if the note only takes back the corrected entry. */
  readonly text: string | null;
  /** How long ago the event that the note describes happened, in ms. */
  readonly agoMs: number | null;
  readonly corrected: TimelineEntry | null;
}

export function findVisibleEntry({ deps, person }: CommandContext, sequence: number): ClusterEntry | null {
  const entry = deps.store.findTimelineEntry(sequence);
  const cluster = visibleClusters(person, deps.clusters).find(({ name }) => name === entry?.cluster);
  return entry === null || cluster === undefined ? null : { ...entry, cluster: cluster.name };
}

/** Returns the reply. The caller has checked the user's role. */
export function storeNote(
  { deps, tx, person }: Writing<CommandContext>,
  { cluster, run, incident }: Pick<ClusterEntry, 'cluster' | 'run' | 'incident'>,
  { text: typed, agoMs, corrected }: Note,
): string {
  const now = deps.clock.nowMs();
  const [entry] = tx.appendTimeline(
    [
      {
        // A correction takes the timestamp of the corrected entry, unless `--ago` is given.
        happenedAt: agoMs === null ? (corrected?.happenedAt ?? now) : now - agoMs,
        kind: 'note',
        cluster,
        run,
        incident,
        member: corrected?.member ?? null,
        actor: formatPerson(person),
        text: typed ?? TAKEN_BACK.entry(),
        evidence: null,
        ...(corrected !== null && { corrects: corrected.sequence }),
        ...(typed === null && { says: [{ code: 'taken-back' }] }),
      },
    ],
    now,
  );
  refreshIncidentCards({ ...deps, tx }, cluster);
  deps.outbox.kick();
  return joinSentences(
    typed === null ? null : formatNoteAdded({ cluster, run, incident }, entry?.sequence ?? null),
    corrected !== null && hasUserText(corrected) ? TAKEN_BACK.reply(corrected.sequence) : null,
  );
}

/** Corrects a chat message that was added to the timeline while its cluster had no incident. */
export async function correctClusterNote(ctx: CommandContext, corrected: ClusterEntry, note: Note): Promise<void> {
  const refusal = findRoleRefusal(ctx.person, 'intervene', requireCluster(ctx.deps, corrected.cluster));
  if (refusal !== null) return refuse(ctx, formatNoteNotAddedTitle(), refusal);
  const reply = await ctx.deps.store.transaction((tx) => storeNote({ ...ctx, tx }, corrected, note));
  const blocks = [text(reply), nextCommand(`timeline ${corrected.run ?? corrected.cluster}`)];
  await ctx.replyPrivately({ message: message(reply, 'neutral', blocks), data: null });
}
