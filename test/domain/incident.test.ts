import fc from 'fast-check';
import { expect, test } from 'vitest';
import { requireClusterName, requireIncidentId } from '../../src/domain/common/ids.ts';
import {
  transitionIncident,
  INCIDENT_TRANSITIONS,
  type IncidentChange,
} from '../../src/domain/incident/incident-machine.ts';
import { isWithinReopenGrace, createIncident, type Incident } from '../../src/domain/incident/incident.ts';

const NEW = createIncident({
  id: requireIncidentId('iaaaaaa'),
  cluster: requireClusterName('prod'),
  title: 'no answer',
  severity: 'major',
  origin: 'person',
  place: { platform: 'console', channel: 'here', thread: null },
  opened: { at: 0, by: 'alice' },
});

const CHANGE: fc.Arbitrary<IncidentChange> = fc.oneof(
  fc.constant({ kind: 'acknowledge' } as const),
  fc.record({ kind: fc.constant('mitigate' as const), why: fc.option(fc.string()) }),
  fc.record({ kind: fc.constant('resolve' as const), summary: fc.option(fc.string()) }),
  fc.record({ kind: fc.constant('reopen' as const), why: fc.option(fc.string()) }),
  fc.record({ kind: fc.constant('lead' as const), who: fc.string() }),
);

/** Checks the invariant that the timestamps of an incident agree with its state. */
function isConsistent({ state, acknowledged, mitigated, resolved, reopens }: Incident): boolean {
  if (state === 'open') return (acknowledged === null || reopens > 0) && mitigated === null && resolved === null;
  if (state === 'acknowledged') return acknowledged !== null && mitigated === null && resolved === null;
  if (state === 'mitigated') return mitigated !== null && resolved === null;
  return resolved !== null;
}

test('keeps an incident consistent under any sequence of changes, and writes one entry per accepted change', () => {
  fc.assert(
    fc.property(fc.array(CHANGE, { maxLength: 20 }), (changes) => {
      let incident: Incident = NEW;
      for (const [index, change] of changes.entries()) {
        const attribution = { at: index + 1, by: 'bob' };
        const changed = transitionIncident(incident, change, attribution);
        expect(changed.ok).toBe(INCIDENT_TRANSITIONS[change.kind].includes(incident.state));
        if (!changed.ok) continue;
        expect(changed.value.entry).toMatchObject({ incident: NEW.id, happenedAt: index + 1, actor: 'bob' });
        expect(changed.value.incident).toMatchObject({ id: NEW.id, opened: NEW.opened, title: NEW.title });
        expect(changed.value.incident.reopens - incident.reopens).toBe(change.kind === 'reopen' ? 1 : 0);
        incident = changed.value.incident;
        expect(isConsistent(incident)).toBe(true);
      }
    }),
  );
});

test('makes the person who acknowledges the lead, unless the incident already has one', () => {
  const withLead = transitionIncident(NEW, { kind: 'lead', who: 'carol' }, { at: 1, by: 'bob' });
  if (!withLead.ok) throw new Error('the lead change was refused');
  for (const [incident, lead] of [
    [NEW, 'bob'],
    [withLead.value.incident, 'carol'],
  ] as const) {
    expect(transitionIncident(incident, { kind: 'acknowledge' }, { at: 2, by: 'bob' })).toMatchObject({
      value: { incident: { lead } },
    });
  }
});

test('measures the grace period from the resolution and includes its last millisecond', () => {
  const resolvedIncident = { ...NEW, resolved: { at: 100, by: 'bob' } };
  expect([
    isWithinReopenGrace(resolvedIncident, 110, 10),
    isWithinReopenGrace(resolvedIncident, 111, 10),
    isWithinReopenGrace(NEW, 0, 10),
  ]).toEqual([true, false, false]);
});
