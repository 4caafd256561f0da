import { expect, test } from 'vitest';
import { listDoubleRuns, parseQemuLog } from './qemu-log.ts';

const SOURCE = parseQemuLog('m1', 'qemu 100 vm1 7 cold\r\n[ 3.1] a kernel message\r\nqemu 300 vm1 7 cold\r\n');

test.for([
  ['a live move', 'qemu 290 vm1 9 incoming\nqemu 900 vm1 9 incoming', 0],
  ['a start after the end', 'qemu 302 vm1 9 cold', 0],
  ['another machine', 'qemu 200 vm2 9 cold', 0],
  ['a second start', 'qemu 298 vm1 9 cold\nqemu 900 vm1 9 cold', 1],
  ['a source that outlives its move', 'qemu 150 vm1 9 incoming\nqemu 900 vm1 9 incoming', 1],
] as const)('counts the double runs of %s', ([, log, count]) => {
  expect(listDoubleRuns([...SOURCE, ...parseQemuLog('m2', log)])).toHaveLength(count);
});
