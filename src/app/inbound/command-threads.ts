/**
 * Ties a command to threads: records the subject of each thread that it starts, and refuses it if it relies on a thread
 * whose cluster is unavailable.
 */
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import { mayView } from '../../domain/policy/policy.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { formatClusterNotConfigured } from '../../messages/answers/decisions.ts';
import { formatAskForRoleHint } from '../../messages/answers/inbound.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { NO_IMPLIED_CLUSTER } from '../context/place.ts';
import type { ParsedLine } from '../parser/parse.ts';
import { saveThreadSubject, type ThreadSubject } from '../routing/resolve-place.ts';
import { findNamedSubject, listTargetNames } from './command-targets.ts';

/** Returns a refusal if the thread's cluster has left the configuration, or if the user may not view it. */
export function findThreadRefusal({ deps, person, place }: CommandContext): Refusal | null {
  const [name] = place.clusters;
  if (place.kind !== 'thread' || name === undefined) return null;
  const cluster = findCluster(deps, name);
  if (cluster === undefined) {
    const reason = { code: 'not-allowed', text: formatClusterNotConfigured(name) } as const;
    return {
      cluster: null,
      reasons: [reason],
      next: richText`To see the other clusters, enter ${lxdCommand('status')} outside this thread.`,
    };
  }
  if (mayView(person, cluster)) return null;
  const reason = {
    code: 'not-allowed',
    text: 'You do not have permission to view the cluster that this thread is about.',
  } as const;
  return { cluster: null, reasons: [reason], next: formatAskForRoleHint() };
}

/** Returns the context in which to run the command. A thread that already has a subject keeps it. */
export async function bindThreads(
  ctx: CommandContext,
  line: ParsedLine,
  { startsThread }: { readonly startsThread?: boolean },
): Promise<CommandContext> {
  const { deps, address, place } = ctx;
  if (address.platform === 'console' || place.kind === 'thread') return ctx;
  const [name] = listTargetNames(line);
  const named = name === undefined ? null : findNamedSubject(deps, name);
  if (address.thread === null) return withBoundReplies(ctx, named);
  if (named === null || place === NO_IMPLIED_CLUSTER) return ctx;
  if (startsThread === true) await saveThreadSubject(deps, address, address.thread, named);
  return ctx;
}

/** Records the subject of every top-level reply, because a user can start a thread on any of them. */
function withBoundReplies(ctx: CommandContext, named: ThreadSubject | null): CommandContext {
  async function bind(message: string, subject: ThreadSubject | null): Promise<void> {
    if (subject !== null) await saveThreadSubject(ctx.deps, ctx.address, message, subject);
  }
  return {
    ...ctx,
    async post(rendered, thread = null) {
      const id = await ctx.post(rendered, thread);
      if (id !== null && thread === null) await bind(id, findReplySubject(rendered) ?? named);
      return id;
    },
    async edit(id, rendered) {
      await bind(id, findReplySubject(rendered));
      await ctx.edit(id, rendered);
    },
  };
}

function findReplySubject({ data }: RenderedMessage): ThreadSubject | null {
  if (data === null || !('cluster' in data) || data.cluster === null) return null;
  return data.kind === 'run' ? { cluster: data.cluster, run: data.run } : { cluster: data.cluster };
}
