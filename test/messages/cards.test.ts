/** The summary lines of cards. */
import { expect, test } from 'vitest';
import { formatRefusedCommandTitle } from '../../src/messages/answers/refusal-titles.ts';
import { INCIDENT_CARD } from '../../src/messages/cards/incident.ts';
import { formatProbeProgress } from '../../src/messages/cards/status.ts';
import { splitSentences } from '../../src/text/grammar.ts';

test('the heading of a refusal names the refused command', () => {
  expect(formatRefusedCommandTitle('upgrade', 'prod')).toBe('Cannot upgrade prod');
  expect(formatRefusedCommandTitle('recover', 'prod')).toBe('Cannot recover prod');
});

test('the duration of a reopened incident is not presented as downtime', () => {
  const incident = { opened: { at: 0 }, mitigated: { at: 280_000 }, resolved: null, reopens: 0 };
  expect(INCIDENT_CARD.mitigated(incident)).toBe('incident mitigated after 4 min 40 s');
  expect(INCIDENT_CARD.resolved({ ...incident, resolved: { at: 310_000 }, reopens: 1 })).toBe(
    'incident resolved 5 min 10 s after it was first opened',
  );
});

test('the footer of an incident labels each value, and names the lead if there is one', () => {
  const incident = { id: 'iaaaaaa', severity: 'major', lead: null };
  const footer = 'Incident iaaaaaa · severity major · opened 04:40 UTC';
  expect(INCIDENT_CARD.footnote(incident, null, '04:40 UTC')).toBe(`${footer} · unassigned`);
  expect(INCIDENT_CARD.footnote({ ...incident, lead: 'Ben' }, null, '04:40 UTC')).toBe(`${footer} · led by Ben`);
});

test('a sentence can start with a lowercase member name', () => {
  expect(splitSentences('It runs 5.21.2. m1 is down, e.g. after a reboot. Check it.')).toEqual([
    'It runs 5.21.2.',
    'm1 is down, e.g. after a reboot.',
    'Check it.',
  ]);
});

test('the probe progress line omits empty groups of members', () => {
  const members = [
    { name: 'm1', answered: true },
    { name: 'm2', answered: null },
  ];
  expect(formatProbeProgress('prod', members)).toBe('prod: probing 2 members… m1 responded, waiting for m2');
});

test('a quotation is not split into sentences', () => {
  expect(splitSentences('apt failed: “Unmet dependencies. Try again”. m1 is down.')).toEqual([
    'apt failed: “Unmet dependencies. Try again”.',
    'm1 is down.',
  ]);
});
