/** A run and its markers: taken before anything else, renewed, given back at every end; somebody else's are never touched. */
import { describe, expect, test } from 'vitest';
import { computePlanDigest } from '../../src/domain/plan/digest.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { createRun } from '../../src/domain/run/new-run.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { aRig, aRigWithOneFile, type Rig } from '../support/engine.ts';
import { createMemoryStore } from '../support/memory-store.ts';
import { RUN } from '../support/planning.ts';
import { whyOf } from '../support/why.ts';

const HOUR_MS = 3_600_000;
const THEIRS = 'there r999999';

function holdElsewhere({ markers, time }: Rig, member: string, forMs: number): void {
  markers.held.set(member, { owner: THEIRS, until: time.clock.nowMs() + forMs });
}

const heldBy = ({ markers }: Rig): readonly string[] =>
  [...markers.held].map(([name, { owner }]) => `${name} ${owner}`);

describe('the markers of a run', () => {
  test('are there before its first step, and gone when it succeeded', async () => {
    const rig = await aRig();
    const during: string[][] = [];
    rig.world.onExec = () => void during.push([...heldBy(rig)]);
    expect((await rig.runner.start(RUN)).state).toBe('succeeded');
    expect(during.length).toBeGreaterThan(0);
    for (const seen of during) expect(seen).toEqual([`m1 here ${RUN}`, `m2 here ${RUN}`, `m3 here ${RUN}`]);
    expect(heldBy(rig)).toEqual([]);
  });

  test('on one member another’s: nothing is sent, the refusal names it, and ours are gone everywhere', async () => {
    const rig = await aRig();
    holdElsewhere(rig, 'm3', HOUR_MS);
    const run = await rig.runner.start(RUN);
    expect(run).toMatchObject({ state: 'stale' });
    expect(whyOf(run)).toContain('m3 is held by there r999999');
    expect(whyOf(run)).toContain('Nothing was changed');
    expect(rig.world.sent).toEqual([]);
    expect(heldBy(rig)).toEqual([`m3 ${THEIRS}`]);
  });

  test('another’s whose deadline has passed is no obstacle', async () => {
    const rig = await aRig();
    holdElsewhere(rig, 'm1', -1);
    expect((await rig.runner.start(RUN)).state).toBe('succeeded');
  });

  test('a member that does not answer keeps the run from starting, and nothing is left', async () => {
    const rig = await aRig();
    rig.markers.silent.add('m2');
    const run = await rig.runner.start(RUN);
    expect(run.state).toBe('stale');
    expect(whyOf(run)).toContain('m2 did not answer');
    expect(heldBy(rig)).toEqual([]);
  });

  test('stay on a pause until their deadline, which the card names; if another takes them, a resume is refused', async () => {
    const rig = await aRig();
    rig.world.mishap('write-patch', 'm1', { kind: 'exit', code: 5 });
    const paused = await rig.runner.start(RUN);
    expect(paused.explanation).toContainEqual({ code: 'others-kept-out', until: rig.markers.held.get('m1').until });
    expect(heldBy(rig)).toHaveLength(3);
    for (const name of ['m1', 'm2', 'm3']) holdElsewhere(rig, name, HOUR_MS);
    const sent = rig.world.sent.length;
    const run = await rig.restart().resume({ run: RUN, verdict: 'done', step: null, member: null, by: 'alice' });
    expect(run.state).toBe('paused');
    expect(run.steps).toEqual(paused.steps);
    expect(whyOf(run)).toContain(`m1 is held by ${THEIRS}`);
    expect(rig.world.sent.slice(sent)).toEqual([]);
    expect(heldBy(rig)).toEqual([`m1 ${THEIRS}`, `m2 ${THEIRS}`, `m3 ${THEIRS}`]);
  });

  test('are given back by an abort of a run that is under way', async () => {
    const rig = await aRig();
    rig.world.onExec = async (sent) => {
      if (sent !== 'write-patch@m1') return;
      expect(heldBy(rig)).toHaveLength(3);
      await rig.store.requestAbort({ run: RUN, by: 'console:bob', at: rig.time.clock.nowMs(), entries: [] });
    };
    expect((await rig.runner.start(RUN)).state).toBe('aborted');
    expect(heldBy(rig)).toEqual([]);
  });

  test('of an earlier run of this installation that ended give way; those of one that did not, do not', async () => {
    const rig = await aRig();
    rig.markers.held.set('m2', { owner: 'here r000007', until: rig.time.clock.nowMs() + HOUR_MS });
    expect((await rig.runner.start(RUN)).state).toBe('stale');
    const other = await aRig();
    const ended = { ...(await other.run()), id: requireRunId('r000007'), state: 'aborted', steps: [] } as const;
    await other.store.draftRun({ run: ended, actions: [], cards: [], entries: [] });
    other.markers.held.set('m2', { owner: 'here r000007', until: other.time.clock.nowMs() + HOUR_MS });
    expect((await other.runner.start(RUN)).state).toBe('succeeded');
  });

  test('are given back when a person ends a paused run', async () => {
    const rig = await aRig({ prepare: (world) => world.mishap('back-up', 'm2', { kind: 'timed-out', effect: false }) });
    rig.world.blindLook = 'unknown';
    await rig.runner.start(RUN);
    const at = rig.time.clock.nowMs();
    await rig.store.changeState({ run: RUN, from: ['paused'], to: 'aborted', at, explanation: null, entries: [] });
    await rig.runner.release(RUN);
    expect(heldBy(rig)).toEqual([]);
  });

  test('of a run that is under way are not given back by that', async () => {
    const rig = await aRig();
    await rig.startAndDieAt('after-intent');
    await rig.restart().release(RUN);
    expect(heldBy(rig)).toHaveLength(3);
  });

  test.each([
    'after-marker',
    'before-running',
    'after-intent',
    'after-outcome',
    'before-verify',
    'before-end',
  ] as const)('after a crash at %s they are ours, and gone at the end', async (place) => {
    const rig = await aRig();
    await rig.startAndDieAt(place);
    expect(heldBy(rig)).toEqual([`m1 here ${RUN}`, `m2 here ${RUN}`, `m3 here ${RUN}`]);
    await rig.restart().reconcile();
    expect((await rig.run()).state).toBe('succeeded');
    expect(heldBy(rig)).toEqual([]);
  });

  test('taken over while Lockstep was down pause the run instead of sharing the cluster', async () => {
    const rig = await aRig();
    await rig.startAndDieAt('after-intent', 4);
    for (const name of ['m1', 'm2', 'm3']) holdElsewhere(rig, name, HOUR_MS);
    const sent = rig.world.sent.length;
    await rig.restart().reconcile();
    const run = await rig.run();
    expect(run.state).toBe('paused');
    expect(whyOf(run)).toContain(THEIRS);
    expect(rig.world.sent.slice(sent).filter((text) => !text.includes('remove-patch'))).toEqual([]);
  });
});

describe('a cluster that another installation takes over while its run is under way', () => {
  const NEXT = requireRunId('r000new');

  /** The same plan, approved there to take over from the run that is under way here. */
  async function takeOver(rig: Rig): Promise<Run> {
    const {
      plan,
      compiled,
      digest: _old,
      ...old
    } = JSON.parse(JSON.stringify(await rig.run()).replaceAll(RUN, NEXT)) as Run;
    const holder = { installation: 'here', run: RUN, by: 'alice', since: null, until: 0, members: [] };
    const taking = { ...plan, takesOver: [{ ...holder, planned: null, healingS: null, traces: [] }] };
    const store = createMemoryStore();
    const steps = createRun({ ...old, plan, compiled, expiresMs: 1 }).steps;
    const run = {
      ...old,
      steps,
      plan: taking,
      compiled,
      digest: computePlanDigest(taking, compiled),
      state: 'approved',
    } as const;
    await store.draftRun({ run, actions: [], cards: [], entries: [] });
    return rig.restart({ store, leaseClient: rig.markers.of('there') }).start(NEXT);
  }

  test.each([
    ['before its patch is written', 'before-intent', 4],
    ['while its end is verified', 'before-verify', 1],
  ] as const)('%s: the new run outranks it, and the old one stops as soon as it is back', async (_when, place, nth) => {
    const rig = await aRigWithOneFile();
    let left = nth;
    let next: Run | null = null;
    let sent: readonly string[] = [];
    rig.failpoints.arm(place, async () => {
      left -= 1;
      if (left !== 0) return;
      rig.failpoints.arm(place, () => undefined);
      if (place === 'before-verify') {
        for (const name of ['m1', 'm2', 'm3']) rig.markers.held.set(name, { owner: THEIRS, until: Infinity });
      } else next = await takeOver(rig);
      sent = [...rig.world.sent];
    });
    const old = await rig.runner.start(RUN);
    expect(old.state, whyOf(old)).toBe('paused');
    if (next !== null) expect((next as Run).state, whyOf(next as Run)).toBe('succeeded');
    const late = rig.world.sent.slice(sent.length).filter((text) => !/^look|^remove-patch/.test(text));
    expect(late).toEqual([]);
  });
});

describe('a process that stood still until its markers had run out', () => {
  async function standStill(rig: Rig, place: 'before-intent' | 'before-look', theirs: boolean): Promise<void> {
    let isDue = true;
    rig.failpoints.arm(place, () => {
      if (!isDue) return;
      isDue = false;
      rig.time.advance(HOUR_MS);
      if (theirs) for (const name of ['m1', 'm2', 'm3']) holdElsewhere(rig, name, HOUR_MS);
    });
  }

  test.each([true, false])(
    'sends no step and does not take them again (another installation came: %s)',
    async (theirs) => {
      const rig = await aRig();
      await standStill(rig, 'before-intent', theirs);
      const run = await rig.runner.start(RUN);
      expect([run.state, run.explanation[0].code]).toEqual(['stale', 'lease-expired']);
      expect(rig.world.sent).toEqual([]);
      expect(heldBy(rig)).toEqual(theirs ? [`m1 ${THEIRS}`, `m2 ${THEIRS}`, `m3 ${THEIRS}`] : []);
    },
  );

  test('does not send again what was lost, although a look says that it did not happen', async () => {
    const rig = await aRig();
    rig.world.mishap('write-patch', 'm1', { kind: 'lost', effect: false });
    await standStill(rig, 'before-look', true);
    const run = await rig.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(rig.world.sent.filter((text) => text === 'write-patch@m1')).toHaveLength(1);
  });
});
