/** A fake `systemd-run`. The transient unit is active until its command has ended. */
import { type ToolCall, type ToolContext, toolError, toolOutput, type ToolResult } from './tool.ts';

const RUN_AND_STOP = 'unit=$1; shift; "$@"; systemctl stop "$unit"';

export function systemdRun({ world, member }: ToolContext, { argv, root }: ToolCall): ToolResult {
  const name = argv.find((word) => word.startsWith('--unit='))?.slice('--unit='.length);
  if (!root || name === undefined) return toolError('Failed to start transient service unit: Access denied');
  const unit = `${name}.service`;
  const { transientUnits = [] } = member.host;
  if (transientUnits.includes(unit))
    return toolError(`Failed to start transient service unit: Unit ${unit} already exists.`);
  member.host.transientUnits = [...transientUnits, unit];
  const command = argv.slice(argv.findIndex((word) => !word.startsWith('--')));
  world.processes.run(member, ['sh', '-c', RUN_AND_STOP, 'sh', unit, ...command]);
  return toolOutput();
}
