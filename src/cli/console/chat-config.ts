/**
 * Writes chat.yaml, the configuration that puts the simulated cluster behind a chat bot. Unlike clusters.yaml, the user
 * edits this file, so a later start replaces only the keys that describe the running simulator.
 */
import { readFileSync } from 'node:fs';
import { copyClusterKeys } from '../../config/copy-cluster-keys.ts';
import { formatChatConfig } from '../../messages/cli/rehearsal.ts';
import { readText, writeAtomic } from '../../simulator/host/files.ts';
import type { SimulatorLayout } from '../../simulator/host/layout.ts';

const SIMULATOR_KEYS = ['description', 'members', 'ssh'] as const;

/** Call this once the simulator is running. A file that is not valid YAML, or lacks the cluster, is left as it is. */
export function writeChatConfig(layout: SimulatorLayout, cluster: string): void {
  const source = readFileSync(layout.config, 'utf8');
  const target = readText(layout.chatConfig) ?? formatChatConfig(cluster);
  const text = copyClusterKeys({ source, target }, cluster, SIMULATOR_KEYS);
  if (text !== null) writeAtomic(layout.chatConfig, text, 0o644);
}
