/** Asks what advised shell commands would do to the database. */
import type { MemberName } from '../../domain/common/ids.ts';
import { predictStop, type StopForecast } from '../../domain/maintenance/predict-stop.ts';
import type { MemberCommand, ShellCommand } from '../../domain/message-params/shell-command.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';

const STOPS: ReadonlySet<ShellCommand['of']> = new Set(['reload', 'kill', 'stop']);

export function listStoppedMembers(commands: readonly MemberCommand[]): readonly MemberName[] {
  return [...new Set(commands.flatMap(({ member, run }) => (member !== null && STOPS.has(run.of) ? [member] : [])))];
}

/** The commands take one member down at a time. */
export function predictCommands(context: PlannerContext, commands: readonly MemberCommand[]): readonly StopForecast[] {
  return listStoppedMembers(commands).map((member) => predictStop(context, { stopped: [member] }));
}

/** Returns a forecast of lost writes that the return of another member, or the repair of a link, would change. */
export function findAvoidableOutage(context: PlannerContext, commands: readonly MemberCommand[]): StopForecast | null {
  return predictCommands(context, commands).find(({ outage }) => outage === 'total' || outage === 'partial') ?? null;
}
