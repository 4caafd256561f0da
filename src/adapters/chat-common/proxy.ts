/**
 * Routes every TLS connection of this process through the configured HTTP proxy, for hosts without direct internet
 * access. The Slack and Discord libraries open connections in four different ways, and the Discord gateway socket has
 * no proxy option. All four end up in `tls.connect`, so that function is patched. SSH connections are not affected.
 */
import { request as httpRequest, type ClientRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import tls from 'node:tls';

export interface ProxySettings {
  /** Scheme (`http://` or `https://`), host and port of the proxy. */
  readonly url: string;
  /** Proxy credentials as `name:password`, or null. */
  readonly login: string | null;
  /** Hosts that bypass the proxy, in NO_PROXY syntax. */
  readonly except: readonly string[];
}

type TlsConnect = (options: tls.ConnectionOptions, onSecureConnect?: () => void) => tls.TLSSocket;

/** Patches `tls.connect` to tunnel through the proxy. Returns a function that restores the original. */
export function installProxy(proxy: ProxySettings): () => void {
  const { except } = proxy;
  const proxyUrl = new URL(proxy.url);
  const originalConnect = tls.connect;
  const direct: TlsConnect = originalConnect;
  const connect = (...args: Parameters<TlsConnect>): tls.TLSSocket => {
    const [options, onSecureConnect] = args;
    const target = parseDestination(options);
    if (target === null || isProxyItself(proxyUrl, target) || matchesNoProxy(except, target)) return direct(...args);
    const tunnel = openTunnel(proxy, target);
    const socket = direct({ ...options, socket: tunnel }, onSecureConnect);
    // Node does not apply the `timeout` option when the caller supplies its own socket.
    if (options.timeout !== undefined) socket.setTimeout(options.timeout);
    tunnel.once('error', (error) => socket.destroy(error));
    return socket;
  };
  Object.assign(tls, { connect });
  return () => void Object.assign(tls, { connect: originalConnect });
}

/** Whether the destination is the proxy itself. The connection to an HTTPS proxy must not be tunneled. */
function isProxyItself(proxy: URL, { host, port }: Destination): boolean {
  return proxy.hostname === host && (proxy.port === '' || Number(proxy.port) === port);
}

interface Destination {
  readonly host: string;
  readonly port: number;
}

/**
 * Extracts the host and port from `tls.connect` options. Returns null if the caller supplies its own socket or omits
 * the `host` option. The Slack and Discord libraries do set `host`.
 */
function parseDestination(options: unknown): Destination | null {
  if (typeof options !== 'object' || options === null || ('socket' in options && Boolean(options.socket))) return null;
  const host = 'host' in options && typeof options.host === 'string' ? options.host : '';
  const port = 'port' in options ? Number(options.port) : 0;
  return host === '' ? null : { host, port: port > 0 ? port : 443 };
}

/**
 * Whether a NO_PROXY rule matches the destination. `example.com`, `.example.com` and `*.example.com` each match the
 * domain and its subdomains.
 */
export function matchesNoProxy(except: readonly string[], { host, port }: Destination): boolean {
  const name = host.toLowerCase();
  return except.some((entry) => {
    const [, rule = '', rulePort] = /^(.*?)(?::(\d+))?$/.exec(entry.toLowerCase()) ?? [];
    if (rulePort !== undefined && Number(rulePort) !== port) return false;
    const domain = rule.replace(/^\*?\./, '');
    return rule === '*' || (domain !== '' && (name === domain || name.endsWith(`.${domain}`)));
  });
}

/** Opens a CONNECT tunnel to the destination. Writes are buffered until the proxy has established the connection. */
function openTunnel(proxy: ProxySettings, { host, port }: Destination): Duplex {
  const name = `the proxy ${new URL(proxy.url).host} (HTTPS_PROXY)`;
  let connectRequest: ClientRequest | null = null;
  let proxySocket: Socket | null = null;
  return new Duplex({
    construct(done) {
      connectRequest = requestTunnel(proxy, `${host}:${port}`);
      connectRequest.once('error', (error) => done(new Error(`${name} is unreachable: ${error.message}`)));
      connectRequest.once('connect', ({ statusCode = 0 }, socket: Socket, head: Buffer) => {
        proxySocket = socket;
        if (statusCode < 200 || statusCode > 299) {
          done(new Error(`${name} returned HTTP ${statusCode} for ${host}`));
          return;
        }
        if (head.length > 0) this.push(head);
        socket.on('data', (bytes: Buffer) => {
          if (!this.push(bytes)) socket.pause();
        });
        socket.once('end', () => this.push(null));
        socket.once('close', () => this.destroy());
        socket.on('error', (error) => this.destroy(error));
        done();
      });
      connectRequest.end();
    },
    read: () => void proxySocket?.resume(),
    write: (bytes: Buffer, _, done) => void proxySocket?.write(bytes, done),
    final: (done) => void proxySocket?.end(done),
    destroy(error, done) {
      connectRequest?.destroy();
      proxySocket?.destroy();
      done(error);
    },
  });
}

function requestTunnel({ url, login }: ProxySettings, target: string): ClientRequest {
  const authHeader = login === null ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` };
  const requestOptions = { method: 'CONNECT', path: target, agent: false, headers: { host: target, ...authHeader } };
  return url.startsWith('https:') ? httpsRequest(url, requestOptions) : httpRequest(url, requestOptions);
}
