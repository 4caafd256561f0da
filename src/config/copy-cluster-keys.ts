/** Copies settings from one configuration file to another, and keeps the other's comments and layout. */
import { isMap, parseDocument } from 'yaml';

/** Returns the new text of `target`, or null if it is not valid YAML or lacks the cluster. */
export function copyClusterKeys(
  { source, target }: { readonly source: string; readonly target: string },
  cluster: string,
  keys: readonly string[],
): string | null {
  const path = ['clusters', cluster];
  const [from, to] = [parseDocument(source), parseDocument(target)];
  if (to.errors.length > 0 || !isMap(to.getIn(path))) return null;
  for (const key of keys) to.setIn([...path, key], from.getIn([...path, key], true));
  return to.toString({ lineWidth: 0, flowCollectionPadding: false });
}
