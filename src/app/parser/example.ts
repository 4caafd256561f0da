/** Replaces `prod` in an example with a configured cluster, so that the example can be run as shown. */
const EXAMPLE_CLUSTER = /\bprod\b/g;

export function adaptExample(example: string, cluster: string | null): string {
  return cluster === null ? example : example.replace(EXAMPLE_CLUSTER, () => cluster);
}
