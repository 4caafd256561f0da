/**
 * A small HTTP server for probes and scrapers: text alone, read alone, nobody is asked who he is. Owns the paths and that a port which
 * is taken is tried again, since the service before this one may still be finishing its step.
 */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { Log, Timers } from '../../ports/system.ts';
import { notReadWords, onlyReadWords } from '../../messages/cli/service.ts';

export interface Page {
  readonly status: 200 | 503;
  readonly text: string;
  /** Plain text when left out. */
  readonly contentType?: string;
}

export interface PagesOptions {
  readonly port: number;
  readonly host: string;
  /** Path → what it says now. */
  readonly pages: Readonly<Record<string, () => Page | Promise<Page>>>;
  readonly timers: Timers;
  readonly log: Pick<Log, 'info' | 'warn' | 'error'>;
}

export interface PagesServer {
  /** Resolves with the port once it listens; null when it was stopped before. */
  readonly listening: Promise<number | null>;
  stop(): Promise<void>;
}

const RETRY_MS = 5_000;
const PLAIN = 'text/plain; charset=utf-8';

export function servePages(options: PagesOptions): PagesServer {
  const { log, timers } = options;
  const stopping = new AbortController();
  const server = createServer((request, response) => {
    const path = (request.url ?? '').split('?')[0] ?? '';
    const page = Object.hasOwn(options.pages, path) ? options.pages[path] : undefined;
    const answer = (status: number, text: string, contentType = PLAIN): void => {
      response.writeHead(status, { 'content-type': contentType, 'cache-control': 'no-store' }).end(text);
    };
    if (page === undefined) return answer(404, `There are ${Object.keys(options.pages).join(', ')}.\n`);
    if (request.method !== 'GET' && request.method !== 'HEAD') return answer(405, `${onlyReadWords()}\n`);
    Promise.resolve()
      .then(page)
      .then(
        ({ status, text, contentType }) => answer(status, text, contentType),
        (cause: unknown) => {
          log.error('a page for whoever watches could not be made', { path }, cause);
          answer(503, `${notReadWords()}\n`);
        },
      );
  });
  return {
    listening: listen(server, options, stopping.signal),
    async stop() {
      stopping.abort();
      if (!server.listening) return;
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };

  async function listen(it: Server, { port, host }: PagesOptions, stopped: AbortSignal): Promise<number | null> {
    let told = '';
    while (!stopped.aborted) {
      try {
        it.listen(port, host);
        await once(it, 'listening');
        const address = it.address();
        return address !== null && typeof address === 'object' ? address.port : port;
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        if (reason !== told) log.warn('nobody can read /metrics yet: this is tried again', { reason });
        told = reason;
        await timers.sleep(RETRY_MS, stopped);
      }
    }
    return null;
  }
}
