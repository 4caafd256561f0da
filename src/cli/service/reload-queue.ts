/**
 * Queues reload requests and processes them one at a time once the service has started. Each result is reported on
 * standard output, in the reload status file and in the metrics.
 */
import type { Config } from '../../config/load.ts';
import type { Log } from '../../ports/system.ts';
import { formatReloadFailed, formatScheduledRunCanceled } from '../../messages/cli/service.ts';
import { reload, type ReloadResult, type ReloadInput } from './reload.ts';
import { getFingerprint, writeReloadStatus } from '../shared/reload-status.ts';
import type { Service } from './service.ts';
import type { Run } from '../../domain/run/run.ts';
import { closeRemovedClusters } from '../../app/watch/removed-clusters.ts';
import type { ClusterName } from '../../domain/common/ids.ts';

export interface ReloadQueueOptions extends Omit<ReloadInput, 'store'> {
  readonly dataDir: string;
  readonly log: Log;
  print(line: string): void;
  /** Called with the new configuration, or with null if it was rejected. */
  onReload(config: Config | null): void;
}

export interface ReloadQueue {
  request(): void;
  /** Starts processing requests, including one that arrived before the service started. */
  begin(service: Pick<Service, 'lockstep' | 'reconfigured'>): void;
  /** Resolves when all queued reloads have finished. */
  idle(): Promise<void>;
}

export function createReloadQueue(options: ReloadQueueOptions): ReloadQueue {
  const { clusters, dataDir, read, log } = options;
  let { config } = options;
  const fingerprints = config.secrets.map(getFingerprint);
  let service: Pick<Service, 'lockstep' | 'reconfigured'> | null = null;
  let hasEarlyRequest = false;
  let count = 0;
  let queue: Promise<void> = Promise.resolve();

  async function reloadAfter(previous: Promise<void>, running: NonNullable<typeof service>): Promise<void> {
    await previous;
    try {
      const before = clusters.map(({ name }) => name);
      const result = reload({ read, config, clusters, store: running.lockstep.store });
      if (result.ok) {
        config = result.config;
        running.reconfigured();
      }
      options.onReload(result.ok ? config : null);
      const canceled = result.ok ? await reviewScheduled(running) : [];
      const closed = result.ok ? await closeRemoved(running, before) : [];
      report({ ok: result.ok, lines: [...result.lines, ...closed, ...canceled.map(formatScheduledRunCanceled)] });
    } catch (cause) {
      log.error('configuration reload failed', {}, cause);
      report({ ok: false, lines: [formatReloadFailed(true)] });
    }
  }

  /**
   * Cancels the scheduled runs that the new configuration forbids. A failure does not undo the reload, because
   * scheduled runs are checked again before they start.
   */
  function reviewScheduled({ lockstep }: NonNullable<typeof service>): Promise<readonly Run[]> {
    return lockstep.reviewScheduled().catch((cause: unknown) => {
      log.error('failed to check scheduled runs after reload', {}, cause);
      return [];
    });
  }

  /** A failure does not undo the reload either. The next reload or start resolves the incidents that are left. */
  function closeRemoved(
    { lockstep }: NonNullable<typeof service>,
    before: readonly ClusterName[],
  ): Promise<readonly string[]> {
    return closeRemovedClusters(lockstep.deps, before).catch((cause: unknown) => {
      log.error('failed to close removed clusters', {}, cause);
      return [];
    });
  }

  function report({ ok, lines }: Pick<ReloadResult, 'ok' | 'lines'>): void {
    for (const line of lines) options.print(line);
    count += 1;
    saveStatus(ok, lines);
  }

  function saveStatus(ok: boolean, lines: readonly string[]): void {
    try {
      writeReloadStatus(dataDir, { pid: process.pid, count, ok, lines, fingerprints });
    } catch (cause) {
      log.warn('failed to write reload status', { reason: String(cause) });
    }
  }

  function request(): void {
    if (service === null) hasEarlyRequest = true;
    else queue = reloadAfter(queue, service);
  }

  return {
    request,
    begin(running) {
      service = running;
      saveStatus(true, []);
      if (hasEarlyRequest) request();
    },
    idle: () => queue,
  };
}
