/** The summary lines of cards. */
import { expect, test } from 'vitest';
import { formatRefusedCommandTitle } from '../../src/messages/answers/refusal-titles.ts';
import { INCIDENT_CARD } from '../../src/messages/cards/incident.ts';
import { formatProbeProgress } from '../../src/messages/cards/status.ts';

test('the heading of a refusal names the refused command', () => {
  expect(formatRefusedCommandTitle('upgrade', 'prod')).toBe('Not upgrading prod');
  expect(formatRefusedCommandTitle('recover', 'prod')).toBe('Not recovering prod');
});

test('the duration of a reopened incident is not presented as downtime', () => {
  const incident = { opened: { at: 0 }, mitigated: { at: 280_000 }, resolved: null, reopens: 0 };
  expect(INCIDENT_CARD.mitigated(incident)).toBe('in step again, after 4 min 40 s');
  expect(INCIDENT_CARD.resolved({ ...incident, reopens: 1 })).toBe('resolved, 4 min 40 s after it first began');
});

test('the lead of a resolved incident is described in the past tense', () => {
  expect(INCIDENT_CARD.lead('Ben', { state: 'mitigated' })).toBe('Ben is on it');
  expect(INCIDENT_CARD.lead('Ben', { state: 'resolved' })).toBe('led by Ben');
});

test('the probe progress line omits empty groups of members', () => {
  const members = [
    { name: 'm1', answered: true },
    { name: 'm2', answered: null },
  ];
  expect(formatProbeProgress('prod', members)).toBe('prod: asking 2 members… m1 answered, waiting for m2');
});
