/**
 * Tests the update check: its script under real shells, and the parsing of each kind of `snap refresh --list` output.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import type { AvailableUpdate } from '../../src/domain/observation/snap-updates.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseAvailableUpdate } from '../../src/lxd/parse/available-update.ts';
import { parseChannels } from '../../src/lxd/parse/channels.ts';
import type { Parsed } from '../../src/lxd/parse/part.ts';
import { buildCheckUpdatesCall, buildListChannelsCall, STORE_QUERY_TIMEOUT_S } from '../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { FakeMemberRoot } from '../support/member/member-root.ts';
import { readShellConstant } from '../support/member/probe.ts';

const roots: FakeMemberRoot[] = [];

function createMember(snapScript: string, code = 0): FakeMemberRoot {
  const root = new FakeMemberRoot();
  roots.push(root);
  root.answer('snap.refresh.sh', snapScript);
  root.answer('snap.refresh.code', String(code));
  return root;
}

afterEach(() => {
  for (const root of roots.splice(0)) root.dispose();
});

function checkForUpdate(root: FakeMemberRoot, shell = 'sh'): Parsed<AvailableUpdate> {
  const output = root.call(buildCheckUpdatesCall('nonce'), shell);
  expect({ code: output.code, stderr: output.stderr }).toEqual({ code: 0, stderr: '' });
  const frame = parseFrame(output.stdout, 'nonce');
  if (!frame.ok) throw new Error(frame.error.text);
  return parseAvailableUpdate(frame.value.parts);
}

const print = (text: string): string => `cat <<'EOT'\n${text}\nEOT\n`;
const HEADER = 'Name  Version         Rev    Size   Publisher   Notes';

describe.each(['dash', 'bash'])('update check script under %s', (shell) => {
  test('runs only snap refresh --list, once, and leaves no files behind', () => {
    const root = createMember(print(`${HEADER}\nlxd   5.21.4-aee7e08  38767  116MB  canonical✓  -`));
    expect(checkForUpdate(root, shell)).toEqual({
      ok: true,
      value: { kind: 'offered', version: '5.21.4-aee7e08', revision: '38767' },
    });
    expect(root.calls()).toEqual(['snap refresh --list']);
    expect(readdirSync(root.path).filter((name) => !['bin', 'answers', 'calls'].includes(name))).toEqual([]);
  });

  test('passes the syntax check', () => {
    expect(spawnSync(shell, ['-n'], { input: buildCallScript(buildCheckUpdatesCall('nonce')) }).stderr.toString()).toBe(
      '',
    );
  });
});

describe('snap refresh --list output', () => {
  test('treats the up-to-date message on stderr as no update', () => {
    expect(checkForUpdate(createMember('echo "All snaps up to date." >&2\n'))).toEqual({
      ok: true,
      value: { kind: 'up-to-date' },
    });
  });

  test("treats a table without lxd as no update, even if another snap's name contains lxd", () => {
    const table = `${HEADER}\ncore22  20260801  2100  70MB  canonical**  base\nlxd_two  5.21.4-aee7e08  38767  116MB  canonical**  -`;
    expect(checkForUpdate(createMember(print(table)))).toEqual({ ok: true, value: { kind: 'up-to-date' } });
  });

  test('finds the lxd row among others, even if the publisher is not valid UTF-8', () => {
    const table = `${HEADER}\naa   1  2  3MB  x  -\nlxd  git-1a2b3c4  x12  116MB  canonical\\377  classic`;
    expect(checkForUpdate(createMember(`printf '${table.replaceAll('\n', '\\n')}\\n'\n`))).toEqual({
      ok: true,
      value: { kind: 'offered', version: 'git-1a2b3c4', revision: 'x12' },
    });
  });

  test.each([
    ['an unreachable snap store', 'echo "error: cannot list updates: persistent network error" >&2', 1, 'failed'],
    ['an old snap without the option', 'echo "error: unknown flag" >&2', 64, 'failed'],
    ['a timeout', ':', 124, 'timed-out'],
    ['a missing snap command', ':', 127, 'command-missing'],
    ['empty output', ':', 0, 'unparsable'],
    ['unexpected output', 'echo "Everything is fine."', 0, 'unparsable'],
    ['an invalid version', print(`${HEADER}\nlxd  $(reboot)  38767  116MB  x  -`), 0, 'unparsable'],
    ['an invalid revision', print(`${HEADER}\nlxd  5.21.4  --revision=1  116MB  x  -`), 0, 'unparsable'],
    ['a truncated row', print(`${HEADER}\nlxd  5.21.4`), 0, 'unparsable'],
  ])('reports an error, not "up to date", for %s', (_, snapScript, code, reason) => {
    expect(checkForUpdate(createMember(`${snapScript}\n`, code))).toMatchObject({
      ok: false,
      error: { part: 'offer', reason },
    });
  });
});

test('lists the channels with snap info', () => {
  const root = createMember('');
  root.answer('snap.info', 'channels:\n  5.21/stable:  5.21.4-aee7e08  2026-08-01  (38767)  116MB  -\n');
  const frame = parseFrame(root.call(buildListChannelsCall('nonce')).stdout, 'nonce');
  expect(frame.ok && parseChannels(frame.value.parts)).toEqual({
    ok: true,
    value: [{ channel: '5.21/stable', version: '5.21.4-aee7e08', revision: '38767' }],
  });
  expect(root.calls()).toEqual(['snap info lxd']);
});

test("knows the member's time limit for a snap store query", () => {
  expect(Number(readShellConstant('STORE_QUERY_TIMEOUT_S', buildCheckUpdatesCall('n')))).toBe(STORE_QUERY_TIMEOUT_S);
});

test('rejects an invalid nonce', () => {
  expect(() => buildCheckUpdatesCall("x'; reboot; '")).toThrow('nonce');
});
