/** Says which of Lockstep's procedures does what some shell commands do. */
import type { Operation } from '../../domain/common/operation-names.ts';
import { buildRequest, type OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { MemberCommand, ShellCommand } from '../../domain/remediation/shell-command.ts';

const OPERATION_BY_COMMAND: Readonly<Partial<Record<ShellCommand['of'], Operation>>> = {
  start: 'restart',
  reload: 'restart',
  kill: 'restart',
  resume: 'restart',
  restore: 'restore',
  'hold-refreshes': 'hold',
};

/** Returns null unless one operation replaces all of the commands. */
export function findEquivalentRequest(commands: readonly MemberCommand[]): OperationRequest | null {
  const members = [...new Set(commands.flatMap(({ member }) => member ?? []))];
  if (commands.length > 0 && commands.every(({ run }) => run.of === 'restart-snapd'))
    return { name: 'restart', members, options: { snapd: true } };
  const [name, ...others] = new Set(commands.map(({ run }) => OPERATION_BY_COMMAND[run.of]));
  if (name === undefined || others.length > 0) return null;
  if (name === 'hold') return buildRequest(name);
  return buildRequest(name, name === 'restore' ? members.slice(0, 1) : members);
}
