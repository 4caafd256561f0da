/** The summary of a report is true for every course of an incident, and the folded part has the rest. */
import { describe, expect, test } from 'vitest';
import { EMPTY_INCIDENT_RECORD } from '../../src/domain/incident/incident-record.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import type { ReportSubject } from '../../src/domain/incident/report-subject.ts';
import { toInstanceGroup, type InstanceImpact } from '../../src/domain/cluster/impact.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { selectKeyEvents } from '../../src/messages/report/key-events.ts';
import { listOpenItems, listReportFacts } from '../../src/messages/report/sections.ts';
import { renderReport } from '../../src/report/formats.ts';
import {
  atMinute,
  buildSampleIncident,
  buildSampleRun,
  FIRST_RUN,
  INCIDENT,
  SECOND_RUN,
} from '../support/records/incident-records.ts';
import { sampleSubject } from '../support/records/incident-sample.ts';
import { listSummaryErrors, readSummary } from '../tools/partitions/summary-rules.ts';
import { anEntry, aSubject, findNodes, M1, readMarkup, textContent } from './subjects.ts';

type Event = readonly [minute: number, entry: Partial<TimelineEntry>];

const CAROL = 'console:carol (OS user root)';
const OPENED: Event = [5, { kind: 'incident-opened' }];
const FAULT = { kind: 'finding-appeared', finding: 'quorum-lost', text: 'No quorum' } as const;
const UNRESOLVED = { state: 'open', mitigated: null, resolved: null } as const;
const SUCCEEDED = buildSampleRun(SECOND_RUN, 'succeeded', 96, 131, 9);

function anIncident(
  events: readonly Event[],
  changes: Partial<Incident> = {},
  runs: readonly Run[] = [],
): ReportSubject {
  const entries = events.map(([minute, entry], index) =>
    anEntry({ sequence: index + 1, happenedAt: atMinute(minute), recordedAt: atMinute(minute), ...entry }),
  );
  return aSubject(entries, {
    kind: 'incident',
    incident: { ...buildSampleIncident(), ...changes },
    runs,
    madeAt: atMinute(200),
  });
}

/** Returns the summary's title, and its sections by their headings. It also holds the summary to its rules. */
function readSentences(...parts: Parameters<typeof anIncident>): Record<string, string> {
  const report = renderReport(anIncident(...parts), 'md');
  expect(listSummaryErrors(report)).toEqual([]);
  const [head = '', ...sections] = readSummary(report).split('\n\n## ');
  const pairs = sections.map((section) => [section.split('\n\n')[0], section.split('\n\n').slice(1).join('\n')]);
  return { Title: head.replace('\n\n', '\n'), ...Object.fromEntries(pairs) };
}

function aState(member: string, state: TimelineEntry['state'], sinceMinute?: number): Partial<TimelineEntry> {
  const since = sinceMinute === undefined ? {} : { since: atMinute(sinceMinute) };
  return { kind: 'member-state', member, state, ...since } as Partial<TimelineEntry>;
}

function anImpact(groups: Partial<Record<keyof InstanceImpact, readonly string[]>>): InstanceImpact {
  const group = (key: keyof InstanceImpact) => toInstanceGroup(groups[key] ?? []);
  return {
    down: group('down'),
    unknown: group('unknown'),
    duplicated: group('duplicated'),
    unmanaged: group('unmanaged'),
  };
}

describe('the summary', () => {
  test('describes a monitored incident with an aborted and a successful run', () => {
    expect(readSummary(renderReport(sampleSubject(), 'md'))).toMatchInlineSnapshot(`
      "# prod: Version skew on prod after a downgrade (mitigated after about 2 h 7 min)

      23 Nov 2026, 01:16 to 04:10 UTC · Severity: major · Incident i7k2x9a

      ## Impact

      The cluster API was down or unreachable for between 1 h 16 min and 1 h 36 min. m2 was out of service for between 1 h 38 min and 1 h 58 min. m3 was out of service for between 1 h 36 min and 1 h 56 min. m4 was out of service for between 1 h 31 min and 1 h 51 min. db1, db2, db3 and 4 more instances kept running but could not be managed. There was no probe for about 18 min, so the state during that time is unknown.

      ## What happened

      - **01:16** Version skew (m2). m2 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502).
      - **01:23** Version skew (m3 and m4).
      - **01:33** Carla Example wrote: “we rolled the image back at 01:10, sorry”.
      - **01:38** m5 is unreachable.

      ## Fix

      - The problem on m5 ended at 01:46.
      - Alice Example tried to recover the cluster at 01:59, with Bob Example's approval, but the run was aborted.
      - Bob Example wrote at 02:12: “Note: m5 has an old image cache on /. Deleting it now.”
      - Bob Example wrote at 02:42: “Note: m5 had 11 GB free again at 02:42”.
      - Alice Example recovered the cluster between 02:48 and 03:23, with Bob Example's approval.
      - The problems on m2, m3 and m4 ended at 03:24.
      - Alice Example resolved the incident at 04:10: “An image build downgraded LXD on every member. The recorded API extension counts were corrected, and the build is now pinned.”

      *Times come from probes, which saw some changes up to about 6 min late.*"
    `);
  });

  test('claims nothing about an unresolved incident that a user opened without a probe', () => {
    expect(readSentences([OPENED], { ...UNRESOLVED, opened: { at: atMinute(5), by: CAROL } })).toMatchInlineSnapshot(`
      {
        "Fix": "- The incident is still open.
      *Times show when each event was recorded.*",
        "Impact": "Downtime is unknown, because no member was observed. The effect on instances was not recorded.",
        "Title": "# prod: Version skew on prod after a downgrade (incident open for about 3 h 15 min)
      23 Nov 2026, since 01:17 UTC · Severity: major · Incident i7k2x9a",
        "What happened": "- **01:17** carol opened the incident. No finding from before that time explains it.",
      }
    `);
  });

  test.each([
    ['the previous probe', [[4, { ...FAULT, since: atMinute(3) }]], /^at most 1 min$/],
    [
      'a log line',
      [
        [0, { kind: 'member-state', member: M1, state: 'serving' }],
        [2, { ...FAULT, recordedAt: atMinute(4) }],
      ],
      /^2 min$/,
    ],
    ['the first probe', [[2, { ...FAULT, recordedAt: atMinute(4) }]], /^unknown/],
    [
      'a probe after a gap',
      [
        [4, { kind: 'not-seen', since: atMinute(-600) }],
        [4, { ...FAULT, since: atMinute(-600) }],
      ],
      /^unknown/,
    ],
  ] satisfies [string, Event[], RegExp][])('gives the detection time of a fault dated by %s', (_name, events, text) => {
    expect(Object.fromEntries(listReportFacts(anIncident([...events, OPENED])))['Time to detect']).toMatch(text);
  });

  test('names every fault after its time, and no advisory', () => {
    const crash = { ...FAULT, finding: 'daemon-down', members: [M1], text: 'A crash' };
    const sections = readSentences([
      [1, { ...FAULT, finding: 'in-step', text: 'Healthy' }],
      [2, { ...FAULT, finding: 'auto-refresh-not-held', text: 'An advisory' }],
      [4, FAULT],
      OPENED,
      [8, crash],
      [9, { ...FAULT, kind: 'finding-cleared' }],
      [60, { ...crash, kind: 'finding-cleared' }],
    ]);
    expect(sections['What happened']).toBe('- **01:16** No quorum.\n- **01:20** A crash.');
    const unnamed = { ...FAULT, finding: undefined };
    expect(readSentences([OPENED, [6, unnamed]])['What happened']).toContain('- **01:18** No quorum.');
  });

  test('does not credit a run that ended before the incident, or before its reopening', () => {
    const changes = { mitigated: null, resolved: { at: atMinute(178), by: 'lockstep' } };
    expect(readSentences([OPENED], changes, [buildSampleRun(FIRST_RUN, 'succeeded', 1, 2, 9)])['Fix']).toMatch(
      /^- Monitoring saw the problem end at 04:10, without a repair through Lockstep\.\n\*/,
    );
    const reopened: Event[] = [OPENED, [140, { kind: 'incident-reopened' }]];
    expect(readSentences(reopened, changes, [SUCCEEDED])['Fix']).toContain('end at 04:10, without a repair');
    expect(readSentences(reopened, UNRESOLVED, [SUCCEEDED])['Fix']).toContain('The incident is still open.');
  });

  test('quotes the user who resolved an incident without a run', () => {
    const says = [{ code: 'incident-resolved', incident: INCIDENT, why: 'new cable' }] as const;
    const changes = { mitigated: null, resolved: { at: atMinute(9), by: CAROL } };
    const { Fix } = readSentences([OPENED, [9, { kind: 'incident-resolved', says }]], changes);
    expect(Fix).toContain('carol resolved the incident at 01:21: “new cable”.');
  });

  test('quotes the resolution summary of a timeline whose entries have no payloads', () => {
    const changes = { mitigated: null, resolved: { at: atMinute(9), by: CAROL }, summary: 'new cable' };
    const { Fix } = readSentences([OPENED, [9, { kind: 'incident-resolved', actor: CAROL }]], changes);
    expect(Fix).toContain('carol resolved the incident at 01:21: “new cable”.');
  });

  test('names the break-glass approver who resumed a paused run', () => {
    const says = [{ code: 'reapproved', run: SECOND_RUN, digest: 'd', glass: 'urgent', by: 'console:carol' }] as const;
    const events: Event[] = [
      OPENED,
      [100, { kind: 'run-paused', run: SECOND_RUN }],
      [101, { kind: 'approval-given', run: SECOND_RUN, actor: CAROL, says }],
    ];
    expect(readSentences(events, {}, [SUCCEEDED])['Fix']).toMatch(
      /recovered the cluster .*, with Bob Example's approval and carol's break-glass approval\./,
    );
  });

  test('names each instance once, and says if instances are still affected', () => {
    const impact = (groups: Parameters<typeof anImpact>[0]) => ({
      says: [{ code: 'impact' as const, ...anImpact(groups) }],
    });
    const events: Event[] = [OPENED, [6, impact({ unmanaged: ['db1', 'web1'] })], [7, impact({ down: ['db1'] })]];
    expect(readSentences(events, UNRESOLVED)['Impact']).toMatch(
      /^db1 was down for at least 3 h 13 min\. .*web1 kept running.* db1 was still affected/,
    );
    expect(readSentences([...events, [8, impact({})]], UNRESOLVED)['Impact']).not.toContain('still affected');
  });

  test('cuts the details off a title that an older release has stored', () => {
    const text = 'No database leader: m2 and m3 have lost contact with m1, and should recover within a minute';
    const sections = readSentences([[4, { ...FAULT, text }], OPENED], { ...UNRESOLVED, title: text });
    expect(sections['Title']).toMatch(/^# prod: No database leader \(at least 3 h 16 min so far\)/);
    expect(sections['What happened']).toBe('- **01:16** No database leader.');
    expect(sections['Fix']).toContain('The problem is not fixed yet.');
  });

  test('says that no repair was recorded, unless somebody has written a note', () => {
    const events: Event[] = [[4, FAULT], OPENED, [9, { ...FAULT, kind: 'finding-cleared' }]];
    const ended = { mitigated: null, summary: null, resolved: { at: atMinute(10), by: 'lockstep' } };
    expect(readSentences(events, ended)['Fix']).toMatch(/^- The problem ended at 01:21\.\n- No repair was recorded\./);
    const note: Event = [8, { kind: 'note', actor: CAROL, text: 'Replaced the switch' }];
    expect(readSentences([...events, note], ended)['Fix']).not.toContain('No repair');
  });

  test('finds no outage of the API if one member stops shortly before its problem is known', () => {
    const problem = { kind: 'daemon-down', member: 'm2', subject: null, wasAlert: true, title: 'LXD is stopped on m2' };
    const problems = [{ ...problem, from: atMinute(5), titledAt: atMinute(5), end: null }];
    const toEntry = (minute: number, entry: Partial<TimelineEntry>, sequence: number) =>
      anEntry({ sequence, happenedAt: atMinute(minute), recordedAt: atMinute(minute), ...entry });
    const subject = aSubject([toEntry(4, aState('m2', 'stopped', 3), 3), toEntry(5, OPENED[1], 4)], {
      kind: 'incident',
      incident: { ...buildSampleIncident(), ...UNRESOLVED },
      members: ['m1', 'm2'],
      states: [toEntry(0, aState('m1', 'serving'), 1), toEntry(0, aState('m2', 'serving'), 2)],
      record: { ...EMPTY_INCIDENT_RECORD, problems },
      madeAt: atMinute(10),
    });
    expect(readSummary(renderReport(subject, 'md'))).toContain('Monitoring saw no outage of the cluster API.');
  });

  test('tells a problem that returns once', () => {
    const flaps = [4, 10, 20].flatMap((minute): Event[] => [
      [minute, FAULT],
      [minute + 2, { ...FAULT, kind: 'finding-cleared' }],
    ]);
    expect(readSentences(flaps)['What happened']).toBe('- **01:16** No quorum (3 times, most recently at 01:32).');
  });

  test('tells two problems once if their titles differ only in the details', () => {
    const events: Event[] = [
      [4, { ...FAULT, text: 'No quorum: m2 is missing' }],
      [9, { ...FAULT, finding: 'daemon-down', text: 'No quorum: m3 is missing' }],
    ];
    expect(readSentences(events)['What happened']).toBe('- **01:16** No quorum (twice, most recently at 01:21).');
  });

  test('puts a note before or after the repair, by its time', () => {
    const note = (text: string) => ({ kind: 'note', actor: CAROL, text }) as const;
    const sections = readSentences([OPENED, [20, note('disk is full')], [135, note('Fixed.')]], {}, [SUCCEEDED]);
    expect(sections['What happened']).toContain('**01:32** carol wrote: “disk is full”.');
    expect(sections['Fix']).toMatch(/recovered the cluster.*\n- carol wrote at 03:27: “Fixed.”\n/);
  });

  test('never calls a member without a database down or waiting, also in the chart and the tables', () => {
    const events: Event[] = [
      [0, aState('m1', 'serving')],
      [0, aState('m2', 'serving')],
      [4, aState('m1', 'waiting', 3)],
      OPENED,
    ];
    expect(readSentences([...events, [9, aState('m1', 'serving', 8)]])['Impact']).toContain(
      'm1 was running but unable to serve requests for about 5 min. Monitoring saw no outage of the cluster API.',
    );
    for (const format of ['md', 'html'] as const) {
      const report = renderReport(anIncident(events, UNRESOLVED), format);
      expect(report).toContain('running, not serving');
      expect(report).not.toMatch(/[ >]waiting|(?:m1|members?) (?:was|were) down/);
    }
  });

  test.for([
    [['stopped', 'waiting', 'unreachable'], 'The cluster API was down for about 5 min.'],
    [['waiting', 'unreachable', 'unreachable'], 'The cluster API was down or unreachable for about 5 min.'],
    [['unreachable', 'unreachable', 'unreachable'], 'Lockstep could not reach any member for about 5 min.'],
    [['stopped', 'stopped', 'unknown'], 'The cluster API was down on all observed members for about 5 min.'],
  ] as const)('claims no more about the API than %j shows', ([states, sentence]) => {
    const events = states.flatMap((state, index): Event[] => {
      const member = `m${index + 1}`;
      return [
        [0, aState(member, 'serving')],
        [4, { ...aState(member, state, 3), ...(state === 'waiting' && { finding: 'quorum-lost' }) }],
        [9, aState(member, 'serving', 8)],
      ];
    });
    expect(readSentences([...events, OPENED])['Impact']).toBe(`${sentence} The effect on instances was not recorded.`);
  });

  test('gives no length for an outage that had begun before the first probe and ended soon after', () => {
    const { Impact, Fix } = readSentences([[4, aState('m1', 'stopped')], [4.2, aState('m1', 'serving', 4.1)], OPENED]);
    expect(Impact).toMatch(/^The cluster API was already down at the first probe, and came back less than a minute/);
    expect(Fix).toContain('No probe shows when the problem began');
  });
});

test('a member that a run removed is not an open item', () => {
  const events: Event[] = [[4, { kind: 'member-state', member: M1, state: 'unreachable' }], OPENED];
  const plan = { ...SUCCEEDED.plan, operation: { name: 'remove', members: [M1] } } as unknown as Run['plan'];
  expect(listOpenItems(anIncident(events))).toHaveLength(1);
  expect(listOpenItems(anIncident(events, {}, [{ ...SUCCEEDED, strategy: 'remove', plan }]))).toEqual([]);
});

describe('the key events', () => {
  test('are the 12 most important, in order, with the first and the last', () => {
    const { events, omitted } = selectKeyEvents(sampleSubject());
    expect(events.map(({ entry }) => entry.kind)).toMatchInlineSnapshot(`
      [
        "member-state",
        "watch-said",
        "incident-acknowledged",
        "incident-lead",
        "approval-given",
        "run-paused",
        "run-ended",
        "approval-asked",
        "approval-given",
        "run-resumed",
        "run-ended",
        "incident-resolved",
      ]
    `);
    expect(omitted).toBeGreaterThan(12);
  });

  test('leave out "Healthy" and log excerpts, and count them', () => {
    const { events, omitted } = selectKeyEvents(
      anIncident([OPENED, [6, { kind: 'note', evidence: 'level=error' }], [7, { ...FAULT, finding: 'in-step' }]]),
    );
    expect([events.map(({ entry }) => entry.sequence), omitted]).toEqual([[1], 2]);
  });

  test('link to their entries in the folded log', () => {
    const root = readMarkup(renderReport(sampleSubject(), 'html'), true);
    const links = findNodes(root, ({ attributes }) => attributes['id'] === 'events').flatMap((list) =>
      findNodes(list, ({ name }) => name === 'a'),
    );
    const folded = findNodes(root, ({ name, attributes }) => name === 'details' && !('open' in attributes))
      .flatMap((fold) => findNodes(fold, ({ name }) => name === 'tr'))
      .map(({ attributes }) => `#${attributes['id'] ?? ''}`);
    expect(links).toHaveLength(12);
    expect(folded).toEqual(expect.arrayContaining(links.map(({ attributes }) => attributes['href'])));
  });
});

test('HTML has the summary, then the chart, and the tables only in a fold', () => {
  const html = renderReport(sampleSubject(), 'html');
  const positions = ['>Impact<', '>What happened<', '>Fix<', '<figure', '<details', '<table'].map((part) =>
    html.indexOf(part),
  );
  expect(positions).not.toContain(-1);
  expect(positions).toEqual(positions.toSorted((a, b) => a - b));
});

test('a report without an incident opens with its facts', () => {
  const subject = aSubject([anEntry()]);
  const [first] = findNodes(readMarkup(renderReport(subject, 'html'), true), ({ name }) => name === 'dt');
  expect([textContent(first), /^- \*\*(.+?):/m.exec(renderReport(subject, 'md'))?.[1]]).toEqual(['Cluster', 'Cluster']);
});
