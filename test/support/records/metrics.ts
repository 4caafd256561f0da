/** Sample data for every metric, and helpers that parse the Prometheus text output. */
import { createRegistry, type ScrapeData } from '../../../src/adapters/metrics/registry.ts';
import { requireClusterName, requireMemberName } from '../../../src/domain/common/ids.ts';
import type { ProbeMetrics } from '../../../src/ports/metrics.ts';

/** When the sample probe ended, in epoch milliseconds. */
export const PROBED_AT = 1_700_000_000_000;

export function aProbeSample(overrides: Partial<ProbeMetrics> = {}): ProbeMetrics {
  return {
    cluster: requireClusterName('prod'),
    startedAt: PROBED_AT - 1500,
    endedAt: PROBED_AT,
    isComplete: true,
    isHealthy: false,
    members: [
      { member: requireMemberName('m1'), state: 'serving' },
      { member: requireMemberName('m2'), state: 'waiting' },
    ],
    findings: [
      { kind: 'stale-counter', severity: 'critical' },
      { kind: 'disk-low', severity: 'warning' },
    ],
    hosts: [
      {
        member: requireMemberName('m1'),
        pending: {
          kind: 'known',
          counts: {
            host: { total: 22, security: 5 },
            cluster: { total: 2, security: 1 },
            held: { total: 0, security: 0 },
          },
          securityUpdates: [
            { name: 'ceph-common', isSecurity: true, obstacle: 'cluster' },
            { name: 'sudo', isSecurity: true, obstacle: null },
          ],
          listsDate: PROBED_AT,
        },
        securitySince: PROBED_AT - 60_000,
        isRebootDue: true,
        rebootDueSince: PROBED_AT - 120_000,
        outdatedServices: ['ssh'],
      },
      {
        member: requireMemberName('m2'),
        pending: { kind: 'unknown', reason: 'no-lists' },
        securitySince: null,
        isRebootDue: false,
        rebootDueSince: null,
        outdatedServices: [],
      },
    ],
    ...overrides,
  };
}

export const SAMPLE_METRICS: ScrapeData = {
  clusters: [{ name: 'prod', members: ['m1', 'm2'], watchEveryMs: 60_000, updatesCoveredUntil: 1_700_000_000_000 }],
  runs: [
    { strategy: 'patch-in-place', state: 'succeeded', count: 3 },
    { strategy: 'rollback', state: 'awaiting-approval', count: 1 },
    { strategy: 'align-revision', state: 'paused', count: 1 },
  ],
  cards: [{ platform: 'slack', waiting: 2, oldestMs: 90_000 }],
  chats: [{ platform: 'slack', isUp: true }],
};

export async function renderSampleMetrics(): Promise<string> {
  const registry = createRegistry('1.2.3');
  registry.recordProbe(aProbeSample());
  registry.recordAlerts({ cluster: requireClusterName('prod'), alerts: aProbeSample().findings, isSilenced: false });
  registry.recordStep({ kind: 'back-up', state: 'done', tookMs: 2000 });
  return registry.read(SAMPLE_METRICS);
}

/** Maps each metric name to the type declared in its `# TYPE` line. */
export function parseMetricTypes(text: string): ReadonlyMap<string, string> {
  return new Map([...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name = '', type = '']) => [name, type]));
}

/** Returns the samples of a metric, each without the metric name. */
export function listMetricSamples(text: string, name: string): readonly string[] {
  return text
    .split('\n')
    .flatMap((line) => (new RegExp(`^${name}[{ ]`).test(line) ? [line.slice(name.length).trim()] : []));
}
