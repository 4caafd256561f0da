/** Store contract tests for runs: drafting, listing, state changes, steps and abort requests. */
import { expect, test } from 'vitest';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import type { StateChange, StepChange, Store } from '../../../src/ports/store.ts';
import {
  aCard,
  aDraft,
  anAction,
  anEntry,
  aRun,
  M1,
  M2,
  OTHER,
  PROD,
  RUN_A,
  RUN_B,
  STEP,
  T0,
} from './store-fixtures.ts';
import { textExplanation } from '../engine/explanation.ts';

function aStateChange(changes: Partial<StateChange>): StateChange {
  return { run: RUN_A, from: ['approved'], to: 'running', at: T0 + 5000, explanation: null, entries: [], ...changes };
}

async function approve(store: Store, run: Run = aRun()): Promise<void> {
  await store.draftRun(aDraft(run));
  const record = { by: 'console:bob', describedAs: 'bob', at: T0 + 1, decision: 'approve', reason: null } as const;
  await store.decide({ run: run.id, record, required: 1, entries: [], tokenHash: null });
}

async function start(store: Store): Promise<void> {
  await approve(store);
  await store.changeState(aStateChange({}));
}

const INTENT = { run: RUN_A, step: STEP, member: M1, at: T0 + 6000, entries: [] };

function aStepOutcome(changes: Partial<StepChange>): StepChange {
  return {
    ...INTENT,
    state: 'done',
    at: T0 + 7000,
    exitCode: 0,
    note: { code: 'answer', status: 'stopped', values: {} },
    output: 'ok\n',
    ...changes,
  };
}

export function runContract(get: () => Store): void {
  test('stores a drafted run unchanged', async () => {
    const run = aRun({ reason: 'because \u{1f680} "x"', approvals: [] });
    expect(await get().draftRun(aDraft(run))).toEqual({ ok: true, value: run });
    expect(get().findRun(RUN_A)).toEqual(run);
    expect(get().findActiveRun(PROD)).toEqual(run);
    expect(get().findActiveRun(OTHER)).toBeNull();
    expect(get().findRun(RUN_B)).toBeNull();
  });

  test('stores the timeline entries, button actions and cards of a draft', async () => {
    await get().draftRun(aDraft());
    expect(
      get()
        .listTimeline({ run: RUN_A })
        .map((entry) => entry.kind),
    ).toEqual(['plan-drafted']);
    expect(get().findAction(`token-of-${RUN_A}`)).toEqual({ ...anAction(`token-of-${RUN_A}`), consumedAt: null });
    expect(
      get()
        .dueCards(T0)
        .map((card) => card.id),
    ).toEqual([`card-of-${RUN_A}`]);
  });

  test('refuses a second run on a cluster, returns the active run and stores nothing', async () => {
    await get().draftRun(aDraft());
    const refused = await get().draftRun(aDraft(aRun({ id: RUN_B })));
    expect(refused).toEqual({ ok: false, error: aRun() });
    expect(get().findRun(RUN_B)).toBeNull();
    expect(get().findAction(`token-of-${RUN_B}`)).toBeNull();
    expect(get().findCard(`card-of-${RUN_B}`)).toBeNull();
    expect(get().listTimeline({ run: RUN_B })).toEqual([]);
  });

  test('accepts only one of two simultaneous drafts', async () => {
    const drafts = [aDraft(), aDraft(aRun({ id: RUN_B }))];
    const results = await Promise.all(drafts.map((draft) => get().draftRun(draft)));
    expect(results.filter((result) => result.ok)).toHaveLength(1);
  });

  test('allows a run on another cluster, and a new run once the previous one has ended', async () => {
    await get().draftRun(aDraft());
    expect((await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER })))).ok).toBe(true);
    await get().changeState(aStateChange({ from: ['awaiting-approval'], to: 'rejected' }));
    expect((await get().draftRun(aDraft(aRun({ id: requireRunId('rcccccc') })))).ok).toBe(true);
  });

  test('rolls back a draft that fails partway through', async () => {
    const broken = aDraft(aRun(), { actions: [anAction('same'), anAction('same')] });
    await expect(get().draftRun(broken)).rejects.toThrow();
    expect(get().findRun(RUN_A)).toBeNull();
    expect(get().timelineHead()).toBeNull();
    expect(get().pendingCards()).toBe(0);
  });

  test('lists runs newest first and filters them by cluster, state and limit', async () => {
    await get().draftRun(aDraft(aRun({ id: RUN_A, createdAt: T0 })));
    await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER, createdAt: T0 + 1 })));
    await get().changeState(aStateChange({ from: ['awaiting-approval'], to: 'rejected' }));
    const ids = async (query: Parameters<Store['listRuns']>[0]) =>
      get()
        .listRuns(query)
        .map((run) => run.id);
    expect(await ids({})).toEqual([RUN_B, RUN_A]);
    expect(await ids({ limit: 1 })).toEqual([RUN_B]);
    expect(await ids({ cluster: PROD })).toEqual([RUN_A]);
    expect(await ids({ states: ['awaiting-approval'] })).toEqual([RUN_B]);
    expect(await ids({ states: ['awaiting-approval', 'rejected'] })).toEqual([RUN_B, RUN_A]);
    expect(await ids({ states: [] })).toEqual([]);
    expect(await ids({ cluster: PROD, states: ['awaiting-approval'] })).toEqual([]);
  });

  test('refuses a state change if the run is not in one of the expected states, and changes nothing', async () => {
    await get().draftRun(aDraft());
    const head = get().timelineHead();
    const refused = await get().changeState(aStateChange({ entries: [anEntry('no')] }));
    expect(refused).toEqual({ ok: false, error: aRun() });
    expect(get().findRun(RUN_A)).toEqual(aRun());
    expect(get().timelineHead()).toEqual(head);
  });

  test('throws on a transition that the state machine does not allow, and changes nothing', async () => {
    await get().draftRun(aDraft());
    const wrong = aStateChange({ from: ['awaiting-approval'], to: 'succeeded', entries: [anEntry('no')] });
    await expect(get().changeState(wrong)).rejects.toThrow('awaiting-approval');
    expect(get().findRun(RUN_A)?.state).toBe('awaiting-approval');
    expect(get().listTimeline({})).toHaveLength(1);
  });

  test('updates the timestamps, explanation and resume count as a run starts, pauses, resumes and ends', async () => {
    await start(get());
    expect(get().findRun(RUN_A)).toMatchObject({ state: 'running', startedAt: T0 + 5000, endedAt: null });
    const pause = aStateChange({
      from: ['running'],
      to: 'paused',
      at: T0 + 6000,
      explanation: textExplanation('Look.'),
      actions: [anAction('t')],
    });
    expect(await get().changeState(pause)).toMatchObject({
      ok: true,
      value: { explanation: textExplanation('Look.'), endedAt: null },
    });
    expect(get().findAction('t')?.run).toBe(RUN_A);
    const resumed = await get().changeState(aStateChange({ from: ['paused'], at: T0 + 7000, countResume: true }));
    expect(resumed).toMatchObject({ ok: true, value: { startedAt: T0 + 5000, explanation: null, resumes: 1 } });
    await get().changeState(aStateChange({ from: ['running'], to: 'succeeded', at: T0 + 8000 }));
    expect(get().findRun(RUN_A)).toMatchObject({ state: 'succeeded', endedAt: T0 + 8000 });
    await get().changeState(aStateChange({ from: ['succeeded'], to: 'rolled-back', at: T0 + 9000 }));
    expect(get().findRun(RUN_A)).toMatchObject({ state: 'rolled-back', endedAt: T0 + 8000 });
  });

  test("increments the revision of only the run's own cards on every change", async () => {
    await start(get());
    await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER })));
    await get().addCard(aCard('second'));
    const before = get().listCards({ kind: 'run', run: RUN_A });
    await get().recordIntent(INTENT);
    await get().recordOutcome(aStepOutcome({}));
    await get().requestAbort({ run: RUN_A, by: 'console:bob', at: T0, entries: [] });
    await get().changeState(aStateChange({ from: ['running'], to: 'aborted' }));
    const after = get().listCards({ kind: 'run', run: RUN_A });
    expect(after.map((card) => card.revision)).toEqual(before.map((card) => card.revision + 4));
    expect(get().findCard(`card-of-${RUN_B}`)?.revision).toBe(1);
  });

  test('marks one step on one member as started and counts the attempt when an intent is recorded', async () => {
    await start(get());
    const run = await get().recordIntent({ ...INTENT, entries: [anEntry('starts', { run: RUN_A })] });
    if (!run.ok) throw new Error('refused');
    expect(run.value.steps[0]).toMatchObject({
      member: M1,
      state: 'started',
      attempts: 1,
      startedAt: T0 + 6000,
      endedAt: null,
    });
    expect(run.value.steps[1]).toMatchObject({ member: M2, state: 'pending', attempts: 0 });
    expect(
      get()
        .listTimeline({ run: RUN_A })
        .map((entry) => entry.text),
    ).toContain('starts');
  });

  test('reads the plan and the other steps of a running run only once', async () => {
    await start(get());
    const before = get().findRun(RUN_A);
    await get().recordIntent(INTENT);
    const after = await get().recordOutcome(aStepOutcome({}));
    expect(after.plan).toBe(before.plan);
    expect(after.steps[1]).toBe(before.steps[1]);
    expect(before.steps[0].state).toBe('pending');
  });

  test('forgets a step that a failed transaction has written', async () => {
    await start(get());
    const failing = get().transaction((tx) => {
      tx.recordIntent(INTENT);
      throw new Error('failed');
    });
    await expect(failing).rejects.toThrow('failed');
    expect(get().findRun(RUN_A).steps[0].state).toBe('pending');
  });

  test('stores the outcome of a step and clears it on a new intent', async () => {
    await start(get());
    await get().recordIntent(INTENT);
    const run = await get().recordOutcome(
      aStepOutcome({ state: 'unknown', exitCode: null, note: { code: 'connection-lost' }, output: null }),
    );
    expect(run.steps[0]).toMatchObject({
      state: 'unknown',
      endedAt: T0 + 7000,
      exitCode: null,
      note: { code: 'connection-lost' },
      output: null,
    });
    const again = await get().recordIntent({ ...INTENT, at: T0 + 8000 });
    expect(again.ok ? again.value.steps[0] : null).toMatchObject({
      state: 'started',
      attempts: 2,
      startedAt: T0 + 8000,
      endedAt: null,
      note: null,
    });
    const done = await get().recordOutcome(aStepOutcome({ at: T0 + 9000 }));
    expect(done.steps[0]).toMatchObject({
      state: 'done',
      endedAt: T0 + 9000,
      exitCode: 0,
      output: 'ok\n',
      attempts: 2,
    });
    expect(get().findRun(RUN_A)).toEqual(done);
  });

  test('remembers who manually marked a step as done until the step is sent again', async () => {
    await start(get());
    await get().recordIntent(INTENT);
    await get().recordOutcome(aStepOutcome({ takenBy: 'bob' }));
    expect(get().findRun(RUN_A)?.steps[0]).toMatchObject({ state: 'done', takenBy: 'bob' });
    await get().recordIntent({ ...INTENT, at: T0 + 8000 });
    await get().recordOutcome(aStepOutcome({ at: T0 + 9000 }));
    expect(get().findRun(RUN_A)?.steps[0]).not.toHaveProperty('takenBy');
  });

  test('treats an accepted run as ended and allows it to be rolled back', async () => {
    await start(get());
    await get().changeState(aStateChange({ from: ['running'], to: 'accepted', at: T0 + 8000 }));
    expect(get().findRun(RUN_A)).toMatchObject({ state: 'accepted', endedAt: T0 + 8000 });
    expect(get().findActiveRun(PROD)).toBeNull();
    expect((await get().changeState(aStateChange({ from: ['accepted'], to: 'rolled-back' }))).ok).toBe(true);
  });

  test('throws on an intent for a run that is not running or for an unknown step, and on an outcome without an intent', async () => {
    await approve(get());
    await expect(get().recordIntent(INTENT)).rejects.toThrow('approved');
    await get().changeState(aStateChange({}));
    await expect(get().recordIntent({ ...INTENT, step: '9-none' })).rejects.toThrow('9-none');
    await expect(get().recordOutcome(aStepOutcome({}))).rejects.toThrow('pending');
    await expect(get().recordIntent({ ...INTENT, run: RUN_B })).rejects.toThrow(RUN_B);
  });

  test('refuses an intent after an abort was requested, even if the engine has not seen the request', async () => {
    await start(get());
    const aborting = await get().requestAbort({ run: RUN_A, by: 'console:bob', at: T0 + 5500, entries: [] });
    const refused = await get().recordIntent({ ...INTENT, entries: [anEntry('starts', { run: RUN_A })] });
    expect(refused).toEqual({ ok: false, error: aborting });
    expect(get().findRun(RUN_A)).toEqual(aborting);
    expect(
      get()
        .listTimeline({ run: RUN_A })
        .map((entry) => entry.text),
    ).not.toContain('starts');
  });

  test('keeps the first user who requested an abort and ignores requests for a run that has ended', async () => {
    await start(get());
    const abortAs = (by: string) =>
      get().requestAbort({ run: RUN_A, by, at: T0 + 6000, entries: [anEntry(`abort ${by}`)] });
    expect((await abortAs('console:bob')).abortRequestedBy).toBe('console:bob');
    expect((await abortAs('console:eve')).abortRequestedBy).toBe('console:bob');
    const texts = get()
      .listTimeline({})
      .map((entry) => entry.text);
    expect(texts.filter((text) => text.startsWith('abort'))).toEqual(['abort console:bob']);
    await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER })));
    await get().changeState(aStateChange({ run: RUN_B, from: ['awaiting-approval'], to: 'rejected' }));
    const late = await get().requestAbort({ run: RUN_B, by: 'console:bob', at: T0, entries: [anEntry('late')] });
    expect(late).toMatchObject({ state: 'rejected', abortRequestedBy: null });
  });
}
