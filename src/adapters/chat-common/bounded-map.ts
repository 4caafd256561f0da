/**
 * In-memory map with a maximum size that evicts the least recently written key. Use it only as a cache: a restart loses
 * its contents.
 */
export interface BoundedMap<V> {
  get(key: string): V | undefined;
  has(key: string): boolean;
  set(key: string, value: V): void;
}

export function createBoundedMap<V>(maxSize: number): BoundedMap<V> {
  const map = new Map<string, V>();
  return {
    get: (key) => map.get(key),
    has: (key) => map.has(key),
    set(key, value) {
      map.delete(key);
      map.set(key, value);
      const oldest = map.keys().next().value;
      if (map.size > maxSize && oldest !== undefined) map.delete(oldest);
    },
  };
}
