/** Shell commands that findings tell the operator to run on a member. */
import type { Fence, MemberFence, CountUpdateParams } from '../domain/message-params/actions.ts';
import { listTruncated } from './grammar.ts';
export const START_LXD_COMMAND = 'sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service';
export const RESET_AND_START_LXD_COMMAND = `sudo systemctl reset-failed snap.lxd.daemon.service && ${START_LXD_COMMAND}`;
export const ENABLE_SOCKETS_COMMAND =
  'sudo systemctl enable snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket';
export const RELOAD_LXD_COMMAND = 'sudo systemctl reload snap.lxd.daemon';

/** Shows which LXD process is running, and whether LXD is also installed from apt. */
export const FIND_OTHER_LXD_COMMAND = 'ps -C lxd -o pid,lstart,args; dpkg -l lxd';

export const LXD_DIRECTORY = '/var/snap/lxd/common/lxd';

/** Ends a daemon that does not react to a reload. systemd restarts it, and instances keep running. */
export const KILL_LXD_COMMAND = 'sudo kill -9 $(sudo cat /var/snap/lxd/common/lxd.pid)';

/** Keeps LXD from starting again. It is enough for a daemon that is ready, or for a stopped one without instances. */
export const FENCE_LXD_COMMAND = 'sudo snap stop --disable lxd';

/** The daemon is frozen at once, and killed once systemd is stopping it. After an earlier kill it would be restarted. */
const KILL_AND_FENCE_LXD_COMMAND =
  "sudo sh -c 'p=$(cat /var/snap/lxd/common/lxd.pid); kill -STOP $p; (sleep 15; kill -9 $p) & snap stop --disable lxd'";

export function formatFenceCommand({ kills, reboots }: Fence): string {
  return `${kills ? KILL_AND_FENCE_LXD_COMMAND : FENCE_LXD_COMMAND}${reboots ? ' && sudo systemctl reboot' : ''}`;
}

/** Returns one sentence for each way of fencing that the members need. */
export function formatFences(fences: readonly MemberFence[]): string {
  const groups = new Map(fences.map(({ fence }) => [JSON.stringify(fence), fence]));
  const sentences = [...groups].map(([key, fence]) => {
    const names = listTruncated(fences.filter((one) => JSON.stringify(one.fence) === key).map(({ member }) => member));
    if (fence === null) return `Power off ${names} now.`;
    return `Stop and disable LXD on ${names} now${fence.reboots ? ' and reboot' : ''}, which shuts down the instances there: ${formatFenceCommand(fence)}.`;
  });
  return sentences.join(' ');
}

/**
 * Puts a stopped member's database directory back as it was before a quorum recovery, and keeps the rewritten one in the
 * run's directory. It may be pasted long after the probe, so it checks for itself that the lockout patch is still there,
 * which LXD deletes when it first uses the rewritten log. It clears a failed start, which was about the replaced files.
 * The daemon runs outside its unit's cgroup and can outlive the stop, so the command also kills it.
 */
export function formatRestoreBackupCommand(run: string): string {
  const names = 'c=/var/snap/lxd/common; d=$c/lxd/database; u=snap.lxd.daemon.service; p=$(cat $c/lxd.pid)';
  const isUnused = `unused() { grep -qs "lockout ${run} " $d/patch.global.sql && ! systemctl -q is-active $u; }`;
  const isAlive = 'alive() { grep -qsx lxd /proc/$p/comm; }';
  const check = 'unused && alive && kill -9 $p && sleep 2; unused && ! alive';
  const refuse = 'echo "Not restored: LXD is running, or the database has changed. Run status again."; exit 1';
  const restore = `cd $c/lockstep/${run} && tar -xzf database.tgz && mv -T $d rewritten && mv -T database $d`;
  const clearFailure = 'systemctl reset-failed $u 2>/dev/null; echo shutdown >$c/state';
  return `sudo sh -c '${names}; ${isUnused}; ${isAlive}; ${check} || { ${refuse}; }; ${restore} && { ${clearFailure}; }'`;
}

/** Writes the same statement as the step `defer-healing`, and never replaces another patch file. */
export const DEFER_HEALING_COMMAND = `printf '%s\\n' '-- lockstep manual' "UPDATE nodes SET heartbeat=datetime('now','+5 minutes') WHERE address NOT LIKE '%:1' AND EXISTS (SELECT 1 FROM config WHERE key='cluster.healing_threshold' AND CAST(value AS INTEGER)>0);" | sudo dd status=none conv=excl of=${LXD_DIRECTORY}/database/patch.global.sql`;

export function formatFenceChoice(fence: Fence | null): string {
  const command = fence === null ? '' : `, or run "${formatFenceCommand(fence)}" there, which shuts down its instances`;
  return `To give it up, power the host off${command}.`;
}

export function buildRefreshCommand(revision: string | null, isDevmode: boolean): string {
  return `sudo snap refresh lxd --no-wait --revision=${revision ?? 'N'}${isDevmode ? ' --devmode' : ''}`;
}

/** The command that sets the healing threshold. It must be run on an online member. */
export function buildHealingCommand(thresholdS: number): string {
  return `lxc config set cluster.healing_threshold ${thresholdS}`;
}

export function buildSqlCommand(statement: CountUpdateParams): string {
  return `sudo lxd sql global "${buildUpdateStatement(statement)}"`;
}

/**
 * Builds the UPDATE statement. Unlike a patch file it has no deadline guard, because the operator runs it immediately.
 */
function buildUpdateStatement({ target, schema, rowIds, oldCounts }: CountUpdateParams): string {
  return (
    `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} ` +
    `AND id IN (${rowIds.join(',')}) AND api_extensions IN (${oldCounts.join(',')})`
  );
}
