/**
 * Decides who sees a reply.
 *
 * Invariant: a reply is public only in a channel that belongs to every cluster that the reply is about.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Address } from '../../ports/chat.ts';
import type { CommandContext } from './command-context.ts';

/** The console belongs to every cluster, because its users can read the data directory. */
export function isOwnChannel({ channels }: ClusterConfig, { platform, channel }: Address): boolean {
  return platform === 'console' || channels[platform] === channel;
}

/** Returns the context in which to reply about these clusters. It posts privately unless the channel is theirs. */
export function limitReplies(ctx: CommandContext, clusters: readonly ClusterConfig[]): CommandContext {
  return mayReplyPublicly(ctx, clusters) ? ctx : withPrivateReplies(ctx);
}

function mayReplyPublicly({ address, person }: CommandContext, clusters: readonly ClusterConfig[]): boolean {
  // A message to the user's own ID is a direct message from the bot, as after a click on Slack's Home tab.
  if (address.platform === 'console' || address.channel === person.id) return true;
  return clusters.length > 0 && clusters.every((cluster) => isOwnChannel(cluster, address));
}

/** A private reply cannot be edited and has no thread. It therefore has no ID, and progress is shown only once. */
function withPrivateReplies(ctx: CommandContext): CommandContext {
  let hasShownProgress = false;
  return {
    ...ctx,
    async post(rendered) {
      if (rendered.interim === true) {
        if (hasShownProgress) return null;
        hasShownProgress = true;
      }
      await ctx.replyPrivately(rendered);
      return null;
    },
  };
}
