/**
 * Helpers for testing Lockstep on a lab: temporary data directories, and member state to compare before and after a
 * run.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { attachTimeline } from '../runner/timeline-tail.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import { DATABASE } from '../../tools/lab/machines.ts';
import { killConsoles } from './console.ts';

const LIST_INSTANCES = String.raw`pgrep -fa '^\[lxc monitor\]' |
  while read -r pid _ _ _ name; do echo $name $pid $(pgrep -P $pid); done`;

const directories: string[] = [];

/**
 * Creates a temporary directory that `removeDirectories` deletes. Its name contains the PID, so that leftovers of a
 * killed process can be cleaned up.
 */
export function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), `lockstep-lab-data-${process.pid}-`));
  directories.push(dir);
  return dir;
}

/** Writes a configuration file to a new temporary directory and returns its path. */
export async function writeConfig(text: string): Promise<string> {
  const path = join(newDirectory(), 'clusters.yaml');
  await writeFile(path, text);
  return path;
}

/** Cleanup for `afterEach`. If the test failed, its last timeline entries are attached to the report. */
export async function cleanUpTest({ task }: TestContext): Promise<void> {
  await killConsoles();
  attachTimeline(task, ...directories);
  removeDirectories();
}

export function removeDirectories(): void {
  for (const dir of directories.splice(0)) rmSync(dir, { recursive: true, force: true });
}

/** The PIDs of LXCFS and of every instance on one member. A recovery must not change them. */
export interface WorkloadPids {
  readonly member: string;
  readonly lxcfs: number | null;
  /** Sorted entries with an instance's name, the PID of its monitor and, on real members, the PID of its init. */
  readonly instances: readonly string[];
}

/** Reads the workload PIDs of all members that are powered on. */
export async function readWorkloadPids(lab: Lab): Promise<readonly WorkloadPids[]> {
  const names = lab.members.map(({ name }) => name);
  const on = await Promise.all(names.map(async (name) => (await lab.sh(name, 'true')).code === 0));
  return readMemberPids(
    lab,
    names.filter((_, index) => on[index]),
  );
}

export async function readMemberPids(lab: Lab, members: readonly string[]): Promise<readonly WorkloadPids[]> {
  return Promise.all(
    members.map(async (member) => {
      const { stdout } = await lab.sh(member, LIST_INSTANCES);
      const instances = (stdout.match(/^.+$/gm) ?? []).toSorted();
      return { member, lxcfs: await lab.lxcfsAlive(member), instances };
    }),
  );
}

/** Lists the events that affected instances or LXCFS on any member. */
export async function readImpact(lab: Lab): Promise<readonly string[]> {
  return (await onEach(lab, async (member) => (await lab.impact(member)).map((event) => `${member} ${event}`))).flat();
}

/** Lists the paths that Lockstep created on the members. Empty if it changed nothing. */
export async function listLockstepFiles(lab: Lab): Promise<readonly string[]> {
  const patterns = `${DATABASE}/patch.* ${DATABASE}/.lockstep* /var/snap/lxd/common/lockstep /dev/shm/lockstep* /tmp/lockstep*`;
  return (
    await onEach(lab, async (member) => {
      const { stdout } = await lab.sh(member, `ls -d ${patterns} 2>/dev/null`);
      return stdout.split('\n').flatMap((path) => (path === '' ? [] : [`${member} ${path}`]));
    })
  ).flat();
}

function onEach<T>(lab: Lab, action: (member: string) => Promise<T>): Promise<readonly T[]> {
  return Promise.all(lab.members.map(({ name }) => action(name)));
}

/**
 * Returns each member's instances with their PIDs. Every start of the signed snap launches a new LXCFS, so instead of
 * comparing its PID, this throws if a container cannot read from the one that it started with.
 */
export async function readContainers(lab: Lab): Promise<readonly (readonly string[])[]> {
  const workloads = await readWorkloadPids(lab);
  for (const { member, instances } of workloads) {
    const init = instances[0]?.split(' ')[2];
    await lab.must(
      member,
      `grep -q '/proc/meminfo .*lxcfs' /proc/${init}/mountinfo && lxc exec c${member.slice(1)} -- cat /proc/meminfo`,
    );
  }
  return workloads.map(({ instances }) => instances);
}
