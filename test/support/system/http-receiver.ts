/** An HTTP server on loopback that records its requests. */
import { once } from 'node:events';
import { createServer } from 'node:http';

/** `respond` answers a request, and can be replaced on the result. The caller closes the receiver. */
export async function startReceiver(respond = (response) => response.end('OK')) {
  const requests = [];
  const server = createServer((request, response) => {
    requests.push({ at: Date.now(), method: request.method, url: request.url, login: request.headers.authorization });
    receiver.respond(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver = {
    requests,
    respond,
    host: `127.0.0.1:${server.address().port}`,
    async close(): Promise<void> {
      if (!server.listening) return;
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
  return receiver;
}
