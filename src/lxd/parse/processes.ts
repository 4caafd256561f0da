/**
 * The process table's matches: `PID/cmdline:ARGUMENT` and `PID/environ:NAME=VALUE`, each ended by NUL; and of those processes the
 * kernel's `stat`, whose start times tell which LXCFS a container has: the newest that there was when it started.
 */
import type { RunningInstance } from '../../domain/observation/instance.ts';
import type { InstanceFacts } from '../../domain/observation/observation.ts';
import { ok } from '../../domain/common/result.ts';
import { decodeLatin1, parseCount } from './bytes.ts';
import { textOf, type Parsed, type Parts } from './part.ts';

export interface ProcessTable {
  readonly instances: InstanceFacts;
  readonly lxcfs: readonly number[];
  /** Those of LXD: the host may run one of its own beside them. */
  readonly ownLxcfs: readonly number[];
  /** Processes whose arguments are those of LXD's daemon. */
  readonly daemons: readonly number[];
  readonly extensionBump: number | null;
}

interface Match {
  readonly pid: number;
  readonly text: string;
  readonly from: 'cmdline' | 'environ';
}

const MONITOR = /^\[lxc monitor\] \S+ (\S{1,200})\s*$/;
const QEMU = /\/(?:logs|run)\/([^/]{1,200})\/qemu\.pid$/;
const BUMP = /^LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS=(-?\d{1,6})$/;

function matchOf(entry: string): Match | null {
  const match = /^\n?(\d{1,9})\/(cmdline|environ):([\s\S]*)$/.exec(entry);
  const pid = parseCount(match?.[1]);
  if (match === null || pid === null) return null;
  return { pid, text: match[3] ?? '', from: match[2] === 'environ' ? 'environ' : 'cmdline' };
}

function pidsOf(matches: readonly Match[], pattern: RegExp): readonly number[] {
  return [...new Set(matches.filter(({ text }) => pattern.test(text)).map(({ pid }) => pid))];
}

/** A virtual machine shows in several arguments, so one name per pid. It needs no LXCFS. */
function instancesOf(matches: readonly Match[], lxcfs: readonly number[], started: Started): InstanceFacts {
  const running = new Map<number, RunningInstance>();
  for (const { pid, text } of matches) {
    const container = MONITOR.exec(text)?.[1];
    const name = container ?? QEMU.exec(text)?.[1];
    if (name === undefined || running.has(pid)) continue;
    running.set(pid, { pid, name, ...(container === undefined ? {} : lxcfsOf(pid, lxcfs, started)) });
  }
  return { running: [...running.values()] };
}

/** By pid, in the kernel's ticks since it booted. */
type Started = ReadonlyMap<number, number>;

/** Nothing where a start time is missing: it could be the one that counts. */
function lxcfsOf(container: number, lxcfs: readonly number[], started: Started): Pick<RunningInstance, 'lxcfs'> {
  const at = started.get(container);
  if (at === undefined || lxcfs.some((pid) => !started.has(pid))) return {};
  const before = lxcfs.filter((pid) => (started.get(pid) ?? 0) <= at);
  const [newest = null] = before.toSorted((a, b) => (started.get(b) ?? 0) - (started.get(a) ?? 0));
  return { lxcfs: newest };
}

/** proc_pid_stat(5): the start time is the 20th field after the name, which may hold anything. */
function startedOf(parts: Parts): Started {
  const text = textOf(parts, 'started', [0, 1]);
  const lines = text.ok ? text.value.split('\n') : [];
  return new Map(
    lines.flatMap((line): readonly (readonly [number, number])[] => {
      const pid = parseCount(/^(\d+) \(/.exec(line)?.[1]);
      const at = parseCount(line.slice(line.lastIndexOf(')') + 2).split(' ')[19]);
      return pid === null || at === null ? [] : [[pid, at]];
    }),
  );
}

export function parseProcesses(parts: Parts): Parsed<ProcessTable> {
  // grep: 1 without a match, 2 when a process ended while it was read
  const text = textOf(parts, 'processes', [0, 1, 2]);
  if (!text.ok) return text;
  const bytes = parts.get('processes')?.bytes ?? new Uint8Array();
  const matches = decodeLatin1(bytes)
    .split('\0')
    .map(matchOf)
    .filter((match) => match !== null);
  const words = matches.filter(({ from }) => from === 'cmdline');
  const withLog = new Set(pidsOf(words, /\/common\/lxd\/logs\/lxd\.log$/));
  const lxcfs = pidsOf(words, /^(?:[^ ]*\/)?lxcfs( |$)/);
  const ownLxcfs = pidsOf(words, /\/common\/var\/lib\/lxcfs( |$)/);
  const bump = matches.find(({ from, text: value }) => from === 'environ' && BUMP.test(value));
  return ok({
    instances: instancesOf(words, ownLxcfs, startedOf(parts)),
    lxcfs,
    ownLxcfs,
    daemons: pidsOf(words, /^--logfile(=|$)/).filter((pid) => withLog.has(pid)),
    extensionBump: bump === undefined ? null : Number(BUMP.exec(bump.text)?.[1]),
  });
}
