/** Requests that Lockstep makes itself. They take the path of a user's command, and only their approval card is posted. */
import type { Person } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { buildOwnEntry } from '../../domain/timeline/timeline.ts';
import { formatOwnEvents } from '../../messages/runs/run.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Writing } from '../../ports/store.ts';
import { joinSentences } from '../../text/grammar.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { UNBOUND } from '../context/place.ts';
import { formatRequestLine } from '../run/request-line.ts';
import { chooseRetryTime } from '../run/start-time.ts';
import { listNotificationAddresses, postEntry } from '../watch/post-entries.ts';

export interface OwnRefusal {
  /** The reasons, as a user would read them. */
  readonly text: string;
  readonly next: string;
  readonly hasNothingToDo: boolean;
  /** The packages that the first cluster lacks, if that is the reason. */
  readonly untested: readonly string[];
}

/** `requester` has the principal for which Lockstep acts, and the name that the cards show. */
export async function requestAsLockstep(
  deps: AppDeps,
  cluster: ClusterConfig,
  requester: Required<Pick<Person, 'actsFor' | 'displayName'>>,
  request: (ctx: CommandContext) => Promise<void>,
): Promise<OwnRefusal | null> {
  const replies: RenderedMessage['data'][] = [];
  const untested: string[] = [];
  const keep = ({ data }: RenderedMessage): Promise<void> => Promise.resolve(void replies.push(data));
  const [address] = listNotificationAddresses(deps, cluster);
  await request({
    deps,
    person: { platform: address.platform, id: '', groups: [], osUser: null, ...requester },
    address,
    place: UNBOUND,
    detached: new AbortController().signal,
    post: (rendered) => keep(rendered).then(() => null),
    replyPrivately: keep,
    edit: (_, rendered) => keep(rendered),
    trackRun: () => undefined,
    noteUntested: (names) => untested.push(...names),
  });
  const reply = replies.find((data) => data?.kind === 'refusal' || data?.kind === 'problem');
  if (reply === undefined) return null;
  const reasons = reply.kind === 'refusal' ? reply.reasons : [reply];
  return {
    text: joinSentences(...reasons.map(({ text }) => text)),
    next: reply.next,
    hasNothingToDo: reasons.every(({ code }) => code === 'nothing-to-do'),
    untested,
  };
}

/** `refusal` is null if the time has passed without a request. */
export type UnplannedWork = Pick<RunEvent<'unplanned'>, 'at' | 'restOf'> & { readonly refusal: OwnRefusal | null };

/** Tells the cluster's channels that work has no plan, and how to request it again. */
export function reportUnplanned(
  deps: Writing<AppDeps>,
  cluster: ClusterConfig,
  request: OperationRequest,
  { refusal, ...work }: UnplannedWork,
): void {
  const now = deps.clock.nowMs();
  const at = chooseRetryTime(cluster, work.at, now);
  const command = formatRequestLine(cluster.name, request, { at, reason: null, dryRun: false });
  const hasAdvice = refusal !== null && !refusal.next.endsWith(command);
  const says: readonly RunEvent[] = [
    { code: 'unplanned', cluster: cluster.name, ...work, refusal: refusal?.text ?? null },
    { code: 'plan-again', command, ...(hasAdvice && { after: refusal.next }) },
  ];
  const entry = { ...buildOwnEntry(cluster.name, 'plan-refused', now, formatOwnEvents(says)), says };
  for (const added of deps.tx.appendTimeline([entry], now)) postEntry(deps, cluster, added);
}
