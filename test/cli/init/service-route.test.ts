import { expect, test } from 'vitest';
import { chooseServiceJump } from '../../../src/cli/init/service-route.ts';

const DIRECT = { user: 'ada', hostName: '10.0.0.1', port: 22, proxy: null, jumps: [], hasKeyAlias: false };
const OUTER = { ...DIRECT, hostName: 'gate.example.com' };
const INNER = { ...DIRECT, user: 'ops', hostName: 'fd00::1', port: 2222, proxy: 'ProxyJump gate', jumps: [OUTER] };
const behind = (...jumps: object[]) => ({ ...DIRECT, proxy: 'ProxyJump alias', jumps });

test.each([
  [null, [DIRECT, DIRECT]],
  ['ada@gate.example.com', [behind(OUTER), behind(OUTER)]],
  ['ada@gate.example.com,ops@[fd00::1]:2222', [behind(OUTER, INNER)]],
])("the service's jump hosts are written without aliases: %s", (jump, routes) => {
  expect(chooseServiceJump(routes)).toEqual({ ok: true, value: jump });
});

test.each([
  ['ProxyCommand', [{ ...DIRECT, proxy: 'ProxyCommand connect %h' }]],
  ['ProxyCommand', [behind({ ...OUTER, proxy: 'ProxyCommand connect %h' })]],
  ['HostKeyAlias', [behind({ ...OUTER, hasKeyAlias: true })]],
  ['different jump hosts', [DIRECT, behind(OUTER)]],
])('a route with %s is refused', (setting, routes) => {
  expect(chooseServiceJump(routes)).toMatchObject({ ok: false, error: { text: expect.stringContaining(setting) } });
});
