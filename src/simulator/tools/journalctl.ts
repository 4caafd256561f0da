/**
 * A fake `journalctl` for the LXD daemon's unit, with the options and output formats that a probe or an operator uses.
 */
import { HOUR_MS } from '../../domain/time/units.ts';
import type { JournalEntry } from '../model/types.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';
import { parseToolArgs } from './tool-args.ts';

const VALUE_OPTIONS = ['-u', '-n', '-o', '--since'];
const FLAGS = ['--no-pager', '-q', '-r'];

export function journalctl(context: ToolContext, call: ToolCall): ToolReply {
  const { positional, flags, values } = parseToolArgs(call.argv, VALUE_OPTIONS);
  const unknown = [...flags, ...positional].find((arg) => !FLAGS.includes(arg));
  if (unknown !== undefined) return toolError(`journalctl: unrecognized option '${unknown}'`);
  if (!call.root) return toolOutput('-- No entries --\n', '', 1);
  const entries = selectEntries(context, values);
  if (flags.has('-r')) entries.reverse();
  if (entries.length === 0) return toolOutput(flags.has('-q') ? '' : '-- No entries --\n');
  const output = values.get('-o') ?? 'short';
  return toolOutput(entries.map((entry) => `${formatEntry(context.member.name, entry, output)}\n`).join(''));
}

function selectEntries(context: ToolContext, options: ReadonlyMap<string, string>): JournalEntry[] {
  const unit = options.get('-u');
  const unitName = unit === undefined || /\.\w+$/.test(unit) ? unit : `${unit}.service`;
  const since = parseSince(context.world.state.now, options.get('--since'));
  const entries = context.member.journal.filter(
    (entry) =>
      (unitName === undefined || entry.unit === unitName || entry.unit === `${unitName}.service`) && entry.at >= since,
  );
  const lines = options.get('-n');
  return lines === undefined ? entries : entries.slice(-Number(lines));
}

/** Parses a `--since` value: `@epoch`, or a number of hours before now such as `-1h`. */
function parseSince(nowMs: number, text: string | undefined): number {
  if (text === undefined) return 0;
  return text.startsWith('@') ? Number(text.slice(1)) * 1000 : nowMs + Number(text.replace(/h$/, '')) * HOUR_MS;
}

function formatEntry(host: string, entry: JournalEntry, output: string): string {
  const iso = new Date(entry.at).toISOString();
  const line = `${host} ${entry.identifier}[${String(entry.pid)}]: ${entry.message}`;
  switch (output) {
    case 'cat':
      return entry.message;
    case 'short-iso-precise':
      return `${iso.slice(0, 23)}000+0000 ${line}`;
    default: {
      const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
      return `${months[Number(iso.slice(5, 7)) - 1] ?? ''} ${iso.slice(8, 10)} ${iso.slice(11, 19)} ${line}`;
    }
  }
}
