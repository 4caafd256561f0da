/** Every spelling of a cluster address that LXD accepts gives the same facts, from the probe to the parsers. */
import { afterEach, expect, test } from 'vitest';
import { probe } from '../support/member/probe.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

test.each([
  ['10.0.0.1', '10.0.0.1:8443', '10.0.0.1:8443', '10.0.0.1'],
  ['10.0.0.1:', '10.0.0.1:8443', '10.0.0.1:8443', '10.0.0.1'],
  ['10.0.0.1:9443', '10.0.0.1:9443', '10.0.0.1:9443', '10.0.0.1'],
  ['M1.Example.com', 'M1.Example.com:8443', 'm1.example.com:8443', 'M1.Example.com'],
  ['FD00:0:0::0001', '[fd00::1]:8443', '[fd00::1]:8443', 'FD00:0:0::0001'],
  ['fd00::1:8443', '[fd00::1:8443]:8443', '[fd00::1:8443]:8443', 'fd00::1:8443'],
  ['fd00::', '[fd00::]:8443', '[fd00::]:8443', 'fd00::'],
  ['[fd00:0::1]', '[fd00:0::1]:8443', '[fd00::1]:8443', 'fd00:0::1'],
  ['[FD00::1]:443', '[FD00::1]:443', '[fd00::1]:443', 'FD00::1'],
  ['::ffff:10.0.0.1', '10.0.0.1:8443', '10.0.0.1:8443', '::ffff:10.0.0.1'],
])('the setting %s and the row %s both read as %s', (setting, row, address, boundHost) => {
  const root = members.serving();
  for (const name of ['api', 'local', 'global', 'members']) {
    const response = root
      .read(`answers/curl.${name}`)
      .replaceAll('10.0.0.1:8443', row)
      .replace(`"cluster.https_address","${row}"`, `"cluster.https_address","${setting}"`)
      .replace('"config":{}', `"config":{"cluster.https_address":"${setting}"}`)
      // An offline member makes the probe test the addresses.
      .replace('Online', 'Offline');
    root.answer(`curl.${name}`, response);
  }
  expect(probe(root)).toMatchObject({
    clusterAddress: address,
    api: { clusterAddress: address },
    raft: [{ address }],
    nodes: { rows: [{ address }] },
    clusterList: [{ url: `https://${address}` }],
    connectivity: { ownAddress: 'present', peers: [] },
  });
  expect(root.calls().join('\n')).toContain(`--interface host!${boundHost} `);
});
