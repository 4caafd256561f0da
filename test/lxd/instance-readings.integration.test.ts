/** The member's readings of its instances, in a real shell and through the real parser. */
import { afterEach, expect, test } from 'vitest';
import { buildStepCall } from '../../src/lxd/compile.ts';
import { parseInstanceReadings } from '../../src/lxd/parse/instance-readings.ts';
import { createStepMembers } from '../support/member/step-members.ts';

const members = createStepMembers();
afterEach(() => members.dispose());

const address = (family: string, text: string, scope = 'global') => ({ family, address: text, netmask: '24', scope });
const NETWORK = {
  docker0: { addresses: [address('inet', '172.17.0.1')], hwaddr: '02:42', host_name: '' },
  eth0: {
    addresses: [address('inet', '10.0.0.5'), address('inet6', 'fe80::5', 'link'), address('inet6', '<!channel>')],
    hwaddr: '00:16',
    host_name: 'veth1',
  },
  lo: { addresses: [address('inet', '127.0.0.1', 'local')], hwaddr: '', host_name: '' },
};
const answer = (metadata) => `echo '${JSON.stringify({ metadata })}'`;
const rows = (...values) => answer({ Results: [{ rows: values.map((value) => [value]) }] });
const ENTRIES = ['on:44:41:web', 'on:53:42:shop/vm', 'off:44:43:old', 'on:44:44:frozen', 'on:44:45:mute'];

const LXD = `#!/bin/sh
read -r network <"$LOCKSTEP_ROOT/network"
case $* in
  *http_code*) printf 200 ;;
  *https://m2.example:8443/*) exit 7 ;;
  *https://m3.example:8443/*) printf fd00::3 ;;
  *'SELECT address'*) ${rows('m2.example:8443', 'm3.example:8443')} ;;
  *'FROM nodes WHERE'*) ${rows('state:0')} ;;
  */internal/sql) ${rows(...ENTRIES.map((entry) => `here:${entry}`))} ;;
  */instances/%41/state*) ${answer({ network: NETWORK, pid: 700, processes: 12 })} ;;
  */instances/%42/state*) ${answer({ network: NETWORK, pid: 800, processes: -1 })} ;;
  */instances/%42*) ${answer({ status_code: 103, type: 'virtual-machine' })} ;;
  */instances/%44*) ${answer({ status_code: 110, type: 'container' })} ;;
  */instances/%45*) exit 28 ;;
  */instances/*) echo '{"metadata":{"status_code":103,"type":"container","config":{"volatile.uuid":"u1"},
    "expanded_devices":{"eth0":{"network":"'$network'","type":"nic"},"data":{"path":"/'$$'","type":"disk"}}}}' ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`;

const table = (...sockets) =>
  ['  sl  local_address rem_address   st', ...sockets.map((socket, index) => `   ${index}: ${socket} 0:0`), ''].join(
    '\n',
  );

function createMember(nsenterExit = 0) {
  const root = members.serving();
  root.standIn('curl', LXD);
  root.standIn('nsenter', `#!/bin/sh\necho "$*" >>"$LOCKSTEP_ROOT/entered"\nexit ${nsenterExit}\n`);
  root.put('network', 'br0\n');
  root.put(
    'proc/700/net/tcp',
    table('00000000:0050 0:0 0A', '0100007F:1538 0:0 0A', '0500000A:0016 1:1 01', '0100007F:9C40 0:0 0A'),
  );
  root.put('proc/700/net/udp', table('00000000:0035 0:0 07', '0500000A:0044 0:0 07', '0100007F:0321 0:0 07'));
  return root;
}

function read(root) {
  const step = { id: '1', member: 'm1', call: { kind: 'record-instances', waitS: 1 }, timeoutMs: 20_000 };
  return parseInstanceReadings(root.call(buildStepCall(step)).stdout);
}

test('reads the addresses of managed interfaces, the ports of services, and the way to a member that is up', () => {
  const root = createMember();
  expect(read(root)).toMatchObject([
    {
      label: 'web',
      addresses: [{ hwaddr: '00:16', family: 'IPv4', address: '10.0.0.5' }],
      ports: ['53/udp', '80/tcp', '5432/tcp'],
      reachesPeer: true,
    },
    { label: 'shop/vm', isVm: true, addresses: null, ports: null, reachesPeer: null },
    { label: 'mute', kind: 'unread' },
  ]);
  expect(root.read('entered')).toMatch(
    /^--net=\S+\/proc\/700\/ns\/net -S 65534 -G 65534 curl .* https:\/\/\[fd00::3\]:8443\/\n$/,
  );
});

test.for([
  [28, false],
  [7, false],
  [1, null],
  [127, null],
])('takes exit code %i of the test in the container for %s', ([exitCode, reachesPeer]) => {
  expect(read(createMember(exitCode))[0]).toMatchObject({ reachesPeer });
});

test('tells an instance by its network devices, and not by its other devices', () => {
  const root = createMember();
  const { identity } = read(root)[0];
  expect(read(root)[0].identity).toBe(identity);
  root.put('network', 'br1\n');
  expect(read(root)[0].identity).not.toBe(identity);
});
