/**
 * User identity. A principal has the form `platform:id`. Groups are the user's current memberships as reported by the
 * platform.
 */

/** Chat platforms, which have channels and support mentions. */
export const CHATS = ['slack', 'discord'] as const;
export const PLATFORMS = ['console', ...CHATS] as const;
export type Platform = (typeof PLATFORMS)[number];

export interface Person {
  readonly platform: Platform;
  /** The Slack user ID (`U…`), Discord snowflake or login. On a simulated cluster, a console user can choose it. */
  readonly id: string;
  readonly displayName: string;
  /** Group principals, such as `slack:group:S…` or `discord:role:ID`. A login also has the roles of its OS user. */
  readonly groups: readonly string[];
  /** The user that a console runs as, such as root under sudo. Null on chat platforms. */
  readonly osUser: string | null;
  /**
   * The user belongs to another organization and joins through a shared channel. The wildcard `*` matches such users
   * only if the cluster allows guests.
   */
  readonly isGuest?: true;
  /** The channel in which the user is acting, or the parent of their thread. Absent elsewhere, as on the Home tab. */
  readonly channel?: string;
  /** Set if Lockstep itself makes a request for this principal, which needs no role. */
  readonly actsFor?: string;
}

/** The requester of the rounds of an update schedule. It is no person's account, so any approver may approve them. */
export const SCHEDULE_PRINCIPAL = 'schedule';

export function toPrincipal(person: Person): string {
  return person.actsFor ?? `${person.platform}:${person.id}`;
}

/** Returns undefined for the wildcard. */
export function getPlatform(principal: string): Platform | undefined {
  return PLATFORMS.find((platform) => principal.startsWith(`${platform}:`));
}

/** Formats a user for display and for the audit log. A console user is labeled as such, with the OS user. */
export function formatPerson(person: Person): string {
  if (person.platform !== 'console' || person.actsFor !== undefined) return person.displayName;
  return `console:${person.id} (OS user ${person.osUser ?? 'unknown'})`;
}

/** Shortens a result of `formatPerson` to the name that cards show. The timeline's exports keep the rest. */
export function toDisplayName(describedAs: string): string {
  return describedAs.replace(/^console:(\S+) \(OS user .*\)$/, '$1');
}

/** Accepts the login names of directory services too, such as `dana@example.com` and `CORP\dana`. */
export function isLoginName(name: string): boolean {
  return /^\w[\w.@\\-]{0,63}$/.test(name);
}

export function isChatPrincipal(principal: string): boolean {
  return CHATS.some((chat) => principal.startsWith(`${chat}:`));
}

/** Maximum number of mentions per message on each chat platform. Use a group or role for longer lists. */
export const MAX_MENTIONS = 10;

/** Removes duplicates and keeps the first `MAX_MENTIONS` principals of each platform. */
export function limitMentions(principals: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  return [...new Set(principals)].filter((principal) => {
    const [platform = ''] = principal.split(':', 1);
    const count = (counts.get(platform) ?? 0) + 1;
    counts.set(platform, count);
    return count <= MAX_MENTIONS;
  });
}
