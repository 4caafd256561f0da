/** The lock check that precedes a step's script, so that a run that has lost its lease changes nothing. */
import { RUN_ID_PATTERN } from '../../domain/common/ids.ts';
import type { LockOwner } from '../lock.ts';
import { EXIT_CODES } from './build.ts';

const INSTALLATION_PATTERN = /^[A-Za-z0-9][A-Za-z0-9.-]{0,63}$/;

export interface GuardedStep {
  readonly kind: string;
  /**
   * A cleanup step undoes the run's own preparations. It may run after the lease has expired, as long as no other run
   * has locked the member.
   */
  readonly isCleanup: boolean;
}

/**
 * Builds the lock check that runs before a step's script in the same shell, so that the step runs only if this run
 * still holds the lock. `kind` is the step's kind, so that a refusal has the form of that step's result line.
 */
export function buildLockGuardScript({ installation, run }: LockOwner, { kind, isCleanup }: GuardedStep): string {
  if (!INSTALLATION_PATTERN.test(installation) || !RUN_ID_PATTERN.test(run)) throw new Error('invalid lock owner');
  const expired = isCleanup ? '' : ` || ! [ "$until" -gt "$(date +%s)" ] 2>/dev/null`;
  return `R=\${LOCKSTEP_ROOT:-} inst= holder= until=
[ -f "$R/var/snap/lxd/common/lockstep/marker" ] && read -r _ _ inst holder until _ <"$R/var/snap/lxd/common/lockstep/marker"
if [ "$inst $holder" != '${installation} ${run}' ]${expired}; then
  echo 'lockstep-result ${kind} status=refused reason=taken-over'
  exit ${String(EXIT_CODES.refused)}
fi
`;
}
