/** Types of the IPC messages between the benchmark and the Lockstep process under test. */
import type { LogLevel } from '../../../../src/adapters/system/log.ts';
import type { HandleInbound } from '../../../../src/app/inbound/inbound.ts';
import type { ClusterConfig } from '../../../../src/domain/observation/cluster-config.ts';
import type { Platform } from '../../../../src/domain/common/person.ts';

export interface Setup {
  readonly clusters: readonly ClusterConfig[];
  readonly dataDir: string;
  readonly slack: { readonly botToken: string; readonly appToken: string; readonly apiUrl: string };
  readonly discord: { readonly token: string; readonly guildId: string; readonly apiUrl: string };
  readonly level: LogLevel;
}

/** `settle` is answered once no run is in progress and every card has been delivered. */
export type ToLockstep =
  | { readonly kind: 'start'; readonly setup: Setup }
  | { readonly kind: 'settle' }
  | { readonly kind: 'stop' };

export interface Handled {
  readonly kind: 'handled';
  readonly platform: Platform;
  readonly outcome: Awaited<ReturnType<HandleInbound>>['kind'];
}

export type FromLockstep =
  | Handled
  | { readonly kind: 'said'; readonly line: string }
  | { readonly kind: 'ready'; readonly commands: readonly string[] }
  | { readonly kind: 'settled' };
