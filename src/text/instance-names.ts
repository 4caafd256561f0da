/** Lists instances by name. Users choose the names, so an unusual one is quoted. */
import type { InstanceGroup } from '../domain/cluster/impact.ts';
import { formatReported, listAll } from './grammar.ts';

const MAX_NAMES = 4;

export function formatInstanceNames({ names, count }: InstanceGroup): string {
  const shown = names
    .slice(0, count <= MAX_NAMES ? count : MAX_NAMES - 1)
    .map((name) => (/^[\w.-]{1,63}\/[\w.-]{1,63}$/.test(name) ? name : formatReported(name)));
  return listAll(count <= MAX_NAMES ? shown : [...shown, `${count - shown.length} more instances`]);
}
