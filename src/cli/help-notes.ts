/** The lines at the end of the help: which clusters there are, and that a rehearsal is one. */
import { clustersNote, rehearsalNote } from '../messages/cli/console.ts';
import type { Setup } from './open.ts';

export function helpNotes({ rehearsal, config }: Pick<Setup, 'rehearsal' | 'config'>): readonly string[] {
  if (rehearsal === null) return [clustersNote(config.clusters.map((cluster) => cluster.name))];
  return [rehearsalNote(rehearsal.scenario)];
}
