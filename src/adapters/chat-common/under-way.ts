/** Work whose end is awaited by nobody but a stop. */
export interface UnderWay {
  add(work: Promise<unknown>): void;
  /** Resolves when nothing is left, also of what began meanwhile. Never rejects. */
  over(): Promise<void>;
}

export function createUnderWay(): UnderWay {
  const all = new Set<Promise<unknown>>();
  return {
    add(work) {
      const end = (): void => void all.delete(ended);
      const ended: Promise<void> = work.then(end, end);
      all.add(ended);
    },
    async over() {
      while (all.size > 0) await Promise.all(all);
    },
  };
}
