/** Asks the members what the store offers them, and no more than it takes. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { OfferAnswer } from '../../domain/observation/offer.ts';
import type { ChannelHead } from '../../domain/observation/staging.ts';
import { requestedTarget } from '../../domain/strategies/shared/target-build.ts';
import { viewOf } from '../../domain/strategies/shared/view.ts';
import type { AppDeps } from '../context/deps.ts';
import type { Known } from './choose-revision.ts';

interface Seen {
  readonly cluster: ClusterConfig;
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

/** The list of channels is needed unless every member has said what its own channel offers, and nothing else was asked for. */
export async function readKnown(deps: AppDeps, seen: Seen, to: string | null): Promise<Known> {
  const members = seen.diagnosis.members.map((one) => ({ ...one, tracking: trackedBy(seen, one.member) }));
  const offers = await offersFor(deps, seen);
  const isEnough = to === null && members.every(({ member }) => (offers.get(member)?.kind ?? 'unknown') !== 'unknown');
  const heads = isEnough ? new Map<string, readonly ChannelHead[]>() : await headsFor(deps, seen);
  return { members, to, offers, heads, kept: keptFor(deps, seen, to) };
}

async function offersFor({ offers }: AppDeps, { cluster }: Seen): Promise<ReadonlyMap<MemberName, OfferAnswer>> {
  if (offers === undefined) return new Map();
  const { signal } = new AbortController();
  const answers = cluster.members.map(
    async (member) => [member.name, await offers.read(cluster, member, signal)] as const,
  );
  return new Map(await Promise.all(answers));
}

function trackedBy({ observation }: Seen, member: MemberName | undefined): string | null {
  return observation.members.find((one) => one.member === member)?.facts?.snap?.tracking ?? null;
}

/** One member of each architecture speaks for the others. */
async function headsFor({ offers }: AppDeps, seen: Seen): Promise<ReadonlyMap<string, readonly ChannelHead[]>> {
  const { cluster, diagnosis } = seen;
  const speakers = new Map<string, Member>();
  for (const { member, architecture } of diagnosis.members) {
    const found = cluster.members.find(({ name }) => name === member);
    if (found !== undefined && !speakers.has(architecture ?? '')) speakers.set(architecture ?? '', found);
  }
  const { signal } = new AbortController();
  const heads = [...speakers].map(async ([architecture, member]) => {
    const said = (await offers?.channels(cluster, member, signal)) ?? [];
    return [architecture, said] as const;
  });
  return new Map(await Promise.all(heads));
}

/** A lower release may be on the members still, and in no channel any more. */
function keptFor({ releases }: AppDeps, seen: Seen, to: string | null): ReadonlyMap<string, string> {
  if (to === null) return new Map();
  const view = viewOf({ ...seen, releases, instances: 'keep', confirmStop: null, run: null });
  const answer = requestedTarget(view, to);
  return answer.kind === 'target' ? answer.target.revisions : new Map();
}
