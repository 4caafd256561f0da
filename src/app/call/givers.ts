/**
 * Who gave an approval, kept so that it can be asked again what they are now. Written before the approval itself; a giver without one
 * means nothing. Where the platform can't say, the groups of then count.
 */
import { z } from 'zod';
import { type Person, principalOf } from '../../domain/policy/person.ts';
import type { CountSays } from '../../domain/says/access.ts';
import type { Run } from '../../domain/run/run.ts';
import { standingOf, whyNotApproved, type Given, type Standing } from '../../domain/policy/standing.ts';
import type { AppDeps } from './deps.ts';
import { findCluster } from './clusters.ts';
import { parseJson } from '../../domain/base/json.ts';
import { PLATFORM } from './stored.ts';
import type { ClusterConfig } from '../../domain/facts/cluster.ts';
import { identityOf } from '../../domain/policy/policy.ts';

type Needed = Pick<AppDeps, 'store' | 'clusters'> & Partial<Pick<AppDeps, 'chats'>>;

const PERSON = z.object({
  platform: PLATFORM,
  id: z.string(),
  displayName: z.string(),
  groups: z.array(z.string()),
  osUser: z.string().nullable(),
  isGuest: z.literal(true).exactOptional(),
});

export async function saveGiver({ store }: Needed, run: Run, by: string, person: Person): Promise<void> {
  await store.setMeta(keyOf(run, by), JSON.stringify(person));
}

/** Without `chats` the groups of then are taken for those of now: for a card, which is drawn again and again. */
export async function findStanding(deps: Needed, run: Run): Promise<Standing> {
  const cluster = findCluster(deps, run.cluster);
  if (cluster === undefined) return { counting: [], lapsed: [] };
  const given = run.approvals.map(
    async (record): Promise<Given> => ({ record, person: await personNow(deps, run, record.by) }),
  );
  return standingOf(cluster, run, await Promise.all(given));
}

/** For the start of a run: null while its approvals are worth what they were. */
export async function whyLapsed(deps: Needed, run: Run): Promise<CountSays | null> {
  const cluster = findCluster(deps, run.cluster);
  return cluster === undefined ? null : whyNotApproved(cluster, await findStanding(deps, run));
}

async function personNow({ store, chats }: Needed, run: Run, by: string): Promise<Person | null> {
  const text = await store.getMeta(keyOf(run, by));
  if (text === null) return null;
  // Damage throws: no run starts on an approval whose giver can't be told.
  const person = PERSON.parse(parseJson(text));
  const groups = (await chats?.get(person.platform)?.groupsOf?.(person.id)) ?? person.groups;
  return { ...person, groups };
}

function keyOf({ id }: Run, by: string): string {
  return `giver:${id}:${by}`;
}

/**
 * As whom an approval is recorded: the same for all accounts of a person, so that nobody approves twice. One that was recorded before the
 * accounts were linked keeps its name; one that does not count any more is in nobody's way.
 */
export function giverOf(
  cluster: ClusterConfig,
  person: Person,
  counting: Standing['counting'],
  lapsed: Standing['lapsed'],
): string {
  const identity = identityOf(cluster, principalOf(person));
  const own = counting.find(({ by }) => identityOf(cluster, by) === identity);
  if (own !== undefined) return own.by;
  return lapsed.some(({ record }) => record.by === identity) ? principalOf(person) : identity;
}
