/**
 * When the running service reloads: at each request, one after the other, and not before it runs. Owns what is told of it: standard
 * output, the note beside the data, the metrics.
 */
import type { Config } from '../config/load.ts';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { Log } from '../ports/system.ts';
import { notReloadedWords, scheduleCancelledWords } from '../messages/cli/service.ts';
import { reload, type Reloaded, type ReloadParts } from './reload.ts';
import { writeReloadNote } from './reload-note.ts';
import type { Service } from './service.ts';
import type { Run } from '../domain/run/run.ts';

export interface ReloadingOptions {
  readonly config: Config;
  /** The list that every part of the service holds. */
  readonly clusters: ClusterConfig[];
  readonly dataDir: string;
  readonly read: ReloadParts['read'];
  readonly log: Log;
  say(line: string): void;
  /** Called with what counts from now on, or null when it was refused. */
  onReload(config: Config | null): void;
}

export interface Reloading {
  request(): void;
  /** From now on requests are answered; one that came before is answered now. */
  begin(service: Pick<Service, 'lockstep' | 'reconfigured'>): void;
  /** Resolves when what was asked for is done. */
  idle(): Promise<void>;
}

export function createReloading(options: ReloadingOptions): Reloading {
  const { clusters, dataDir, read, log } = options;
  let { config } = options;
  let service: Pick<Service, 'lockstep' | 'reconfigured'> | null = null;
  let isWanted = false;
  let count = 0;
  let queue: Promise<void> = Promise.resolve();

  async function takeAfter(before: Promise<void>, running: NonNullable<typeof service>): Promise<void> {
    await before;
    try {
      const taken = await reload({ read, config, clusters, store: running.lockstep.store });
      if (taken.ok) {
        config = taken.config;
        running.reconfigured();
      }
      options.onReload(taken.ok ? config : null);
      const cancelled = taken.ok ? await reviewScheduled(running) : [];
      tell({ ok: taken.ok, lines: [...taken.lines, ...cancelled.map(scheduleCancelledWords)] });
    } catch (cause) {
      log.error('the configuration could not be reloaded', {}, cause);
      tell({ ok: false, lines: [notReloadedWords(true)] });
    }
  }

  /** A failure here does not undo the reload. The runs are checked again before they start. */
  function reviewScheduled({ lockstep }: NonNullable<typeof service>): Promise<readonly Run[]> {
    return lockstep.reviewScheduled().catch((cause: unknown) => {
      log.error('the scheduled runs could not be checked after a reload', {}, cause);
      return [];
    });
  }

  function tell({ ok, lines }: Pick<Reloaded, 'ok' | 'lines'>): void {
    for (const line of lines) options.say(line);
    count += 1;
    note(ok, lines);
  }

  function note(ok: boolean, lines: readonly string[]): void {
    try {
      writeReloadNote(dataDir, { pid: process.pid, count, ok, lines });
    } catch (cause) {
      log.warn('what became of a reload could not be noted', { reason: String(cause) });
    }
  }

  function request(): void {
    if (service === null) isWanted = true;
    else queue = takeAfter(queue, service);
  }

  return {
    request,
    begin(running) {
      service = running;
      note(true, []);
      if (isWanted) request();
    },
    idle: () => queue,
  };
}
