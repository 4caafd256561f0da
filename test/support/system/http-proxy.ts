import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';

export interface Proxy {
  readonly url: string;
  /** The target and the credentials of each CONNECT request that the proxy received. */
  readonly requests: { readonly target: string; readonly login: string }[];
}

/**
 * Starts a proxy that tunnels to 127.0.0.1, regardless of the requested host. It connects to that host's entry in
 * `ports`, or else to the requested port.
 */
export async function startProxy(cleanup, { status = 200, ports = {}, address = '127.0.0.1' } = {}): Promise<Proxy> {
  const requests: Proxy['requests'] = [];
  const open = new Set<Socket>();
  const server = createServer();
  server.on('connect', (request, client: Socket, head: Buffer) => {
    const login = Buffer.from(
      (request.headers['proxy-authorization'] ?? '').replace('Basic ', ''),
      'base64',
    ).toString();
    requests.push({ target: request.url ?? '', login });
    if (status !== 200) {
      client.end(`HTTP/1.1 ${status} No\r\n\r\n`);
      return;
    }
    const [host, port] = (request.url ?? '').split(':');
    const upstream = connect(ports[host] ?? Number(port), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      upstream.write(head);
      upstream.pipe(client).pipe(upstream);
    });
    for (const socket of [client, upstream]) {
      open.add(socket);
      socket.on('error', () => upstream.destroy());
    }
  });
  await new Promise<void>((resolve) => {
    server.listen(0, address, resolve);
  });
  cleanup.push(() => {
    for (const socket of open) socket.destroy();
    return new Promise((resolve) => {
      server.close(() => resolve());
    });
  });
  return { url: `http://${address}:${(server.address() as AddressInfo).port}`, requests };
}
