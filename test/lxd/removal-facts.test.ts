/** Tests the parser of `removal-facts`. */
import { expect, test } from 'vitest';
import { parseRemovalFacts } from '../../src/lxd/parse/removal.ts';
import { hex, instanceEntries, parseRemovalText, recordEntry } from '../support/observation/removal.ts';

const FROM_LXD_5_0_2 = `row:3:130:11:6D33:10.77.2.3:8443
port:silent:10.77.2.3:8443
record:instance-backup:1:64656661756C74::63332F6230
record:instance-snapshot:1:64656661756C74::63332F7330
record:instance:1:64656661756C74::6333
record:volume-snapshot:0:64656661756C74:6C6F63616C:766F6C332F7630
record:volume:0:64656661756C74:6C6F63616C:766F6C33
instance:1:2:0:0::
member:6D31:4:2:1::64656661756C74
member:6D33:132:2:1::64656661756C74
microcloud:0
`;

test('reads the answer of a real member', () => {
  expect(parseRemovalText(FROM_LXD_5_0_2)).toMatchObject({
    ok: true,
    value: {
      row: { id: 3, heartbeatAgeS: 130, offlineThresholdS: 11 },
      ports: [{ address: '10.77.2.3:8443', state: 'silent' }],
      records: [
        { kind: 'instance-backup', instance: 1, name: 'c3/b0' },
        { kind: 'instance-snapshot', instance: 1, name: 'c3/s0' },
        { kind: 'instance', instance: 1, project: 'default', name: 'c3' },
        { kind: 'volume-snapshot', instance: null, place: 'local', name: 'vol3/v0' },
        { kind: 'volume', instance: null, place: 'local', name: 'vol3' },
      ],
      instances: [{ id: 1, name: 'c3', wasRunning: false, sharedDriver: null, allowedGroups: null }],
      members: [{ name: 'm1', heartbeatAgeS: 4, instances: 1, scheduler: '', groups: ['default'] }, { name: 'm3' }],
      isMicroCloud: false,
    },
  });
});

test('keeps the colons of an IPv6 address, and a name that looks like an entry', () => {
  const text = `port:refused:[fd00::3]:8443\n${recordEntry('volume', 'a:b microcloud:0')}\nmicrocloud:2\n`;
  expect(parseRemovalText(text)).toMatchObject({
    value: {
      row: null,
      ports: [{ address: '[fd00::3]:8443', state: 'refused' }],
      records: [{ name: 'a:b microcloud:0' }],
      isMicroCloud: true,
    },
  });
});

test.for([
  ['is empty', ''],
  ['ends early', FROM_LXD_5_0_2.replace('microcloud:0\n', '')],
  ['has an unknown kind of record', `record:profile:0:::${hex('a')}\nmicrocloud:0\n`],
  ['has half a byte', 'record:volume:0:::6\nmicrocloud:0\n'],
  ['has an instance without its record', `${instanceEntries(1, 'a')[1]}\nmicrocloud:0\n`],
  ['has the record of an instance without its facts', `${instanceEntries(1, 'a')[0]}\nmicrocloud:0\n`],
])('an answer that %s is an error', ([, text = '']) => {
  expect(parseRemovalText(text).ok).toBe(false);
});

test("passes on LXD's error", () => {
  const parts = new Map([['error', { code: 1, bytes: Buffer.from('curl: (28) Operation timed out') }]]);
  expect(parseRemovalFacts(parts)).toEqual({ ok: false, error: 'curl: (28) Operation timed out' });
});
