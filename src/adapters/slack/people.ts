/**
 * Who acts: a Slack user with the user groups that clusters.yaml names, and whether Slack Connect brought them from another workspace.
 * Owns the cache of the groups' members; while one question is under way nobody asks a second. A group that was never read has no
 * members: roles fail closed. One that can't be read just now keeps those that it had, for a while. Commands and clicks bring a
 * name along, mentions and messages an id alone: that one's name is asked for once, where the app may.
 */
import type { Person } from '../../domain/policy/person.ts';
import type { Clock, Log } from '../../ports/system.ts';
import { createBounded } from '../chat-common/bounded.ts';
import type { SlackApi } from './api.ts';
import { codeOf, failureOf } from './errors.ts';
import { recordOf, stringOf } from './json.ts';

export interface SlackUser {
  readonly id: string;
  readonly name: string | null;
  /** The workspace that the account belongs to; null where Slack did not say. */
  readonly team: string | null;
}

export interface People {
  /** Never rejects. */
  find(user: SlackUser): Promise<Person>;
  /** The same from what is known already: for forms, which Slack opens only within 3 s. */
  known(user: SlackUser): Person;
  /** Of a person's id; the id itself where Slack does not say, and whatever is none. Never rejects. */
  nameOf(id: string): Promise<string>;
  /** Asks for the groups' members, so that something is known. Never rejects. */
  warm(): Promise<void>;
}

export interface PeopleOptions {
  readonly api: Pick<SlackApi, 'call'>;
  readonly clock: Clock;
  readonly log: Log;
  /** `S…`, as named in roles; read at each use, since the configuration may be reloaded. */
  readonly groups: readonly string[];
  /** Ids of the workspace and its organisation; empty until Slack said them. */
  readonly homes: () => readonly string[];
}

const FRESH_MS = 60_000;
/** `usergroups.users.list` may be asked 20 times a minute: with many groups each is asked less often. */
const PER_GROUP_MS = 4_000;
/** How long members count while Slack does not answer for them. */
const STALE_MS = 10 * 60_000;
const MOST_NAMES = 2_000;
/** Between two questions for names without the scope: the app may be installed anew with it. */
const NO_SCOPE_MS = 60 * 60_000;
const PERSON = /^[UW][A-Z0-9]+$/;
const GROUP = /^slack:group:(S[A-Z0-9]+)$/;

/** The user groups among principals. */
export function groupsNamed(principals: readonly string[]): readonly string[] {
  return [...new Set(principals.flatMap((principal) => GROUP.exec(principal)?.[1] ?? []))];
}

/** Rejects with Slack's error. */
export async function readGroup(api: Pick<SlackApi, 'call'>, group: string): Promise<ReadonlySet<string>> {
  const { users } = await api.call('usergroups.users.list', { usergroup: group });
  return new Set(Array.isArray(users) ? users.filter((user) => typeof user === 'string') : []);
}

interface Read {
  readonly at: number;
  readonly members: ReadonlySet<string>;
}

export function createPeople(options: PeopleOptions): People {
  const { api, clock, log, homes } = options;
  const known = new Map<string, Read>();
  const asking = new Map<string, Promise<void>>();
  const names = createBounded<string>(MOST_NAMES);
  let askNamesFrom = 0;
  const freshMs = (): number => Math.max(FRESH_MS, options.groups.length * PER_GROUP_MS);

  async function ask(group: string): Promise<void> {
    try {
      const members = await readGroup(api, group);
      known.set(group, { at: clock.monotonicMs(), members });
    } catch (error) {
      log.warn('the members of a Slack user group can not be read', { group, reason: failureOf(error).reason });
    } finally {
      asking.delete(group);
    }
  }

  async function refresh(group: string): Promise<void> {
    const read = known.get(group);
    if (read !== undefined && clock.monotonicMs() - read.at < freshMs()) return;
    const asked = asking.get(group) ?? ask(group);
    asking.set(group, asked);
    await asked;
  }

  async function warm(): Promise<void> {
    await Promise.all(options.groups.map(refresh));
  }

  function isMember(group: string, user: string): boolean {
    const read = known.get(group);
    return read !== undefined && clock.monotonicMs() - read.at < freshMs() + STALE_MS && read.members.has(user);
  }

  /** https://docs.slack.dev/reference/methods/users.info: `name` is what commands bring as `user_name`. */
  async function learnName(id: string): Promise<void> {
    if (names.has(id) || !PERSON.test(id) || clock.monotonicMs() < askNamesFrom) return;
    try {
      const name = stringOf(recordOf(await api.call('users.info', { user: id }), 'user'), 'name');
      if (name !== null) names.set(id, name);
    } catch (error) {
      if (codeOf(error) === 'missing_scope') askNamesFrom = clock.monotonicMs() + NO_SCOPE_MS;
      log.debug('the name of a person in Slack can not be read', { user: id, reason: failureOf(error).reason });
    }
  }

  async function nameOf(id: string): Promise<string> {
    await learnName(id);
    return names.get(id) ?? id;
  }

  function personOf(user: SlackUser): Person {
    if (user.name !== null) names.set(user.id, user.name);
    const home = homes();
    const isGuest = user.team !== null && home.length > 0 && !home.includes(user.team);
    return {
      platform: 'slack',
      id: user.id,
      displayName: names.get(user.id) ?? user.id,
      groups: options.groups.filter((group) => isMember(group, user.id)).map((group) => `slack:group:${group}`),
      osUser: null,
      ...(isGuest ? { isGuest } : {}),
    };
  }

  return {
    known: personOf,
    nameOf,
    warm,
    async find(user) {
      await Promise.all([warm(), user.name === null ? learnName(user.id) : null]);
      return personOf(user);
    },
  };
}
