/** The lab's only retry. It applies to cluster setup, never to Lockstep or to an assertion. */

/** The lab could not be set up, so Lockstep was not tested. */
export class InfrastructureFailure extends Error {
  override readonly name = 'InfrastructureFailure';
}

/** `work` must start from a known state each time. The first failure is printed even if the second attempt succeeds. */
export async function setUpCluster<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (first) {
    console.warn(`lab: ${what} failed, retrying once: ${String(first)}`);
    try {
      return await work();
    } catch (second) {
      throw new InfrastructureFailure(`${what} failed twice, so Lockstep was not tested: ${String(second)}`);
    }
  }
}
