/** An AppArmor profile can deny curl the daemon's socket, which curl reports like a refused connection. */
import { expect, onTestFinished, test } from 'vitest';
import { buildCallScript } from '../../src/lxd/program.ts';
import { createOnlineMember, type FakeMemberRoot, SNAP_COMMON_DIR } from '../support/member/member-root.ts';
import { probe } from '../support/member/probe.ts';

function createMember(clientCode: number): FakeMemberRoot {
  const root = createOnlineMember({ current: new Uint8Array(), kept: new Uint8Array() });
  onTestFinished(() => root.dispose());
  root.put(`${SNAP_COMMON_DIR}/lxd/unix.socket`, '');
  root.standIn('curl', '#!/bin/sh\ncase $* in *--fail-early*) echo ready 000 ;; *) printf 000 ;; esac\nexit 7\n');
  root.answer('lxd.waitready.code', String(clientCode));
  root.answer('lxc.query', root.read('answers/curl.api'));
  return root;
}

test('the probe uses the client if that reaches the daemon', () => {
  expect(probe(createMember(0))).toMatchObject({ ready: 'ready', isCurlBlocked: true, api: { clustered: true } });
});

test('the probe reports a refusal that the client confirms', () => {
  const facts = probe(createMember(1));
  expect(facts).toMatchObject({ ready: 'no-answer', notReadyReason: 'refused' });
  expect(facts).not.toHaveProperty('isCurlBlocked');
});

test.each([
  [0, 'ready'],
  [1, 'not-ready'],
  [124, 'unknown'],
])('a step goes by the client, whose exit code %i means %s', (code, expected) => {
  const definitions = buildCallScript({ command: 'await-ready', args: {} }).replace(/main "\$@"\n$/, '');
  const script = 'if is_ready; then echo ready; elif is_not_ready; then echo not-ready; else echo unknown; fi';
  expect(
    createMember(code)
      .run(definitions + script)
      .stdout.toString(),
  ).toBe(`${expected}\n`);
});
