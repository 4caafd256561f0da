/** Determines a group's members from the contents of `/etc/passwd` and `/etc/group`. */
export interface AccountTables {
  readonly passwd: string;
  readonly group: string;
}

export interface GroupMembers {
  /** The group's name, or its numeric ID if it has no local name. */
  readonly name: string;
  /**
   * Members other than root, the file's owner and the user running Lockstep. Null if the members cannot be determined
   * locally.
   */
  readonly people: readonly string[] | null;
}

/**
 * Lists the members of a file's group, given the UID of the file's `owner`. A group that is missing from `/etc/group`
 * is assumed to be the owner's private group if its ID equals the owner's UID. Otherwise, its members may be unknown.
 */
export function listGroupMembers(
  tables: AccountTables,
  { gid, owner, self }: { readonly gid: number; readonly owner: number; readonly self: string },
): GroupMembers {
  const users = parseAccountTable(tables.passwd);
  const [name, , , members = ''] = parseAccountTable(tables.group).find(([, , id]) => id === String(gid)) ?? [];
  const trusted = new Set(['', 'root', self, users.find(([, , id]) => id === String(owner))?.[0]]);
  const primaryMembers = users.filter(([, , , group]) => group === String(gid)).map(([user = '']) => user);
  const people = [...new Set([...members.split(','), ...primaryMembers])].filter((user) => !trusted.has(user));
  if (name !== undefined || gid === owner) return { name: name ?? String(gid), people };
  return { name: String(gid), people: people.length > 0 ? people : null };
}

function parseAccountTable(text: string): readonly (readonly string[])[] {
  return text.split('\n').map((line) => line.trim().split(':'));
}
