/** The timeline chart: member swimlanes, downtime and the time axis. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { getDetectionTime } from '../../src/domain/incident/post-mortem.ts';
import { buildSwimlanes, getOutageDuration, findOutages } from '../../src/domain/incident/swimlanes.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import type { MemberState } from '../../src/domain/cluster/member-state.ts';
import { buildReportImpact } from '../../src/messages/report/sections.ts';
import { computeTicks, computePlotRange } from '../../src/report/svg/frame.ts';
import { renderSvgReport } from '../../src/report/svg/chart.ts';
import { buildSampleIncident } from '../support/records/incident-records.ts';
import { NOW } from '../support/observation/observation.ts';
import { anEntry, aSubject } from './subjects.ts';

const MINUTE = 60_000;

function stateEntry(
  member: string,
  state: MemberState,
  min: number,
  sinceMin: number | null,
  sequence: number,
): TimelineEntry {
  const since = sinceMin === null ? {} : { since: NOW + sinceMin * MINUTE };
  return anEntry({
    kind: 'member-state',
    member: requireMemberName(member),
    state,
    happenedAt: NOW + min * MINUTE,
    text: `${member} ${state}`,
    sequence,
    ...since,
  });
}

const NIGHT = [
  stateEntry('m1', 'serving', 0, null, 1),
  stateEntry('m2', 'serving', 0, null, 2),
  stateEntry('m2', 'crash-looping', 10, 9, 3),
  stateEntry('m1', 'waiting', 20, 19, 4),
  stateEntry('m1', 'serving', 30, 29, 5),
  stateEntry('m2', 'serving', 40, 39, 6),
  anEntry({ sequence: 7, happenedAt: NOW + 60 * MINUTE }),
];
const SUBJECT = aSubject(NIGHT, { members: ['m2', 'm1'] });
const min = (at: number): number => (at - NOW) / MINUTE;

describe('swimlanes', () => {
  test('follow the configuration order, and each state starts between two probes and lasts until the next state', () => {
    const lanes = buildSwimlanes(SUBJECT).map(({ member, segments }) => ({
      member,
      segments: segments.map(({ state, earliest, from, to }) => [state, min(earliest), min(from), min(to)]),
    }));
    expect(lanes).toEqual([
      {
        member: 'm2',
        segments: [
          ['serving', 0, 0, 10],
          ['crash-looping', 9, 10, 40],
          ['serving', 39, 40, 60],
        ],
      },
      {
        member: 'm1',
        segments: [
          ['serving', 0, 0, 20],
          ['waiting', 19, 20, 30],
          ['serving', 29, 30, 60],
        ],
      },
    ]);
  });

  test('start with the state that was observed before the first entry', () => {
    const late = aSubject(
      [
        anEntry({ sequence: 7, happenedAt: NOW + 15 * MINUTE }),
        anEntry({ sequence: 8, happenedAt: NOW + 25 * MINUTE }),
      ],
      {
        states: NIGHT,
        members: ['m1', 'm2'],
      },
    );
    expect(buildSwimlanes(late).map(({ segments }) => segments.map(({ state, from }) => [state, min(from)]))).toEqual([
      [
        ['serving', 15],
        ['waiting', 20],
      ],
      [['crash-looping', 15]],
    ]);
  });

  test('bound an outage during a run by its start, although the last recorded probe is older', () => {
    const entries = [
      anEntry({ sequence: 7, happenedAt: NOW + 9.5 * MINUTE }),
      anEntry({ sequence: 8, happenedAt: NOW + 60 * MINUTE }),
    ];
    const during = { ...aSubject(entries, { states: NIGHT, members: ['m2'] }), kind: 'run' };
    const { most } = getOutageDuration(findOutages(buildSwimlanes(during)));
    expect(most).toBe(30.5 * MINUTE);
  });

  test('are empty for a member that was never probed', () => {
    expect(buildSwimlanes(aSubject(NIGHT, { members: ['m1', 'm2', 'm9'] })).at(-1)).toEqual({
      cluster: 'prod',
      member: 'm9',
      segments: [],
    });
  });
});

test('the time to detect a fault that is dated by its latest evidence goes back to the last probe without it', () => {
  const recordedAt = NOW + 10 * MINUTE;
  const states = [NIGHT[1], { ...NIGHT[2], recordedAt }];
  const fault = anEntry({ kind: 'finding-appeared', happenedAt: recordedAt - 5000, recordedAt });
  expect(getDetectionTime({ states, gaps: [] }, fault)).toEqual({ least: 5000, most: MINUTE });
});

describe('downtime', () => {
  test('starts when the first member goes offline, and is total while no member is online', () => {
    expect(findOutages(buildSwimlanes(SUBJECT)).map(({ from, to, whole }) => [min(from), min(to), whole])).toEqual([
      [10, 20, false],
      [20, 30, true],
      [30, 40, false],
    ]);
  });

  test('is reported as a range bounded by the surrounding probes, with adjacent periods merged', () => {
    const outages = findOutages(buildSwimlanes(SUBJECT));
    expect(outages.map(({ earliest, until }) => [min(earliest), min(until)])).toEqual([
      [9, 19],
      [19, 29],
      [29, 39],
    ]);
    expect(getOutageDuration(outages)).toEqual({ least: 29 * MINUTE, most: 31 * MINUTE });
    expect(getOutageDuration(outages.filter(({ whole }) => whole))).toEqual({ least: 9 * MINUTE, most: 11 * MINUTE });
    expect(buildReportImpact(SUBJECT)).toMatchObject({
      sentences: [
        expect.stringMatching(/^At least one member .* 29 to 31 min/),
        expect.stringMatching(/^All observed members .* 9 to 11 min/),
      ],
      members: [
        { member: 'm2', out: '29 to 31 min' },
        { member: 'm1', out: '9 to 11 min' },
      ],
    });
  });

  test('ends when a step finds the member ready, not at the next probe', () => {
    const ready = { ...stateEntry('m1', 'serving', 5, 4, 2), kind: 'step-done' } as const;
    const subject = aSubject([stateEntry('m1', 'waiting', 0, null, 1), ready, stateEntry('m1', 'serving', 19, 0, 3)]);
    const [lane] = buildSwimlanes(subject);
    expect(lane?.segments.map(({ state, from, sequence }) => [state, min(from), sequence])).toEqual([
      ['waiting', 0, 1],
      ['serving', 5, 2],
    ]);
    expect(buildReportImpact(subject).members[0]?.out).toBe('at least 4 min');
  });

  test('has only a lower bound if the member was already down at the first probe', () => {
    const subject = aSubject([stateEntry('m1', 'stopped', 0, null, 1), stateEntry('m1', 'serving', 4, 3, 2)], {
      members: ['m1', 'm2'],
    });
    const { sentences, members } = buildReportImpact(subject);
    expect(sentences.join(' ')).toMatch(
      /All observed members were out of service for at least 3 min\..* already begun/,
    );
    expect(members[1].out).toBe('not observed');
    expect(renderSvgReport(subject)).toContain('at least 3 min');
  });

  test('counts neither a gap between probes nor the time after the last one', () => {
    const gap = anEntry({ kind: 'not-seen', sequence: 3, since: NOW + 12 * MINUTE, happenedAt: NOW + 42 * MINUTE });
    const entries = [stateEntry('m1', 'serving', 0, null, 1), stateEntry('m1', 'stopped', 10, 9, 2), gap, NIGHT.at(-1)];
    const { sentences, members } = buildReportImpact(aSubject(entries, { lastProbeAt: NOW + 45 * MINUTE }));
    expect(members[0].out).toBe('at least 5 min');
    expect(sentences.join(' ')).toMatch(/for at least 5 min\..* had not ended.* no probe for 30 min/);
  });

  test('is reported as an upper bound if only one probe observed it', () => {
    const subject = aSubject([
      stateEntry('m1', 'serving', 0, null, 1),
      stateEntry('m1', 'stopped', 10, 9, 2),
      stateEntry('m1', 'serving', 11, 10, 3),
    ]);
    expect(buildReportImpact(subject).sentences[0]).toContain('out of service for at most 2 min');
  });

  test('is absent while every member is online or in an unknown state', () => {
    const noDowntime = aSubject([
      stateEntry('m1', 'serving', 0, null, 1),
      stateEntry('m2', 'unknown', 0, null, 2),
      stateEntry('m1', 'serving', 9, 8, 3),
    ]);
    expect(findOutages(buildSwimlanes(noDowntime))).toEqual([]);
  });
});

describe('the time axis', () => {
  test.each([
    [3 * MINUTE, ['04:40:00', '04:40:15', '04:40:30']],
    [3 * 60 * MINUTE, ['04:45', '05:00', '05:15']],
    [5 * 24 * 60 * MINUTE, ['12:00', '00:00', '12:00']],
    [90 * 24 * 60 * MINUTE, ['3 Dec 2026']],
  ])('has a limited number of ticks at round times over %i ms', (length, first) => {
    const ticks = computeTicks({ from: NOW, to: NOW + length }, 12);
    expect(ticks.length).toBeLessThanOrEqual(13);
    expect(ticks.length).toBeGreaterThan(4);
    expect(ticks.slice(0, first.length).map(({ label }) => label)).toEqual(first);
  });

  test('shows the date only at the first tick and at the start of each day', () => {
    const ticks = computeTicks({ from: NOW, to: NOW + 30 * 60 * MINUTE }, 12);
    expect(ticks.filter(({ date }) => date !== null).map(({ date }) => date)).toEqual(['23 Nov 2026', '24 Nov 2026']);
  });
});

describe('the chart', () => {
  test('draws each state with its own pattern, and a gradient between two states', () => {
    const svg = renderSvgReport(SUBJECT, 'light');
    expect(svg).toMatch(/<path d="[^"]+" class="lt-l-crash-looping"/);
    expect(svg).toContain('url(#lt-g-serving-crash-looping)');
    expect(svg).toContain('>about 10 min</text>');
    expect(svg).toContain('<title>No member online: 9 to 11 min</title>');
    expect(svg.match(/class="lt-whole" opacity="0.4"/g)).toHaveLength(2);
  });

  test("follows the viewer's color scheme only with the auto theme", () => {
    expect(renderSvgReport(SUBJECT, 'auto')).toContain('prefers-color-scheme:dark');
    expect(renderSvgReport(SUBJECT, 'dark')).not.toContain('@media');
  });

  test('draws overlapping symbols once and omits the entry text when rendered for a bitmap', () => {
    const notes = [8, 9].map((sequence) =>
      anEntry({ sequence, happenedAt: NOW + 60 * MINUTE, actor: 'Ada', text: 'a simultaneous note' }),
    );
    const bare = renderSvgReport(aSubject([...NIGHT, ...notes], { members: ['m1', 'm2'] }), 'light', 'bare');
    const symbolCount = bare.split('M-5.5 -5.5H5.5V3.5H0L-3 6.5V3.5H-5.5Z').length - 1;
    expect(symbolCount).toBe(2);
    expect(bare).not.toContain('a simultaneous note');
  });

  test('uses at most half its width for events before the incident, and places older entries at the edge with a note', () => {
    const incident = { ...buildSampleIncident(), opened: { at: NOW + 10 * MINUTE, by: 'lockstep' } };
    const old = anEntry({
      sequence: 9,
      happenedAt: NOW - 9 * 24 * 60 * MINUTE,
      kind: 'finding-appeared',
      text: 'skew',
    });
    const subject = aSubject([old, ...NIGHT], { members: ['m1', 'm2'], incident });
    const svg = renderSvgReport(subject);
    expect(computePlotRange(subject)).toEqual({ from: NOW - 40 * MINUTE, to: NOW + 60 * MINUTE });
    expect(svg).toContain('One older entry');
    expect(svg).toContain('data-entry="9"');
    expect(svg).toContain('>04:30</text>');
  });

  test('labels total downtime with its full duration even if it began before the left edge', () => {
    const incident = { ...buildSampleIncident(), opened: { at: NOW + 50 * MINUTE, by: 'lockstep' } };
    const night = [
      stateEntry('m1', 'waiting', 0, null, 1),
      stateEntry('m1', 'serving', 55, 54, 2),
      anEntry({ sequence: 3, happenedAt: NOW + 60 * MINUTE }),
    ];
    const svg = renderSvgReport(aSubject(night, { members: ['m1'], incident }));
    expect(svg).toContain('no member online, at least 54 min');
  });

  test('says how many members are not drawn', () => {
    const many = Array.from({ length: 70 }, (_, index) => `m${index}`);
    expect(renderSvgReport(aSubject(NIGHT, { members: many }))).toContain('6 more members');
  });
});
