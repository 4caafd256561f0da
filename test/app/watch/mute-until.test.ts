import { expect, test } from 'vitest';
import { parseMuteUntil } from '../../../src/app/watch/watch-command.ts';

const NOW = Date.parse('2026-11-23T12:00:00Z');

test.each([
  ['2h', '2026-11-23T14:00:00Z'],
  ['30m', '2026-11-23T12:30:00Z'],
  ['18:00', '2026-11-23T18:00:00Z'],
  ['9:30', '2026-11-24T09:30:00Z'],
  ['12:00', '2026-11-24T12:00:00Z'],
  ['2026-11-25T01:00Z', '2026-11-25T01:00:00Z'],
])('a mute for %s ends at %s', (text, end) => {
  expect(parseMuteUntil(text, NOW)).toEqual({ ok: true, value: Date.parse(end) });
});

test.each(['', 'tomorrow', '0h', '25:00', '2026-11-22T01:00Z', '2026-13-40T00:00Z', '90d', '2h; reboot'])(
  '%j is refused as the end of a mute',
  (text) => {
    expect(parseMuteUntil(text, NOW).ok).toBe(false);
  },
);
