/** Assertions for a lab after a run, based on the members themselves, on Lockstep's `status` and on the run's record. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import type { TimelineData } from '../../../src/json/data.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, readNodeRows } from '../../tools/lab/state.ts';
import { listLockstepFiles } from './cluster.ts';
import {
  type ConsoleResult,
  type DataOf,
  formatConsoleResult,
  getRunCardJson,
  listData,
  requireLastData,
} from './console.ts';

/**
 * Asserts that the recorded API extension counts match, every member is online, and Lockstep left only its own
 * directory.
 */
export async function expectClusterRecovered(lab: Lab, extensions: number): Promise<void> {
  const names = lab.members.map(({ name }) => name);
  expect(await readNodeRows(lab, 'm1')).toEqual(names.map((name) => ({ name, schema: 60, extensions })));
  expect(await allDaemonsReady(lab, names)).toBe(true);
  expect(await listLockstepFiles(lab)).toEqual(names.map((name) => `${name} /var/snap/lxd/common/lockstep`));
}

/**
 * Asserts that the last `status` reports a healthy cluster, with every member online and recorded with this API
 * extension count.
 */
export function expectHealthyStatus(end: ConsoleResult, extensions = 313): void {
  const { findings, members } = requireLastData(end, 'status');
  expect(
    findings.map(({ kind }) => kind),
    formatConsoleResult(end),
  ).toEqual(['in-step']);
  expect(members.map(({ daemon, row }) => [daemon, row?.apiExtensions])).toEqual(
    members.map(() => ['serving', extensions]),
  );
}

export function expectSucceeded(end: ConsoleResult): void {
  expect(listData(end, 'run').at(-1)?.state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe('succeeded');
}

function readNewestRun(data: string, column: 'plan' | 'says') {
  const database = openDatabase(join(data, 'lockstep.db'), { timeout: 5000 });
  const text = database.prepare(`SELECT ${column} FROM run ORDER BY ordinal DESC LIMIT 1`).pluck().get() as string;
  database.close();
  return JSON.parse(text);
}

/** Repeats `status` until it has a finding of this kind, and returns that status. */
export async function waitForFinding(lab: Lab, readStatus: () => Promise<DataOf<'status'>>, kind: string) {
  let status;
  const isReported = async () => {
    status = await readStatus();
    return status.findings.some((one) => one.kind === kind);
  };
  await lab.waitUntil(`status reports ${kind}`, isReported).catch((error) => {
    throw new Error(`${error.message}. The last findings: ${JSON.stringify(status?.findings)}`, { cause: error });
  });
  return status;
}

/** Reads the timeline of a Lockstep that is still running. */
export function hasRecordedFinding(data: string, kind: string): boolean {
  const database = openDatabase(join(data, 'lockstep.db'), { timeout: 5000 });
  const entry = database.prepare("SELECT 1 FROM timeline WHERE kind = 'finding-appeared' AND finding = ?").get(kind);
  database.close();
  return entry !== undefined;
}

/** Returns the stored plan from which the newest run's approval card is rendered. */
export function readPlan(data: string) {
  return readNewestRun(data, 'plan');
}

/** Lists the parts, at any depth, of the stored explanation from which the newest run's card is rendered. */
export function readExplanation(data: string): readonly object[] {
  return listObjects(readNewestRun(data, 'says'));
}

/** A part is given by its codes and values, so rewording the card changes nothing. */
export function expectExplained(data: string, ...parts: readonly object[]): void {
  const found = readExplanation(data);
  for (const part of parts) expect(found, JSON.stringify(found[0])).toContainEqual(expect.objectContaining(part));
}

function listObjects(value: unknown): readonly object[] {
  return typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(listObjects)] : [];
}

const SLOWNESS: readonly (string | null)[] = ['member-unresponsive', 'database-slow'];

/**
 * Asserts that monitoring has not mistaken a reboot for an outage. While instances are being copied, a busy machine can
 * make a database slow for real. A warning about that is true, but must not advise a restart in the middle of the run.
 */
export function expectNoFalseAlarm(entries: TimelineData['entries']): void {
  expect(entries).toContainEqual(expect.objectContaining({ kind: 'finding-appeared', finding: 'member-evacuated' }));
  const steps = entries.filter(({ kind, text }) => kind === 'step-started' && /-(?:evacuate|reboot) /.test(text));
  const isTrue = ({ finding, incident, sequence, text }: TimelineData['entries'][number]): boolean =>
    SLOWNESS.includes(finding) &&
    incident === null &&
    !text.includes('sudo') &&
    steps.findLast((step) => step.sequence < sequence)?.text.includes('-evacuate ') === true;
  expect(entries.filter((entry) => entry.kind === 'watch-said' && !isTrue(entry))).toEqual([]);
}
