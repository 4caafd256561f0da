/**
 * Tests the parsing of snapd's REST API. The fixtures are derived from snapd's client (canonical/snapd,
 * client/change.go and packages.go), not captured. If a response is incomplete, the parser falls back to the output of
 * the `snap` CLI.
 */
import { describe, expect, test } from 'vitest';
import type { SnapFacts } from '../../../src/domain/observation/observation.ts';
import type { ProbeParts } from '../../../src/lxd/parse/part.ts';
import { parseSnapChanges, withHolds } from '../../../src/lxd/parse/snap.ts';

function parts(texts: Readonly<Record<string, unknown>>): ProbeParts {
  const encode = (value: unknown) =>
    new TextEncoder().encode(typeof value === 'string' ? value : JSON.stringify(value));
  return new Map(Object.entries(texts).map(([name, value]) => [name, { code: 0, bytes: encode(value) }]));
}

function sync(result: unknown): unknown {
  return { type: 'sync', 'status-code': 200, status: 'OK', result };
}

const CHANGES = [
  {
    id: '12',
    kind: 'auto-refresh',
    summary: 'Auto-refresh snap "lxd"',
    status: 'Error',
    ready: true,
    err: 'cannot perform the following tasks:\n- Run configure hook of "lxd" snap if present',
    'spawn-time': '2026-11-23T04:10:00.123456789Z',
    'ready-time': '2026-11-23T05:12:00+01:00',
  },
  {
    id: '9',
    kind: 'refresh-snap',
    summary: 'Refresh "lxd" snap',
    status: 'Doing',
    ready: false,
    tasks: [{ id: '90', summary: 'Download snap "lxd"', status: 'Doing', progress: { done: 1, total: 2, label: '' } }],
    'spawn-time': '2026-11-23T04:00:00Z',
    'ready-time': '0001-01-01T00:00:00Z',
  },
];
const TABLE =
  'ID  Status  Spawn  Ready  Summary\n7  Done  today at 07:20 UTC  today at 07:21 UTC  Refresh "lxd" snap\n';

describe('snapd changes', () => {
  test('parses timestamps and errors, oldest change first', () => {
    const [old, failed] = unwrap(parts({ 'snapd-changes': sync(CHANGES), changes: TABLE }));
    expect(old).toMatchObject({ id: '9', status: 'Doing', begun: Date.UTC(2026, 10, 23, 4), ended: null, error: null });
    expect(failed).toMatchObject({ id: '12', status: 'Error', ended: Date.UTC(2026, 10, 23, 4, 12) });
    expect(failed?.error).toContain('configure hook');
  });

  test('accepts an empty list without falling back to the CLI output', () => {
    expect(unwrap(parts({ 'snapd-changes': sync([]), changes: TABLE }))).toEqual([]);
  });

  test.each([
    ['an error', { type: 'error', 'status-code': 401, result: { message: 'access denied' } }],
    ['a truncated response', JSON.stringify(sync(CHANGES)).slice(0, 400)],
    ['an invalid change', sync([...CHANGES, { id: 'x' }])],
  ])('falls back to the CLI output after %s', (_, response) => {
    expect(unwrap(parts({ 'snapd-changes': response, changes: TABLE })).map(({ id }) => id)).toEqual(['7']);
  });

  function unwrap(probeParts: ProbeParts) {
    const parsed = parseSnapChanges(probeParts);
    if (!parsed.ok) throw new Error(parsed.error.text);
    return parsed.value;
  }
});

describe('snap details', () => {
  const listed: SnapFacts = {
    version: '5.21.2-2f4ba6b',
    revision: '30131',
    tracking: '5.21/stable',
    held: true,
    inCohort: false,
    disabled: false,
    broken: false,
  };
  const snap = { name: 'lxd', status: 'active', version: '5.21.2-2f4ba6b', revision: '30131' };
  const now = Date.UTC(2026, 10, 23);

  test("reads a hold's expiry, and uses the later of two holds", () => {
    const response = sync({ ...snap, hold: '2026-11-24T00:00:00Z' });
    expect(withHolds(listed, parts({ 'snapd-snap': response }), now).heldUntil).toBe(Date.UTC(2026, 10, 24));
    const both = parts({ 'snapd-snap': response, hold: '2026-11-30T00:00:00Z\n' });
    expect(withHolds(listed, both, now).heldUntil).toBe(Date.UTC(2026, 10, 30));
    expect(withHolds(listed, parts({ 'snapd-snap': response, hold: 'forever\n' }), now)).not.toHaveProperty(
      'heldUntil',
    );
    expect(withHolds(listed, parts({}), now)).toEqual(listed);
  });

  test('reads why a snap is broken', () => {
    const response = sync({ ...snap, broken: 'cannot find installed snap "lxd" at revision 30131' });
    expect(withHolds({ ...listed, broken: true }, parts({ 'snapd-snap': response }), now).brokenWhy).toContain('30131');
  });
});
