import { afterEach, expect, test, vi } from 'vitest';
import { InfrastructureFailure, setUpCluster } from '../../tools/lab/setup.ts';

afterEach(() => vi.restoreAllMocks());

test('cluster setup is retried once, and the first failure is printed', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const work = vi.fn<() => Promise<string>>().mockRejectedValueOnce(new Error('no leader')).mockResolvedValue('up');
  expect(await setUpCluster('starting the lab', work)).toBe('up');
  expect(warn.mock.calls).toEqual([[expect.stringContaining('no leader')]]);
});

test('a second failure is an infrastructure failure', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const work = vi.fn<() => Promise<string>>().mockRejectedValue(new Error('no leader'));
  await expect(setUpCluster('starting the lab', work)).rejects.toThrow(InfrastructureFailure);
  expect(work).toHaveBeenCalledTimes(2);
});
