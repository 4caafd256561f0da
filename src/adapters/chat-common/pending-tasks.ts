/** Tracks background tasks so that shutdown can wait for them. */
export interface PendingTasks {
  add(task: Promise<unknown>): void;
  /** Resolves when all tasks have settled, including tasks added while waiting. Never rejects. */
  drain(): Promise<void>;
}

export function createPendingTasks(): PendingTasks {
  const pending = new Set<Promise<unknown>>();
  return {
    add(task) {
      const remove = (): void => void pending.delete(settled);
      const settled: Promise<void> = task.then(remove, remove);
      pending.add(settled);
    },
    async drain() {
      while (pending.size > 0) await Promise.all(pending);
    },
  };
}
