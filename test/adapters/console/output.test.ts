/** Tests how the console handles errors while it writes replies to its output stream. */
import { Writable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { createOutput } from '../../../src/adapters/console/output.ts';

function createFailingStream(code: string): Writable {
  return new Writable({
    write: (_chunk, _encoding, done) => done(Object.assign(new Error(code), { code })),
  });
}

async function captureWriteFailure(stream: Writable): Promise<string | null> {
  const output = createOutput(stream, false);
  const closed = new Promise((resolve) => stream.once('close', resolve));
  output.print('one');
  await closed;
  output.print('two');
  return output.failure();
}

describe('a failed write to the output stream', () => {
  test('is recorded as a failure when the disk is full', async () => {
    expect(await captureWriteFailure(createFailingStream('ENOSPC'))).toBe('ENOSPC');
  });

  test('is ignored when the reader has closed the pipe', async () => {
    expect(await captureWriteFailure(createFailingStream('EPIPE'))).toBeNull();
  });
});
