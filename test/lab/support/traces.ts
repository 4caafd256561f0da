/** What of a lab is on this machine: its processes and namespaces, mounts and links. */
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { expect } from 'vitest';
import type { Lab } from '../lab.ts';
import type { LabPlace } from '../shell.ts';

const NAMESPACES = ['mnt', 'net', 'pid', 'uts'];

/** Takes a lab down, does what is to be done `meanwhile`, and finds nothing of it. */
export async function expectNothingLeft(lab: Lab, meanwhile?: () => Promise<void>): Promise<void> {
  const held = holdNamespaces(lab.place);
  try {
    const namespaces = new Set(held.keys());
    expect(namespaces.size).toBeGreaterThan(0);
    expect(tracesOf(lab.place, namespaces)).not.toEqual([]);
    await lab.down();
    await meanwhile?.();
    await expect.poll(() => tracesOf(lab.place, namespaces), { timeout: 60_000 }).toEqual([]);
  } finally {
    for (const descriptor of held.values()) closeSync(descriptor);
  }
}

/**
 * The namespaces that the members live in and this process does not, each held open: Linux gives the number of one that has ended to
 * the next that is made, such as those of the lab beside this one.
 */
function holdNamespaces(place: LabPlace): ReadonlyMap<string, number> {
  const ours = new Set(namespacesOfProcess('self'));
  const held = new Map<string, number>();
  for (const path of processesOf(place).flatMap(([pid]) => NAMESPACES.map((kind) => `/proc/${pid}/ns/${kind}`))) {
    try {
      const descriptor = openSync(path, 'r');
      const namespace = readlinkSync(`/proc/self/fd/${descriptor}`);
      if (ours.has(namespace) || held.has(namespace)) closeSync(descriptor);
      else held.set(namespace, descriptor);
    } catch {
      // it ended meanwhile
    }
  }
  return held;
}

/** One line per trace; empty when nothing is left. `namespaces` are those of the time when it was up. */
function tracesOf(place: LabPlace, namespaces: ReadonlySet<string>): readonly string[] {
  // The tag t12 is also the beginning of t120.
  const links = readdirSync('/sys/class/net').filter((link) => new RegExp(`^lk-${place.tag}(?!\\d)`).test(link));
  const mounts = readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .filter((line) => line.includes(place.dir));
  const processes = processesOf(place).map(([pid, command]) => `process ${pid} ${command}`);
  const inside = processIds()
    .filter((pid) => namespacesOfProcess(pid).some((namespace) => namespaces.has(namespace)))
    .map((pid) => `process ${pid} in a namespace of the lab: ${commandLine(pid)}`);
  return [...links, ...mounts, ...processes, ...inside];
}

/** Pids and command lines that name the lab's directory. */
function processesOf({ dir }: LabPlace): readonly (readonly [pid: string, command: string])[] {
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
    return ''; // it ended meanwhile
  }
}

function namespacesOfProcess(pid: string): readonly string[] {
  return NAMESPACES.flatMap((kind) => {
    try {
      return [readlinkSync(`/proc/${pid}/ns/${kind}`)];
    } catch {
      return []; // it ended meanwhile, or is a zombie
    }
  });
}
