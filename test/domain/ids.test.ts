/** Tests exactly which strings are valid names and IDs, because they end up in paths, SQL and shell arguments. */
import { describe, expect, test } from 'vitest';
import {
  buildPatchHeader,
  requireClusterName,
  requireIncidentId,
  requireMemberName,
  requireRunId,
  type RunId,
} from '../../src/domain/common/ids.ts';

const MAX_LENGTH_NAME = `a${'b'.repeat(61)}c`;
const VALIDATORS = {
  'cluster name': requireClusterName,
  'member name': requireMemberName,
  'run id': requireRunId,
  'incident id': requireIncidentId,
} as const;
type IdKind = keyof typeof VALIDATORS;

describe('cluster name validation', () => {
  test.each(['a', 'Z', '7', 'm1', 'lxd-01.example.net', 'A-b.C', 'prod_eu', MAX_LENGTH_NAME])('accepts %s', (text) => {
    expect(requireClusterName(text)).toBe(text);
  });

  test.each(['', '-a', 'a-', '.a', 'a.', 'a b', 'a/b', 'a\n', '\na', 'ü', 'a$b', "a'b", `${MAX_LENGTH_NAME}d`])(
    'rejects %j',
    (text) => {
      expect(() => requireClusterName(text)).toThrow(`invalid cluster name: ${JSON.stringify(text)}`);
    },
  );
});

/**
 * LXD accepts almost any member name. Lockstep rejects only names that LXD rejects or that contain invisible
 * characters.
 */
describe('member name validation', () => {
  test.each(['a', 'm1', 'lxd_node_1', 'lxd-01.example.net', 'a b', 'ü', '-a', 'a.', 'nones'])('accepts %s', (text) => {
    expect(requireMemberName(text)).toBe(text);
  });

  test.each(['', ' a', 'a ', '@a', 'none', 'a\n', '\na', 'a\u200bb', 'a\u2028b', 'a'.repeat(256)])(
    'rejects %j',
    (text) => {
      expect(() => requireMemberName(text)).toThrow(`invalid member name: ${JSON.stringify(text)}`);
    },
  );
});

test.each<[IdKind, string, string]>([
  ['run id', 'r', 'invalid run id'],
  ['incident id', 'i', 'invalid incident id'],
])('requires every %s to be %s followed by six characters', (idKind, letter, message) => {
  const good = `${letter}0a9zk7`;
  expect(VALIDATORS[idKind](good)).toBe(good);
  const bad = [
    '',
    good.slice(1),
    good.slice(0, -1),
    `${good}0`,
    ` ${good}`,
    `${good}\n`,
    `x0a9zk7`,
    good.toUpperCase(),
  ];
  for (const text of [...bad, `${letter}0a9z-7`]) {
    expect(() => VALIDATORS[idKind](text)).toThrow(`${message}: ${JSON.stringify(text)}`);
  }
});

test('builds the patch file header as an SQL comment with the run ID, and rejects an invalid ID', () => {
  expect(buildPatchHeader(requireRunId('r0a9zk7'))).toBe('-- lockstep r0a9zk7');
  expect(() => buildPatchHeader("r0'; DROP" as RunId)).toThrow('invalid run id');
});
