/** Lets a benchmark tell the time of the simulated members from Lockstep's, which shares their process. */

let onSwitch: ((isModel: boolean) => void) | undefined;
let isInModel = false;

export function observeModelTime(listener: (isModel: boolean) => void): void {
  onSwitch = listener;
}

function runAs<T>(isModel: boolean, work: () => T): T {
  if (onSwitch === undefined || isModel === isInModel) return work();
  onSwitch((isInModel = isModel));
  try {
    return work();
  } finally {
    onSwitch((isInModel = !isModel));
  }
}

/** Only the synchronous part of `work` counts. */
export const asModel = <T>(work: () => T): T => runAs(true, work);
export const asLockstep = <T>(work: () => T): T => runAs(false, work);
