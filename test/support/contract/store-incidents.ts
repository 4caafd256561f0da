/**
 * Store contract tests for incidents: at most one open incident per cluster, state changes, and the linked cards, runs
 * and timeline entries.
 */
import { expect, test } from 'vitest';
import { requireIncidentId } from '../../../src/domain/common/ids.ts';
import { verifyChain } from '../../../src/domain/timeline/timeline-chain.ts';
import type { OpenIncidentRequest, Store } from '../../../src/ports/store.ts';
import { aCard, ADDRESS, aDraft, anEntry, aRun, M1, M2, OTHER, PROD, RUN_A, T0 } from './store-fixtures.ts';

const GRACE_MS = 1_800_000;
const INCIDENT_A = requireIncidentId('iaaaaaa');
const INCIDENT_B = requireIncidentId('ibbbbbb');
const BY_BOB = { at: T0 + 5_000, by: 'bob' };

export function anOpenRequest(changes: Partial<OpenIncidentRequest['incident']> = {}): OpenIncidentRequest {
  const id = changes.id ?? INCIDENT_A;
  return {
    incident: {
      id,
      cluster: PROD,
      title: 'no member responds',
      severity: 'critical',
      origin: 'person',
      place: { platform: 'console', channel: 'here', thread: null },
      opened: { at: T0, by: 'alice' },
      ...changes,
    },
    graceMs: GRACE_MS,
    card: { id: `card-of-${id}`, address: ADDRESS },
  };
}

export function incidentContract(get: () => Store): void {
  const kinds = async (): Promise<readonly string[]> =>
    get()
      .listTimeline({})
      .map(({ kind }) => kind);

  test('stores a new incident with its timeline entry and its card', async () => {
    const { kind, incident } = await get().openIncident(anOpenRequest());
    expect({ kind, state: incident.state }).toEqual({ kind: 'opened', state: 'open' });
    expect(get().findIncident(INCIDENT_A)).toEqual(incident);
    expect(get().findOpenIncident(PROD)).toEqual(incident);
    expect(get().findOpenIncident(OTHER)).toBeNull();
    expect(
      get()
        .listTimeline({ incident: INCIDENT_A })
        .map((entry) => entry.kind),
    ).toEqual(['incident-opened']);
    expect(
      get()
        .listCards({ kind: 'incident', incident: INCIDENT_A })
        .map(({ id }) => id),
    ).toEqual([`card-of-${INCIDENT_A}`]);
  });

  test('joins the open incident of the cluster instead of opening a second one, with one card per channel', async () => {
    await get().openIncident(anOpenRequest());
    const again = await get().openIncident(anOpenRequest({ id: INCIDENT_B, title: 'another title' }));
    expect(again).toMatchObject({ kind: 'joined', incident: { id: INCIDENT_A, title: 'no member responds' } });
    const elsewhere = anOpenRequest({ id: INCIDENT_B });
    await get().openIncident({ ...elsewhere, card: { id: 'there', address: { ...ADDRESS, channel: 'there' } } });
    const cards = get().listCards({ kind: 'incident', incident: INCIDENT_A });
    expect(cards.map(({ id }) => id)).toEqual([`card-of-${INCIDENT_A}`, 'there']);
    expect(await kinds()).toEqual(['incident-opened']);
    expect(get().findIncident(INCIDENT_B)).toBeNull();
  });

  test('opens only one incident for concurrent requests', async () => {
    const ids = ['i000001', 'i000002', 'i000003', 'i000004'].map(requireIncidentId);
    const opened = await Promise.all(ids.map((id) => get().openIncident(anOpenRequest({ id }))));
    expect(opened.filter(({ kind }) => kind === 'opened')).toHaveLength(1);
    expect(new Set(opened.map(({ incident }) => incident.id)).size).toBe(1);
  });

  test('records the user and time of a change, increments the card revision and refuses invalid transitions', async () => {
    await get().openIncident(anOpenRequest());
    const acknowledged = await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'acknowledge' },
      attribution: BY_BOB,
    });
    expect(acknowledged).toMatchObject({
      kind: 'changed',
      incident: { state: 'acknowledged', acknowledged: BY_BOB, lead: 'bob' },
    });
    const twice = await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'acknowledge' },
      attribution: BY_BOB,
    });
    expect(twice).toMatchObject({ kind: 'refused', incident: { state: 'acknowledged' } });
    await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'resolve', summary: 'a cable' },
      attribution: BY_BOB,
    });
    expect(get().findIncident(INCIDENT_A)).toMatchObject({
      state: 'resolved',
      resolved: BY_BOB,
      summary: 'a cable',
    });
    expect(await kinds()).toEqual(['incident-opened', 'incident-acknowledged', 'incident-resolved']);
    expect(get().findCard(`card-of-${INCIDENT_A}`)?.revision).toBe(3);
    expect(get().findOpenIncident(PROD)).toBeNull();
    await expect(
      get().changeIncident({ incident: INCIDENT_B, change: { kind: 'acknowledge' }, attribution: BY_BOB }),
    ).rejects.toThrow(INCIDENT_B);
  });

  test('reopens a mitigated incident on a new failure and keeps the title of its outage', async () => {
    const origin = 'recover' as const;
    await get().openIncident(anOpenRequest({ origin }));
    const mitigate = { kind: 'mitigate', why: null } as const;
    await get().changeIncident({ incident: INCIDENT_A, change: mitigate, attribution: BY_BOB });
    const planned = await get().openIncident(
      anOpenRequest({ id: INCIDENT_B, origin, severity: 'minor', title: 'in step' }),
    );
    expect(planned).toMatchObject({ kind: 'joined', incident: { state: 'mitigated', title: 'no member responds' } });
    const removal = await get().openIncident(
      anOpenRequest({ id: INCIDENT_B, origin, severity: 'major', title: 'm2 is dead' }),
    );
    expect(removal).toMatchObject({ kind: 'joined', incident: { state: 'mitigated', title: 'no member responds' } });
    const down = await get().openIncident(
      anOpenRequest({ id: INCIDENT_B, origin, title: 'all members are crash-looping' }),
    );
    const expected = {
      id: INCIDENT_A,
      state: 'open',
      title: 'no member responds',
      mitigated: null,
      reopens: 1,
    };
    expect(down).toMatchObject({ kind: 'reopened', incident: expected });
    expect(get().findIncident(INCIDENT_A)).toEqual(down.incident);
    expect(get().listTimeline({}).at(-1)).toMatchObject({
      actor: 'lockstep',
      says: [{ code: 'incident-reopened', why: 'all members are crash-looping' }],
    });

    await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'resolve', summary: null },
      attribution: BY_BOB,
    });
    await get().openIncident(anOpenRequest({ id: INCIDENT_B, opened: { at: BY_BOB.at + 2 * GRACE_MS, by: 'alice' } }));
    await get().changeIncident({ incident: INCIDENT_B, change: mitigate, attribution: BY_BOB });
    const userOpened = await get().openIncident(
      anOpenRequest({ id: INCIDENT_A, origin, title: 'all members are crash-looping' }),
    );
    expect(userOpened).toMatchObject({ kind: 'reopened', incident: { id: INCIDENT_B, title: 'no member responds' } });
  });

  test.each([
    ['watch', 'm3 is down'],
    ['person', 'no member responds'],
  ])('an incident that %s opened has the title "%s" after Lockstep has renamed it', async (origin, title) => {
    await get().openIncident(anOpenRequest({ origin }));
    const change = { kind: 'rename', title: 'm3 is down' } as const;
    await get().changeIncident({ incident: INCIDENT_A, change, attribution: BY_BOB });
    expect(get().findIncident(INCIDENT_A)).toMatchObject({ title });
  });

  test('a run request that reopens an incident for a more severe problem raises its severity', async () => {
    await get().openIncident(anOpenRequest({ origin: 'recover', severity: 'major' }));
    await get().changeIncident({ incident: INCIDENT_A, change: { kind: 'mitigate', why: null }, attribution: BY_BOB });
    const problem = { severity: 'critical', title: 'no quorum' } as const;
    await get().openIncident(anOpenRequest({ id: INCIDENT_B, origin: 'recover', ...problem }));
    expect(get().findIncident(INCIDENT_A)).toMatchObject({ state: 'open', severity: 'critical' });
  });

  test('reopens the last incident within the grace period and opens a new one after it', async () => {
    await get().openIncident(anOpenRequest());
    await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'resolve', summary: null },
      attribution: BY_BOB,
    });
    const soon = { at: BY_BOB.at + GRACE_MS, by: 'lockstep' };
    const again = await get().openIncident(anOpenRequest({ id: INCIDENT_B, opened: soon }));
    expect(again).toMatchObject({
      kind: 'reopened',
      incident: { id: INCIDENT_A, state: 'open', reopens: 1, resolved: null },
    });
    await get().changeIncident({ incident: INCIDENT_A, change: { kind: 'resolve', summary: null }, attribution: soon });
    const late = { at: soon.at + GRACE_MS + 1, by: 'lockstep' };
    expect(await get().openIncident(anOpenRequest({ id: INCIDENT_B, opened: late }))).toMatchObject({ kind: 'opened' });
    const held = await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'reopen', why: null },
      attribution: late,
    });
    expect(held).toMatchObject({ kind: 'held', incident: { id: INCIDENT_A }, holder: { id: INCIDENT_B } });
    expect(
      get()
        .listIncidents({})
        .map(({ id }) => id),
    ).toEqual([INCIDENT_B, INCIDENT_A]);
    expect(
      get()
        .listIncidents({ states: ['resolved'] })
        .map(({ id }) => id),
    ).toEqual([INCIDENT_A]);
    expect(get().listIncidents({ cluster: OTHER })).toEqual([]);
    expect(get().listIncidents({ limit: 1 })).toHaveLength(1);
  });

  test('links the entries that led up to an incident from its opening entry, without modifying them', async () => {
    const finding = { kind: 'finding-appeared', finding: 'stale-counter', members: [M1] } as const;
    const before = await get().appendTimeline(
      [
        anEntry('elsewhere', { ...finding, cluster: OTHER }),
        anEntry('calm', { kind: 'finding-appeared', finding: 'in-step', members: [] }),
      ],
      T0 - 120_000,
    );
    const leadUp = await get().appendTimeline(
      [anEntry('seen', { ...finding, happenedAt: T0 - 70_000, since: T0 - 120_000 }), anEntry('said', { member: M2 })],
      T0 - 60_000,
    );
    await get().openIncident({ ...anOpenRequest(), because: { findings: ['stale-counter'], since: T0 - 60_000 } });
    const all = get().listTimeline({ incident: INCIDENT_A });
    expect(all.slice(0, 2)).toEqual(leadUp);
    expect(all[2]).toMatchObject({ kind: 'incident-opened', includes: leadUp.map(({ sequence }) => sequence) });
    expect(all).toHaveLength(3);
    expect(get().listTimeline({ incident: INCIDENT_A, limit: 2 })).toEqual(all.slice(1));
    expect(get().listTimeline({ incident: INCIDENT_B })).toEqual([]);
    expect(get().listTimeline({}).slice(0, 4)).toEqual([...before, ...leadUp]);
    expect(verifyChain(get().listTimeline({}))).toMatchObject({ kind: 'intact', entries: 5 });
  });

  test('links the entries that caused an incident to be reopened', async () => {
    await get().openIncident(anOpenRequest());
    await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'resolve', summary: null },
      attribution: BY_BOB,
    });
    const down = { kind: 'member-state', state: 'waiting', member: M1 } as const;
    const [recurrence] = await get().appendTimeline([anEntry('back', down)], BY_BOB.at + 1_000);
    await get().openIncident(anOpenRequest({ id: INCIDENT_B, opened: { at: BY_BOB.at + 2_000, by: 'lockstep' } }));
    const all = get().listTimeline({ incident: INCIDENT_A });
    expect(all.at(-1)).toMatchObject({ kind: 'incident-reopened', includes: [recurrence?.sequence] });
    expect(all).toContainEqual(recurrence);
  });

  test('opens an incident with a drafted run, links the run and threads the run card under the incident card', async () => {
    const drafted = await get().draftRun(aDraft(aRun(), { incident: anOpenRequest() }));
    expect(drafted).toMatchObject({ ok: true, value: { incident: INCIDENT_A } });
    expect(get().findIncident(INCIDENT_A)?.runs).toEqual([RUN_A]);
    expect(get().findCard(`card-of-${RUN_A}`)?.parent).toBe(`card-of-${INCIDENT_A}`);
    expect(
      get()
        .listTimeline({ run: RUN_A })
        .map(({ incident }) => incident),
    ).toEqual([INCIDENT_A]);
  });

  test('opens no incident when the draft is refused', async () => {
    await get().draftRun(aDraft());
    await get().draftRun(aDraft(aRun({ id: 'rbbbbbb' as never }), { incident: anOpenRequest() }));
    expect(get().listIncidents({})).toEqual([]);
  });

  test('assigns cluster entries to the open incident and run entries to the incident of the run', async () => {
    await get().appendTimeline([anEntry('before')], T0);
    await get().draftRun(aDraft(aRun({ state: 'running' }), { incident: anOpenRequest() }));
    await get().appendTimeline([anEntry('while'), anEntry('elsewhere', { cluster: OTHER })], T0);
    await get().changeIncident({
      incident: INCIDENT_A,
      change: { kind: 'resolve', summary: null },
      attribution: BY_BOB,
    });
    await get().appendTimeline([anEntry('after'), anEntry('of the run', { run: RUN_A })], T0);
    const texts = get()
      .listTimeline({ incident: INCIDENT_A })
      .map(({ text }) => text);
    expect(texts).toEqual(expect.arrayContaining(['while', 'of the run']));
    expect(texts).not.toEqual(expect.arrayContaining(['before']));
    expect(texts).not.toEqual(expect.arrayContaining(['after']));
    expect(texts).not.toEqual(expect.arrayContaining(['elsewhere']));
    expect(verifyChain(get().listTimeline({}))).toMatchObject({ kind: 'intact' });
  });

  test('round-trips the optional fields of an entry and includes them in the hash chain', async () => {
    const extras = {
      since: T0 - 5,
      corrects: 1,
      state: 'waiting',
      finding: 'stale-counter',
      author: 'e\ud800ve',
      link: 'x',
    } as const;
    const [first, second] = await get().appendTimeline(
      [anEntry('a', { ...extras, members: [M1, M2] }), anEntry('b')],
      T0,
    );
    expect(first).toMatchObject({ ...extras, author: 'e\ufffdve', members: ['m1', 'm2'] });
    expect(Object.keys(second ?? {})).not.toContain('since');
    const all = get().listTimeline({});
    expect(all).toEqual([first, second]);
    expect(verifyChain(all)).toMatchObject({ kind: 'intact' });
    expect(verifyChain(all.map((entry) => ({ ...entry, since: 1 })))).toMatchObject({ kind: 'broken', sequence: 1 });
  });

  test('finds a card by the ID of its chat message', async () => {
    await get().draftRun(aDraft());
    await get().addCard(aCard('second'));
    await get().recordDelivery({ card: 'second', revision: 1, externalId: 'msg-7' });
    const location = { platform: 'console', channel: 'here', externalId: 'msg-7' } as const;
    expect(get().findCardAt(location)).toMatchObject({ id: 'second', subject: { kind: 'run', run: RUN_A } });
    expect(get().findCardAt({ ...location, channel: 'there' })).toBeNull();
  });
}
