/** Uploads and response URLs go around the Web API client's `call`, and must respect a rate limit like it. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { createApi } from '../../../src/adapters/slack/api.ts';
import { createFakeTime } from '../../support/system/fake-clock.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { createSdkLogger } from '../../../src/adapters/slack/sdk-logger.ts';
import { toDeliveryFailure } from '../../../src/adapters/slack/errors.ts';

const FILE = { name: 'timeline.csv', bytes: new Uint8Array([49]) };

test.each([
  ['an upload', (api) => api.upload({ channel: 'C1', thread: null }, [FILE])],
  ['a post to a response URL', (api, url) => api.respond(url, {})],
])('%s is not sent again before Retry-After has passed', async (_, send) => {
  let requests = 0;
  const server = createServer((_request, response) => {
    requests += 1;
    response.writeHead(429, { 'retry-after': '7', connection: 'close' }).end();
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const url = `http://127.0.0.1:${server.address().port}/`;
  const time = createFakeTime();
  const api = createApi({ botToken: 'xoxb-1', apiUrl: url, clock: time.clock, logger: createSdkLogger(SILENT_LOG) });

  for (const [waitMs, expected] of [
    [0, 1],
    [0, 1],
    [7000, 2],
  ]) {
    time.advance(waitMs);
    expect(await send(api, url).catch(toDeliveryFailure)).toMatchObject({ kind: 'retry', afterMs: 7000 });
    expect(requests).toBe(expected);
  }
});
