/** Returns the closing lines of the help, which list the clusters or name the simulator scenario. */
import { formatClustersFooter, formatSimulatorFooter } from '../messages/cli/console.ts';
import type { Setup } from './open.ts';

export function buildHelpNotes({ rehearsal, config }: Pick<Setup, 'rehearsal' | 'config'>): readonly string[] {
  if (rehearsal === null) return [formatClustersFooter(config.clusters.map((cluster) => cluster.name))];
  return [formatSimulatorFooter(rehearsal.scenario)];
}
