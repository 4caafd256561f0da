/** Finds the commands, paths and names of another packaging in what Lockstep shows about a cluster. */
import type { Packaging } from '../../../src/domain/observation/packaging.ts';

const SNAP = String.raw`\b[Ss]nap(?!shot)`;
/** The chat command is `/lxd` for every product. */
const LXD = String.raw`\blxc |\bLXD\b(?! (?:or|nor) Incus)|/lib/lxd|(?<![/\w])lxd[ .]`;

/** Returns each match with some context. */
export function listForeignWords({ product }: Packaging, shown: unknown): readonly string[] {
  const words = product === 'LXD' ? SNAP : `${SNAP}|${LXD}`;
  const text = JSON.stringify(shown);
  // The search with context is slow on a long text.
  return new RegExp(words).test(text) ? [...new Set(text.match(new RegExp(`.{0,60}(?:${words}).{0,40}`, 'g')))] : [];
}
