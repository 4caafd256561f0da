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
  /** The Slack user ID (`U…`), Discord snowflake or console user name. */
  readonly id: string;
  readonly displayName: string;
  /** Group principals, such as `slack:group:S…` or `discord:role:ID`. */
  readonly groups: readonly string[];
  /** The OS user behind a self-declared console identity. Null on chat platforms. */
  readonly osUser: string | null;
  /** The login that started the console through sudo, as the console reports it. */
  readonly sudoUser?: string | undefined;
  /** The console user gave no name, so `id` may be a shared account such as root. */
  readonly hasDefaultName?: boolean | undefined;
  /**
   * The user belongs to another organization and joins through a shared channel. The wildcard `*` matches such users
   * only if the cluster allows guests.
   */
  readonly isGuest?: true;
}

export function toPrincipal(person: Person): string {
  return `${person.platform}:${person.id}`;
}

/**
 * Formats a user for display and for the audit log. A console identity is self-declared, not authenticated, so it is
 * labeled as such and includes the OS user.
 */
export function formatPerson(person: Person): string {
  if (person.platform !== 'console') return person.displayName;
  return `console:${person.id} (OS user ${person.osUser ?? 'unknown'}${formatSudoUser(person)})`;
}

/** Shortens a result of `formatPerson` to the name that cards show. The timeline's exports keep the rest. */
export function toDisplayName(describedAs: string): string {
  return describedAs.replace(/^console:(\S+) \(OS user .*\)$/, '$1');
}

/** Accepts the login names of directory services too, such as `dana@example.com` and `CORP\dana`. */
export function isLoginName(name: string): boolean {
  return /^\w[\w.@\\-]{0,63}$/.test(name);
}

/** This format is stored with runs and approvals, and `isSameLogin` reads it back. */
function formatSudoUser({ sudoUser }: Person): string {
  return sudoUser === undefined ? '' : `, sudo by ${sudoUser}`;
}

/**
 * Whether a user who gave no name has the sudo login that is recorded in `describedAs`, a result of `formatPerson`. A
 * user who gives a name is taken at their word, because several people can share one login.
 */
export function isSameLogin(describedAs: string, person: Person): boolean {
  if (person.hasDefaultName !== true || person.sudoUser === undefined) return false;
  return describedAs.startsWith('console:') && describedAs.endsWith(`${formatSudoUser(person)})`);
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
