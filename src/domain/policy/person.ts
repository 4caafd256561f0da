/** Who acts. A principal is `platform:id`; groups are what the platform says of that person at this moment. */

/** The platforms that have channels, and people who can be called. */
export const CHATS = ['slack', 'discord'] as const;
export const PLATFORMS = ['console', ...CHATS] as const;
export type Platform = (typeof PLATFORMS)[number];

export interface Person {
  readonly platform: Platform;
  /** Slack `U…`, Discord snowflake, console name. */
  readonly id: string;
  readonly displayName: string;
  /** `slack:group:S…`, `discord:role:ID`. */
  readonly groups: readonly string[];
  /** OS user behind an asserted console identity; null elsewhere. */
  readonly osUser: string | null;
  /** From another organisation, through a shared channel: "*" means them only where the cluster takes guests. */
  readonly isGuest?: true;
}

export function principalOf(person: Person): string {
  return `${person.platform}:${person.id}`;
}

/** How a person is shown and recorded: a console identity is asserted, not proven, and says so. */
export function describePerson(person: Person): string {
  if (person.platform !== 'console') return person.displayName;
  return `console:${person.id} (OS user ${person.osUser ?? 'unknown'})`;
}

export function isInChat(principal: string): boolean {
  return CHATS.some((chat) => principal.startsWith(`${chat}:`));
}

/** Per chat platform. A longer list should be a group or a role. */
export const MAX_MENTIONS = 10;

/** The first of these principals that a message mentions, counted for each platform by itself. */
export function limitMentions(principals: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  return [...new Set(principals)].filter((principal) => {
    const [platform = ''] = principal.split(':', 1);
    const count = (counts.get(platform) ?? 0) + 1;
    counts.set(platform, count);
    return count <= MAX_MENTIONS;
  });
}
