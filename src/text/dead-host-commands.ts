/**
 * The printed shell commands that give a host up: its fence, and its removal from Ceph. Both also appear inside sentences,
 * where Slack's escaping would replace `*`, `~` and an underscore at the edge of a word. They therefore use none of these.
 */
import type { Fence } from '../domain/cluster/fence.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { listActivators, quote } from './shell-fragments.ts';

/** How long the fence lets instances shut down before it kills them. */
export const FENCE_GRACE_S = 30;
const KILL_TIMEOUT_S = 10;

/** `l PATTERN` lists the host's own processes, without those of a daemon that is nested in a container. */
const LIST_PROCESSES = 'l() { pgrep --ns $$ --nslist pid -f "$@"; }';
const FAIL = 'x() { echo "Not fenced: $1. Power the host off."; exit 1; }';

/** Prints each container's init, which is the child of its monitor. A monitor outlives its init, so it is the evidence. */
const LIST_INITS = 'i() { for m in $(l "$c"); do pgrep -P $m || echo $m; done; }';
const AWAIT_INSTANCES = 'w() { for t in $(seq $1); do [ "$(l "$c|$v")" ] || break; sleep 1; done; }';

/** This is LXC's rule: an init that blocks SIGRTMIN+3, as systemd does, gets that signal, and any other gets SIGPWR. */
const ASK_CONTAINERS =
  'for p in $(i); do s=PWR; grep -qE "^SigBlk.+[13579bdf].{9}$" /proc/$p/status && s=RTMIN+3; kill -$s $p; done';

/** Presses the power button through QEMU's monitor, which takes one client and is free once the daemon is gone. */
const ASK_VIRTUAL_MACHINES = String.raw`for p in $(l -a "$v" | grep -oE "\S+/qemu.pid"); do r=$(printf "{\"execute\":\"%s\"}" qmp_capabilities system_powerdown | curl -sm 5 --unix-socket ${'${p%pid}'}monitor telnet://localhost) & done`;

/**
 * Works in every state of the host, because it asks nothing of the daemon. A daemon without a quorum needs minutes to
 * shut its instances down, and one that is not ready does not try.
 */
export function formatFenceCommand(pkg: Packaging): string {
  const script = [
    formatProcessPatterns(pkg),
    LIST_PROCESSES,
    LIST_INITS,
    AWAIT_INSTANCES,
    FAIL,
    pkg.hasSnapd ? formatSnapShutoff(pkg) : formatPackageShutoff(pkg),
    `echo "Instances are killed after ${FENCE_GRACE_S} s."`,
    ASK_CONTAINERS,
    ASK_VIRTUAL_MACHINES,
    `w ${FENCE_GRACE_S}`,
    'kill -9 $(i; l "$v") 2>&-',
    `w ${KILL_TIMEOUT_S}`,
    // Only the exit code 1 says that pgrep has searched and found nothing.
    String.raw`r=$(l -a "$c|$v${pkg.hasSnapd ? '|$q' : ''}"); [ $? = 1 ] || x "still running: $(echo $(echo "$r" | grep -oP "(containers|-name) \K\S+|lxd(?= --log)"))"`,
    `[ $f = 0 ] || x "${pkg.product} was not stopped and disabled"`,
    formatUnmount(pkg),
    'echo Fenced.',
  ];
  return `sudo sh -c '${script.join('; ')}'`;
}

/** The command has a sentence of its own, which a card without room for it leaves to Details. */
export function formatFenceChoice(fence: Fence | null, pkg: Packaging): string {
  if (fence === null) return 'To give it up, power the host off.';
  return `To give it up, power the host off or fence it. This fences it, and kills the instances that have not shut down after ${FENCE_GRACE_S} s: "${formatFenceCommand(pkg)}".`;
}

/** Containers (`$c`) and virtual machines (`$v`) as the probe finds them. Plain LXC and libvirt use other directories. */
function formatProcessPatterns({ dataDir, hasSnapd, product }: Packaging): string {
  const pidDir = hasSnapd ? 'common/lxd/(logs|run)' : `(log|run)/${product.toLowerCase()}`;
  return String.raw`d=${dataDir}; c="^.lxc.monitor.+$d/containers "; v="^\S{0,}qemu.+/${pidDir}/\S+/qemu.pid"`;
}

/**
 * Sets `$f` to 0 on success. The daemon (`$q`) runs outside its unit's cgroup. With `crashed` in the state file, the stop
 * script neither waits for it nor ends the containers' LXCFS. snapd refuses the stop while one of its changes waits for
 * the daemon, and the kill ends that change. A snapd that hangs is not asked again. Soon after a boot, snapd can accept the
 * stop and not get to it, so systemd then does the same.
 */
function formatSnapShutoff(pkg: Packaging): string {
  const stop = `echo crashed >${pkg.commonDir}/state; systemctl stop --no-block $a $u`;
  const kill = 'sleep 1; kill -9 $(l "$q") 2>&-';
  const disable = 'n=$(timeout 20 snap stop --disable lxd --no-wait); f=$?; case $f in 0|124) break; esac';
  return [
    String.raw`a="${listActivators(pkg)}"; u=${pkg.service}; q="^\S{0,}lxd\S{0,} --logfile $d/"`,
    `for t in $(seq 15); do ${stop}; ${kill}; ${disable}; done`,
    'r=$(timeout 5 snap watch $n 2>&1) || { systemctl -q disable $a && timeout 20 systemctl stop $a $u; } || f=1',
  ].join('; ');
}

/**
 * Sets `$f` to 0 on success. Zabbly's package enables and starts disabled units at every update, so they are also masked.
 * The masks come first: the service cannot start without its socket, and a masked shutdown unit has no stop command.
 */
function formatPackageShutoff(pkg: Packaging): string {
  const kill = 'systemctl stop --no-block $a $u; systemctl kill --kill-who=main -s KILL $u 2>&-';
  return `a="${listActivators(pkg)}"; u=${pkg.service}; systemctl -q disable $a; systemctl -q mask $a; f=$?; ${kill}; timeout 20 systemctl stop $a $u || f=1`;
}

/**
 * The daemon would have unmounted the instances' volumes. One that stays mounted is written to at the next shutdown, which
 * corrupts it if another member uses it by then. Only SIGKILL makes `timeout` return while the storage hangs.
 */
function formatUnmount({ hasSnapd }: Packaging): string {
  const enter = hasSnapd ? 'nsenter -m/run/snapd/ns/lxd.mnt ' : '';
  const list = String.raw`m=$(${enter}grep -oE " $d/(devices|storage-pools/[^/ ]+)/\S+" /proc/mounts 2>&-)`;
  return `${list}; [ -z "$m" ] || timeout -s KILL ${KILL_TIMEOUT_S} ${enter}umount $m || x "volumes are still mounted"`;
}

/** What an active placement group may also be while the remaining OSDs have all of its data. */
const SAFE_GROUP_STATES = [
  'clean',
  'scrubbing',
  'deep',
  'snaptrim',
  'snaptrim_wait',
  'undersized',
  'degraded',
  'remapped',
  'recovering',
  'recovery_wait',
  'recovery_toofull',
  'forced_recovery',
  'backfilling',
  'backfill_wait',
  'backfill_toofull',
  'forced_backfill',
];

/**
 * `microceph disk remove` sends its request to the dead host. Ceph purges only an OSD that is down, and its own check
 * never passes without a spare host. This one requires that Ceph lists placement groups, and that each is in a safe state
 * and has 0 in the fifth column, which counts unfound objects. Filters of `pg ls` would miss the state `unknown`.
 */
export function formatCephRemoval(member: string): string {
  const isSafe = String.raw`^(\S+ +){4}0 .+ active(\+(${SAFE_GROUP_STATES.join('|')})){0,} `;
  const list = 'g=$(timeout 60 $c pg ls) && g=$(echo "$g" | grep "^[0-9]")';
  const refuse = `echo "Nothing was removed, because Ceph does not show that every placement group is active and has all its data. See: sudo $c health detail"; exit 1`;
  const script = [
    'c=/snap/bin/microceph.ceph',
    'size=$($c config get mon osd_pool_default_size)',
    `${list} && [ "$(echo "$g" | grep -E "${isSafe}")" = "$g" ] || { ${refuse}; }`,
    'for id in $($c osd ls-tree "$1"); do $c osd purge $id --yes-i-really-mean-it; done',
    '$c osd crush rm "$1"',
    '$c mon rm "$1"',
    'echo "After microcloud remove, run: sudo $c config set global osd_pool_default_size $size"',
  ];
  return `sudo sh -ec '${script.join('; ')}' - ${quote(member)}`;
}
