/**
 * Backs each simulated daemon with a real process: an idle shell that a script can signal and that reports the signal
 * to the simulator. The shell exits when its standard input closes, so it never outlives the simulator. Every other
 * process of a member is only a record in its fake process table, with a PID that no kernel assigns.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { getPackaging } from '../../domain/observation/packaging.ts';
import type { DaemonSignal, SimulatedMember } from '../model/types.ts';
import type { Processes } from '../model/world.ts';
import { daemonCmdline } from '../processes.ts';
import { shellQuote } from './shell-quote.ts';
import { binaryPath } from './disk.ts';
import type { SimulatorLayout } from './layout.ts';
import { spawnScript } from './run-script.ts';

/**
 * The script of the process that represents a simulated daemon. It prints each signal that it receives, and exits with
 * the code that it reads from standard input. End of file means that the simulator has died.
 */
const IDLE_SHELL = `trap 'echo TERM; hit=1' TERM
trap 'echo PWR; hit=1' PWR
trap '' HUP INT
while :; do
  x= hit=
  read -r x || [ -n "$hit" ] || exit 9
  [ -z "$x" ] || exit "$x"
done`;

/** Each invocation of a snap app gets its own cgroup scope, which is how snapd detects running apps. */
/** The start of a container's /proc/net/tcp. */
const LISTENING_SSHD = '  sl  local_address rem_address   st\n   0: 00000000:0016 00000000:0000 0A\n';
const SESSION_SCOPE = '/user.slice/user-1000.slice/user@1000.service/app.slice/snap.lxd.lxc';

export interface ProcessEvents {
  readonly onSignal: (member: string, pid: number, signal: DaemonSignal) => void;
  /** Called if a daemon's process exits without the simulation having ended it. */
  readonly onDeath: (member: string, pid: number) => void;
}

export interface RealProcesses extends Processes {
  /** Kills every daemon process that this object started. */
  endAll(): void;
}

export function createProcesses(layout: SimulatorLayout, events: ProcessEvents): RealProcesses {
  const running = new Map<number, ChildProcess>();
  const procDir = (member: SimulatedMember): string => join(layout.rootOf(member.name), 'proc');

  /**
   * Only the state and the start time in `stat` matter. The PID serves as the start time, because simulated PIDs are
   * assigned in start order.
   */
  function writeStat(member: SimulatedMember, pid: number, comm: string, state: 'S' | 'T'): void {
    const text = `${String(pid)} (${comm}) ${state} 1${' 0'.repeat(17)} ${String(pid)} 0\n`;
    writeFileSync(join(procDir(member), String(pid), 'stat'), text);
  }

  function writeProcEntry(member: SimulatedMember, pid: number, cmdline: readonly string[]): string {
    const entry = join(procDir(member), String(pid));
    mkdirSync(entry, { recursive: true });
    writeFileSync(join(entry, 'cmdline'), cmdline.map((word) => `${word}\0`).join(''));
    writeFileSync(join(entry, 'environ'), `LXD_DIR=${getPackaging(member).dataDir}\0`);
    const program = basename(cmdline[0] ?? '');
    const comm = ['lxc', 'lxcfs'].includes(program) ? program : getPackaging(member).process;
    writeFileSync(join(entry, 'comm'), `${comm}\n`);
    writeStat(member, pid, comm, pid === member.daemon?.pid && member.daemon.frozen === true ? 'T' : 'S');
    if (comm === 'lxc') writeFileSync(join(entry, 'cgroup'), `0::${SESSION_SCOPE}-${String(pid)}.scope\n`);
    if (cmdline[0]?.startsWith('[lxc monitor]') === true) {
      mkdirSync(join(entry, 'net'), { recursive: true });
      writeFileSync(join(entry, 'net', 'tcp'), LISTENING_SSHD);
    }
    return entry;
  }

  /** The daemon sees the member's files, among them its pool, on one file system that accepts writes. */
  function writeMounts(member: SimulatedMember, entry: string): void {
    const root = layout.rootOf(member.name);
    const openFiles = join(procDir(member), 'self', 'fdinfo');
    mkdirSync(join(root, getPackaging(member).dataDir, 'storage-pools', 'local'), { recursive: true });
    mkdirSync(openFiles, { recursive: true });
    writeFileSync(join(openFiles, '3'), 'mnt_id:\t24\n');
    writeFileSync(join(entry, 'mountinfo'), '24 1 254:0 / / rw,noatime shared:1 - ext4 /dev/vda rw\n');
    symlinkSync(root, join(entry, 'root'));
  }

  const removeProcEntry = (member: SimulatedMember, pid: number): void =>
    rmSync(join(procDir(member), String(pid)), { recursive: true, force: true });

  return {
    startDaemon(member, build) {
      const child = spawn('/bin/sh', ['-c', IDLE_SHELL], { stdio: ['pipe', 'pipe', 'ignore'], env: {} });
      const { pid } = child;
      if (pid === undefined) throw new Error('cannot start a process for a simulated daemon');
      running.set(pid, child);
      child.stdin.on('error', () => undefined);
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        for (const word of text.split('\n')) {
          if (word === 'TERM' || word === 'PWR') events.onSignal(member.name, pid, word);
        }
      });
      child.on('exit', () => {
        removeProcEntry(member, pid);
        if (running.delete(pid)) events.onDeath(member.name, pid);
      });
      const entry = writeProcEntry(member, pid, daemonCmdline(member));
      symlinkSync(join(layout.rootOf(member.name), binaryPath(build, member)), join(entry, 'exe'));
      writeMounts(member, entry);
      return pid;
    },
    endDaemon(member, pid, code) {
      const child = running.get(pid);
      running.delete(pid);
      removeProcEntry(member, pid);
      if (code === 137) child?.kill('SIGKILL');
      else child?.stdin?.write(`${String(code)}\n`);
    },
    showDaemonState: (member, { pid, frozen }) =>
      writeStat(member, pid, getPackaging(member).process, frozen === true ? 'T' : 'S'),
    addRecord: (member, pid, cmdline) => void writeProcEntry(member, pid, cmdline),
    removeRecord: removeProcEntry,
    run(member, argv) {
      // The command runs as root, and its output is discarded.
      const child = spawnScript(layout, member.name, `REHEARSAL_ROOT=1 exec ${argv.map(shellQuote).join(' ')}`);
      child.on('error', () => undefined).stdin?.end();
      child.stdout?.resume();
      child.stderr?.resume();
    },
    endAll() {
      for (const child of running.values()) child.kill('SIGKILL');
      running.clear();
    },
  };
}
