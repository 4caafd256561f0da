import { expect, test } from 'vitest';
import { withProgress } from '../../../src/cli/shared/progress-line.ts';

test('an export stops at a signal that arrives while its chunks are written', async () => {
  const stop = new AbortController();
  const written = [];
  for await (const chunk of withProgress({ text: ['a', 'b', 'c'] }, () => undefined, stop.signal)) {
    written.push(chunk);
    setImmediate(() => stop.abort());
  }
  expect(written).toEqual(['a']);
});
