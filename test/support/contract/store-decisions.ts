/** Store contract tests for approvals, rejections, expiry and the button tokens that they consume. */
import { expect, test } from 'vitest';
import type { DecisionResult, Store } from '../../../src/ports/store.ts';
import { aDraft, anApproval, anEntry, aRun, OTHER, RUN_A, RUN_B, T0 } from './store-fixtures.ts';

const TOKEN = `token-of-${RUN_A}`;

interface Click {
  readonly required?: number;
  readonly at?: number;
  readonly decision?: 'approve' | 'reject';
  readonly reason?: string;
}

export function decisionContract(get: () => Store): void {
  const click = (
    by: string,
    { required = 1, at = T0 + 1000, decision = 'approve', reason }: Click = {},
  ): Promise<DecisionResult> =>
    get().decide({
      run: RUN_A,
      record: anApproval(by, { at, decision, reason: reason ?? null }),
      required,
      entries: [anEntry(`${decision} ${by}`, { run: RUN_A })],
      tokenHash: TOKEN,
    });
  const texts = async (): Promise<readonly string[]> =>
    get()
      .listTimeline({ run: RUN_A })
      .map((entry) => entry.text)
      .slice(1);

  test('approves a run with its single required approval, records it and consumes the button token', async () => {
    await get().draftRun(aDraft());
    const decided = await click('console:bob');
    expect(decided.kind).toBe('decided');
    expect(decided.run).toMatchObject({ state: 'approved', approvals: [anApproval('console:bob')], endedAt: null });
    expect(get().findAction(TOKEN)?.consumedAt).toBe(T0 + 1000);
    expect(await texts()).toEqual(['approve console:bob']);
    expect(get().findCard(`card-of-${RUN_A}`)?.revision).toBe(2);
  });

  test('accepts only one of two simultaneous clicks', async () => {
    await get().draftRun(aDraft());
    const results = await Promise.all([click('console:bob'), click('slack:U1')]);
    expect(results.map((result) => result.kind).sort()).toEqual(['decided', 'not-pending']);
    expect(get().findRun(RUN_A)?.approvals).toHaveLength(1);
    expect(await texts()).toHaveLength(1);
  });

  test('requires two approvals to come from different users and keeps the token valid until the second', async () => {
    await get().draftRun(aDraft());
    expect((await click('console:bob', { required: 2 })).kind).toBe('recorded');
    expect(get().findAction(TOKEN)?.consumedAt).toBeNull();
    expect((await click('console:bob', { required: 2 })).kind).toBe('already-by-you');
    expect(get().findRun(RUN_A)?.state).toBe('awaiting-approval');
    const decided = await click('slack:U1', { required: 2, at: T0 + 2000 });
    expect(decided).toMatchObject({ kind: 'decided', run: { state: 'approved' } });
    expect(decided.run.approvals.map((record) => record.by)).toEqual(['console:bob', 'slack:U1']);
    expect(get().findAction(TOKEN)?.consumedAt).toBe(T0 + 2000);
    expect(await texts()).toEqual(['approve console:bob', 'approve slack:U1']);
  });

  test('increments the card revision when an approval is recorded, but not for a duplicate', async () => {
    await get().draftRun(aDraft());
    await click('console:bob', { required: 2 });
    expect(get().findCard(`card-of-${RUN_A}`)?.revision).toBe(2);
    await click('console:bob', { required: 2 });
    expect(get().findCard(`card-of-${RUN_A}`)?.revision).toBe(2);
  });

  test('rejects a run on a single rejection and stores the reason, even if that user approved earlier', async () => {
    await get().draftRun(aDraft());
    await click('console:bob', { required: 2 });
    const decided = await click('console:bob', { required: 2, decision: 'reject', reason: 'not now' });
    expect(decided).toMatchObject({
      kind: 'decided',
      run: { state: 'rejected', explanation: [{ code: 'reason', text: 'not now' }], endedAt: T0 + 1000 },
    });
    expect((await click('slack:U1')).kind).toBe('not-pending');
    expect(get().findActiveRun(aRun().cluster)).toBeNull();
  });

  test('expires the run on a click at exactly the expiry time', async () => {
    await get().draftRun(aDraft());
    const late = await click('console:bob', { at: aRun().expiresAt });
    expect(late).toMatchObject({
      kind: 'expired',
      run: { state: 'expired', approvals: [], endedAt: aRun().expiresAt },
    });
    expect((await click('console:bob')).kind).toBe('expired');
    expect(get().findAction(TOKEN)?.consumedAt).toBeNull();
    expect(await texts()).toEqual([expect.stringContaining('expired')]);
  });

  test('accepts a click just before the expiry time', async () => {
    await get().draftRun(aDraft());
    expect((await click('console:bob', { at: aRun().expiresAt - 1 })).kind).toBe('decided');
  });

  test('expires each overdue pending run exactly once', async () => {
    await get().draftRun(aDraft());
    await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER, expiresAt: T0 + 2_000_000 })));
    expect(await get().expireRuns(aRun().expiresAt - 1)).toEqual([]);
    const expired = await get().expireRuns(aRun().expiresAt);
    expect(expired.map((run) => [run.id, run.state, run.endedAt])).toEqual([[RUN_A, 'expired', aRun().expiresAt]]);
    expect(await get().expireRuns(aRun().expiresAt)).toEqual([]);
    const entries = get()
      .listTimeline({ run: RUN_A })
      .filter(({ kind }) => kind === 'expired');
    expect(entries).toEqual([expect.objectContaining({ happenedAt: aRun().expiresAt, actor: 'lockstep' })]);
    expect(get().findCard(`card-of-${RUN_A}`)?.revision).toBe(2);
    expect(get().findCard(`card-of-${RUN_B}`)?.revision).toBe(1);
  });

  test('does not expire an approved run', async () => {
    await get().draftRun(aDraft());
    await click('console:bob');
    expect(await get().expireRuns(aRun().expiresAt + 1)).toEqual([]);
  });

  test('does not consume a token that belongs to another run', async () => {
    await get().draftRun(aDraft());
    await get().draftRun(aDraft(aRun({ id: RUN_B, cluster: OTHER })));
    const record = anApproval('console:bob');
    await get().decide({ run: RUN_B, record, required: 1, entries: [], tokenHash: TOKEN });
    expect(get().findAction(TOKEN)?.consumedAt).toBeNull();
    expect(get().findAction('nobody')).toBeNull();
  });
}
