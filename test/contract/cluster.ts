/**
 * Contract of a cluster that Lockstep is tried on: the same scenario gives the same findings, the same plan and the same end,
 * whether its members are simulated or real. Owns what is expected per scenario; a caller brings a cluster into the scenario.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { loadConfig } from '../../src/config/load.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster.ts';
import type { JsonOutput } from '../../src/domain/json-output.ts';
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import { listRefusalCodes } from '../../src/domain/planner/answer.ts';
import { isProbeIncomplete, isRefusalInconclusive } from '../../src/domain/planner/inconclusive.ts';
import { planRecovery } from '../../src/domain/planner/index.ts';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { createLockstep } from '../../src/bootstrap.ts';
import type { ChatPort } from '../../src/ports/chat.ts';
import { createProber } from '../../src/probe/probe.ts';
import type { Prober } from '../../src/probe/probe.ts';
import { SILENT } from '../support/silent-log.ts';
import { EXPECTED, OFFERS, REPAIRS } from './cluster-expected.ts';
import type { Expected, Repair } from './cluster-expected.ts';
import { offersOf } from './offers.ts';

interface ContractCluster {
  /** A clusters.yaml with one cluster of m1, m2 and m3; console:alice may operate, console:bob may approve. */
  readonly config: string;
  dispose(): Promise<void>;
}

export type MakeCluster = (scenario: string) => Promise<ContractCluster>;

const MAX_PROBES = 4;

/** Reads only. `scenarios`: those to look at; all when left out. */
export function testLooks(name: string, make: MakeCluster, scenarios: readonly string[] = Object.keys(EXPECTED)): void {
  describe(`${name}: the cluster contract`, () => {
    const parts = { clock: createClock(), timers: createTimers(), log: SILENT };
    const transport = createSshTransport(parts);
    const ids = createIds();
    const prober = createProber({ ...parts, transport, ids, releases: releaseTable, patterns: logPatterns });
    afterAll(() => transport.close());

    test.each(scenarios)('%s is seen and planned for what it is', async (scenario) => {
      const expected = EXPECTED[scenario];
      if (expected === undefined) throw new Error(`nothing is expected of ${scenario}`);
      await using(make, scenario, async ({ config }) => {
        expect(await probeAndPlan(prober, requireCluster(config))).toEqual(expected);
      });
    });

    test.each(Object.entries(OFFERS).filter(([scenario]) => scenarios.includes(scenario)))(
      '%s: each member says what its channel offers',
      async (scenario, offer) => {
        await using(make, scenario, async ({ config }) => {
          const cluster = requireCluster(config);
          expect(await offersOf(cluster)).toEqual(cluster.members.map(() => offer));
        });
      },
    );
  });
}

export function testRepairs(name: string, make: MakeCluster, repairs = REPAIRS): void {
  describe(`${name}: the cluster contract`, () => {
    test.each(repairs)('$scenario is brought back in step by $strategy', async (repair) => {
      await using(make, repair.scenario, async ({ config }) => {
        const { strategy, end, after } = await repairCluster(config, repair);
        expect({ strategy, end, after }).toEqual({
          strategy: repair.strategy,
          end: 'succeeded',
          after: repair.after ?? ['in-step'],
        });
      });
    });
  });
}

async function using(
  make: MakeCluster,
  scenario: string,
  act: (cluster: ContractCluster) => Promise<void>,
): Promise<void> {
  const cluster = await make(scenario);
  try {
    await act(cluster);
  } finally {
    await cluster.dispose();
  }
}

export function requireCluster(config: string): ClusterConfig {
  const loaded = loadConfig({ cwd: tmpdir(), env: {}, clustersPath: config, clusters: 'required' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  const [cluster] = loaded.value.clusters;
  if (cluster === undefined) throw new Error(`no cluster in ${config}`);
  return cluster;
}

/** Probes again only where the commands do: what is expected plays no part in it. */
async function probeAndPlan(prober: Prober, cluster: ClusterConfig): Promise<Expected> {
  for (let attempt = 1; ; attempt += 1) {
    const observation = await prober.probe(cluster);
    const diagnosis = diagnose(observation, releaseTable);
    const planned = planRecovery(
      {
        cluster,
        observation,
        diagnosis,
        releases: releaseTable,
        strategy: null,
        instances: 'keep',
        confirmStop: null,
        run: null,
      },
      STEP_TYPES,
    );
    const seen: Expected = {
      findings: diagnosis.findings.map(({ kind, members }) => [kind, ...members]),
      plan:
        planned.kind === 'refusal'
          ? planned.reasons.map(({ code }) => code)
          : { strategy: planned.plan.strategy, stages: planned.plan.stages.map(({ steps }) => stageText(steps)) },
    };
    const result = { observation, diagnosis };
    const isInconclusive =
      isProbeIncomplete(result) ||
      (planned.kind === 'refusal' && isRefusalInconclusive(listRefusalCodes(planned), result));
    if (attempt === MAX_PROBES || !isInconclusive) return seen;
  }
}

function stageText(steps: readonly { readonly id: string; readonly member: string }[]): string {
  return [steps[0]?.id ?? '', ...steps.map(({ member }) => member)].join(' ');
}

interface Repaired {
  readonly strategy: string | null;
  readonly end: string | null;
  /** Kinds of the findings afterwards. */
  readonly after: readonly string[];
}

/** As people do it: alice asks, bob approves, alice looks again. */
export async function repairCluster(config: string, repair: Repair): Promise<Repaired> {
  const cluster = requireCluster(config);
  const dataDir = mkdtempSync(join(tmpdir(), 'lockstep-contract-'));
  const said: JsonOutput[] = [];
  const lockstep = await createLockstep({
    clusters: [cluster],
    dataDir,
    agentSocket: null,
    log: SILENT,
    codeVersion: 'contract',
    command: 'contract',
    chats: [recordingChat(said)],
    minEditMs: 0,
    helpNotes: [],
    localChecks: async () => [],
  });
  if (!lockstep.ok) throw new Error(lockstep.error.text);
  const running = lockstep.value;
  const say = async (name: string, text: string): Promise<void> => {
    await running.handle({
      deliveryId: running.deps.ids.messageId(),
      person: { platform: 'console', id: name, displayName: name, groups: [], osUser: 'tester' },
      address: { platform: 'console', channel: 'contract', user: null, thread: null },
      body: { kind: 'line', text },
      detached: new AbortController().signal,
    });
    await running.runsIdle();
    await running.outboxIdle();
  };
  try {
    await say('alice', `recover ${cluster.name} ${repair.line} --reason contract`);
    await say(...(repair.approval ?? (['bob', 'approve'] as const)));
    const run = lastOf(said, 'run');
    await say('alice', `status ${cluster.name}`);
    const after = lastOf(said, 'status')?.findings.map(({ kind }) => kind) ?? [];
    return { strategy: lastOf(said, 'plan')?.strategy ?? null, end: run?.state ?? null, after };
  } finally {
    await running.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}

function lastOf<Kind extends JsonOutput['kind']>(
  said: readonly JsonOutput[],
  kind: Kind,
): Extract<JsonOutput, { kind: Kind }> | undefined {
  return said.findLast((data): data is Extract<JsonOutput, { kind: Kind }> => data.kind === kind);
}

function recordingChat(said: JsonOutput[]): ChatPort {
  let count = 0;
  return {
    platform: 'console',
    async post(_address, { data }) {
      count += 1;
      if (data !== null) said.push(data);
      return { kind: 'delivered', externalId: `c${count}` };
    },
    async edit(_address, externalId, { data }) {
      if (data !== null) said.push(data);
      return { kind: 'delivered', externalId };
    },
  };
}
