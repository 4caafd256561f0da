/**
 * The "Add to LXD timeline" action, which saves a chat message as a timeline entry with its author, time and permalink,
 * and determines which cluster it belongs to.
 */
import { message, nextCommand, text } from '../../chat/build.ts';
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { formatNoteAdded, formatNoteNotAddedTitle, formatTruncationSuffix } from '../../messages/answers/incidents.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { findImpliedCluster } from '../context/cluster-lookup.ts';
import { refreshIncidentCards } from '../problems/record-probe.ts';

/** A chat message to save in the timeline. All fields are untrusted input. */
export interface ChatNote {
  readonly text: string;
  readonly author: string;
  /** Null if the platform provides no permalink. */
  readonly permalink: string | null;
  /** When the message was written, in ms since the epoch. */
  readonly writtenAt: number;
  /** The message's ID. If the message is one of Lockstep's top-level cards, the ID identifies its incident or run. */
  readonly messageId?: string;
}

/**
 * Maximum length of the saved text. It is far above a normal chat message, and attached logs are only listed by name.
 */
const MAX_TEXT_LENGTH = 8_000;
const MAX_AUTHOR_LENGTH = 100;
const MAX_LINK_LENGTH = 500;

export async function addChatNote(ctx: CommandContext, note: ChatNote): Promise<void> {
  if (note.text.trim() === '') {
    return replyWithProblem(ctx, {
      code: 'bad-argument',
      text: 'That message has no text, so no note was added.',
      next: unprefixedCommand('incident note <description>'),
    });
  }
  const target = findNoteTarget(ctx);
  if (target === null) {
    return replyWithProblem(ctx, {
      code: 'bad-argument',
      text: 'Cannot determine which cluster this message belongs to.',
      next: 'Use this action in the thread of a run or incident, or in a channel that belongs to a single cluster.',
    });
  }
  const refusal = findRoleRefusal(ctx.person, 'intervene', target.cluster);
  if (refusal !== null) return refuse(ctx, formatNoteNotAddedTitle(), refusal);
  const { deps } = ctx;
  const author = note.author.slice(0, MAX_AUTHOR_LENGTH);
  const added: NewTimelineEntry = {
    happenedAt: note.writtenAt,
    kind: 'note',
    cluster: target.cluster.name,
    run: target.run,
    incident: target.incident,
    member: null,
    actor: formatPerson(ctx.person),
    text: `Added a message from ${author}.`,
    evidence: truncateNote(note.text),
    author,
    ...(note.permalink === null ? {} : { link: note.permalink.slice(0, MAX_LINK_LENGTH) }),
  };
  const [entry] = await deps.store.transaction((tx) => {
    refreshIncidentCards({ ...deps, tx }, target.cluster.name);
    return tx.appendTimeline([added], deps.clock.nowMs());
  });
  deps.outbox.kick();
  const about = target.incident ?? target.run ?? target.cluster.name;
  const content = formatNoteAdded({ ...target, cluster: target.cluster.name }, entry?.sequence ?? null);
  await ctx.replyPrivately({
    message: message(content, 'neutral', [text(content), nextCommand(`timeline ${about}`)]),
    data: null,
  });
}

/**
 * Truncates a long chat message and appends the number of omitted characters. The note's permalink leads to the full
 * message.
 */
function truncateNote(content: string): string {
  if (content.length <= MAX_TEXT_LENGTH) return content;
  return `${content.slice(0, MAX_TEXT_LENGTH).toWellFormed()}${formatTruncationSuffix(content.length - MAX_TEXT_LENGTH)}`;
}

interface NoteTarget {
  readonly cluster: ClusterConfig;
  readonly run: RunId | null;
  /** If null, the store links the note to its run's incident or to the cluster's open incident. */
  readonly incident: IncidentId | null;
}

/**
 * Finds what the message belongs to: the incident or run of its thread, otherwise the channel's cluster, otherwise the
 * only visible cluster.
 */
function findNoteTarget(ctx: CommandContext): NoteTarget | null {
  const cluster = findImpliedCluster(ctx);
  if (cluster === undefined) return null;
  const { run, incident } = ctx.place;
  if (run !== null || incident !== null) return { cluster, run, incident };
  const open = ctx.deps.store.findOpenIncident(cluster.name);
  return { cluster, run: null, incident: open?.id ?? null };
}
