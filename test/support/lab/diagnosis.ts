/** What the console must say about each scenario of the lab. */
import { expect } from 'vitest';
import { requireCluster } from '../contract/cluster.ts';
import { EXPECTED, EXPECTED_UPDATES } from '../contract/cluster-expected.ts';
import { fetchMemberUpdates } from '../contract/available-updates.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import type { ScenarioName } from '../../tools/lab/scenarios.ts';
import { waitForHeartbeats } from '../../tools/lab/state.ts';
import { readImpact, readWorkloadPids, newDirectory, listLockstepFiles } from './cluster.ts';
import {
  type ConsoleResult,
  listData,
  type DataOf,
  formatConsoleResult,
  requireLastData,
  runConsole,
} from './console.ts';
import { MEMBERS } from './expected.ts';

function runCommands(lab: Lab, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
}

/**
 * A crash-looping member can be the database leader for a few seconds without sending heartbeats. Heartbeat age is
 * therefore only predictable when all reachable members are online.
 */
function allOnline(name: ScenarioName): boolean {
  return MEMBERS[name].every(({ reachable, daemon }) => !reachable || daemon === 'serving');
}

function summarizeFindings(name: ScenarioName, findings: DataOf<'status'>['findings']): readonly (readonly string[])[] {
  return findings
    .filter(({ kind }) => allOnline(name) || kind !== 'heartbeat-stale')
    .map(({ kind, members }) => [kind, ...members]);
}

function stages(plan: DataOf<'plan'>): readonly string[] {
  const ids = [...new Set(plan.steps.map(({ id }) => id))];
  return ids.map((id) => [id, ...plan.steps.filter((step) => step.id === id).map(({ member }) => member)].join(' '));
}

/** Additional checks for specific scenarios, beyond findings, members and plan. */
const EXTRA_CHECKS: Partial<Record<ScenarioName, (end: ConsoleResult, lab: Lab) => void | Promise<void>>> = {
  'downgraded-all': expectDowngradeExplained,
  'downgraded-minority-patched': expectLatentSkew,
  healthy: (_end, lab) => expectAvailableUpdates(lab, 'healthy'),
  'newer-in-channel': (_end, lab) => expectAvailableUpdates(lab, 'newer-in-channel'),
};

async function expectAvailableUpdates(lab: Lab, name: ScenarioName): Promise<void> {
  const { members } = requireCluster(lab.configPath);
  expect(await fetchMemberUpdates(requireCluster(lab.configPath))).toEqual(members.map(() => EXPECTED_UPDATES[name]));
}

/** Scenarios in which no recovery strategy applies, so that `recover` plans an operation. */
const OPERATIONS: Partial<Record<ScenarioName, object>> = {
  'quorum-lost': { strategy: 'restart', stages: ['1-start m2 m3', '2-await-ready m2 m3'] },
};

interface ExpectedRefusal {
  readonly code: string;
  readonly next: RegExp;
}

/**
 * Scenarios in which both patch strategies must be refused even if requested explicitly, with the expected reason and
 * next step.
 */
const REFUSED: Partial<Record<ScenarioName, ExpectedRefusal>> = {
  'downgraded-one': { code: 'mixed-binaries', next: /recover lab --strategy align-revision$/ },
  'downgraded-minority-patched': { code: 'latent-skew', next: /recover lab --strategy sql-live$/ },
  'quorum-lost': { code: 'quorum-lost', next: /\bm2\b.*\bm3\b/ },
  'schema-newer': { code: 'schema-newer', next: /check lab --to/ },
};

async function expectStrategiesRefused(lab: Lab, { code, next }: ExpectedRefusal): Promise<void> {
  const end = await runCommands(
    lab,
    'recover lab --strategy patch-in-place',
    'recover lab --strategy stop-patch-start --instances keep',
    'runs',
  );
  const refusals = listData(end, 'refusal');
  expect(refusals.map(({ reasons }) => reasons[0]?.code)).toEqual([code, code]);
  for (const refusal of refusals) expect(refusal.next).toMatch(next);
  expect(requireLastData(end, 'runs').runs).toEqual([]);
  expect(end.code).toBe(0);
}

/**
 * Reaches the scenario, and checks the findings of `status`, the evidence of `explain`, and whether a recovery is planned
 * or refused. The members stay in the scenario.
 */
export async function reachAndDiagnose(lab: Lab, name: ScenarioName): Promise<void> {
  await lab.scenario(name);
  const reachable = MEMBERS[name].filter((member) => member.reachable).map((member) => member.name);
  if (allOnline(name)) await waitForHeartbeats(lab, reachable);
  const [pids, written] = [await readWorkloadPids(lab), await listLockstepFiles(lab)];
  const end = await runCommands(lab, 'status lab', 'recover lab --dry-run');
  const expected = EXPECTED[name];
  const status = requireLastData(end, 'status');
  expect(summarizeFindings(name, status.findings), formatConsoleResult(end)).toEqual(expected?.findings);
  expect(status.members).toEqual(MEMBERS[name]);
  // The card's thread explains the same findings. A healthy cluster gets no explanation.
  const explained = listData(end, 'explanation').map(({ findings }) => summarizeFindings(name, findings));
  expect(explained).toEqual(status.findings[0]?.kind === 'in-step' ? [] : [expected?.findings]);
  const plan = listData(end, 'plan').at(-1);
  const planned =
    plan === undefined
      ? requireLastData(end, 'refusal').reasons.map(({ code }) => code)
      : { strategy: plan.strategy, stages: stages(plan) };
  expect(planned).toEqual(OPERATIONS[name] ?? expected?.plan);
  await EXTRA_CHECKS[name]?.(end, lab);
  if (REFUSED[name] !== undefined) await expectStrategiesRefused(lab, REFUSED[name]);
  expect(end.code).toBe(0);
  expect({
    lives: await readWorkloadPids(lab),
    written: await listLockstepFiles(lab),
    impact: await readImpact(lab),
  }).toEqual({
    lives: pids,
    written,
    impact: [],
  });
}

/** Checks that the explanation has the extension counts, the missing extension names and each member's log line. */
async function expectDowngradeExplained(end: ConsoleResult, lab: Lab): Promise<void> {
  const status = requireLastData(end, 'status');
  expect(status.findings[0]?.severity).toBe('critical');
  const [finding] = requireLastData(await runCommands(lab, 'explain lab'), 'explanation').findings;
  if (finding === undefined) throw new Error('the explanation has no findings');
  expect([...finding.extensionsMissing].sort()).toEqual([
    'cluster_join_token_expiry',
    'cpu_hotplug',
    'init_preseed',
    'projects_networks_restricted_access',
    'remote_token_expiry',
  ]);
  expect(finding.title).toMatch(/\b313\b.*\b318\b/);
  const lines = finding.evidence.filter(({ source, text }) => source === 'log' && text.includes('version is behind'));
  expect(new Set(lines.map(({ member }) => member))).toEqual(new Set(['m1', 'm2', 'm3']));
  expect(lines.every(({ at }) => at !== null)).toBe(true);
  const evidenceFrom = (source: string) =>
    finding.evidence.filter((one) => one.source === source).map(({ text }) => text);
  expect(evidenceFrom('row').join('\n')).toContain('318');
  expect(evidenceFrom('binary').join('\n')).toContain('313');
}

/** Checks that latent skew is detected although LXD shows every member as ONLINE with equal recorded counts. */
function expectLatentSkew(end: ConsoleResult): void {
  const status = requireLastData(end, 'status');
  expect(status.members.map(({ daemon }) => daemon)).toEqual(['serving', 'serving', 'serving']);
  expect(new Set(status.members.map(({ row }) => row?.apiExtensions))).toEqual(new Set([313]));
  expect(status.findings[0]).toMatchObject({ kind: 'latent-skew', severity: 'critical', members: ['m1', 'm2'] });
}
