/**
 * Wraps a port to simulate a killed process: once `isOver` is set, calls have no effect and their promises never
 * settle.
 */
export const NEVER = new Promise<never>(() => undefined);

export function makeKillable<T extends object>(port: T, processState: { readonly isOver: boolean }): T {
  return new Proxy(port, {
    get(target, name, receiver) {
      const value: unknown = Reflect.get(target, name, receiver);
      if (typeof value !== 'function') return value;
      return (...args: readonly unknown[]): unknown =>
        processState.isOver ? NEVER : Reflect.apply(value, target, args);
    },
  });
}
