/** Reads the lines of `emulated/guest/log-qemu.sh`, which each guest writes about its own process table. */

export interface QemuProcess {
  readonly member: string;
  readonly name: string;
  readonly pid: number;
  /** It was started to receive a live migration. */
  readonly isIncoming: boolean;
  /** When it was first and last seen, in seconds. */
  readonly from: number;
  readonly until: number;
}

/** Longer than any live move in the lab, and shorter than the time that a forgotten process would stay. */
const LONGEST_MOVE_S = 90;

export function parseQemuLog(member: string, text: string): readonly QemuProcess[] {
  const processes = new Map<string, QemuProcess>();
  for (const [, time, name, pid, start] of text.matchAll(/qemu (\d+) (\S+) (\d+) (incoming|cold)\b/g)) {
    const [key, until] = [`${name} ${pid}`, Number(time)];
    const first = { member, name, pid: Number(pid), isIncoming: start === 'incoming', from: until };
    processes.set(key, { ...(processes.get(key) ?? first), until });
  }
  return [...processes.values()];
}

/** Lists the pairs of processes of one virtual machine that existed on two members at once, other than for a live move. */
export function listDoubleRuns(processes: readonly QemuProcess[]): readonly (readonly QemuProcess[])[] {
  const sorted = processes.toSorted((a, b) => a.from - b.from);
  return sorted.flatMap((earlier, index) =>
    sorted.slice(index + 1).flatMap((later) => {
      const overlap = Math.min(earlier.until, later.until) - later.from;
      const isMove = later.isIncoming && overlap <= LONGEST_MOVE_S;
      return later.name === earlier.name && later.member !== earlier.member && overlap >= 0 && !isMove
        ? [[earlier, later]]
        : [];
    }),
  );
}
