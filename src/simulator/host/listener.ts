/** The TCP port of a simulated host, which can stop answering like that of a host without power. */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';

interface ListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly isSilent?: () => boolean;
}

export interface Listener {
  readonly port: number;
  close(): Promise<void>;
}

const POLL_MS = 20;

export async function openListener(options: ListenerOptions, serve: (socket: Socket) => void): Promise<Listener> {
  const { host, isSilent = () => false } = options;
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => sockets.delete(socket));
    if (!isSilent()) serve(socket);
  });
  const port = await listen(server, host, options.port);
  let unblock: (() => Promise<void>) | null = null;
  const follow = async (): Promise<void> => {
    if (isSilent() && unblock === null) {
      unblock = await blockPort(server, host, port);
    } else if (!isSilent() && unblock !== null) {
      await unblock();
      unblock = null;
      await listen(server, host, port);
    }
  };
  let pending = follow();
  await pending;
  const timer = setInterval(() => void (pending = pending.then(follow)), POLL_MS).unref();
  return {
    port,
    async close() {
      clearInterval(timer);
      await pending;
      await unblock?.();
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

/** Node accepts every connection unless its thread is blocked. Linux queues one more than the backlog. */
const BLOCKED_LISTENER = `
const { parentPort } = require('node:worker_threads');
parentPort.once('message', (address) => require('node:net').createServer().listen({ ...address, backlog: 1 }, () => {
  parentPort.postMessage('listening');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}));`;

/** Replaces the server with a listener whose queue is full, so that the kernel ignores connection attempts. */
async function blockPort(server: Server, host: string, port: number): Promise<() => Promise<void>> {
  const worker = new Worker(BLOCKED_LISTENER, { eval: true, execArgv: [] });
  await once(worker, 'online');
  server.close();
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- A worker has no origin.
  worker.postMessage({ host, port });
  await once(worker, 'message');
  const fillers = [connect(port, host), connect(port, host)].map((socket) => socket.on('error', () => undefined));
  // Node starts these connections on its next tick. Until then, a client could take their place in the queue.
  await setImmediate();
  return async () => {
    for (const socket of fillers) socket.destroy();
    await worker.terminate();
  };
}

function listen(server: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const onError = (error: Error & { code?: string }): void => {
      if (error.code === 'EADDRINUSE' && port !== 0) server.listen(0, host);
      else reject(error);
    };
    server.on('error', onError);
    server.once('listening', () => {
      server.off('error', onError);
      server.on('error', () => undefined);
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : 0);
    });
    server.listen(port, host);
  });
}
