/** The unfolded part of a report is true for every course of an incident, and the folded part has the rest. */
import { describe, expect, test } from 'vitest';
import { EMPTY_INCIDENT_RECORD } from '../../src/domain/incident/incident-record.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import type { ReportSubject } from '../../src/domain/incident/report-subject.ts';
import { toInstanceGroup, type InstanceImpact } from '../../src/domain/cluster/impact.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { selectKeyEvents } from '../../src/messages/report/key-events.ts';
import { buildOpenItemTable } from '../../src/messages/report/open-items.ts';
import { listReportFacts } from '../../src/messages/report/sections.ts';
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
import { listSummaryErrors, readSummary, readTable } from '../tools/partitions/summary-rules.ts';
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
  return { Title: head.replaceAll('\n\n', '\n'), ...Object.fromEntries(pairs) };
}

function listEvents(sections: Record<string, string>): readonly string[] {
  const table = sections['Events'].replace(/\n\*.*/s, '');
  return readTable(table, '| Time |').map((cells) => cells.join(' '));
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

      **Draft: nobody has reviewed and saved this report yet.**

      ## Summary

      An image build downgraded LXD on every member. The recorded API extension counts were corrected, and the build is now pinned.

      ## Cause

      m2 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502). After the downgrade, the cluster database still recorded the features (API extensions) of the newer version, so the older daemons refused to start. At 01:38, Lockstep found: “m5 is unreachable”.

      ## Impact

      The cluster API was down or unreachable for between 1 h 16 min and 1 h 36 min. m2 was out of service for between 1 h 38 min and 1 h 58 min. m3 was out of service for between 1 h 36 min and 1 h 56 min. m4 was out of service for between 1 h 31 min and 1 h 51 min. db1, db2, db3 and 4 more instances kept running but could not be managed. There was no probe for about 18 min, so the state during that time is unknown.

      ## Instances

      | Instances | Effect | For how long | Risk to their data |
      |---|---|---|---|
      | db1, db2, db3, web1, web2, web3, web4 | Kept running but could not be managed | while the member was out of service | None observed |

      ## Events

      | Time | Event |
      |---|---|
      | 01:16 to 03:24 | Version skew |
      | 01:16 | m2 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502) |
      | 01:23 | m3 and m4 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502) |
      | 01:23 to 03:24 | Version skew |
      | 01:26 | Alice Example: Acknowledged i7k2x9a |
      | 01:33 | Alice Example: Note: the image build rolled back the upgrade automatically at 01:10 “we rolled the image back at 01:10, sorry” |
      | 01:38 to 01:46 | m5 is unreachable |
      | 01:46 | m1 and m5 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502) |
      | 01:50 | r4k2x9a is awaiting approval |
      | 01:58 | Bob Example: Approved r4k2x9a |
      | 02:09 | r4k2x9a paused: 4-back-up failed on m5 |
      | 02:12 | Bob Example: Note: m5 has an old image cache on /. Deleting it now. |
      | 02:15 | r4k2x9a was aborted |
      | 02:42 | Bob Example: Note: m5 had 11 GB free again at 02:42 |
      | 02:44 | r9m3p1q is awaiting approval |
      | 02:47 | Bob Example: Approved r9m3p1q |
      | 03:11 | r9m3p1q is continuing: a check found m3 online |
      | 03:23 | r9m3p1q succeeded |
      | 04:10 | Alice Example: i7k2x9a was resolved: pinned the image build and freed disk space on m5 |

      *The times of problems come from probes, which saw some changes up to about 6 min late.*

      ## Still open

      *Lockstep has recorded nothing that is still open.*"
    `);
  });

  test('claims nothing about an unresolved incident that a user opened without a probe', () => {
    expect(readSentences([OPENED], { ...UNRESOLVED, opened: { at: atMinute(5), by: CAROL } })).toMatchInlineSnapshot(`
      {
        "Impact": "Downtime is unknown, because no member was observed. The effect on instances was not recorded.",
        "Still open": "| What | State |
      |---|---|
      | The incident | Not resolved yet |",
        "Summary": "An image build downgraded LXD on every member. The recorded API extension counts were corrected, and the build is now pinned.",
        "Title": "# prod: Version skew on prod after a downgrade (incident open for about 3 h 15 min)
      23 Nov 2026, since 01:17 UTC · Severity: major · Incident i7k2x9a
      **Draft: nobody has reviewed and saved this report yet.**",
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
    expect(listEvents(sections)).toEqual(['01:16 to 01:21 No quorum', '01:20 to 02:12 A crash']);
  });

  test('drafts no repair for a run that has ended no problem', () => {
    const changes = { mitigated: null, resolved: { at: atMinute(178), by: 'lockstep' } };
    const events: Event[] = [[4, FAULT], OPENED, [9, { ...FAULT, kind: 'finding-cleared' }]];
    const sections = readSentences(events, changes, [buildSampleRun(FIRST_RUN, 'succeeded', -20, -5, 9)]);
    expect(sections).not.toHaveProperty('Summary');
    expect(sections['Cause']).toBe('At 01:16, Lockstep found: “No quorum”.');
  });

  test.for([
    ['with', { says: [{ code: 'incident-resolved', incident: INCIDENT, why: 'new cable' }] }],
    ['without', {}],
  ] as const)('begins with the words of the user who resolved it, in a timeline %s payloads', ([, payload]) => {
    const changes = { mitigated: null, resolved: { at: atMinute(9), by: CAROL }, summary: 'new cable' };
    const sections = readSentences([OPENED, [9, { kind: 'incident-resolved', actor: CAROL, ...payload }]], changes);
    expect(sections['Summary']).toBe('new cable');
    expect(sections['Events']).not.toContain('new cable');
  });

  test('has what a person has saved, in that order, and drafts nothing beside it', () => {
    const saved = { at: atMinute(190), by: CAROL };
    const followUps = [
      { text: 'Pin the build', owner: 'Bob' },
      { text: 'Tell the customers', owner: null },
    ];
    const writeUp = { cause: '', followUps, saved };
    const changes = { title: 'A bad image', isRetitled: true, summary: 'One line.\r\n\r\n- Another', writeUp } as const;
    const sections = readSentences([[4, FAULT], OPENED], changes);
    expect(Object.keys(sections).slice(0, 4)).toEqual(['Title', 'Summary', 'Follow-ups', 'Impact']);
    expect(sections['Title']).toMatch(/^# prod: A bad image\n.* · Report saved by carol on 23 Nov 2026, 04:22$/);
    expect(sections['Summary']).toBe('One line.\n\\- Another');
    expect(sections['Follow-ups']).toContain('| Pin the build | Bob |\n| Tell the customers | No owner |');
  });

  test('names the break-glass approver who resumed a paused run', () => {
    const says = [{ code: 'reapproved', run: SECOND_RUN, digest: 'd', glass: 'urgent', by: 'console:carol' }] as const;
    const events: Event[] = [OPENED, [101, { kind: 'approval-given', run: SECOND_RUN, actor: CAROL, says }]];
    expect(readSentences(events, {}, [SUCCEEDED])['Events']).toMatch(/glass: carol approved .* again: “urgent”/i);
  });

  test('names each instance once, and says if instances are still affected', () => {
    const impact = (groups: Parameters<typeof anImpact>[0]) => ({
      says: [{ code: 'impact' as const, ...anImpact(groups) }],
    });
    const events: Event[] = [OPENED, [6, impact({ unmanaged: ['db1', 'web1'] })], [7, impact({ down: ['db1'] })]];
    const sections = readSentences(events, UNRESOLVED);
    expect(sections['Impact']).toMatch(/^db1 was down for at least 3 h 13 min\. .*web1 kept running/);
    expect(sections['Still open']).toContain('| db1 | Not seen running again |');
    expect(readSentences([...events, [8, impact({})]], UNRESOLVED)['Still open']).not.toContain('db1');
  });

  test('cuts the details off a title that an older release has stored', () => {
    const text = 'No database leader: m2 and m3 have lost contact with m1, and should recover within a minute';
    const sections = readSentences([[4, { ...FAULT, text }], OPENED], { ...UNRESOLVED, title: text });
    expect(sections['Title']).toMatch(/^# prod: No database leader \(at least 3 h 16 min so far\)/);
    expect(listEvents(sections)).toEqual(['since 01:16 No database leader']);
    expect(sections['Still open']).toContain('| No database leader | Not fixed yet |');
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
    expect(listEvents(readSentences(flaps))).toEqual(['01:16 to 01:34 No quorum (3 times)']);
  });

  test('has the first and the last of many notes, and no note that was corrected', () => {
    const note = (text: string, more = {}) => ({ kind: 'note', actor: CAROL, text, ...more }) as const;
    const notes = Array.from({ length: 30 }, (_, index): Event => [20 + index, note(`note ${index}`)]);
    const sections = readSentences([OPENED, [6, note('wrong')], [6, note('right', { corrects: 2 })], ...notes]);
    const events = listEvents(sections);
    expect([events[0], events.at(-1), events.length]).toEqual(['01:18 carol: right', '02:01 carol: note 29', 24]);
    expect(sections['Events']).toContain('7 more events are in the full log.');
  });

  test('never calls a member without a database down or waiting, also in the chart and the tables', () => {
    const events: Event[] = [
      [0, aState('m1', 'serving')],
      [0, aState('m2', 'serving')],
      [4, aState('m1', 'waiting', 3)],
      OPENED,
    ];
    expect(readSentences([...events, [9, aState('m1', 'serving', 8)]])['Impact']).toContain(
      'm1 was running but unable to serve requests for about 4 to 6 min. Monitoring saw no outage of the cluster API.',
    );
    for (const format of ['md', 'html'] as const) {
      const report = renderReport(anIncident(events, UNRESOLVED), format);
      expect(report).toContain('running, not serving');
      expect(report).not.toMatch(/[ >]waiting|(?:m1|members?) (?:was|were) down/);
    }
  });

  test.for([
    [['stopped', 'waiting', 'unreachable'], 'The cluster API was down for about 4 to 6 min.'],
    [['waiting', 'unreachable', 'unreachable'], 'The cluster API was down or unreachable for about 4 to 6 min.'],
    [['unreachable', 'unreachable', 'unreachable'], 'Lockstep could not reach any member for about 4 to 6 min.'],
    [['stopped', 'stopped', 'unknown'], 'The cluster API was down on all observed members for about 4 to 6 min.'],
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
    const { Impact, Events } = readSentences([
      [4, FAULT],
      [4, aState('m1', 'stopped')],
      [4.2, aState('m1', 'serving', 4.1)],
      OPENED,
    ]);
    expect(Impact).toMatch(/^The cluster API was already down at the first probe, and came back less than a minute/);
    expect(Events).toContain('No probe shows when the problem began');
  });
});

test('a member that a run removed is not an open item', () => {
  const events: Event[] = [[4, { kind: 'member-state', member: M1, state: 'unreachable' }], OPENED];
  const plan = { ...SUCCEEDED.plan, operation: { name: 'remove', members: [M1] } } as unknown as Run['plan'];
  expect(buildOpenItemTable(anIncident(events))).toHaveLength(1);
  expect(buildOpenItemTable(anIncident(events, {}, [{ ...SUCCEEDED, strategy: 'remove', plan }]))).toEqual([]);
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
});

test('HTML has the summary and the impact, then the chart and the tables, and the hash only in a fold', () => {
  const html = renderReport(sampleSubject(), 'html');
  const positions = ['>Summary<', '>Impact<', '<figure', '<table', '>Still open<', '<details', 'hash chain'].map(
    (part) => html.indexOf(part),
  );
  expect(positions).not.toContain(-1);
  expect(positions).toEqual(positions.toSorted((a, b) => a - b));
});

test('a report without an incident opens with its facts', () => {
  const subject = aSubject([anEntry()]);
  const [first] = findNodes(readMarkup(renderReport(subject, 'html'), true), ({ name }) => name === 'dt');
  expect([textContent(first), /^- \*\*(.+?):/m.exec(renderReport(subject, 'md'))?.[1]]).toEqual(['Cluster', 'Cluster']);
});
