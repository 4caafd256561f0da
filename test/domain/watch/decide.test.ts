/** What monitoring says over a sequence of probes. `said` has the index of the probe and the notification. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { EMPTY_INCIDENT_RECORD } from '../../../src/domain/incident/incident-record.ts';
import { REFRESH_GRACE_MS } from '../../../src/domain/watch/decide.ts';
import { buildAlert, down, MINUTE, play, type Probe, times, buildWarning } from './support.ts';

const DAY = 86_400_000;
const HOUR = 3_600_000;
const OK = {};
const M1 = down(buildAlert('daemon-down', 'm1'));
const M3 = down(buildAlert('daemon-down', 'm3'));
const M1_HUNG = down(buildAlert('daemon-hung', 'm1'));
const NO_QUORUM = { ...down(buildAlert('daemon-down', 'm2', 'm3'), buildAlert('quorum-lost', 'm1')), anyServes: false };
const FULL = { out: [buildAlert('disk-low', 'm2')] };
const SKEW = { warnings: [buildWarning('clock-skew', 'm1')] };
const UNSEEN = { hidden: ['m1'], complete: false };
const REFRESH = { ...down(buildAlert('upgrade-waiting', 'm2')), rolling: { waiting: ['m2'], waitingFor: ['m1'] } };
const muted = (probe: Probe) => ({ ...probe, isMuted: true });
const inRun = (probe: Probe) => ({ ...probe, awaitsRun: true, holdsIncident: true });
const FIRST = '1: mention daemon-down@m1';

describe('an alert', () => {
  test.for<[string, Probe[], string[]]>([
    ['is reported at the second probe, and once', times(5, M1), [FIRST]],
    ['is not reported if one probe saw it', [M1, OK, FULL, OK], []],
    ['is confirmed by another symptom of the same member', [M1_HUNG, M1], [FIRST]],
    ['is not confirmed by another member', [M3, M1], []],
    ['is over after two probes', [M1, M1, OK, OK, OK], [FIRST, '3: over']],
    ['survives one good probe', [M1, M1, OK, M1, M1], [FIRST]],
    ['does not clear while its member is out of sight', [M1, M1, UNSEEN, UNSEEN, M1, M1], [FIRST]],
    [
      'clears although another member is out of sight',
      [M3, M3, UNSEEN, UNSEEN],
      ['1: mention daemon-down@m3', '3: over'],
    ],
    ['mentions nobody for a new symptom', [M1, M1, M1_HUNG, M1_HUNG], [FIRST, '3: update daemon-hung@m1']],
    ['mentions people for a critical finding on a working member', [FULL, FULL], ['1: mention disk-low@m2']],
    [
      'is armed again while another member stays down',
      [M3, M3, NO_QUORUM, NO_QUORUM, M3, M3, NO_QUORUM, NO_QUORUM],
      [
        '1: mention daemon-down@m3',
        '3: mention daemon-down@m2,m3 quorum-lost@m1',
        '5: back m2 m1',
        '7: mention daemon-down@m2,m3 quorum-lost@m1',
      ],
    ],
    ['is armed again during a run', [M1, M1, OK, OK, M1, M1].map(inRun), [FIRST, '5: mention daemon-down@m1']],
    ['is over only after the run', [M1, M1, inRun(OK), inRun(OK), OK, OK], [FIRST, '5: over']],
    [
      'is over although an unrelated run is paused',
      [M1, M1, { awaitsRun: true }, { awaitsRun: true }],
      [FIRST, '3: over'],
    ],
    [
      'does not clear because a run has announced it',
      [FULL, FULL, ...times(2, inRun({ hidden: ['m2'] })), FULL, FULL],
      ['1: mention disk-low@m2'],
    ],
    ['waits for the end of a mute', [muted(M1), muted(M1), M1], ['2: mention daemon-down@m1']],
    ['is over after the mute', [M1, M1, muted(OK), muted(OK), OK], [FIRST, '4: over']],
    [
      'that a run mitigated is over without having been sent',
      times(2, { incident: { state: 'mitigated', owned: EMPTY_INCIDENT_RECORD } }),
      ['1: over'],
    ],
  ])('%s', ([, probes, said]) => {
    expect(play(probes).said).toEqual(said);
  });

  test('on a member that is down clears by itself', () => {
    const full = down(buildAlert('daemon-down', 'm1'), buildAlert('disk-low', 'm1'));
    expect(play([M1, M1, full, full, M1, M1, full, full]).said).toEqual([
      FIRST,
      '3: update disk-low@m1',
      '7: update disk-low@m1',
    ]);
  });

  test('says when it began, and the all-clear when it ended', () => {
    expect(play([OK, muted(M1), muted(M1), M1, OK, OK]).sent).toMatchObject([
      { lastGood: 0, badSince: MINUTE, stuck: null, anyServes: true },
      { kind: 'over', badSince: MINUTE, goodSince: 4 * MINUTE },
    ]);
  });

  test('asks for an early probe when it appears and when it clears', () => {
    const { decisions } = play([OK, M1, M1, M1, OK, OK, SKEW, SKEW, muted(M3), muted(M3)]);
    expect(decisions.flatMap(({ again }, index) => (again ? index : []))).toEqual([1, 4, 6, 8]);
  });

  test('that one probe saw is counted', () => {
    expect(play([M1, OK, M3, OK]).state.flaps).toBe(2);
  });

  test('is armed again if another probe has seen its problem end', () => {
    const relapse = [
      { ...M1, at: HOUR + 1 },
      { ...M1, at: HOUR + 2 },
    ];
    expect(play(relapse, play([M1, M1]).state).said).toEqual([FIRST]);
  });
});

describe('flapping', () => {
  test('gives one notice, and the all-clear after a quarter of an hour without it', () => {
    expect(play([...times(12, M1, M1, OK, OK), ...times(20, OK)]).said).toEqual([
      FIRST,
      '3: over',
      '5: mention daemon-down@m1',
      '7: over',
      '9: mention daemon-down@m1',
      '11: over',
      '12: flapping daemon-down@m1',
      '62: over',
    ]);
  });

  test('is noticed even if no second probe ever confirms the problem', () => {
    expect(play(times(20, M1, OK)).said).toEqual(['6: flapping daemon-down@m1']);
  });

  test('that turns into a lasting outage mentions people again', () => {
    expect(play([...times(4, M1, OK), ...times(40, M1)]).said).toEqual([
      '6: flapping daemon-down@m1',
      '23: mention daemon-down@m1',
    ]);
  });

  test('hides no other member', () => {
    expect(play([...times(4, M1, OK), M3, M3]).said.at(-1)).toBe('9: mention daemon-down@m3');
  });
});

describe('a rolling refresh', () => {
  test('is reported after the grace period, with the waiting members', () => {
    expect(play([OK, ...times(14, REFRESH)]).sent).toMatchObject([
      { lastGood: 0, badSince: MINUTE, stuck: { waiting: ['m2'], waitingFor: ['m1'], forMs: REFRESH_GRACE_MS } },
    ]);
  });

  test('is not reported if it finishes in time', () => {
    expect(play([OK, ...times(5, REFRESH), OK])).toMatchObject({
      sent: [],
      state: { aheadSince: null, flaps: 0, badSince: null },
    });
  });

  test('gives no grace period to an outage that follows it', () => {
    expect(play([REFRESH, { ...M1, complete: false }, { ...M1, complete: false }]).sent).toMatchObject([
      { stuck: null, badSince: MINUTE },
    ]);
  });

  test('gets no longer grace period if the clock is set back', () => {
    expect(play([{ ...REFRESH, at: 3 * HOUR }, ...times(11, REFRESH)]).said).toEqual([
      '11: mention upgrade-waiting@m2',
    ]);
  });
});

describe('a warning', () => {
  const WARNED = '1: warning clock-skew@m1';
  const at = (time: number, probe: Probe) => ({ ...probe, at: time });

  test.for<[string, Probe[], string[]]>([
    ['is sent at the second probe, and once', [SKEW, SKEW, at(3 * DAY, SKEW), at(4 * DAY, SKEW)], [WARNED]],
    ['survives one good probe', [SKEW, SKEW, OK, SKEW, SKEW], [WARNED]],
    [
      'is sent at most four times a day',
      times(40, SKEW, SKEW, OK, OK),
      [1, 5, 9, 13].map((index) => `${index}: warning clock-skew@m1`),
    ],
    ['is never sent if no second probe confirms it', times(20, SKEW, OK), []],
    [
      'does not clear while its member is out of sight',
      [SKEW, SKEW, UNSEEN, at(2 * DAY, SKEW), at(3 * DAY, SKEW)],
      [WARNED],
    ],
    ['is sent during a run', [SKEW, SKEW].map(inRun), [WARNED]],
    ['waits for the end of a mute', [muted(SKEW), muted(SKEW), SKEW], ['2: warning clock-skew@m1']],
    [
      'waits for no alert',
      [M3, M3, { ...M3, ...SKEW }, { ...M3, ...SKEW }],
      ['1: mention daemon-down@m3', '3: warning clock-skew@m1'],
    ],
    [
      'is left out if it describes an outage',
      times(3, { ...M1, warnings: [buildWarning('heartbeat-stale', 'm1')] }),
      [FIRST],
    ],
  ])('%s', ([, probes, said]) => {
    expect(play(probes).said).toEqual(said);
  });
});

test('in any sequence, a mute is silent, and only what the probe shows is reported', () => {
  const probe = fc
    .tuple(
      fc.constantFrom(OK, M1, M3, M1_HUNG, NO_QUORUM, FULL, SKEW, UNSEEN, REFRESH),
      fc.constantFrom(muted, inRun, Object, Object),
    )
    .map(([one, wrap]) => wrap(one));
  fc.assert(
    fc.property(fc.array(probe, { maxLength: 60 }), (probes) => {
      for (const [index, { notifications }] of play(probes).decisions.entries()) {
        const { isMuted, out = [], warnings = [] } = probes[index];
        if (isMuted) expect(notifications).toEqual([]);
        for (const one of notifications) {
          expect([...out, ...warnings]).toEqual(expect.arrayContaining(one.alerts ?? one.warnings ?? []));
          if (one.kind === 'over') expect(out).toEqual([]);
        }
      }
    }),
  );
});
