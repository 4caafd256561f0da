/**
 * Simulates timer units in `/etc/systemd/system`. systemd runs a timer's command at the set time, even if the process
 * that created the timer is gone.
 */
import type { SimulatedMember } from '../model/types.ts';
import { schedule } from '../model/world.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolContext } from './tool.ts';

function readUnit({ readFile, root }: ToolContext, unit: string): string | null {
  return readFile(`${root}/etc/systemd/system/${unit}`);
}

export function isTimerActive(member: SimulatedMember, unit: string): boolean {
  return member.host.timers.some((timer) => timer.unit === unit);
}

/**
 * Applies a systemctl command to a timer. Returns null if the unit is neither an active timer nor a timer file on disk.
 */
export function changeTimer(context: ToolContext, verb: string, unit: string): ToolResult | null {
  const { world, member } = context;
  const timer = unit.endsWith('.timer') ? readUnit(context, unit) : null;
  if (timer === null && !isTimerActive(member, unit)) return null;
  if (verb === 'stop') member.host.timers = member.host.timers.filter((one) => one.unit !== unit);
  if (verb !== 'start' || isTimerActive(member, unit)) return toolOutput();
  const [, day, time] = /^OnCalendar=(\S+) (\S+) UTC$/m.exec(timer ?? '') ?? [];
  const [, command] =
    /^ExecStart=\/bin\/sh -c "(.*)"$/m.exec(readUnit(context, unit.replace(/timer$/, 'service')) ?? '') ?? [];
  const at = Date.parse(`${day}T${time}Z`) - member.faults.clockOffsetMs;
  if (Number.isNaN(at) || command === undefined)
    return toolError(`Failed to start ${unit}: Unit ${unit} has a bad unit file setting.`);
  member.host.timers.push({ unit, at, argv: ['sh', '-c', command] });
  schedule(world, Math.max(0, at - world.state.now), { kind: 'timer', member: member.name, unit });
  return toolOutput();
}
