/** Finds the running Lockstep that a change to a configuration, or to its members, concerns. */
import { connectToService } from '../../adapters/console/attach.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { isSameFile } from '../shared/directory.ts';
import { readVersion } from '../shared/installation.ts';

/**
 * Whether the service of this data directory is running with this file. Fails if it does not answer or runs another version,
 * whose program must not be replaced on the members, possibly in the middle of a run.
 */
export async function isServiceRunning(
  dataDir: string,
  configPath: string,
): Promise<Result<boolean, Pick<Problem, 'text' | 'next'>>> {
  const connection = await connectToService({ dataDir, version: readVersion() });
  if (connection.kind === 'none') return ok(false);
  if (connection.kind === 'problem') return err(connection.problem);
  const { service } = connection;
  service.disconnect();
  return ok(service.clustersPath !== undefined && isSameFile(service.clustersPath, configPath));
}
