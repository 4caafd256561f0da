/**
 * A loopback TCP proxy between Lockstep and one member's SSH port that can close, reset, black-hole or throttle
 * connections. It owns the sockets on both sides and forwards bytes without interpreting them.
 */
import { createServer, connect, type AddressInfo, type Socket } from 'node:net';

export interface TcpProxy {
  /** The listening port on 127.0.0.1. */
  readonly port: number;
  /** Closes every connection gracefully. */
  fin(): void;
  /** Resets every connection. */
  rst(): void;
  /** Silently drops all traffic, including that of new connections. */
  hole(): void;
  /** Forwards data in chunks of at most 1 KiB, each delayed by `delayMs`. */
  pinch(delayMs: number): void;
  /** Restores normal forwarding. After a black hole, all connections are reset because their data was lost. */
  mend(): void;
  close(): Promise<void>;
}

type State =
  | { readonly kind: 'through' }
  | { readonly kind: 'hole' }
  | { readonly kind: 'pinched'; readonly delayMs: number };

const CHUNK_BYTES = 1024;

export async function startTcpProxy(host: string, port: number): Promise<TcpProxy> {
  let state: State = { kind: 'through' };
  const clients = new Set<Socket>();
  const upstreams = new Set<Socket>();

  const forward = (from: Socket, to: Socket): void => {
    const pieces: Buffer[] = [];
    let timer: NodeJS.Timeout | null = null;
    const drain = (): void => {
      timer = null;
      const piece = pieces.shift();
      if (piece !== undefined && !to.destroyed) to.write(piece);
      if (pieces.length > 0) timer = setTimeout(drain, state.kind === 'pinched' ? state.delayMs : 0);
    };
    from.on('data', (chunk: Buffer) => {
      if (state.kind === 'hole') return;
      if (state.kind === 'through' && pieces.length === 0) {
        to.write(chunk);
        return;
      }
      for (let at = 0; at < chunk.length; at += CHUNK_BYTES) pieces.push(chunk.subarray(at, at + CHUNK_BYTES));
      timer ??= setTimeout(drain, state.kind === 'pinched' ? state.delayMs : 0);
    });
    from.on('end', () => {
      if (state.kind !== 'hole') to.end();
    });
    from.on('close', () => {
      if (timer !== null) clearTimeout(timer);
      if (state.kind !== 'hole') to.destroy();
    });
    from.on('error', () => undefined);
  };

  const server = createServer({ allowHalfOpen: true }, (client) => {
    const upstream = connect({ host, port, allowHalfOpen: true });
    clients.add(client);
    upstreams.add(upstream);
    client.once('close', () => clients.delete(client));
    upstream.once('close', () => upstreams.delete(upstream));
    forward(client, upstream);
    forward(upstream, client);
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const address = server.address() as AddressInfo;
  const reset = (): void => {
    for (const socket of [...clients, ...upstreams]) socket.resetAndDestroy();
  };
  return {
    port: address.port,
    fin: () => {
      for (const socket of [...clients, ...upstreams]) socket.end();
    },
    rst: reset,
    hole: () => {
      state = { kind: 'hole' };
    },
    pinch: (delayMs) => {
      state = { kind: 'pinched', delayMs };
    },
    mend: () => {
      const wasHole = state.kind === 'hole';
      state = { kind: 'through' };
      if (wasHole) reset();
    },
    async close() {
      reset();
      await new Promise((resolve) => {
        server.close(resolve);
      });
    },
  };
}
