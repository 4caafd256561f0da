/**
 * Parses timestamps written by LXD, SQLite, systemd and log15 into ms since the epoch. A timestamp without a time zone
 * is UTC.
 */
import { getPartText, type ProbeParts } from './part.ts';

const TIMESTAMP =
  /^(\d{4})-(\d{2})-(\d{2})[T ](\d{2}):(\d{2}):(\d{2})(?:[.,](\d{1,9}))?\s?(Z|[+-]\d{2}:?\d{2})?(?:\s.*)?$/;

function parseZoneOffsetMs(zone: string | undefined): number {
  if (zone === undefined || zone === 'Z') return 0;
  const sign = zone.startsWith('-') ? -1 : 1;
  return sign * (Number(zone.slice(1, 3)) * 60 + Number(zone.slice(-2))) * 60_000;
}

/**
 * Accepts `2026-11-23T04:01:25.57028336Z` (lxd sql), `2026-11-23 04:01:25.57028336+00:00` (db.bin), `2026-11-23
 * 04:01:25` (a row that never had a heartbeat) and `2026-11-23T04:01:25+0100` (log15, journal). Returns null for
 * anything else, and for Go's zero time.
 */
export function parseTime(text: string): number | null {
  const match = TIMESTAMP.exec(text.trim());
  if (match === null) return null;
  const [, year, month, day, hour, minute, second, fraction = '', zone] = match;
  if (Number(year) < 1970 || Number(month) > 12 || Number(day) > 31 || Number(hour) > 23 || Number(minute) > 59)
    return null;
  const wholeSecondsMs = Date.UTC(
    Number(year),
    Number(month) - 1,
    Number(day),
    Number(hour),
    Number(minute),
    Number(second),
  );
  return wholeSecondsMs + Number(fraction.padEnd(3, '0').slice(0, 3)) - parseZoneOffsetMs(zone);
}

/** The probe reads the uptime once, so something that began during the probe is this much newer at most. */
const MAX_PROBE_MS = 20_000;

/** Converts a time since the member's boot into an age. Returns null if the uptime is unknown or contradicts it. */
export function computeAgeMs(parts: ProbeParts, sinceBootMs: number): number | null {
  const text = getPartText(parts, 'uptime');
  const uptime = text.ok ? /^\d{1,12}\.\d+/.exec(text.value)?.[0] : undefined;
  if (uptime === undefined) return null;
  const ageMs = Math.round(Number(uptime) * 1000 - sinceBootMs);
  return ageMs < -MAX_PROBE_MS ? null : Math.max(0, ageMs);
}
