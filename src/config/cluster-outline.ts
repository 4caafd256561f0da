/**
 * The cluster settings that are cross-checked against the environment. They are extracted even from an invalid file, so
 * that all problems are reported at once.
 */
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import { DISCORD_CHANNEL, type BaseDirs, pathSchema, SLACK_CHANNEL } from './clusters-schema.ts';
import { type Field, findField } from './yaml-fields.ts';
import { tryParseField } from './yaml-schema.ts';

export interface ClusterOutline extends Pick<ClusterConfig, 'channels'> {
  readonly name: string;
  /** The known_hosts file and the OpenSSH configuration, if they are set. */
  readonly sshFiles: readonly string[];
}

export function readClusterOutlines(root: Field, folders: BaseDirs): readonly ClusterOutline[] {
  return [...(findField(root, 'clusters')?.keys ?? [])].map(([name, cluster]) => ({
    name,
    channels: {
      slack: tryParseField(findField(cluster, 'channels', 'slack'), SLACK_CHANNEL) ?? null,
      discord: tryParseField(findField(cluster, 'channels', 'discord'), DISCORD_CHANNEL) ?? null,
    },
    sshFiles: ['knownHosts', 'config'].flatMap(
      (key) => tryParseField(findField(cluster, 'ssh', key), pathSchema(folders)) ?? [],
    ),
  }));
}
