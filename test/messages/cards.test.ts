/** First lines of cards. */
import { expect, test } from 'vitest';
import { formatRefusedCommandTitle } from '../../src/messages/answers/not-done.ts';
import { INCIDENT_CARD } from '../../src/messages/cards/incident.ts';
import { formatProbeProgress } from '../../src/messages/cards/status.ts';

test('a refusal for a role is headed like any other of that command', () => {
  expect(formatRefusedCommandTitle('upgrade', 'prod')).toBe('Not upgrading prod');
  expect(formatRefusedCommandTitle('recover', 'prod')).toBe('Not recovering prod');
});

test('the span of an incident that was opened again does not read as its outage', () => {
  const incident = { opened: { at: 0 }, mitigated: { at: 280_000 }, resolved: null, reopens: 0 };
  expect(INCIDENT_CARD.mitigated(incident)).toBe('in step again, after 4 min 40 s');
  expect(INCIDENT_CARD.resolved({ ...incident, reopens: 1 })).toBe('resolved, 4 min 40 s after it first began');
});

test('nobody is on an incident that is resolved', () => {
  expect(INCIDENT_CARD.lead('Ben', { state: 'mitigated' })).toBe('Ben is on it');
  expect(INCIDENT_CARD.lead('Ben', { state: 'resolved' })).toBe('led by Ben');
});

test('while members are asked, only groups that have somebody are named', () => {
  const members = [
    { name: 'm1', answered: true },
    { name: 'm2', answered: null },
  ];
  expect(formatProbeProgress('prod', members)).toBe('prod: asking 2 members… m1 answered, waiting for m2');
});
