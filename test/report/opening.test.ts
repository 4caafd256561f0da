/** The opening of a report: its five sentences are true for every course of an incident, and it picks the key events. */
import { describe, expect, test } from 'vitest';
import type { Incident } from '../../src/domain/incident/incident.ts';
import type { ReportSubject } from '../../src/domain/incident/report-subject.ts';
import { toInstanceGroup, type InstanceImpact } from '../../src/domain/cluster/impact.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { buildPostMortem, selectKeyEvents } from '../../src/messages/report/opening.ts';
import { listOpenItems } from '../../src/messages/report/sections.ts';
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

function readSentences(...parts: Parameters<typeof anIncident>): Record<string, string> {
  return Object.fromEntries(buildPostMortem(anIncident(...parts)));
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

describe('the five sentences', () => {
  test('describe a monitored incident with an aborted and a successful run', () => {
    expect(buildPostMortem(sampleSubject()).map((pair) => pair.join(': '))).toMatchInlineSnapshot(`
      [
        "Notes: Bob Example: “Note: m5 had 11 GB free again at 02:42”; Bob Example: “Note: m5 has an old image cache on /. Deleting it now.”; Carla Example: “we rolled the image back at 01:10, sorry”.",
        "What happened: On 2026-11-23 at 01:17 UTC, Lockstep opened this major incident on prod, after m2 was found crash-looping; it was resolved at 04:10 UTC by Alice Example.",
        "Impact: The API was down or unreachable on all members for 1 h 16 min to 1 h 36 min, and on at least one for 1 h 43 min to 2 h 3 min; db2 and web2 kept running but could not be managed for at least 2 h 1 min; db1, db3, web1 and 2 more instances kept running but could not be managed for at least 1 h 40 min.",
        "Cause: Lockstep found “Version skew: m3 and m4 have 387 API extensions, but the database records 402”, “Version skew: m2 has 387 API extensions, but the database records 402” and “m5 is unreachable”; m2 changed from 5.21.3 (revision 503) to 5.21.2 (revision 502).",
        "Fix: The recovery (database patch with LXD restart, run r4k2x9a), approved by Bob Example, was aborted after 1 pause; then the recovery (database patch with LXD restart, run r9m3p1q), approved by Bob Example, succeeded.",
        "Duration: Detection took 1 min 12 s; repair took 2 h 6 min, from detection to mitigation.",
      ]
    `);
  });

  test('claim nothing about an unresolved incident that a user opened without a probe', () => {
    expect(readSentences([OPENED], { ...UNRESOLVED, opened: { at: atMinute(5), by: CAROL } })).toMatchInlineSnapshot(`
      {
        "Cause": "Not established: no recorded finding explains the incident.",
        "Duration": "Detection time is unknown, because no finding preceded the incident; repair is not finished 3 h 15 min after opening.",
        "Fix": "Not fixed yet.",
        "Impact": "Downtime is unknown, because no member was observed; the effect on instances was not recorded.",
        "What happened": "On 2026-11-23 at 01:17 UTC, carol opened this major incident on prod; it is not resolved yet.",
      }
    `);
  });

  test.each([
    ['the previous probe', [[4, { ...FAULT, since: atMinute(3) }]], 'took at most 1 min'],
    [
      'a log line',
      [
        [0, { kind: 'member-state', member: M1, state: 'serving' }],
        [2, { ...FAULT, recordedAt: atMinute(4) }],
      ],
      'took 2 min',
    ],
    ['the first probe', [[2, { ...FAULT, recordedAt: atMinute(4) }]], 'time is unknown'],
    [
      'a probe after a gap',
      [
        [4, { kind: 'not-seen', since: atMinute(-600) }],
        [4, { ...FAULT, since: atMinute(-600) }],
      ],
      'time is unknown',
    ],
  ] satisfies [string, Event[], string][])('give the detection time of a fault dated by %s', (_name, events, text) => {
    expect(readSentences([...events, OPENED])['Duration']).toContain(`Detection ${text}`);
  });

  test('name every fault as a cause, with the most harmful first', () => {
    const crash = { ...FAULT, finding: 'daemon-down', members: [M1], text: 'A crash' };
    const { Cause } = readSentences([
      [1, { ...FAULT, finding: 'in-step', text: 'Healthy' }],
      [2, { ...FAULT, finding: 'auto-refresh-not-held', text: 'An advisory' }],
      [4, FAULT],
      OPENED,
      [6, crash],
      [7, { ...FAULT, kind: 'finding-cleared' }],
      [60, { ...crash, kind: 'finding-cleared' }],
    ]);
    expect(Cause).toBe('Lockstep found “A crash” and “No quorum”.');
    const unnamed = { ...FAULT, finding: undefined };
    expect(readSentences([OPENED, [6, unnamed]])['Cause']).toBe('Not established: a later probe found “No quorum”.');
  });

  test('do not credit a run that ended before the incident, or before its reopening', () => {
    const changes = { mitigated: null, resolved: { at: atMinute(178), by: 'lockstep' } };
    expect(readSentences([OPENED], changes, [buildSampleRun(FIRST_RUN, 'succeeded', 1, 2, 9)])['Fix']).toBe(
      'The incident ended without a successful run; monitoring saw the problem end.',
    );
    const reopened: Event[] = [OPENED, [140, { kind: 'incident-reopened' }]];
    expect(readSentences(reopened, changes, [SUCCEEDED])['Fix']).toContain(
      'without a successful run after it was reopened',
    );
    expect(readSentences(reopened, UNRESOLVED, [SUCCEEDED])['Fix']).toMatch(/^Not fixed yet/);
  });

  test('quote the user who resolved an incident without a run', () => {
    const says = [{ code: 'incident-resolved', incident: INCIDENT, why: 'new cable' }] as const;
    const changes = { mitigated: null, resolved: { at: atMinute(9), by: CAROL } };
    const { Fix } = readSentences([OPENED, [9, { kind: 'incident-resolved', says }]], changes);
    expect(Fix).toContain('carol marked it as resolved: “new cable”');
  });

  test('name the break-glass approver who resumed a paused run', () => {
    const says = [{ code: 'reapproved', run: SECOND_RUN, digest: 'd', glass: 'urgent', by: 'console:carol' }] as const;
    const events: Event[] = [
      OPENED,
      [100, { kind: 'run-paused', run: SECOND_RUN }],
      [101, { kind: 'approval-given', run: SECOND_RUN, actor: CAROL, says }],
    ];
    expect(readSentences(events, {}, [SUCCEEDED])['Fix']).toMatch(
      /Bob Example and carol \(break-glass\), succeeded after 1 pause/,
    );
  });

  test('name each instance once, and say if instances are still affected', () => {
    const impact = (groups: Parameters<typeof anImpact>[0]) => ({
      says: [{ code: 'impact' as const, ...anImpact(groups) }],
    });
    const events: Event[] = [OPENED, [6, impact({ unmanaged: ['db1', 'web1'] })], [7, impact({ down: ['db1'] })]];
    expect(readSentences(events, UNRESOLVED)['Impact']).toMatch(
      /; db1 was down for at least 3 h 13 min; web1 kept running.*still affected/,
    );
    expect(readSentences([...events, [8, impact({})]], UNRESOLVED)['Impact']).not.toContain('still affected');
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

test('HTML and Markdown open with the notes, or with the summary if there is no incident', () => {
  const firstLabels = (subject: ReportSubject) => [
    textContent(
      findNodes(readMarkup(renderReport(subject, 'html'), true), ({ name }) => name === 'dt')[0] ?? readMarkup(''),
    ),
    /^- \*\*(.+?):/m.exec(renderReport(subject, 'md'))?.[1],
  ];
  expect(firstLabels(sampleSubject())).toEqual(['Notes', 'Notes']);
  expect(firstLabels(aSubject([anEntry()]))).toEqual(['Cluster', 'Cluster']);
});
