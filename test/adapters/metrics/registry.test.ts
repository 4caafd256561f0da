import { beforeEach, describe, expect, test } from 'vitest';
import { createRegistry } from '../../../src/adapters/metrics/registry.ts';
import {
  aProbeSample,
  SAMPLE_METRICS,
  renderSampleMetrics,
  PROBED_AT,
  listMetricSamples,
  parseMetricTypes,
} from '../../support/records/metrics.ts';

describe('a metrics scrape', () => {
  let text = '';
  beforeEach(async () => {
    text = await renderSampleMetrics();
  });

  test('prefixes every name with lockstep_ and uses the standard suffixes for counters and durations', () => {
    const types = [...parseMetricTypes(text)];
    expect(types.length).toBeGreaterThan(30);
    expect(types.filter(([name]) => !name.startsWith('lockstep_'))).toEqual([]);
    expect(types.filter(([name, type]) => type === 'counter' && !name.endsWith('_total'))).toEqual([]);
    expect(types.filter(([name, type]) => type === 'histogram' && !name.endsWith('_seconds'))).toEqual([]);
    expect(types.filter(([name]) => /_(?:ms|minutes|kilobytes)(?:_|$)/.test(name))).toEqual([]);
  });

  test('exports every state for a member and sets exactly one of them to 1', () => {
    const states = listMetricSamples(text, 'lockstep_member_state').filter((line) => line.includes('member="m2"'));
    expect(states).toHaveLength(7);
    expect(states.filter((line) => line.endsWith(' 1'))).toEqual(['{cluster="prod",member="m2",state="waiting"} 1']);
  });

  test('counts runs by strategy and outcome, including combinations with a count of zero', () => {
    const ended = listMetricSamples(text, 'lockstep_runs_ended_total');
    expect(ended).toContain('{strategy="patch-in-place",outcome="succeeded"} 3');
    expect(ended).toContain('{strategy="patch-in-place",outcome="failed"} 0');
    expect(listMetricSamples(text, 'lockstep_approvals_pending')).toEqual(['1']);
    expect(listMetricSamples(text, 'lockstep_runs_open')).toContain('{strategy="align-revision",state="paused"} 1');
  });

  test('counts the pending updates of a host, and has no count for a host whose updates are unknown', () => {
    const m1 = 'cluster="prod",member="m1"';
    expect(listMetricSamples(text, 'lockstep_pending_updates')).toEqual([
      `{${m1},scope="host"} 22`,
      `{${m1},scope="cluster"} 2`,
      `{${m1},scope="held"} 0`,
    ]);
    expect(listMetricSamples(text, 'lockstep_pending_security_updates')).toContain(`{${m1},scope="host"} 5`);
    expect(listMetricSamples(text, 'lockstep_left_out_security_update')).toEqual([
      `{${m1},package="ceph-common",obstacle="cluster"} 1`,
    ]);
    expect(listMetricSamples(text, 'lockstep_pending_updates_unknown')).toEqual([
      '{cluster="prod",member="m2",reason="no-lists"} 1',
    ]);
    expect(listMetricSamples(text, 'lockstep_security_updates_since_timestamp_seconds')).toEqual([
      `{${m1}} ${PROBED_AT / 1000 - 60}`,
    ]);
    expect(listMetricSamples(text, 'lockstep_reboot_due_since_timestamp_seconds')).toEqual([
      `{${m1}} ${PROBED_AT / 1000 - 120}`,
    ]);
  });

  test('reports timestamps and durations in seconds', () => {
    expect(listMetricSamples(text, 'lockstep_last_probe_timestamp_seconds')).toEqual([
      `{cluster="prod"} ${PROBED_AT / 1000}`,
    ]);
    expect(listMetricSamples(text, 'lockstep_last_probe_duration_seconds')).toEqual(['{cluster="prod"} 1.5']);
    expect(listMetricSamples(text, 'lockstep_step_duration_seconds_sum')).toEqual(['{step="back-up",state="done"} 2']);
    expect(listMetricSamples(text, 'lockstep_oldest_waiting_card_seconds')).toEqual(['{platform="slack"} 90']);
  });
});

describe('metrics across several scrapes', () => {
  const registry = () => createRegistry('1.2.3');

  test('drops the samples of resolved findings and of members that are no longer configured', async () => {
    const metrics = registry();
    metrics.recordProbe(aProbeSample());
    await metrics.read(SAMPLE_METRICS);
    metrics.recordProbe(aProbeSample({ endedAt: PROBED_AT + 60_000, findings: [], isHealthy: true }));
    const [cluster] = SAMPLE_METRICS.clusters;
    const text = await metrics.read({ ...SAMPLE_METRICS, clusters: [{ ...cluster, members: ['m1'] }] });
    expect(listMetricSamples(text, 'lockstep_findings')).toEqual([]);
    expect(listMetricSamples(text, 'lockstep_cluster_in_step')).toEqual(['{cluster="prod"} 1']);
    expect(text).not.toContain('member="m2"');
    expect(await metrics.read({ ...SAMPLE_METRICS, clusters: [] })).not.toContain('cluster="prod"');
  });

  test('counts a shared probe once and keeps the timestamp of the last complete probe', async () => {
    const metrics = registry();
    for (const probe of [
      aProbeSample(),
      aProbeSample(),
      aProbeSample({ endedAt: PROBED_AT + 1000, isComplete: false }),
    ])
      metrics.recordProbe(probe);
    const text = await metrics.read(SAMPLE_METRICS);
    expect(listMetricSamples(text, 'lockstep_probe_duration_seconds_count')).toEqual(['2']);
    expect(listMetricSamples(text, 'lockstep_last_complete_probe_timestamp_seconds')).toEqual([
      `{cluster="prod"} ${PROBED_AT / 1000}`,
    ]);
  });

  test('takes totals from the database, so repeated scrapes do not increase them', async () => {
    const metrics = registry();
    await metrics.read(SAMPLE_METRICS);
    expect(listMetricSamples(await metrics.read(SAMPLE_METRICS), 'lockstep_runs_ended_total')).toContain(
      '{strategy="patch-in-place",outcome="succeeded"} 3',
    );
  });
});
