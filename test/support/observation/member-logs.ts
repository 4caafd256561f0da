/** Builds a member's log facts from raw lines, through the production parser. Times are seconds before the probe. */
import type { LogFact } from '../../../src/domain/observation/observation.ts';
import { logPatterns } from '../../../src/lxd/data/index.ts';
import { parseLog } from '../../../src/lxd/parse/log.ts';
import { NOW } from './observation.ts';

export type LxdLogLine = readonly [agoS: number, level: string, fields: string];
export type JournalLine = readonly [agoS: number, writer: string, text: string];

function formatTime(agoS: number): string {
  return new Date(NOW - agoS * 1000).toISOString();
}

export function lxdLog(...lines: readonly LxdLogLine[]): readonly LogFact[] {
  const text = lines.map(([ago, level, fields]) => `time="${formatTime(ago).slice(0, 19)}Z" level=${level} ${fields}`);
  return parseLog(text.join('\n'), 'lxd.log', logPatterns);
}

export function journal(...lines: readonly JournalLine[]): readonly LogFact[] {
  const text = lines.map(([ago, writer, line]) => `${formatTime(ago).replace('Z', '000+0000')} m1 ${writer}: ${line}`);
  return parseLog(text.join('\n'), 'journal', logPatterns);
}

/** Returns the journal lines of one failed start that ended `ago` seconds ago. `before` is what LXD wrote on the way. */
export function failedStart(ago: number, error: string, ...before: readonly string[]): readonly JournalLine[] {
  const time = `time="${formatTime(ago).slice(0, 19)}Z"`;
  return [
    [ago + 1.2, 'lxd.daemon[200]', '=> Starting LXD'],
    ...before.map((text): JournalLine => [ago + 1, 'lxd.daemon[208]', text]),
    [ago + 0.5, 'lxd.daemon[208]', `${time} level=error msg="Failed to start the daemon" err="${error}"`],
    [ago + 0.4, 'lxd.daemon[208]', `Error: ${error}`],
    [ago + 0.2, 'lxd.daemon[200]', '=> LXD failed to start'],
    [ago, 'systemd[1]', 'snap.lxd.daemon.service: Scheduled restart job, restart counter is at 26.'],
  ];
}

export function crashLooping(...lines: readonly JournalLine[]) {
  return { daemon: 'crash-looping', facts: { log: journal(...lines) } } as const;
}

/** The log of a daemon that finds no leader, because it cannot connect to the given addresses. */
export function failedDials(error: string, ...addresses: readonly string[]): readonly LogFact[] {
  return lxdLog(
    ...addresses.map(
      (address): LxdLogLine => [5, 'warning', `msg="Dqlite: attempt 9: server ${address}: dial: ${error}"`],
    ),
    [4, 'error', 'msg="Failed connecting to global database" attempt=30 err="no available dqlite leader server found"'],
  );
}
