/** Tests how log lines are ordered, which lines are still current, and which line best explains a failed start. */
import { describe, expect, test } from 'vitest';
import {
  isLoggedAfter,
  isRecentLine,
  isWrapperError,
  findNewestFatal,
  findNewestLine,
  WAITING_FOR_LEADER,
  WAITING_FOR_VERSIONS,
  getWaitReason,
} from '../../../../src/domain/diagnosis/facts/log-analysis.ts';
import type { LogFact, MemberFacts } from '../../../../src/domain/observation/observation.ts';
import { logLine, NOW, buildObservation } from '../../../support/observation/observation.ts';

function withLog(...log: readonly LogFact[]): MemberFacts {
  return buildObservation({ members: [{ name: 'm1', facts: { log } }] }).members[0]!.facts!;
}

/** Builds a fatal log line. Use `text` to distinguish lines that have the same pattern. */
function fatal(pattern: string, ago: number | null, text = pattern): LogFact {
  const line = { ...logLine(pattern, 'fatal', text, ago ?? 0), said: null };
  return ago === null ? { ...line, at: null } : line;
}

function undated(line: LogFact): LogFact {
  return { ...line, at: null };
}

describe('newest log line', () => {
  test('is the line with the latest timestamp, regardless of position', () => {
    const facts = withLog(fatal('no_leader', 10, 'late'), fatal('no_leader', 90, 'early'));
    expect(findNewestLine(facts, ['no_leader'])?.text).toBe('late');
    expect(findNewestLine(withLog(fatal('no_leader', 90), fatal('no_leader', 10, 'late')), ['no_leader'])?.text).toBe(
      'late',
    );
  });

  test('is the last line if timestamps are equal or missing', () => {
    expect(findNewestLine(withLog(fatal('cli_tx', 10, 'a'), fatal('cli_tx', 10, 'b')), ['cli_tx'])?.text).toBe('b');
    expect(findNewestLine(withLog(fatal('cli_tx', 10, 'a'), fatal('cli_tx', null, 'b')), ['cli_tx'])?.text).toBe('b');
    expect(findNewestLine(withLog(fatal('cli_tx', null, 'a'), fatal('cli_tx', 10, 'b')), ['cli_tx'])?.text).toBe('b');
  });

  test('is chosen only from the requested patterns', () => {
    expect(findNewestLine(withLog(fatal('no_leader', 10)), ['cli_tx'])).toBeNull();
  });

  test.each(['notify_failed', 'out_of_date', 'auto_update'])(
    'ignores lines before "%s", which shows that the daemon started',
    (startedPattern) => {
      const facts = withLog(fatal('no_leader', 90), logLine(startedPattern, 'info', 'up', 50));
      expect(findNewestLine(facts, ['no_leader'])).toBeNull();
      expect(findNewestFatal(withLog(fatal('behind_fatal', 90), logLine(startedPattern, 'info', 'up', 50)))).toBeNull();
      expect(
        findNewestLine(withLog(logLine(startedPattern, 'info', 'up', 90), fatal('no_leader', 50)), ['no_leader']),
      ).not.toBeNull();
    },
  );
});

describe('cause of the last failed start', () => {
  test("comes from a fatal startup line, not from a warning or another command's error", () => {
    expect(findNewestFatal(withLog())).toBeNull();
    expect(findNewestFatal(withLog(logLine('ahead_wait_old', 'blocked', 'waits')))).toBeNull();
    expect(findNewestFatal(withLog(fatal('join_mismatch', 10)))).toBeNull();
    expect(findNewestFatal(withLog(logLine('inconsistent', 'fatal_refuse', 'x')))?.pattern).toBe('inconsistent');
  });

  test.each(['daemon_start_failed', 'global_db_failed', 'snap_failed'])(
    'prefers a specific error to the generic line "%s"',
    (wrapper) => {
      expect(isWrapperError(fatal(wrapper, 10))).toBe(true);
      expect(findNewestFatal(withLog(fatal('behind_fatal', 12), fatal(wrapper, 10)))?.pattern).toBe('behind_fatal');
      expect(findNewestFatal(withLog(fatal(wrapper, 10)))?.pattern).toBe(wrapper);
    },
  );

  test('is the newest of several specific errors', () => {
    expect(isWrapperError(fatal('behind_fatal', 10))).toBe(false);
    const facts = withLog(fatal('behind_fatal', 14), fatal('inconsistent', 12), fatal('snap_failed', 10));
    expect(findNewestFatal(facts)?.pattern).toBe('inconsistent');
  });

  test('prefers the local schema error, whose line also matches the global schema pattern', () => {
    const facts = withLog(fatal('schema_too_new_local', 12), fatal('schema_too_new', 10));
    expect(findNewestFatal(facts)?.pattern).toBe('schema_too_new_local');
    expect(findNewestFatal(withLog(fatal('behind_fatal', 12), fatal('schema_too_new', 10)))?.pattern).toBe(
      'schema_too_new',
    );
  });

  test.each([
    [5_000, 'behind_fatal'],
    [5_001, 'snap_failed'],
  ])('must be within 5 s of the newest line: %i ms earlier', (earlier, expected) => {
    const facts = withLog(fatal('behind_fatal', 10 + earlier), fatal('snap_failed', 10));
    expect(findNewestFatal(facts)?.pattern).toBe(expected);
  });

  test('may be any line if timestamps are missing', () => {
    const old = fatal('behind_fatal', 90_000);
    expect(findNewestFatal(withLog(undated(old), fatal('snap_failed', 10)))?.pattern).toBe('behind_fatal');
    expect(findNewestFatal(withLog(old, fatal('snap_failed', null)))?.pattern).toBe('behind_fatal');
  });
});

describe('what a daemon is waiting for', () => {
  test('has patterns for waiting on versions and on a leader', () => {
    expect([...WAITING_FOR_VERSIONS]).toEqual(['ahead_wait_old', 'misaligned_wait_new']);
    expect([...WAITING_FOR_LEADER]).toEqual(['no_leader', 'connecting_global_db', 'dqlite_attempt', 'cli_tx']);
  });

  test.each([
    ['ahead_wait_old', 'versions'],
    ['misaligned_wait_new', 'versions'],
    ['no_leader', 'leader'],
    ['connecting_global_db', 'leader'],
    ['dqlite_attempt', 'leader'],
    ['cli_tx', 'leader'],
    ['behind_fatal', null],
  ])('classifies %s as %s', (pattern, expected) => {
    expect(getWaitReason(withLog(logLine(pattern, 'blocked', 'x')))).toBe(expected);
  });

  test('follows the newest line', () => {
    const log = [logLine('ahead_wait_old', 'blocked', 'x', 90), logLine('no_leader', 'blocked', 'x', 10)];
    expect(getWaitReason(withLog(...log))).toBe('leader');
    expect(getWaitReason(withLog(...log.toReversed()))).toBe('leader');
  });
});

describe('failed start', () => {
  const FIFTEEN_MINUTES_MS = 15 * 60_000;

  test('counts as recent for 15 minutes', () => {
    expect(isRecentLine(fatal('behind_fatal', FIFTEEN_MINUTES_MS), NOW)).toBe(true);
    expect(isRecentLine(fatal('behind_fatal', FIFTEEN_MINUTES_MS + 1), NOW)).toBe(false);
  });

  test('counts as recent if a timestamp is unknown', () => {
    expect(isRecentLine(fatal('behind_fatal', null), NOW)).toBe(true);
    expect(isRecentLine(fatal('behind_fatal', FIFTEEN_MINUTES_MS + 1), null)).toBe(true);
  });
});

describe('order of two log lines', () => {
  const before = (): LogFact => fatal('a', 90);
  const later = (): LogFact => fatal('b', 10);

  test('follows their timestamps, regardless of position', () => {
    const [a, b] = [before(), later()];
    for (const facts of [withLog(a, b), withLog(b, a)]) {
      expect([isLoggedAfter(facts, b, a), isLoggedAfter(facts, a, b)]).toEqual([true, false]);
    }
  });

  test.each([
    ['when the timestamps are equal', () => [fatal('a', 10), fatal('b', 10)]],
    ['when the first has no timestamp', () => [undated(before()), later()]],
    ['when the second has no timestamp', () => [before(), undated(later())]],
    ['when neither has a timestamp', () => [undated(before()), undated(later())]],
  ] as const)('follows their position %s', (_, lines) => {
    const [a, b] = lines();
    expect([isLoggedAfter(withLog(a!, b!), b!, a!), isLoggedAfter(withLog(a!, b!), a!, b!)]).toEqual([true, false]);
    expect([isLoggedAfter(withLog(b!, a!), b!, a!), isLoggedAfter(withLog(b!, a!), a!, b!)]).toEqual([false, true]);
  });

  test('does not place a line after itself', () => {
    const line = undated(before());
    expect(isLoggedAfter(withLog(line), line, line)).toBe(false);
  });
});
