import { describe, expect, test } from 'vitest';
import { compareHost } from '../../../src/domain/verification/host-comparison.ts';

const IPV4 = { hwaddr: 'a', family: 'IPv4', address: '10.0.0.2' };
const IPV6 = { hwaddr: 'a', family: 'IPv6', address: 'fd42::2' };
const INTACT = { identity: 'x', pid: 1, isVm: false, addresses: [IPV4, IPV6], ports: ['22/tcp'], reachesPeer: true };
const VM = { isVm: true, ports: null, reachesPeer: null };
const NO_NETWORK = { addresses: [], reachesPeer: false };

/** Null is an instance that does not run. */
const read = (changes) =>
  changes.flatMap((change, index) =>
    change === null ? [] : { kind: 'running', label: `c${index}`, ...INTACT, ...change },
  );
const compare = (before, after, intactPids = new Map()) =>
  compareHost({ before: read(before), after: read(after), intactPids });
const intact = (count: number) => Array(count).fill({});

describe('who is at fault', () => {
  test.for([
    ['all have lost their lease', intact(3), Array(3).fill({ addresses: [IPV6] }), 'IPv4'],
    ['two of three reach nothing', intact(3), [{}, { reachesPeer: false }, { reachesPeer: false }], 'connectivity'],
    ['no service has started', intact(2), Array(2).fill({ ports: [] }), 'ports'],
    ['the only instance has no address', intact(1), [NO_NETWORK], 'IPv4'],
    ['no virtual machine has booted', [VM, VM], Array(2).fill({ ...VM, addresses: null }), 'IPv4'],
    [
      'all that had a way out have lost it',
      [{}, {}, NO_NETWORK, NO_NETWORK, NO_NETWORK],
      [{ reachesPeer: false }, { reachesPeer: false }, NO_NETWORK, NO_NETWORK, NO_NETWORK],
      'connectivity',
    ],
    [
      'the instances that users have left running lack it',
      intact(5),
      [null, null, null, NO_NETWORK, NO_NETWORK],
      'IPv4',
    ],
  ])('the host, if %s', ([, before, after, capability]) => {
    expect(compare(before, after).comparison.fault).toMatchObject({ capability });
  });

  test.for([
    ['one of two has no network', intact(2), [{}, NO_NETWORK], ['c1']],
    ['half of them have no network', intact(4), [{}, {}, NO_NETWORK, NO_NETWORK], ['c2', 'c3']],
    ['each lacks something else', intact(2), [{ ports: [] }, { reachesPeer: false }], ['c0', 'c1']],
    ['the only instance lacks a port', intact(1), [{ ports: [] }], ['c0']],
    ['only one of several had a network', [{}, NO_NETWORK], [NO_NETWORK, NO_NETWORK], ['c0']],
  ])('the guest, if %s', ([, before, after, labels]) => {
    const { comparison, isFinal } = compare(before, after);
    expect([comparison.fault, comparison.losses.map(({ label }) => label), isFinal]).toEqual([null, labels, false]);
  });
});

test('another address, a new port and a new instance are no loss', () => {
  const after = [
    { addresses: [{ ...IPV4, address: '10.0.0.9' }, IPV6], ports: ['22/tcp', '80/tcp'], pid: 2 },
    NO_NETWORK,
  ];
  expect(compare(intact(1), after)).toMatchObject({ isFinal: true, comparison: { compared: 1, lacking: 0 } });
});

test('the address of a second interface is judged by itself', () => {
  const second = { ...IPV4, hwaddr: 'b', address: '10.1.0.2' };
  const { losses } = compare([{ addresses: [IPV4, second] }], [{ addresses: [IPV4] }]).comparison;
  expect(losses).toEqual([{ label: 'c0', lacks: ['IPv4'], addresses: ['10.1.0.2'], ports: [] }]);
});

test.for([
  ['changed', {}, null, true],
  ['changed', {}, { ...NO_NETWORK, identity: 'y' }, true],
  ['unread-before', { kind: 'unread' }, NO_NETWORK, true],
  ['unread', {}, { kind: 'unread' }, false],
  ['unread', {}, { ports: null }, false],
  ['no-agent', { ...VM, addresses: null }, { ...VM, addresses: null }, true],
  ['virtual-machine', VM, VM, true],
  ['no-address', NO_NETWORK, NO_NETWORK, true],
  ['isolated', { reachesPeer: false }, { reachesPeer: false }, true],
  ['untested', { reachesPeer: null }, { reachesPeer: false }, true],
  ['no-peer', {}, { reachesPeer: null }, false],
])('says what it does not judge: %s', ([reason, before, after, isFinal]) => {
  expect(compare([before], [after])).toMatchObject({
    isFinal,
    comparison: { lacking: 0, fault: null, unjudged: [{ reason, names: ['c0'], count: 1 }] },
  });
});

test('an instance that a user restarts after it was found intact is not waited for', () => {
  const { intactPids } = compare(intact(2), [{}, NO_NETWORK]);
  expect(compare(intact(2), [{ ...NO_NETWORK, pid: 2 }, {}], intactPids).isFinal).toBe(true);
  expect(compare(intact(2), [NO_NETWORK, NO_NETWORK], intactPids).comparison.fault).not.toBeNull();
});

test('a reading of few instances is no evidence', () => {
  const unread = { kind: 'unread' };
  expect(compare(intact(3), [{}, unread, unread]).isMostlyUnread).toBe(true);
  expect(compare(intact(3), [{}, {}, unread]).isMostlyUnread).toBe(false);
});

test('names the first instances of a large host, beginning with those that show the fault', () => {
  const after = [...Array(20).fill({ ports: [] }), ...Array(480).fill({ reachesPeer: false })];
  const { lacking, losses } = compare(intact(500), after).comparison;
  expect([lacking, losses.length, losses[0].label]).toEqual([500, 10, 'c20']);
});
