/**
 * A fake `journalctl` for the LXD daemon's unit, with the options and output formats that a probe or an operator uses.
 */
import type { JournalEntry } from '../model/types.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';

const VALUE_OPTIONS: Readonly<Record<string, string>> = {
  '-u': 'unit',
  '--unit': 'unit',
  '-n': 'lines',
  '--lines': 'lines',
  '-o': 'output',
  '--output': 'output',
  '-S': 'since',
  '--since': 'since',
  '-g': 'grep',
  '--grep': 'grep',
};
const FLAGS: ReadonlySet<string> = new Set([
  '--no-pager',
  '-q',
  '--quiet',
  '--utc',
  '-a',
  '--all',
  '--no-hostname',
  '-b',
  '--boot',
  '-r',
  '--reverse',
  '-e',
]);

export function journalctl(context: ToolContext, call: ToolCall): ToolReply {
  const options = new Map<string, string>();
  const flags = new Set<string>();
  for (let index = 0; index < call.argv.length; index += 1) {
    const arg = call.argv[index] ?? '';
    const [name = '', value] = arg.split(/=(.*)/s);
    const key = VALUE_OPTIONS[name];
    if (key !== undefined) {
      if (value === undefined) index += 1;
      options.set(key, value ?? call.argv[index] ?? '');
    } else if (FLAGS.has(arg)) flags.add(arg);
    else return toolError(`journalctl: unrecognized option '${arg}'`);
  }
  if (!call.root) return toolOutput('-- No entries --\n', '', 1);
  const quiet = flags.has('-q') || flags.has('--quiet');
  const entries = selectEntries(context, options);
  if (flags.has('-r') || flags.has('--reverse')) entries.reverse();
  if (entries.length === 0) return toolOutput(quiet ? '' : '-- No entries --\n');
  const output = options.get('output') ?? 'short';
  return toolOutput(entries.map((entry) => `${formatEntry(context.member.name, entry, output)}\n`).join(''));
}

function selectEntries(context: ToolContext, options: ReadonlyMap<string, string>): JournalEntry[] {
  const unit = options.get('unit');
  const unitName = unit === undefined || /\.\w+$/.test(unit) ? unit : `${unit}.service`;
  const since = parseSince(context.world.state.now, options.get('since'));
  const grep = options.get('grep');
  const entries = context.member.journal.filter(
    (entry) =>
      (unitName === undefined || entry.unit === unitName || entry.unit === `${unitName}.service`) &&
      entry.at >= since &&
      (grep === undefined || new RegExp(grep).test(entry.message)),
  );
  const lines = options.get('lines');
  return lines === undefined || lines === 'all' ? entries : entries.slice(-Number(lines));
}

/** Parses a `--since` value: `@epoch`, a relative time such as `-5min`, or a UTC date. */
function parseSince(nowMs: number, text: string | undefined): number {
  if (text === undefined) return 0;
  if (text.startsWith('@')) return Number(text.slice(1)) * 1000;
  const ago = /^-?\s*(\d+)\s*(s|sec|m|min|h|hour|d|day)s?(?: ago)?$/.exec(text);
  const units: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
  if (ago !== null) return nowMs - Number(ago[1]) * (units[(ago[2] ?? 's').slice(0, 1)] ?? 1) * 1000;
  return Date.parse(text.replace(' UTC', '').replace(' ', 'T').replace(/Z?$/, 'Z')) || 0;
}

function formatEntry(host: string, entry: JournalEntry, output: string): string {
  const iso = new Date(entry.at).toISOString();
  const line = `${host} ${entry.identifier}[${String(entry.pid)}]: ${entry.message}`;
  switch (output) {
    case 'cat':
      return entry.message;
    case 'short-iso':
      return `${iso.slice(0, 19)}+0000 ${line}`;
    case 'short-iso-precise':
      return `${iso.slice(0, 23)}000+0000 ${line}`;
    case 'short-unix':
      return `${(entry.at / 1000).toFixed(6)} ${line}`;
    case 'json':
      return JSON.stringify({
        __REALTIME_TIMESTAMP: String(entry.at * 1000),
        _HOSTNAME: host,
        _SYSTEMD_UNIT: entry.unit,
        SYSLOG_IDENTIFIER: entry.identifier,
        _PID: String(entry.pid),
        MESSAGE: entry.message,
      });
    default: {
      const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
      return `${months[Number(iso.slice(5, 7)) - 1] ?? ''} ${iso.slice(8, 10)} ${iso.slice(11, 19)} ${line}`;
    }
  }
}
