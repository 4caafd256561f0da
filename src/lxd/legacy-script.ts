/**
 * Runs that Lockstep 0.1 stored hold a shell script per step instead of a call. Such a script does not check the
 * member's lock itself, so it is sent behind this equivalent of `require_lock` in `member/core/request.sh`.
 */
import type { StepKind } from '../domain/plan/step-kinds.ts';
import { formatLockOwner, type LockOwner } from './lock.ts';

/** Returns a script that runs `script` only if `owner` holds the member's lock, and otherwise refuses the step. */
export function guardLegacyScript(script: string, kind: StepKind, owner: LockOwner): string {
  return `lock="\${LOCKSTEP_ROOT:-}/var/snap/lxd/common/lockstep/marker" installation= run= until=
[ -f "$lock" ] && read -r _ _ installation run until _ <"$lock"
if [ "$installation:$run" != '${formatLockOwner(owner)}' ] || ! [ "$until" -gt "$(date +%s)" ] 2>/dev/null; then
  echo 'lockstep-result ${kind} status=refused reason=taken-over'
  exit 4
fi
${script}`;
}
