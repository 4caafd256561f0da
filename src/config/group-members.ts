/** Who is in a group, by the text of `passwd` and `group`. Touches no file. */
export interface AccountTables {
  readonly passwd: string;
  readonly group: string;
}

export interface GroupMembers {
  /** Its number, where it has no name here. */
  readonly name: string;
  /** Without those who are `trusted`, and without root; null where nobody here knows who is in it. */
  readonly people: readonly string[] | null;
}

/** `owner`: of the file. A group that is not in the tables is the owner's own when it has his number; of any other nothing is known. */
export function membersOf(
  tables: AccountTables,
  { gid, owner, self }: { readonly gid: number; readonly owner: number; readonly self: string },
): GroupMembers {
  const users = rowsOf(tables.passwd);
  const [name, , , members = ''] = rowsOf(tables.group).find(([, , id]) => id === String(gid)) ?? [];
  const trusted = new Set(['', 'root', self, users.find(([, , id]) => id === String(owner))?.[0]]);
  const primary = users.filter(([, , , group]) => group === String(gid)).map(([user = '']) => user);
  const people = [...new Set([...members.split(','), ...primary])].filter((user) => !trusted.has(user));
  if (name !== undefined || gid === owner) return { name: name ?? String(gid), people };
  return { name: String(gid), people: people.length > 0 ? people : null };
}

function rowsOf(text: string): readonly (readonly string[])[] {
  return text.split('\n').map((line) => line.trim().split(':'));
}
