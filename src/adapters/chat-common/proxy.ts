/**
 * The way out of a host without direct internet: every connection by TLS that this process makes goes through the HTTP proxy that its
 * environment names. The libraries of the platforms open theirs in four ways, of which one (the socket of Discord's gateway) can be told
 * of no proxy; all of them ask `tls.connect` at last, so that it is done there, once. SSH does not come by here.
 */
import { request as ask, type ClientRequest } from 'node:http';
import { request as askSecurely } from 'node:https';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import tls from 'node:tls';

export interface Proxy {
  /** `http://` or `https://`, host and port. */
  readonly url: string;
  /** `name:password`, or null. */
  readonly login: string | null;
  /** Hosts that are reached directly, as in NO_PROXY. */
  readonly except: readonly string[];
}

type Connect = (options: tls.ConnectionOptions, heard?: () => void) => tls.TLSSocket;

/** From now on. The returned function ends it. */
export function goThrough(proxy: Proxy): () => void {
  const { except } = proxy;
  const own = new URL(proxy.url);
  const before = tls.connect;
  const direct: Connect = before;
  const connect = (...given: Parameters<Connect>): tls.TLSSocket => {
    const [options, heard] = given;
    const target = destinationOf(options);
    if (target === null || isSame(own, target) || isExcepted(except, target)) return direct(...given);
    const tunnel = tunnelTo(proxy, target);
    const socket = direct({ ...options, socket: tunnel }, heard);
    // Node leaves the time limit to whoever brings the socket.
    if (options.timeout !== undefined) socket.setTimeout(options.timeout);
    tunnel.once('error', (error) => socket.destroy(error));
    return socket;
  };
  Object.assign(tls, { connect });
  return () => void Object.assign(tls, { connect: before });
}

/** A proxy that is spoken to by TLS is no target of its own. */
function isSame(proxy: URL, { host, port }: Destination): boolean {
  return proxy.hostname === host && (proxy.port === '' || Number(proxy.port) === port);
}

interface Destination {
  readonly host: string;
  readonly port: number;
}

/** Null for what brings its own connection, or names its host in another form than the libraries do. */
function destinationOf(options: unknown): Destination | null {
  if (typeof options !== 'object' || options === null || ('socket' in options && Boolean(options.socket))) return null;
  const host = 'host' in options && typeof options.host === 'string' ? options.host : '';
  const port = 'port' in options ? Number(options.port) : 0;
  return host === '' ? null : { host, port: port > 0 ? port : 443 };
}

/** `example.com` also means what ends with `.example.com`; so do `.example.com` and `*.example.com`. */
export function isExcepted(except: readonly string[], { host, port }: Destination): boolean {
  const name = host.toLowerCase();
  return except.some((each) => {
    const [, rule = '', only] = /^(.*?)(?::(\d+))?$/.exec(each.toLowerCase()) ?? [];
    if (only !== undefined && Number(only) !== port) return false;
    const domain = rule.replace(/^\*?\./, '');
    return rule === '*' || (domain !== '' && (name === domain || name.endsWith(`.${domain}`)));
  });
}

/** What is written before the proxy has made the connection waits for it. */
function tunnelTo(proxy: Proxy, { host, port }: Destination): Duplex {
  const name = `the proxy ${new URL(proxy.url).host} (HTTPS_PROXY)`;
  let asking: ClientRequest | null = null;
  let line: Socket | null = null;
  return new Duplex({
    construct(done) {
      asking = askProxy(proxy, `${host}:${port}`);
      asking.once('error', (error) => done(new Error(`${name} can't be reached: ${error.message}`)));
      asking.once('connect', ({ statusCode = 0 }, socket: Socket, first: Buffer) => {
        line = socket;
        if (statusCode < 200 || statusCode > 299) {
          done(new Error(`${name} answered ${statusCode} for ${host}`));
          return;
        }
        if (first.length > 0) this.push(first);
        socket.on('data', (bytes: Buffer) => {
          if (!this.push(bytes)) socket.pause();
        });
        socket.once('end', () => this.push(null));
        socket.once('close', () => this.destroy());
        socket.on('error', (error) => this.destroy(error));
        done();
      });
      asking.end();
    },
    read: () => void line?.resume(),
    write: (bytes: Buffer, _, done) => void line?.write(bytes, done),
    final: (done) => void line?.end(done),
    destroy(error, done) {
      asking?.destroy();
      line?.destroy();
      done(error);
    },
  });
}

function askProxy({ url, login }: Proxy, target: string): ClientRequest {
  const right = login === null ? {} : { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` };
  const how = { method: 'CONNECT', path: target, agent: false, headers: { host: target, ...right } };
  return url.startsWith('https:') ? askSecurely(url, how) : ask(url, how);
}
