/** The parts that the repairs by hand have in common. */
import type { ManualStep, MemberCommand, ShellCommand } from '../../domain/remediation/shell-command.ts';
import { listTruncated } from '../../text/grammar.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';

export type Members = readonly ReachedMember[];

/** Lockstep probes again before it changes anything. A pasted command cannot, so it expires. */
export const LIFETIME_MIN = 15;

export function listNames(members: Members): string {
  return listTruncated(members.map(({ member }) => member));
}

export function on(members: Members, ...commands: readonly ShellCommand[]): readonly MemberCommand[] {
  return commands.flatMap((run) => members.map(({ member }) => ({ member, run })));
}

/** The deadline is in whole minutes, so that members with similar clocks get the same line. */
export function expire({ input }: PlannerContext, commands: readonly ShellCommand[], extraMs = 0): ShellCommand {
  const minute = Math.floor(input.observation.endedAt / 60_000) + Math.round(extraMs / 60_000) + LIFETIME_MIN;
  return { of: 'expiring', deadlineS: minute * 60, commands };
}

/** Returns one line per member, which expires by that member's clock. */
export function change(context: PlannerContext, members: Members, ...commands: readonly ShellCommand[]) {
  return members.flatMap((one) => on([one], expire(context, commands, one.facts.clockOffsetMs ?? 0)));
}

/** Returns no part if there is nothing to run. */
export function part(text: string, ...commands: readonly (readonly MemberCommand[])[]): readonly ManualStep[] {
  return commands.flat().length === 0 ? [] : [{ text, commands: commands.flat() }];
}
