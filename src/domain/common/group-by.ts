/** Groups items by key, in order of first occurrence. */
export function groupBy<T>(items: readonly T[], key: (item: T) => string): readonly (readonly T[])[] {
  return [...indexBy(items, key).values()];
}

export function indexBy<T, Key>(items: readonly T[], key: (item: T) => Key): ReadonlyMap<Key, readonly T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items) {
    const group = groups.get(key(item)) ?? [];
    group.push(item);
    groups.set(key(item), group);
  }
  return groups;
}

/** Returns the items outside the largest group. If several groups are the largest, nothing says which is right, so it returns all. */
export function listOutliers<T>(groups: readonly (readonly T[])[]): readonly T[] {
  const [largest, ...others] = groups.toSorted((a, b) => b.length - a.length);
  return largest?.length === others[0]?.length ? groups.flat() : others.flat();
}
