/** Measures the daemon and the host of a real member from outside, to show what Lockstep's reads leave behind. */
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import type { Lab } from '../../tools/lab/lab.ts';

const PROFILER = '127.0.0.1:8444';
const CPU_SAMPLE_S = 3;

export interface DaemonSample {
  readonly pid: number;
  /** Percent of one core. */
  readonly cpu: number;
  readonly goroutines: number;
  readonly files: number;
}

/** Each list is sorted. */
export interface HostSample {
  readonly processes: readonly string[];
  readonly units: readonly string[];
  /** Each path with its modification time. A directory has none. */
  readonly files: readonly string[];
}

export function formatDaemonPid(pkg: Packaging): string {
  return pkg.hasSnapd ? `$(cat ${pkg.commonDir}/lxd.pid)` : `$(systemctl show -P MainPID ${pkg.service})`;
}

/** Turns on Go's profiler, which answers without the database. */
export async function enableProfiler(lab: Lab, pkg: Packaging, member: string): Promise<void> {
  await lab.must(member, `${pkg.client} query -X PATCH -d '{"config":{"core.debug_address":"${PROFILER}"}}' /1.0`);
}

export async function sampleDaemon(lab: Lab, pkg: Packaging, member: string): Promise<DaemonSample> {
  const text = await lab.must(
    member,
    `set -e; pid=${formatDaemonPid(pkg)}
    ticks() { awk '{ print $14 + $15 }' /proc/$pid/stat; }
    start=$(ticks); sleep ${CPU_SAMPLE_S}; used=$(($(ticks) - start))
    echo $pid $((used * 100 / $(getconf CLK_TCK) / ${CPU_SAMPLE_S})) $(ls /proc/$pid/fd | wc -l)
    curl -sSf -m 10 'http://${PROFILER}/debug/pprof/goroutine?debug=1'`,
  );
  const [pid, cpu, files] = text.split(/\s/, 3).map(Number);
  return { pid, cpu, files, goroutines: Number(/goroutine profile: total (\d+)/.exec(text)?.[1]) };
}

async function readLines(lab: Lab, member: string, command: string): Promise<readonly string[]> {
  return (await lab.must(member, command)).match(/^.+$/gm) ?? [];
}

export async function sampleHost(lab: Lab, member: string): Promise<HostSample> {
  // A process that entered the member from outside, as this one has, has no parent there.
  const processes = String.raw`ps -eo pid=,ppid=,args= | awk '$2 != 0 && $2 != '$$`;
  const units = 'systemctl list-units --plain --no-legend --state=active,activating,failed | cut -d " " -f 1';
  const files = String.raw`find / /run /tmp /dev/shm -xdev -ignore_readdir_race -type d -printf '%p\n' -o -printf '%p %T@\n'`;
  const read = async (command: string) => [...new Set(await readLines(lab, member, command))].toSorted();
  return { processes: await read(processes), units: await read(units), files: await read(files) };
}

/** Returns the journal of the daemon's unit, oldest line first. */
export function readDaemonLog(lab: Lab, pkg: Packaging, member: string): Promise<readonly string[]> {
  return readLines(lab, member, `journalctl -q -o cat -u ${pkg.service}`);
}

/** Lists the cluster's warnings as `MEMBER: TYPE`. */
export async function readWarnings(lab: Lab, pkg: Packaging, through: string): Promise<readonly string[]> {
  const warnings = JSON.parse(await lab.must(through, `${pkg.client} query '/1.0/warnings?recursion=1'`));
  return warnings.map(({ location, type }) => `${location}: ${type}`);
}
