/** The names of instances and volumes as users know them, from those of their processes and directories. */
import { formatReported, quoteOutput } from './grammar.ts';

/** Such as `web`, or `shop/data` in another project than the default. */
export function formatProjectName(storedName: string): string {
  if (formatReported(storedName) !== storedName) return quoteOutput(storedName);
  // Only a volume's own name can have an underscore.
  return storedName.replace('_', '/').replace(/^default\//, '');
}
