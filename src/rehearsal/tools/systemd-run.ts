/** `systemd-run --on-active=…`: a command that the host's systemd runs later, whatever becomes of who asked for it. */
import type { MemberState } from '../model/types.ts';
import { schedule } from '../model/world.ts';
import { done, failed } from './answer.ts';
import type { Answer, Call, ToolContext } from './answer.ts';

const UNIT_MS: Readonly<Record<string, number>> = {
  '': 1000,
  s: 1000,
  sec: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
const SPAN = /(\d+) ?([a-z]*)/g;
const WHOLE_SPAN = /^(?:\d+ ?[a-z]* ?)+$/;

/** `30min`, `1h 5s`; null when it is none. */
function spanMs(text: string): number | null {
  const parts = [...text.matchAll(SPAN)].map(([, count, unit = '']) => Number(count) * (UNIT_MS[unit] ?? Number.NaN));
  const total = parts.reduce((sum, part) => sum + part, 0);
  return WHOLE_SPAN.test(text) && Number.isFinite(total) ? total : null;
}

export function systemdRun({ world, member }: ToolContext, call: Call): Answer {
  const first = call.argv.findIndex((word) => !word.startsWith('-'));
  const options = new Map(call.argv.slice(0, first < 0 ? undefined : first).map((word) => splitOption(word)));
  const [program = '', ...rest] = first < 0 ? [] : call.argv.slice(first);
  const after = options.get('--on-active');
  const name = options.get('--unit')?.replace(/\.(?:timer|service)$/, '');
  if (program === '') return failed('Command line to execute required.');
  if (after === undefined || name === undefined) {
    return failed('systemd-run: the rehearsal plays it with --unit=NAME and --on-active=TIME alone', 64);
  }
  const ms = spanMs(after);
  if (ms === null) return failed(`Failed to parse timer value: ${after}`);
  if (!call.root) return failed('Failed to start transient timer unit: Interactive authentication required.');
  const unit = `${name}.timer`;
  if (member.host.timers.some((timer) => timer.unit === unit)) {
    return failed(`Failed to start transient timer unit: Unit ${unit} was already loaded or has a fragment file.`);
  }
  // By its name alone, so that the member's own tool is found and not one of this machine.
  member.host.timers.push({ unit, argv: [program.slice(program.lastIndexOf('/') + 1), ...rest] });
  schedule(world, ms, { kind: 'timer', member: member.name, unit });
  if (options.has('--quiet') || options.has('-q')) return done();
  return done('', `Running timer as unit: ${unit}\nWill run service as unit: ${name}.service\n`);
}

function splitOption(word: string): readonly [string, string] {
  const [name = '', value = ''] = word.split(/=(.*)/s);
  return [name, value];
}

export function findTimer(member: MemberState, unit: string): boolean {
  return member.host.timers.some((timer) => timer.unit === unit);
}
