/** What the status card says about affected instances, and that it says nothing twice. */
import { expect, test } from 'vitest';
import { MAX_CARD_LINES } from '../../../src/chat/budget.ts';
import { memberRows } from '../../../src/chat/views/members.ts';
import { statusMessage } from '../../../src/chat/views/status.ts';
import { assessImpact } from '../../../src/domain/problems/instances.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { countCardLines } from '../../tools/gallery/budget.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation/observation-spec.ts';
import { buildObservation, NOW, UNREACHABLE } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const listOwn = (member: string): readonly string[] => [`db${member.slice(1)}`, `web${member.slice(1)}`];

function buildMember(name: string, spec: Partial<MemberSpec> = {}, running = listOwn(name)): MemberSpec {
  const rows = MEMBERS.flatMap((member) => listOwn(member).map((one) => ({ member, project: 'default', name: one })));
  const instances = { running: running.map((one, pid) => ({ pid, name: one })) };
  return { name, ...spec, facts: { instances, autostart: { rows, more: false } } };
}

function showCard(spec: ObservationSpec): string {
  const observation = buildObservation(spec);
  const diagnosis = diagnose(observation, RELEASES);
  const impact = assessImpact(observation, diagnosis);
  const card = statusMessage({
    cluster: 'prod',
    description: null,
    diagnosis,
    impact,
    at: NOW,
    tookMs: 1,
    actions: [],
  });
  expect(countCardLines(card)).toBeLessThanOrEqual(MAX_CARD_LINES.status);
  return JSON.stringify(card.blocks);
}

test('a dead host is down, with the reason and its instances', () => {
  const card = showCard({
    members: [buildMember('m1'), buildMember('m2'), buildMember('m3', { reach: UNREACHABLE })],
    row: { m3: { heartbeatMs: NOW - 120_000 } },
  });
  expect(card).toContain('"prod: m3 is down"');
  expect(card).toContain('No SSH, and no heartbeat for 2 min. db3 and web3 may be down.');
  expect(card).not.toMatch(/evidence|not responding/);
});

test('version skew names the instances, and gives each count once', () => {
  const members = MEMBERS.map((name) => buildMember(name, { build: '5.21.2', daemon: 'crash-looping' }));
  const card = showCard({ members, rows: 402 });
  expect(card).toContain('db1, db2, db3 and 3 more instances still run but cannot be managed.');
  expect(card.match(/387|402|instances running/g)).toEqual(['387', '402']);
});

test('an instance that the headline names is not named again', () => {
  const card = showCard({ members: [buildMember('m1', {}, ['web3']), buildMember('m2'), buildMember('m3')] });
  expect(card.match(/web3 runs on more than one member/g)).toHaveLength(1);
});

test('only numbered members are shown as a range', () => {
  const formatNames = (names) =>
    memberRows(diagnose(buildObservation({ members: names.map((name) => ({ name })) }), RELEASES))[0][0];
  expect(formatNames(['node01', 'node02', 'node03', 'node04', 'node05', 'node06'])).toBe('node01 to node06');
  expect(formatNames(['amber', 'basalt', 'cobalt', 'dolomite', 'emery', 'flint'])).not.toContain(' to ');
});

test('a recorded API extension count is shown only if the daemon compares it', () => {
  const diagnosis = diagnose(buildObservation({ members: [{ name: 'm1' }], rows: 300 }), RELEASES);
  expect(memberRows(diagnosis).join()).toContain('database expects 300');
  expect(memberRows({ ...diagnosis, packaging: 'deb-incus' }).join()).not.toContain('database expects');
});
