import { beforeEach, describe, expect, test } from 'vitest';
import { createRegistry } from '../../../src/adapters/metrics/registry.ts';
import { aLook, FIGURES, fullReading, LOOKED_AT, samplesOf, typesIn } from '../../support/metrics.ts';

describe('what is read', () => {
  let text = '';
  beforeEach(async () => {
    text = await fullReading();
  });

  test('each name begins with lockstep_, and counts and times have their unit in it', () => {
    const types = [...typesIn(text)];
    expect(types.length).toBeGreaterThan(30);
    expect(types.filter(([name]) => !name.startsWith('lockstep_'))).toEqual([]);
    expect(types.filter(([name, type]) => type === 'counter' && !name.endsWith('_total'))).toEqual([]);
    expect(types.filter(([name, type]) => type === 'histogram' && !name.endsWith('_seconds'))).toEqual([]);
    expect(types.filter(([name]) => /_(?:ms|minutes|kilobytes)(?:_|$)/.test(name))).toEqual([]);
  });

  test('a member is in one of all states', () => {
    const states = samplesOf(text, 'lockstep_member_state').filter((line) => line.includes('member="m2"'));
    expect(states).toHaveLength(7);
    expect(states.filter((line) => line.endsWith(' 1'))).toEqual(['{cluster="prod",member="m2",state="waiting"} 1']);
  });

  test('runs are counted by strategy and outcome, also those that never were', () => {
    const ended = samplesOf(text, 'lockstep_runs_ended_total');
    expect(ended).toContain('{strategy="patch-in-place",outcome="succeeded"} 3');
    expect(ended).toContain('{strategy="patch-in-place",outcome="failed"} 0');
    expect(samplesOf(text, 'lockstep_approvals_pending')).toEqual(['1']);
    expect(samplesOf(text, 'lockstep_runs_open')).toContain('{strategy="align-revision",state="paused"} 1');
  });

  test('times are in seconds', () => {
    expect(samplesOf(text, 'lockstep_last_look_timestamp_seconds')).toEqual([`{cluster="prod"} ${LOOKED_AT / 1000}`]);
    expect(samplesOf(text, 'lockstep_last_look_duration_seconds')).toEqual(['{cluster="prod"} 1.5']);
    expect(samplesOf(text, 'lockstep_step_duration_seconds_sum')).toEqual(['{step="back-up",state="done"} 2']);
    expect(samplesOf(text, 'lockstep_oldest_waiting_card_seconds')).toEqual(['{platform="slack"} 90']);
  });
});

describe('over time', () => {
  const registry = () => createRegistry('1.2.3');

  test('a finding that is gone and a member that is no longer configured have no sample', async () => {
    const metrics = registry();
    metrics.recordProbe(aLook());
    await metrics.read(FIGURES);
    metrics.recordProbe(aLook({ endedAt: LOOKED_AT + 60_000, findings: [], isInStep: true }));
    const [cluster] = FIGURES.clusters;
    const text = await metrics.read({ ...FIGURES, clusters: [{ ...cluster, members: ['m1'] }] });
    expect(samplesOf(text, 'lockstep_findings')).toEqual([]);
    expect(samplesOf(text, 'lockstep_cluster_in_step')).toEqual(['{cluster="prod"} 1']);
    expect(text).not.toContain('member="m2"');
    expect(await metrics.read({ ...FIGURES, clusters: [] })).not.toContain('cluster="prod"');
  });

  test('one look that answers several is counted once, and the last whole one is remembered', async () => {
    const metrics = registry();
    for (const look of [aLook(), aLook(), aLook({ endedAt: LOOKED_AT + 1000, isComplete: false })])
      metrics.recordProbe(look);
    const text = await metrics.read(FIGURES);
    expect(samplesOf(text, 'lockstep_look_duration_seconds_count')).toEqual(['2']);
    expect(samplesOf(text, 'lockstep_last_complete_look_timestamp_seconds')).toEqual([
      `{cluster="prod"} ${LOOKED_AT / 1000}`,
    ]);
  });

  test('totals are those of the store, however often they are read', async () => {
    const metrics = registry();
    await metrics.read(FIGURES);
    expect(samplesOf(await metrics.read(FIGURES), 'lockstep_runs_ended_total')).toContain(
      '{strategy="patch-in-place",outcome="succeeded"} 3',
    );
  });
});
