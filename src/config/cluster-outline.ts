/** What is held against the environment of each cluster. It is read from a faulty file too, so that all problems are told at once. */
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import {
  CONSOLE_COUNTS,
  DISCORD_CHANNEL,
  type Folders,
  pathSchema,
  PRINCIPAL,
  SLACK_CHANNEL,
} from './clusters-schema.ts';
import { type Field, findField } from './yaml-fields.ts';
import { itemsOf, valueOf } from './yaml-schema.ts';

export interface ClusterOutline extends Pick<ClusterConfig, 'channels'> {
  readonly name: string;
  readonly knownHostsPath: string | null;
  /** Somebody may approve at the console, where a name is only asserted. */
  readonly hasConsoleApprover: boolean;
}

export function outlinesOf(top: Field, folders: Folders): readonly ClusterOutline[] {
  return [...(findField(top, 'clusters')?.keys ?? [])].map(([name, cluster]) => ({
    name,
    channels: {
      slack: valueOf(findField(cluster, 'channels', 'slack'), SLACK_CHANNEL) ?? null,
      discord: valueOf(findField(cluster, 'channels', 'discord'), DISCORD_CHANNEL) ?? null,
    },
    knownHostsPath: valueOf(findField(cluster, 'ssh', 'knownHosts'), pathSchema(folders)) ?? null,
    hasConsoleApprover: hasConsoleApprover(cluster),
  }));
}

function hasConsoleApprover(cluster: Field): boolean {
  if (valueOf(findField(cluster, 'approvals', 'console'), CONSOLE_COUNTS) === false) return false;
  return [findField(cluster, 'roles', 'approvers'), findField(cluster, 'approvals', 'breakGlass')]
    .flatMap((field) => itemsOf(field, PRINCIPAL))
    .some((name) => /^(?:console:|\*$)/.test(name));
}
