/** Finds the processes, namespaces, mounts and network links that a lab has on this machine. */
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { expect } from 'vitest';
import type { Lab } from '../../tools/lab/lab.ts';
import type { LabSlot } from '../../tools/lab/shell.ts';

const NAMESPACES = ['mnt', 'net', 'pid', 'uts'];

/** Takes a lab down, runs `meanwhile`, and asserts that nothing of the lab remains. */
export async function expectNothingLeft(lab: Lab, meanwhile?: () => Promise<void>): Promise<void> {
  const held = holdNamespaces(lab.place);
  try {
    const namespaces = new Set(held.keys());
    expect(namespaces.size).toBeGreaterThan(0);
    expect(listLeftovers(lab.place, namespaces)).not.toEqual([]);
    await lab.down();
    await meanwhile?.();
    await expect.poll(() => listLeftovers(lab.place, namespaces), { timeout: 60_000 }).toEqual([]);
  } finally {
    for (const descriptor of held.values()) closeSync(descriptor);
  }
}

/**
 * Opens the members' namespaces, except those shared with this process. Keeping them open stops Linux from reusing
 * their numbers for new namespaces, such as those of another lab.
 */
function holdNamespaces(slot: LabSlot): ReadonlyMap<string, number> {
  const ours = new Set(namespacesOfProcess('self'));
  const held = new Map<string, number>();
  for (const path of listLabProcesses(slot).flatMap(([pid]) => NAMESPACES.map((kind) => `/proc/${pid}/ns/${kind}`))) {
    try {
      const descriptor = openSync(path, 'r');
      const namespace = readlinkSync(`/proc/self/fd/${descriptor}`);
      if (ours.has(namespace) || held.has(namespace)) closeSync(descriptor);
      else held.set(namespace, descriptor);
    } catch {
      // The process has exited.
    }
  }
  return held;
}

/** Returns one line per leftover resource. `namespaces` are those that the lab used while it was running. */
function listLeftovers(slot: LabSlot, namespaces: ReadonlySet<string>): readonly string[] {
  // The lookahead keeps the tag t12 from matching t120.
  const links = readdirSync('/sys/class/net').filter((link) => new RegExp(`^lk-${slot.tag}(?!\\d)`).test(link));
  const mounts = readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .filter((line) => line.includes(slot.dir));
  const processes = listLabProcesses(slot).map(([pid, command]) => `process ${pid} ${command}`);
  const inside = processIds()
    .filter((pid) => namespacesOfProcess(pid).some((namespace) => namespaces.has(namespace)))
    .map((pid) => `process ${pid} in a namespace of the lab: ${commandLine(pid)}`);
  return [...links, ...mounts, ...processes, ...inside];
}

/** Lists the PID and command line of each process whose command line contains the lab's directory. */
function listLabProcesses({ dir }: LabSlot): readonly (readonly [pid: string, command: string])[] {
  return processIds()
    .map((pid) => [pid, commandLine(pid)] as const)
    .filter(([, command]) => command.includes(dir));
}

function processIds(): readonly string[] {
  return readdirSync('/proc').filter((entry) => /^\d+$/.test(entry));
}

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim();
  } catch {
    return ''; // the process has exited
  }
}

function namespacesOfProcess(pid: string): readonly string[] {
  return NAMESPACES.flatMap((kind) => {
    try {
      return [readlinkSync(`/proc/${pid}/ns/${kind}`)];
    } catch {
      return []; // the process has exited or is a zombie
    }
  });
}
