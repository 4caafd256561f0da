import { describe, expect, test } from 'vitest';
import { toLockFacts, parseLockLine } from '../../../src/lxd/parse/lease.ts';

const LINE = '1000 lockstep-marker 1 ops2-bb r999zzz 1600 900 slack:U01BOB';

describe('lock file line', () => {
  test("gives the owner and the remaining time by the member's clock", () => {
    const line = parseLockLine(LINE);
    expect(line).toEqual({ kind: 'held', installation: 'ops2-bb', run: 'r999zzz', by: 'slack:U01BOB', leftS: 600 });
    expect(toLockFacts(line, { receivedAt: 5_000_000, installation: 'ops1-aa' })).toMatchObject({
      isOurs: false,
      isOver: false,
      until: 5_600_000,
    });
    expect(toLockFacts(line, { receivedAt: 5, installation: 'ops2-bb' })).toMatchObject({ isOurs: true });
    expect(toLockFacts(line, { receivedAt: 5 })).toMatchObject({ isOurs: false });
  });

  test('expires exactly at its deadline', () => {
    const isExpiredAt = (now: number): boolean | null => {
      const lock = toLockFacts(parseLockLine(LINE.replace('1000', String(now))), { receivedAt: 0 });
      return lock?.kind === 'held' ? lock.isOver : null;
    };
    expect([isExpiredAt(1599), isExpiredAt(1600), isExpiredAt(1601)]).toEqual([false, true, true]);
  });

  test.each([
    ['a file that the script could not read', 'unreadable'],
    ['an empty line', ''],
    ['another format', LINE.replace('marker 1', 'marker 2')],
    ['an extra field', `${LINE} $(reboot)`],
    ['an expiry more than a day ahead', LINE.replace('1600', '87401')],
    ['control characters', LINE.replace('ops2', 'ops\u001b')],
  ])('parses %s as unreadable, never as unlocked', (_, value) => {
    expect(parseLockLine(value)).toEqual({ kind: 'unreadable' });
  });

  test('parses a missing lock file as null', () => {
    expect(toLockFacts(parseLockLine(null), { receivedAt: 0 })).toBeNull();
  });
});
