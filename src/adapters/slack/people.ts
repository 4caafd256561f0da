/**
 * Resolves a Slack user to a `Person`: the display name, membership in the user groups named in clusters.yaml, and
 * whether the user is a Slack Connect guest from another organization.
 *
 * Group members are cached, and concurrent lookups share one request. A group that has never been read has no members,
 * so roles fail closed. If a refresh fails, the cached members stay valid for a limited time. Mentions and messages
 * include only a user ID, so the name is fetched once if the Slack app has the `users:read` scope. So is the
 * organization of a user from another workspace, who on Enterprise Grid can be a colleague.
 */
import type { Person } from '../../domain/common/person.ts';
import type { Clock, Log } from '../../ports/system.ts';
import { createBoundedMap } from '../chat-common/bounded-map.ts';
import type { SlackApi } from './api.ts';
import { getErrorCode, toDeliveryFailure } from './errors.ts';
import { getRecord, getString } from './json.ts';

export interface SlackUser {
  readonly id: string;
  readonly name: string | null;
  /** ID of the user's workspace, or null if Slack did not provide it. */
  readonly team: string | null;
}

export interface People {
  /** Resolves a user, refreshing stale group data first. Never rejects. */
  find(user: SlackUser): Promise<Person>;
  /** Resolves a user from the cache only. Used for modals, which must be opened within 3 s. */
  findCached(user: SlackUser): Person;
  /**
   * Returns the name for a user ID. Returns the input unchanged if the lookup fails or the input is not a user ID.
   * Never rejects.
   */
  resolveName(id: string): Promise<string>;
  /** Loads the members of all configured groups into the cache. Never rejects. */
  warm(): Promise<void>;
}

export interface PeopleOptions {
  readonly api: Pick<SlackApi, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
  /**
   * IDs (`S…`) of the Slack user groups that the configured roles refer to. Read on every use, because the
   * configuration can be reloaded.
   */
  readonly groups: readonly string[];
  /**
   * Returns the IDs of the bot's workspace and its Enterprise Grid organization. Empty until Slack has provided them.
   */
  readonly workspaceIds: () => readonly string[];
}

const MIN_CACHE_TTL_MS = 60_000;
/**
 * Cache lifetime of group memberships, multiplied by the number of configured groups. `usergroups.users.list` is
 * limited to 20 calls a minute, so more groups mean less frequent refreshes.
 */
const CACHE_TTL_PER_GROUP_MS = 4_000;
/** How long a user group's cached member list remains valid past its refresh time while Slack cannot be queried. */
const MAX_STALE_MS = 10 * 60_000;
const MAX_CACHED_NAMES = 2_000;
/**
 * Delay before user lookups are retried after a `missing_scope` error. The Slack app may have been reinstalled
 * with the `users:read` scope by then.
 */
const MISSING_SCOPE_RETRY_MS = 60 * 60_000;
const USER_ID = /^[UW][A-Z0-9]+$/;
const GROUP_PRINCIPAL = /^slack:group:(S[A-Z0-9]+)$/;

/**
 * Extracts the distinct Slack user group IDs from the users and groups that roles are granted to, such as
 * `slack:group:S123`.
 */
export function extractGroupIds(principals: readonly string[]): readonly string[] {
  return [...new Set(principals.flatMap((principal) => GROUP_PRINCIPAL.exec(principal)?.[1] ?? []))];
}

/** Fetches the member IDs of a user group. Rejects with Slack's error. */
export async function fetchGroupMembers(api: Pick<SlackApi, 'call'>, group: string): Promise<ReadonlySet<string>> {
  const { users } = await api.call('usergroups.users.list', { usergroup: group });
  return new Set(Array.isArray(users) ? users.filter((user) => typeof user === 'string') : []);
}

interface CachedGroup {
  readonly at: number;
  readonly members: ReadonlySet<string>;
}

export function createPeople(options: PeopleOptions): People {
  const { api, clock, log, workspaceIds } = options;
  const groupCache = new Map<string, CachedGroup>();
  const pendingFetches = new Map<string, Promise<void>>();
  const names = createBoundedMap<string>(MAX_CACHED_NAMES);
  /** The ID of each fetched user's Enterprise Grid organization, or null for a user who has none. */
  const organizations = createBoundedMap<string | null>(MAX_CACHED_NAMES);
  let nextLookupAt = 0;
  const getCacheTtlMs = (): number => Math.max(MIN_CACHE_TTL_MS, options.groups.length * CACHE_TTL_PER_GROUP_MS);

  async function loadGroup(group: string): Promise<void> {
    try {
      const members = await fetchGroupMembers(api, group);
      groupCache.set(group, { at: clock.monotonicMs(), members });
    } catch (error) {
      log.warn('cannot read the members of a Slack user group', { group, reason: toDeliveryFailure(error).reason });
    } finally {
      pendingFetches.delete(group);
    }
  }

  async function refresh(group: string): Promise<void> {
    const cached = groupCache.get(group);
    if (cached !== undefined && clock.monotonicMs() - cached.at < getCacheTtlMs()) return;
    const pending = pendingFetches.get(group) ?? loadGroup(group);
    pendingFetches.set(group, pending);
    await pending;
  }

  async function warm(): Promise<void> {
    await Promise.all(options.groups.map(refresh));
  }

  function isMember(group: string, user: string): boolean {
    const cached = groupCache.get(group);
    return (
      cached !== undefined &&
      clock.monotonicMs() - cached.at < getCacheTtlMs() + MAX_STALE_MS &&
      cached.members.has(user)
    );
  }

  /**
   * Fetches and caches a user's name and organization. `name` in https://docs.slack.dev/reference/methods/users.info matches the
   * `user_name` of slash commands.
   */
  async function loadUser(id: string): Promise<void> {
    if (!USER_ID.test(id) || clock.monotonicMs() < nextLookupAt) return;
    try {
      const user = getRecord(await api.call('users.info', { user: id }), 'user');
      const name = getString(user, 'name');
      if (name !== null) names.set(id, name);
      organizations.set(id, getString(getRecord(user, 'enterprise_user'), 'enterprise_id'));
    } catch (error) {
      if (getErrorCode(error) === 'missing_scope') nextLookupAt = clock.monotonicMs() + MISSING_SCOPE_RETRY_MS;
      log.debug('cannot look up a Slack user', { user: id, reason: toDeliveryFailure(error).reason });
    }
  }

  async function resolveName(id: string): Promise<string> {
    if (!names.has(id)) await loadUser(id);
    return names.get(id) ?? id;
  }

  /** A user of another workspace is a guest until Slack has said that they belong to the bot's organization. */
  function isGuest({ id, team }: SlackUser): boolean {
    const own = workspaceIds();
    return team !== null && own.length > 0 && !own.some((each) => each === team || each === organizations.get(id));
  }

  function needsLookup(user: SlackUser): boolean {
    return (user.name === null && !names.has(user.id)) || (isGuest(user) && !organizations.has(user.id));
  }

  function toPerson(user: SlackUser): Person {
    if (user.name !== null) names.set(user.id, user.name);
    return {
      platform: 'slack',
      id: user.id,
      displayName: names.get(user.id) ?? user.id,
      groups: options.groups.filter((group) => isMember(group, user.id)).map((group) => `slack:group:${group}`),
      osUser: null,
      ...(isGuest(user) ? { isGuest: true } : {}),
    };
  }

  return {
    findCached: toPerson,
    resolveName,
    warm,
    async find(user) {
      await Promise.all([warm(), needsLookup(user) ? loadUser(user.id) : null]);
      return toPerson(user);
    },
  };
}
