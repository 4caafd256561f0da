/**
 * The HTTP client for Slack, Discord, the webhook and the heartbeat. After a request fails, no connection that was open at that time
 * is used again: a firewall that loses its state silently drops the packets of all of them.
 *
 * The built-in `fetch` has no way to discard its connections. Since Node.js 26 it also uses HTTP/2, where a timeout
 * cancels only the request and leaves the dead connection in use.
 */
import type * as Undici from 'undici';

export interface HttpRequest {
  readonly method?: string;
  readonly headers?: Record<string, string>;
  readonly body?: string | FormData;
  readonly redirect?: 'error' | 'follow' | 'manual';
  readonly signal?: AbortSignal;
}

export type ResponseHead = Pick<Undici.Response, 'ok' | 'status' | 'headers'>;

let pool: Undici.Agent | null = null;

/** Like `fetch`, but resolves only when the whole body has arrived, so that a stalled body is also a failed request. */
export function fetchResponse(url: string | URL, request: HttpRequest = {}): Promise<Undici.Response> {
  return send(url, request, async (response, undici) => {
    const body = response.body === null ? null : await response.arrayBuffer();
    return new undici.Response(body, response);
  });
}

/** Like `fetch`, but discards the response body without reading it. */
export function fetchResponseHead(url: string | URL, request: HttpRequest): Promise<ResponseHead> {
  return send(url, request, async (response) => {
    await response.body?.cancel();
    return response;
  });
}

/** Like `fetch`, but reads only the first chunk of the response body, as text. */
export function fetchResponseStart(
  url: string | URL,
  request: HttpRequest,
): Promise<ResponseHead & { readonly start: string }> {
  return send(url, request, async ({ ok, status, headers, body }) => {
    const reader: ReadableStreamDefaultReader<Uint8Array> | undefined = body?.getReader();
    const chunk = await reader?.read();
    await reader?.cancel();
    return { ok, status, headers, start: new TextDecoder().decode(chunk?.value) };
  });
}

/** Whether the URL's server accepts a connection and, for HTTPS, completes the handshake. No request is sent. */
export async function canConnect(url: URL, timeoutMs: number): Promise<boolean> {
  const { buildConnector } = await import('undici');
  const hostname = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const target = { hostname, host: url.host, protocol: url.protocol, port: url.port };
  return new Promise((resolve) => {
    buildConnector({ timeout: timeoutMs })(target, (error, socket) => {
      socket?.destroy();
      resolve(error === null);
    });
  });
}

async function send<T>(
  url: string | URL,
  { body, ...request }: HttpRequest,
  read: (response: Undici.Response, undici: typeof Undici) => Promise<T>,
): Promise<T> {
  // Loaded on first use, because it would slow down the start of commands that send no request.
  const undici = await import('undici');
  pool ??= new undici.Agent({ allowH2: false });
  try {
    const init = { ...request, body: body instanceof FormData ? copyForm(body, undici) : (body ?? null) };
    return await read(await undici.fetch(url, { ...init, dispatcher: pool }), undici);
  } catch (error) {
    // The old pool is not closed, because its other requests may still succeed. Its idle connections expire.
    pool = null;
    throw error;
  }
}

/** The SDKs upload files with the built-in `FormData`, which undici would send as the text `[object FormData]`. */
function copyForm(form: FormData, undici: typeof Undici): Undici.FormData {
  const copy = new undici.FormData();
  for (const [name, value] of form) copy.append(name, value);
  return copy;
}
