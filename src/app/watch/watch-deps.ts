/** The subset of the application's dependencies that monitoring uses. */
import type { AppDeps } from '../context/deps.ts';

export type WatchDeps = Pick<
  AppDeps,
  | 'clusters'
  | 'store'
  | 'clock'
  | 'timers'
  | 'ids'
  | 'log'
  | 'prober'
  | 'offers'
  | 'hostUpdates'
  | 'reader'
  | 'releases'
  | 'outbox'
  | 'chats'
  | 'metrics'
  | 'webhook'
>;
