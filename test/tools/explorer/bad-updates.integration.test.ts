/** Ways in which a bad update could get past its first host. */
import { expect, test } from 'vitest';
import type { BadUpdate } from '../../simulator/bad-updates.ts';
import { explore } from './explore.ts';
import { type Action, DEFAULT_SETTINGS } from './story.ts';

const request = (line: string, steps = Infinity): Action => ({ kind: 'request', line, steps });
const ABORT: Action = { kind: 'abort' };
const RETRY: Action = { kind: 'follow card', choice: 0, steps: Infinity };
const POWER_CYCLE = (['power loss', 'return'] as const).map(
  (fault): Action => ({ kind: 'fault', fault, members: ['m2'], waitS: 30 }),
);
/** By then m2 has been restored, and has not been compared yet. */
const UNTIL_RESTORED = 11;

test.for<[string, BadUpdate, readonly Action[]]>([
  [
    'a retry after going back from a library that all hosts had',
    { carrier: 'library', harm: 'containers', isInstalled: true },
    [request('reboot prod --needed'), { kind: 'go back', how: 'removal' }, RETRY],
  ],
  [
    'an abort before the comparison',
    { carrier: 'library', harm: 'address' },
    [request('update-hosts prod', UNTIL_RESTORED), ABORT, request('update-hosts prod m3')],
  ],
  [
    'the old kernel from the boot menu before the comparison',
    { carrier: 'kernel', harm: 'connectivity' },
    [
      request('update-hosts prod', UNTIL_RESTORED),
      { kind: 'go back', how: 'boot menu' },
      RETRY,
      ABORT,
      request('update-hosts prod m3'),
    ],
  ],
  [
    'a second boot with the same kernel',
    { carrier: 'kernel', harm: 'pool', isInstalled: true },
    [
      request('reboot prod --needed'),
      ABORT,
      { kind: 'read status' },
      ...POWER_CYCLE,
      { kind: 'read status' },
      { kind: 'go back', how: 'removal' },
    ],
  ],
])('only one host is harmed despite %s', { timeout: 120_000 }, async ([, badUpdate, actions]) => {
  const { violation, reached, transcript } = await explore({ ...DEFAULT_SETTINGS, seed: 1, badUpdate, actions });
  expect(violation, transcript.join('\n')).toBeNull();
  expect(reached).toEqual(expect.arrayContaining([`harm: ${badUpdate.harm}`, 'end: update held back']));
});
