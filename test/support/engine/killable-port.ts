/**
 * Wraps a port to simulate a killed process: once `isOver` is set, calls have no effect and their promises never
 * settle.
 */
export const NEVER = new Promise<never>(() => undefined);

/** These are synchronous, so they cannot hang. */
const STORE_READ = /^(?:find|list|count|getMeta|timelineHead|pendingCards)/;

export function makeKillable<T extends object>(port: T, processState: { readonly isOver: boolean }): T {
  return new Proxy(port, {
    get(target, name, receiver) {
      const value: unknown = Reflect.get(target, name, receiver);
      if (typeof value !== 'function') return value;
      return (...args: readonly unknown[]): unknown => {
        if (!processState.isOver) {
          const result: unknown = Reflect.apply(value, target, args);
          // A killed process must not wake up from a sleep, and act on what it can still read.
          return name === 'sleep' ? result.then((woken) => (processState.isOver ? NEVER : woken)) : result;
        }
        // Without due cards, the killed process posts nothing more.
        if (name === 'dueCards') return [];
        return STORE_READ.test(String(name)) && 'timelineHead' in target ? Reflect.apply(value, target, args) : NEVER;
      };
    },
  });
}
