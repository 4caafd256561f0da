/** Postcondition checks for the steps that stop LXD. */
import type { ScriptBody } from './build.ts';

/** Checks that LXD is stopped. Reports `unknown` while a daemon that was signaled is still running. */
export const STOPPED_CHECK: ScriptBody = { uses: ['processes', 'state'], body: buildStoppedCheck('') };

/**
 * Checks that LXD and its socket activation are both stopped. A member whose daemon was already down is not done while
 * a client could still start the daemon.
 */
export const STOPPED_AND_DEACTIVATED_CHECK: ScriptBody = {
  uses: ['processes', 'state', 'units'],
  body: buildStoppedCheck(
    `activation_is_off || { [ $? = 1 ] && finish 0 not-done reason=sockets; finish 0 unknown reason=systemctl; }\n`,
  ),
};

function buildStoppedCheck(extraCheck: string): string {
  return `active_state || finish 0 unknown reason=systemctl
left=$(daemons) || finish 0 unknown reason=processes
case $state in
  inactive|failed)
    ${extraCheck}[ -z "$left" ] && finish_done state=$state ;;
esac
told=$(first_line "$C/lockstep/terminated")
[ -n "$told" ] && [ -e "$P/$told" ] && finish 0 unknown reason=still-ending state=$state
[ "$state" = deactivating ] && finish 0 unknown reason=still-ending state=$state
finish 0 not-done state=$state
`;
}
