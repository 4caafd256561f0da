/** Assertions for a lab after a recovery, based on the members themselves and on Lockstep's `status`. */
import { expect } from 'vitest';
import type { Lab } from '../lab.ts';
import { allDaemonsReady, readNodeRows } from '../state.ts';
import { listLockstepFiles } from './cluster.ts';
import { type ConsoleResult, formatConsoleResult, requireLastData } from './console.ts';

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
