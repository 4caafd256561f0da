/**
 * Tests incident state changes: the states that allow each change, the fields it sets and the timeline entry it writes.
 */
import { describe, expect, test } from 'vitest';
import { requireClusterName, requireIncidentId } from '../../src/domain/common/ids.ts';
import {
  transitionIncident,
  type IncidentTransition,
  type IncidentChange,
} from '../../src/domain/incident/incident-machine.ts';
import {
  INCIDENT_STATES,
  buildIncidentEntry,
  isWithinReopenGrace,
  createIncident,
  buildOpenedEntry,
  REOPEN_GRACE_MS,
  withLeadUp,
  type Incident,
} from '../../src/domain/incident/incident.ts';
import { addEntryText } from '../../src/messages/entries.ts';

const NOON = { at: 43_200_000, by: 'bob' };

function incident(parts: Partial<Incident> = {}): Incident {
  return {
    ...createIncident({
      id: requireIncidentId('iaaaaaa'),
      cluster: requireClusterName('prod'),
      title: 'no answer',
      severity: 'major',
      origin: 'person',
      place: { platform: 'console', channel: 'here', thread: null },
      opened: { at: 0, by: 'alice' },
    }),
    ...parts,
  };
}

function requireChange(from: Partial<Incident>, change: IncidentChange): IncidentTransition {
  const result = transitionIncident(incident(from), change, NOON);
  if (!result.ok) throw new Error(`change is not allowed in state ${result.error.from}`);
  return result.value;
}

describe('an incident change', () => {
  test.each<readonly [IncidentChange, string]>([
    [{ kind: 'acknowledge' }, 'open'],
    [{ kind: 'mitigate', why: null }, 'open, acknowledged'],
    [{ kind: 'resolve', summary: null }, 'open, acknowledged, mitigated'],
    [{ kind: 'reopen', why: null }, 'mitigated, resolved'],
    [{ kind: 'lead', who: 'carol' }, 'open, acknowledged, mitigated'],
    [{ kind: 'worsen', severity: 'critical', why: 'no member is online' }, 'open, acknowledged, mitigated'],
    [{ kind: 'unacknowledge' }, 'acknowledged, mitigated'],
  ])('%o is allowed only in these states: %s', (change, states) => {
    const results = INCIDENT_STATES.map(
      (state) => [state, transitionIncident(incident({ state }), change, NOON)] as const,
    );
    expect(results.flatMap(([state, { ok }]) => (ok ? [state] : [])).join(', ')).toBe(states);
    for (const [state, result] of results) {
      if (!result.ok) expect(result.error).toEqual({ from: state, change: change.kind });
    }
  });

  test.each<readonly [IncidentChange, Partial<Incident>, string]>([
    [{ kind: 'acknowledge' }, {}, 'incident-acknowledged: Acknowledged incident iaaaaaa.'],
    [{ kind: 'mitigate', why: null }, {}, 'incident-mitigated: Incident iaaaaaa was mitigated.'],
    [{ kind: 'mitigate', why: 'r1 ended.' }, {}, 'incident-mitigated: Incident iaaaaaa was mitigated: r1 ended.'],
    [{ kind: 'resolve', summary: null }, {}, 'incident-resolved: Incident iaaaaaa was resolved.'],
    [{ kind: 'resolve', summary: 'a cable' }, {}, 'incident-resolved: Incident iaaaaaa was resolved: a cable'],
    [{ kind: 'reopen', why: null }, { state: 'resolved' }, 'incident-reopened: Reopened incident iaaaaaa.'],
    [
      { kind: 'reopen', why: 'it is back' },
      { state: 'resolved' },
      'incident-reopened: Reopened incident iaaaaaa: it is back',
    ],
    [{ kind: 'lead', who: 'carol' }, {}, 'incident-lead: carol is now the lead of incident iaaaaaa.'],
  ])('%o writes one timeline entry', (change, from, expected) => {
    const { entry } = requireChange(from, change);
    expect(`${entry.kind}: ${addEntryText(entry).text}`).toBe(expected);
    expect(entry).toMatchObject({ happenedAt: NOON.at, actor: 'bob', cluster: 'prod', incident: 'iaaaaaa', run: null });
  });

  test.each<readonly [IncidentChange, Partial<Incident>, Partial<Incident>]>([
    [{ kind: 'acknowledge' }, {}, { state: 'acknowledged', acknowledged: NOON, lead: 'bob' }],
    [{ kind: 'mitigate', why: 'x' }, { state: 'open' }, { state: 'mitigated', mitigated: NOON, lead: null }],
    [{ kind: 'resolve', summary: 'a cable' }, {}, { state: 'resolved', resolved: NOON, summary: 'a cable' }],
    [{ kind: 'resolve', summary: null }, { summary: 'earlier' }, { resolved: NOON, summary: 'earlier' }],
    [{ kind: 'resolve', summary: 'later' }, { summary: 'earlier' }, { summary: 'later' }],
    [
      { kind: 'reopen', why: null },
      { state: 'resolved', acknowledged: NOON, mitigated: NOON, resolved: NOON, reopens: 1, lead: 'carol' },
      { state: 'open', acknowledged: NOON, mitigated: null, resolved: null, reopens: 2, lead: 'carol' },
    ],
    [{ kind: 'lead', who: 'carol' }, { state: 'mitigated' }, { state: 'mitigated', lead: 'carol' }],
  ])('%o updates the incident fields', (change, from, expected) => {
    expect(requireChange(from, change).incident).toMatchObject(expected);
  });
});

describe('an incident', () => {
  test('starts open, with no lead and no runs', () => {
    expect(incident()).toEqual({
      id: 'iaaaaaa',
      cluster: 'prod',
      title: 'no answer',
      severity: 'major',
      origin: 'person',
      place: { platform: 'console', channel: 'here', thread: null },
      opened: { at: 0, by: 'alice' },
      state: 'open',
      lead: null,
      acknowledged: null,
      mitigated: null,
      resolved: null,
      reopens: 0,
      summary: null,
      runs: [],
    });
  });

  test('can be reopened for 30 minutes after it was resolved', () => {
    const resolvedIncident = incident({ state: 'resolved', resolved: NOON });
    const minutes = [0, 29, 30, 31].map((after) =>
      isWithinReopenGrace(resolvedIncident, NOON.at + after * 60_000, REOPEN_GRACE_MS),
    );
    expect(minutes).toEqual([true, true, true, false]);
  });
});

describe('the timeline entries of an incident', () => {
  test('contain the incident, cluster, timestamp and actor', () => {
    const says = { code: 'incident-lead', incident: incident().id, who: 'carol' } as const;
    expect(buildIncidentEntry(incident(), NOON, says)).toEqual({
      happenedAt: NOON.at,
      kind: 'incident-lead',
      cluster: 'prod',
      run: null,
      incident: 'iaaaaaa',
      member: null,
      actor: 'bob',
      says,
      evidence: null,
    });
  });

  test('start with an entry that has the severity, the title and the lead-up entries', () => {
    const entry = addEntryText(buildOpenedEntry(incident(), [4, 7]));
    expect(entry).toMatchObject({
      kind: 'incident-opened',
      happenedAt: 0,
      actor: 'alice',
      text: 'Opened incident iaaaaaa (severity major): no answer',
      includes: [4, 7],
    });
  });

  test('omit the includes field if there are no lead-up entries', () => {
    expect(Object.keys(buildOpenedEntry(incident(), []))).not.toContain('includes');
    const plain = buildOpenedEntry(incident(), []);
    expect(withLeadUp(plain, [])).toBe(plain);
    expect(withLeadUp(plain, [3])).toEqual({ ...plain, includes: [3] });
  });
});
