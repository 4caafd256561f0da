/** Lets a benchmark tell the time of the simulated members from Lockstep's, which shares their process. */

/** `answer` is Lockstep's work on one member's answer. Over SSH, each arrives as an event of its own. */
export type Worker = 'lockstep' | 'model' | 'answer';

let onLeave: ((worker: Worker) => void) | undefined;
let current: Worker = 'lockstep';

export function observeModelTime(listener: (worker: Worker) => void): void {
  onLeave = listener;
}

function runAs<T>(worker: Worker, work: () => T): T {
  const outer = current;
  if (onLeave === undefined || worker === outer) return work();
  onLeave(outer);
  current = worker;
  try {
    return work();
  } finally {
    onLeave(worker);
    current = outer;
  }
}

/** Only the synchronous part of `work` counts. */
export const asModel = <T>(work: () => T): T => runAs('model', work);
export const asAnswer = <T>(work: () => T): T => runAs('answer', work);
