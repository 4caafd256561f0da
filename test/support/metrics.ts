/** A registry that has seen one of everything, and what it says then. */
import { createRegistry, type ScrapeData } from '../../src/adapters/metrics/registry.ts';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import type { ProbeMetrics } from '../../src/ports/metrics.ts';

/** ms UTC. */
export const LOOKED_AT = 1_700_000_000_000;

export function aLook(changes: Partial<ProbeMetrics> = {}): ProbeMetrics {
  return {
    cluster: requireClusterName('prod'),
    startedAt: LOOKED_AT - 1500,
    endedAt: LOOKED_AT,
    isComplete: true,
    isInStep: false,
    members: [
      { member: requireMemberName('m1'), state: 'serving' },
      { member: requireMemberName('m2'), state: 'waiting' },
    ],
    findings: [{ kind: 'stale-counter', severity: 'critical' }],
    ...changes,
  };
}

export const FIGURES: ScrapeData = {
  clusters: [{ name: 'prod', members: ['m1', 'm2'], watchEveryMs: 60_000 }],
  runs: [
    { strategy: 'patch-in-place', state: 'succeeded', count: 3 },
    { strategy: 'rollback', state: 'awaiting-approval', count: 1 },
    { strategy: 'align-revision', state: 'paused', count: 1 },
  ],
  cards: [{ platform: 'slack', waiting: 2, oldestMs: 90_000 }],
  chats: [{ platform: 'slack', isUp: true }],
};

export async function fullReading(): Promise<string> {
  const registry = createRegistry('1.2.3');
  registry.recordProbe(aLook());
  registry.recordStep({ kind: 'back-up', state: 'done', tookMs: 2000 });
  return registry.read(FIGURES);
}

/** Name → type, as the text declares them. */
export function typesIn(text: string): ReadonlyMap<string, string> {
  return new Map([...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name = '', type = '']) => [name, type]));
}

/** The samples that begin like that, without what stands before their labels. */
export function samplesOf(text: string, name: string): readonly string[] {
  return text
    .split('\n')
    .flatMap((line) => (new RegExp(`^${name}[{ ]`).test(line) ? [line.slice(name.length).trim()] : []));
}
