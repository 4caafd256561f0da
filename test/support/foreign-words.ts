/** Finds the commands, paths and names of another packaging in what Lockstep shows about a cluster. */
import type { Packaging } from '../../src/domain/observation/packaging.ts';

const SNAP = String.raw`\b[Ss]nap(?!shot)`;
/** The chat command is `/lxd` for every product. */
const LXD = String.raw`\blxc |\bLXD\b(?! (?:or|nor) Incus)|/lib/lxd|(?<![/\w])lxd[ .]`;

/** Returns each match with some context. */
export function listForeignWords({ product }: Packaging, shown: unknown): readonly string[] {
  const pattern = new RegExp(`.{0,60}(?:${SNAP}${product === 'LXD' ? '' : `|${LXD}`}).{0,40}`, 'g');
  return [...new Set(JSON.stringify(shown).match(pattern))];
}
