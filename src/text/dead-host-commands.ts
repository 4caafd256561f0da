/** The printed shell commands that give a host up: its fence, and its removal from Ceph. */
import type { Fence } from '../domain/message-params/fence.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { formatPackageStop, listActivators, listUnits, quote } from './shell-fragments.ts';

/**
 * Zabbly's package enables and starts disabled units at every update, so a package's units are also masked. The service
 * cannot start without its socket.
 */
export function formatFenceCommand({ kills, reboots }: Fence, pkg: Packaging): string {
  const disable = kills ? formatKillAndDisableCommand(pkg) : formatDisableCommand(pkg);
  const mask = pkg.hasSnapd ? '' : ` && sudo systemctl mask ${listActivators(pkg)}`;
  return `${disable}${mask}${reboots ? ' && sudo systemctl reboot' : ''}`;
}

export function formatFenceChoice(fence: Fence | null, pkg: Packaging): string {
  const command =
    fence === null ? '' : `, or run "${formatFenceCommand(fence, pkg)}" there, which shuts down its instances`;
  return `To give it up, power the host off${command}.`;
}

/** Keeps the daemon from starting again. It is enough for one that is ready, or for a stopped one without instances. */
function formatDisableCommand({ hasSnapd, shutdownUnit, socket, userSocket, service }: Packaging): string {
  if (hasSnapd) return 'sudo snap stop --disable lxd';
  // The shutdown unit needs the daemon to shut down the instances, so it goes first.
  return `sudo systemctl disable --now ${shutdownUnit} && sudo systemctl disable --now ${listUnits(socket, userSocket, service)}`;
}

/**
 * The snap's daemon is frozen at once, and killed once systemd is stopping it. After an earlier kill it would be restarted.
 * snapd refuses the stop while one of its changes waits for the daemon. The kill ends that change, so a retry succeeds.
 */
function formatKillAndDisableCommand(pkg: Packaging): string {
  return pkg.hasSnapd
    ? "sudo sh -c 'for try in 1 2 3; do p=$(cat /var/snap/lxd/common/lxd.pid); kill -STOP $p; (sleep 15; kill -9 $p) & snap stop --disable lxd && exit; sleep 25; done; exit 1'"
    : `sudo sh -c '${formatPackageStop(pkg)}; systemctl disable --now ${listUnits(pkg.shutdownUnit, pkg.socket, pkg.userSocket)}'`;
}

/**
 * `microceph disk remove` sends its request to the dead host. Ceph purges only an OSD that is down, and its own check
 * never passes without a spare host, so this one requires that no placement group waits for the host's data.
 */
export function formatCephRemoval(member: string): string {
  const script = [
    'c=/snap/bin/microceph.ceph',
    'size=$($c config get mon osd_pool_default_size)',
    'stuck=$($c pg ls down incomplete stale unknown peered peering recovery_unfound backfill_unfound)',
    '[ -z "$stuck" ] || { echo "Nothing was removed, because Ceph has placement groups that are not active."; exit 1; }',
    'for id in $($c osd ls-tree "$1"); do $c osd purge $id --yes-i-really-mean-it; done',
    '$c osd crush rm "$1"',
    '$c mon rm "$1"',
    'echo "After microcloud remove, run: sudo $c config set global osd_pool_default_size $size"',
  ];
  return `sudo sh -ec '${script.join('; ')}' - ${quote(member)}`;
}
