import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { isConnectionFailure } from '../../../src/cli/service/uncaught-errors.ts';

/**
 * Runs the code `work` in a child process that has the service's handlers for uncaught errors. The process prints "went
 * on" after 300 ms if it is still alive.
 */
async function runWithHandlers(
  work: string,
  isHandled = '() => false',
): Promise<{ code: number | null; stdout: string; stderr: string }> {
  const program = `
    import { createServer } from 'node:net';
    import { WebSocket } from 'ws';
    import { createLog } from './dist/src/adapters/system/log.js';
    import { installUncaughtErrorHandlers } from './dist/src/cli/service/uncaught-errors.js';
    const log = createLog({ level: 'info' });
    log.registerSecret('xoxb-secret-of-a-workspace');
    installUncaughtErrorHandlers(log, ${isHandled});
    ${work}
    setTimeout(() => { console.log('still running'); process.exit(0); }, 300);
  `;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const code = new Promise<number | null>((resolve) => child.on('close', resolve));
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
  return { code: await code, stdout, stderr };
}

describe("a process with the service's handlers for uncaught errors", () => {
  test('survives a WebSocket connection error that has no listener', async () => {
    const result = await runWithHandlers(`
      const server = createServer((socket) => socket.resetAndDestroy()).listen(0, '127.0.0.1', () => {
        const connection = new WebSocket('ws://127.0.0.1:' + server.address().port);
        connection.onerror = () => undefined;
        connection.onerror = null;
      });
    `);

    expect(result).toMatchObject({ code: 0, stdout: 'still running\n' });
    expect(result.stderr).toContain('unhandled connection error');
    expect(result.stderr).toContain('ECONNRESET');
  });

  test('survives an unhandled promise rejection', async () => {
    const result = await runWithHandlers(`void Promise.reject(new TypeError('forgotten'));`);

    expect(result).toMatchObject({ code: 0, stdout: 'still running\n' });
    expect(result.stderr).toContain('TypeError: forgotten');
  });

  test('survives an error from a chat library if the chat adapter handles it', async () => {
    const result = await runWithHandlers(
      `setTimeout(() => { throw new TypeError('a packet without data'); }, 10);`,
      `(error) => error.message.includes('packet')`,
    );

    expect(result).toMatchObject({ code: 0, stdout: 'still running\n' });
    expect(result.stderr).toContain('reconnecting that platform');
  });

  test('exits with 1 on any other error, and logs the error with secrets redacted', async () => {
    const result = await runWithHandlers(`
      setTimeout(() => { throw new TypeError('broken by xoxb-secret-of-a-workspace'); }, 10);
    `);

    expect(result).toMatchObject({ code: 1, stdout: '' });
    expect(result.stderr).toContain('TypeError: broken by ');
    expect(result.stderr).not.toContain('xoxb-secret-of-a-workspace');
  });
});

describe('connection failure detection', () => {
  test.each([
    Object.assign(new Error('connect ECONNREFUSED 127.0.0.1:443'), { code: 'ECONNREFUSED', syscall: 'connect' }),
    Object.assign(new AggregateError([], 'all addresses'), { code: 'ETIMEDOUT' }),
    Object.assign(new Error('Client network socket disconnected'), { code: 'ECONNRESET' }),
    Object.assign(new RangeError('Invalid WebSocket frame'), { code: 'WS_ERR_INVALID_OPCODE' }),
    new Error('Unexpected server response: 502'),
    new Error('WebSocket was closed before the connection was established'),
  ])('matches $message', (error) => expect(isConnectionFailure(error)).toBe(true));

  test.each([
    Object.assign(new Error('disk I/O error'), { code: 'SQLITE_IOERR' }),
    Object.assign(new Error('no space left'), { code: 'ENOSPC' }),
    new TypeError('Cannot read properties of undefined'),
    'ECONNRESET',
    null,
  ])('does not match %s', (error) => expect(isConnectionFailure(error)).toBe(false));
});
