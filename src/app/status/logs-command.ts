/** Implements `logs`. It needs no probe and no daemon, only SSH to the one member. */
import { formatLog, logsData, logsMessage, type LogsView } from '../../chat/views/logs.ts';
import { foldRepeats } from '../../domain/listings/log.ts';
import type { FileAttachment } from '../../ports/chat.ts';
import type { MemberReader } from '../../probe/member-reader.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { loadPackaging } from './run-history.ts';

export const DEFAULT_LOG_LINES = 200;
/** The number of lines that are read from the member, before repetitions are folded. */
export const MAX_LOG_LINES = 5_000;

export interface LogsRequest {
  readonly cluster: string;
  readonly member: string;
  readonly sinceMs: number | null;
  /** Defaults to all lines if `sinceMs` is set. */
  readonly lines: number | null;
}

/** The caller has checked the operator role. In a chat, only that user gets the reply, and the log is a file. */
export async function showLogs(ctx: CommandContext, request: LogsRequest): Promise<void> {
  const view = await readLog(ctx, request);
  const pkg = loadPackaging(ctx.deps.store, requireCluster(ctx.deps, request.cluster).name);
  const data = logsData(view, pkg);
  if (ctx.address.platform === 'console') {
    await ctx.post({ message: logsMessage(view, 'inline', pkg), data });
    return;
  }
  const files =
    view.lines.length === 0 ? [] : [buildTextFile(`${view.cluster}-${view.member}.log`, formatLog(view.lines))];
  await ctx.replyPrivately({ message: logsMessage(view, 'file', pkg), data, files });
}

async function readLog({ deps, detached }: CommandContext, request: LogsRequest): Promise<LogsView> {
  const { sinceMs } = request;
  const cluster = requireCluster(deps, request.cluster);
  const member = cluster.members.find(({ name }) => name === request.member);
  if (member === undefined) throw new Error(`member ${JSON.stringify(request.member)} is not configured`);
  const view = { cluster: cluster.name, member: member.name, sinceMs };
  const log = await requireReader(deps).log(
    { cluster, member, signal: detached },
    { maxLines: MAX_LOG_LINES, sinceMs },
  );
  if (!log.ok) return { ...view, lines: [], truncated: null, failure: log.error };
  const folded = foldRepeats(log.value.lines);
  const lines = folded.slice(-(request.lines ?? (sinceMs === null ? DEFAULT_LOG_LINES : MAX_LOG_LINES)));
  return { ...view, lines, truncated: lines.length < folded.length ? 'lines' : log.value.limit, failure: null };
}

export function requireReader({ reader }: Pick<AppDeps, 'reader'>): MemberReader {
  if (reader === undefined) throw new Error('this process has no member reader');
  return reader;
}

export function buildTextFile(name: string, content: string): FileAttachment {
  return { name: name.replace(/[^A-Za-z0-9._-]/g, '_'), mime: 'text/plain', bytes: new TextEncoder().encode(content) };
}

export function formatLogsCommand(cluster: string, member: string): string {
  return `logs ${cluster} ${/\s/.test(member) ? `"${member}"` : member}`;
}
