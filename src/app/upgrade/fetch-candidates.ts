/** Queries the members for the snap releases that are available to them, with as few requests as possible. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { UpdateCheckResult, ChannelHead } from '../../domain/observation/snap-updates.ts';
import { resolveRequestedTarget } from '../../procedures/shared/target-build.ts';
import { buildPlannerContext } from '../../procedures/shared/planner-context.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import type { UpgradeCandidates } from './choose-revision.ts';

interface ProbedCluster {
  readonly cluster: ClusterConfig;
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

/**
 * Collects the candidates for an upgrade. The snap store's channel list is not fetched if no target was requested and
 * every member has reported whether its tracked channel has an update.
 */
export async function fetchUpgradeCandidates(
  deps: AppDeps,
  probed: ProbedCluster,
  to: string | null,
): Promise<UpgradeCandidates> {
  const members = probed.diagnosis.members.map((one) => ({ ...one, tracking: getTrackedChannel(probed, one.member) }));
  const offers = await fetchUpdates(deps, probed);
  const isEnough = to === null && members.every(({ member }) => (offers.get(member)?.kind ?? 'unknown') !== 'unknown');
  const heads = isEnough ? new Map<string, readonly ChannelHead[]>() : await fetchChannelHeads(deps, probed);
  return { members, to, offers, heads, retainedRevisions: findRetainedRevisions(deps, probed, to) };
}

async function fetchUpdates(
  { offers }: AppDeps,
  { cluster }: ProbedCluster,
): Promise<ReadonlyMap<MemberName, UpdateCheckResult>> {
  if (offers === undefined) return new Map();
  const { signal } = new AbortController();
  const answers = cluster.members.map(
    async (member) => [member.name, await offers.read(cluster, member, signal)] as const,
  );
  return new Map(await Promise.all(answers));
}

function getTrackedChannel({ observation }: ProbedCluster, member: MemberName | undefined): string | null {
  return observation.members.find((one) => one.member === member)?.facts?.snap?.tracking ?? null;
}

/** Reads the snap store's channel list through one member per architecture. */
async function fetchChannelHeads(
  { offers }: AppDeps,
  probed: ProbedCluster,
): Promise<ReadonlyMap<string, readonly ChannelHead[]>> {
  const { cluster, diagnosis } = probed;
  const representatives = new Map<string, Member>();
  for (const { member, architecture } of diagnosis.members) {
    const found = cluster.members.find(({ name }) => name === member);
    if (found !== undefined && !representatives.has(architecture ?? '')) representatives.set(architecture ?? '', found);
  }
  const { signal } = new AbortController();
  const heads = [...representatives].map(async ([architecture, member]) => {
    const channels = (await offers?.channels(cluster, member, signal)) ?? [];
    return [architecture, channels] as const;
  });
  return new Map(await Promise.all(heads));
}

/**
 * Finds revisions of the requested version that are still on the members, because an older release may not be in any
 * channel.
 */
function findRetainedRevisions(
  { releases }: AppDeps,
  probed: ProbedCluster,
  to: string | null,
): ReadonlyMap<string, string> {
  if (to === null) return new Map();
  const context = buildPlannerContext({ ...probed, releases, instances: 'keep', confirmStop: null, run: null });
  const answer = resolveRequestedTarget(context, to);
  return answer.kind === 'target' ? answer.target.revisions : new Map();
}

/** Returns the current release of each snap channel, or apt's versions, as seen by the first reachable member. */
export async function fetchListedVersions(
  { deps, detached }: CommandContext,
  { cluster, diagnosis }: ProbedCluster,
): Promise<readonly ChannelHead[]> {
  const reachableName = diagnosis.members.find(({ reachable }) => reachable)?.member;
  const member = cluster.members.find(({ name }) => name === reachableName);
  const heads = member === undefined ? [] : await deps.offers?.channels(cluster, member, detached);
  return heads ?? [];
}
