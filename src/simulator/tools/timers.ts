/** Timer units in `/etc/systemd/system`: a command that the host's systemd runs at a set time, whatever becomes of who asked for it. */
import type { MemberState } from '../model/types.ts';
import { schedule } from '../model/world.ts';
import { done, failed } from './answer.ts';
import type { Answer, ToolContext } from './answer.ts';

function readUnit({ readFile, root }: ToolContext, unit: string): string | null {
  return readFile(`${root}/etc/systemd/system/${unit}`);
}

export function isTimerActive(member: MemberState, unit: string): boolean {
  return member.host.timers.some((timer) => timer.unit === unit);
}

/** Null where the unit is no timer that is active or on disk. A rehearsal member never reboots, so enabling changes nothing. */
export function changeTimer(context: ToolContext, verb: string, unit: string): Answer | null {
  const { world, member } = context;
  const timer = unit.endsWith('.timer') ? readUnit(context, unit) : null;
  if (timer === null && !isTimerActive(member, unit)) return null;
  if (verb === 'stop') member.host.timers = member.host.timers.filter((one) => one.unit !== unit);
  if (verb !== 'start' || isTimerActive(member, unit)) return done();
  const [, day, time] = /^OnCalendar=(\S+) (\S+) UTC$/m.exec(timer ?? '') ?? [];
  const [, command] =
    /^ExecStart=\/bin\/sh -c "(.*)"$/m.exec(readUnit(context, unit.replace(/timer$/, 'service')) ?? '') ?? [];
  const at = Date.parse(`${day}T${time}Z`) - member.faults.clockOffsetMs;
  if (Number.isNaN(at) || command === undefined)
    return failed(`Failed to start ${unit}: Unit ${unit} has a bad unit file setting.`);
  member.host.timers.push({ unit, at, argv: ['sh', '-c', command] });
  schedule(world, Math.max(0, at - world.state.now), { kind: 'timer', member: member.name, unit });
  return done();
}
