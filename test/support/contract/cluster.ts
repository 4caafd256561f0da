/**
 * The contract for test clusters: a scenario must produce the same findings, plan and outcome whether the members are
 * simulated or real. The contract defines the expected results, and the caller puts a cluster into the scenario.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { createLockstep } from '../../../src/bootstrap.ts';
import { loadConfig } from '../../../src/config/load.ts';
import type { JsonOutput } from '../../../src/json/data.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { isProbeIncomplete, isRefusalInconclusive } from '../../../src/planner/inconclusive.ts';
import { planRecovery } from '../../../src/planner/index.ts';
import { listRefusalCodes } from '../../../src/planner/planner-result.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import type { ChatPort } from '../../../src/ports/chat.ts';
import { createProber, type Prober } from '../../../src/probe/prober.ts';
import { SILENT_LOG } from '../system/silent-log.ts';
import { fetchMemberUpdates } from './available-updates.ts';
import { EXPECTED, EXPECTED_UPDATES, REPAIRS, type Expected, type Repair } from './cluster-expected.ts';

interface ContractCluster {
  /**
   * The path of a clusters.yaml that defines one cluster with the members m1, m2 and m3, console:alice as an operator
   * and console:bob as an approver.
   */
  readonly config: string;
  dispose(): Promise<void>;
}

export type MakeCluster = (scenario: string) => Promise<ContractCluster>;

const MAX_PROBES = 4;

/** Registers the read-only contract tests, which probe and plan. `scenarios` defaults to all scenarios. */
export function testDiagnosisContract(
  name: string,
  makeCluster: MakeCluster,
  scenarios: readonly string[] = Object.keys(EXPECTED),
): void {
  describe(`${name}: cluster contract for diagnosis`, () => {
    const deps = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
    const transport = createSshTransport(deps);
    const ids = createIds();
    const prober = createProber({ ...deps, transport, ids, releases: releaseTable, patterns: logPatterns });
    afterAll(() => transport.close());

    test.each(scenarios)('produces the expected findings and plan for %s', async (scenario) => {
      const expected = EXPECTED[scenario];
      if (expected === undefined) throw new Error(`no expected result is defined for ${scenario}`);
      await withCluster(makeCluster, scenario, async ({ config }) => {
        expect(await probeAndPlan(prober, requireCluster(config))).toEqual(expected);
      });
    });

    test.each(Object.entries(EXPECTED_UPDATES).filter(([scenario]) => scenarios.includes(scenario)))(
      '%s: reports the available update on every member',
      async (scenario, update) => {
        await withCluster(makeCluster, scenario, async ({ config }) => {
          const cluster = requireCluster(config);
          expect(await fetchMemberUpdates(cluster)).toEqual(cluster.members.map(() => update));
        });
      },
    );
  });
}

export function testRecoveryContract(name: string, makeCluster: MakeCluster, repairs = REPAIRS): void {
  describe(`${name}: cluster contract for recovery`, () => {
    test.each(repairs)('recovers $scenario with $strategy', async (repair) => {
      await withCluster(makeCluster, repair.scenario, async ({ config }) => {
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

async function withCluster(
  makeCluster: MakeCluster,
  scenario: string,
  body: (cluster: ContractCluster) => Promise<void>,
): Promise<void> {
  const cluster = await makeCluster(scenario);
  try {
    await body(cluster);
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

/**
 * Probes the cluster and plans a recovery. Like the real commands, it repeats the probe only if the result is
 * inconclusive, regardless of what the test expects.
 */
async function probeAndPlan(prober: Prober, cluster: ClusterConfig): Promise<Expected> {
  for (let attempt = 1; ; attempt += 1) {
    const observation = await prober.probe(cluster);
    const diagnosis = diagnose(observation, releaseTable);
    const planned = planRecovery({
      cluster,
      observation,
      diagnosis,
      releases: releaseTable,
      strategy: null,
      instances: 'keep',
      confirmStop: null,
      run: null,
    });
    const actual: Expected = {
      findings: diagnosis.findings.map(({ kind, members }) => [kind, ...members]),
      plan:
        planned.kind === 'refusal'
          ? planned.reasons.map(({ code }) => code)
          : { strategy: planned.plan.strategy, stages: planned.plan.stages.map(({ steps }) => formatStage(steps)) },
    };
    const result = { observation, diagnosis };
    const isInconclusive =
      isProbeIncomplete(result) ||
      (planned.kind === 'refusal' && isRefusalInconclusive(listRefusalCodes(planned), result));
    if (attempt === MAX_PROBES || !isInconclusive) return actual;
  }
}

function formatStage(steps: readonly { readonly id: string; readonly member: string }[]): string {
  return [steps[0]?.id ?? '', ...steps.map(({ member }) => member)].join(' ');
}

interface RepairResult {
  readonly strategy: string | null;
  readonly end: string | null;
  /** The kinds of the findings after the recovery. */
  readonly after: readonly string[];
}

/**
 * Runs a recovery through the chat commands: alice requests it, the approver (bob by default) approves it, and alice
 * checks the status.
 */
export async function repairCluster(config: string, repair: Repair): Promise<RepairResult> {
  const cluster = requireCluster(config);
  const dataDir = mkdtempSync(join(tmpdir(), 'lockstep-contract-'));
  const messages: JsonOutput[] = [];
  const lockstep = await createLockstep({
    clusters: [cluster],
    dataDir,
    agentSocket: null,
    log: SILENT_LOG,
    codeVersion: 'contract',
    command: 'contract',
    chats: [createRecordingChat(messages)],
    minEditMs: 0,
    helpNotes: [],
    localChecks: async () => [],
  });
  if (!lockstep.ok) throw new Error(lockstep.error.text);
  const running = lockstep.value;
  const sendCommand = async (name: string, text: string): Promise<void> => {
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
    await sendCommand('alice', `recover ${cluster.name} ${repair.line} --reason contract`);
    await sendCommand(...(repair.approval ?? (['bob', 'approve'] as const)));
    const run = findLastOfKind(messages, 'run');
    await sendCommand('alice', `status ${cluster.name}`);
    const after = findLastOfKind(messages, 'status')?.findings.map(({ kind }) => kind) ?? [];
    return { strategy: findLastOfKind(messages, 'plan')?.strategy ?? null, end: run?.state ?? null, after };
  } finally {
    await running.stop();
    rmSync(dataDir, { recursive: true, force: true });
  }
}

function findLastOfKind<Kind extends JsonOutput['kind']>(
  messages: readonly JsonOutput[],
  kind: Kind,
): Extract<JsonOutput, { kind: Kind }> | undefined {
  return messages.findLast((data): data is Extract<JsonOutput, { kind: Kind }> => data.kind === kind);
}

function createRecordingChat(messages: JsonOutput[]): ChatPort {
  let count = 0;
  return {
    platform: 'console',
    async post(_address, { data }) {
      count += 1;
      if (data !== null) messages.push(data);
      return { kind: 'delivered', externalId: `c${count}` };
    },
    async edit(_address, externalId, { data }) {
      if (data !== null) messages.push(data);
      return { kind: 'delivered', externalId };
    },
  };
}
