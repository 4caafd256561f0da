/** Tests how the monitoring state is persisted across restarts and how corrupt records are handled. */
import { describe, expect, test } from 'vitest';
import { INITIAL_WATCH_STATE, shouldPersistState, type WatchState } from '../../../src/domain/watch/watch-state.ts';
import { isRecord } from '../../../src/domain/common/json.ts';
import { parseWatchState, serializeWatchState } from '../../../src/app/watch/stored-state.ts';

const fullState = (): WatchState => ({
  lastGood: 1,
  suspicion: { at: 2, keys: ['mixed-binaries@m1'], members: ['m1'] },
  badSince: 3,
  sentAlerts: ['quorum-lost@m2'],
  goodSince: 4,
  aheadSince: 5,
  unconfirmedWarnings: ['disk-low@m1'],
  warned: { 'clock-skew@m3': null, 'disk-low@m2': 6 },
  flaps: 7,
  incompleteProbes: 8,
});

describe('the stored monitoring state', () => {
  test('round-trips through JSON', () => {
    expect(parseWatchState(serializeWatchState(fullState()))).toEqual(fullState());
    expect(parseWatchState(serializeWatchState(INITIAL_WATCH_STATE))).toEqual(INITIAL_WATCH_STATE);
  });

  test('keeps the field names that earlier versions stored', () => {
    const stored = { told: ['quorum-lost@m2'], hinted: ['disk-low@m1'], silentLooks: 8 };
    expect(JSON.parse(serializeWatchState(fullState()))).toMatchObject(stored);
  });

  test('is empty if there is no record', () => {
    expect(parseWatchState(null)).toEqual({
      lastGood: null,
      suspicion: null,
      badSince: null,
      sentAlerts: [],
      goodSince: null,
      aheadSince: null,
      unconfirmedWarnings: [],
      warned: {},
      flaps: 0,
      incompleteProbes: 0,
    });
  });

  test.each([
    ['invalid JSON', '{'],
    ['an array', '[]'],
    ['null', 'null'],
    ['a string', '"x"'],
    ['a number', '3'],
    ['an unrelated object', '{"colour":"red"}'],
  ])('is treated as empty if it is %s', (_, text) => {
    expect(parseWatchState(text)).toEqual(INITIAL_WATCH_STATE);
  });

  test('drops fields of the wrong type and keeps the rest', () => {
    const damaged = {
      ...fullState(),
      lastGood: '1',
      badSince: null,
      sentAlerts: ['a', 3, null, 'b'],
      unconfirmedWarnings: { length: 2 },
      warned: ['x'],
      flaps: 'many',
      incompleteProbes: '8',
    };
    expect(parseWatchState(serializeWatchState(damaged))).toEqual({
      ...fullState(),
      lastGood: null,
      badSince: null,
      sentAlerts: ['a', 'b'],
      unconfirmedWarnings: [],
      warned: {},
      flaps: 0,
      incompleteProbes: 0,
    });
  });

  test.each([
    ['an infinite timestamp', '"lastGood":1', '"lastGood":1e999', { lastGood: null }],
    ['an unconfirmed problem without a valid timestamp', '"at":2', '"at":"2"', { suspicion: null }],
    ['an unconfirmed problem that is an array', /"suspicion":\{[^}]*\}/, '"suspicion":[]', { suspicion: null }],
    ['a null warning map', /"warned":\{[^}]*\}/, '"warned":null', { warned: {} }],
  ])('drops %s', (_, from, to, dropped) => {
    expect(parseWatchState(serializeWatchState(fullState()).replace(from, to))).toEqual({ ...fullState(), ...dropped });
  });

  test('is saved only if a field that affects notifications changed', () => {
    const state = fullState();
    expect(shouldPersistState(state, { ...state, lastGood: 99, incompleteProbes: 99 })).toBe(false);
    for (const [field, value] of Object.entries(INITIAL_WATCH_STATE)) {
      if (field === 'lastGood' || field === 'incompleteProbes') continue;
      expect(shouldPersistState(state, { ...state, [field]: value }), field).toBe(true);
    }
  });
});

test('isRecord accepts only objects that are not arrays', () => {
  expect([{}, [], null, 'x', 3, undefined].map(isRecord)).toEqual([true, false, false, false, false, false]);
});
