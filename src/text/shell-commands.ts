/** The line of every shell command that Lockstep prints for a person to run. */
import { fromProcessName } from '../domain/cluster/instances.ts';
import type {
  AptInstall,
  CountUpdateParams,
  HostAddress,
  Inspection,
  NewCertificate,
  PatchFileParams,
  ShellCommand,
} from '../domain/remediation/shell-command.ts';
import { type Packaging, SNAP_LXD } from '../domain/observation/packaging.ts';
import { formatCephRemoval, formatFenceCommand } from './dead-host-commands.ts';
import { DISK_COMMAND_LINES } from './disk-commands.ts';
import { UPDATE_PROGRAM_COMMAND } from './member-program.ts';
import {
  formatAdmin,
  formatClient,
  formatPackageStop,
  listActivators,
  listUnits,
  locate,
  quote,
} from './shell-fragments.ts';
import { STORAGE_COMMAND_LINES } from './storage-commands.ts';

export const INSPECTION_LINES: Readonly<Record<Inspection, (pkg: Packaging) => string>> = {
  disk: (pkg) => `df -h ${pkg.commonDir}`,
  'file-system': (pkg) => `sudo findmnt -T ${pkg.dataDir}/database; sudo dmesg | tail -n 50`,
  clock: () => 'timedatectl',
  addresses: () => 'ip -br address',
  firewall: () => 'sudo nft list ruleset',
  listeners: () => 'sudo ss -ltnup',
  'snap-changes': () => 'snap changes lxd',
  log: (pkg) => `sudo journalctl -u ${formatUnit(pkg)} -n 100 --no-pager`,
  unit: (pkg) => `systemctl cat --no-pager ${formatUnit(pkg)}`,
  processes: (pkg) => `ps -C ${pkg.process} -o pid,lstart,args`,
  'blocked-processes': () => "ps axo stat,pid,args | awk '/^(D|STAT)/'",
  memory: () => 'free -h',
  storage: () => 'df -h',
  networks: () => 'ip -br link',
  certificate: (pkg) => `sudo openssl x509 -noout -dates -fingerprint -sha256 -in ${pkg.dataDir}/cluster.crt`,
  'trust-store': (pkg) => `${formatAdmin(pkg)} sql local "SELECT name, fingerprint FROM certificates"`,
  'raft-members': (pkg) => `sudo ${locate('daemon', pkg)} cluster show`,
  warnings: (pkg) => `${formatClient(pkg)} warning list`,
  'kernel-log': () => 'sudo dmesg | tail -n 50',
  'kernel-modules': () => 'uname -r; grep -c /zfs.ko /lib/modules/*/modules.dep',
  zfs: () => 'sudo zpool status; sudo zfs version',
  'zfs-volumes': () => 'sudo zfs list -o name,referenced,creation',
  ceph: () => 'sudo ceph -s',
  lvm: () => 'sudo vgs; sudo lvs',
  linstor: () => 'systemctl status --no-pager linstor-satellite; sudo linstor node list',
  ovn: () => 'sudo ovs-vsctl show',
};

const ACTIVE_TIMEOUT_S = 60;
/**
 * A stopped or failed daemon is not about to become active, and may need the installation in order to start. The unit
 * passes through the same states during a restart, but then has a queued job.
 */
const HAS_NO_DAEMON =
  'systemctl show -p Job,MainPID,SubState $u | sort | xargs | grep -qE "MainPID=0 SubState=start-post|Job= MainPID=0 SubState=(dead|failed)"';
const IS_DPKG_CLEAN = '[ -z "$(dpkg --audit)" ]';

type CommandKind = ShellCommand['of'];
type CommandOf<K extends CommandKind> = ShellCommand & { readonly of: K };

/** A test lists these keys, and requires that each has run on real members (`test/suites/qualification/commands`). */
export const COMMAND_LINES: { readonly [K in CommandKind]: (command: CommandOf<K>, pkg: Packaging) => string } = {
  inspect: ({ what }, pkg) => INSPECTION_LINES[what](pkg),
  expiring: ({ deadlineS, commands }, pkg) =>
    `if [ $(date +%s) -lt ${deadlineS} ]; then ${commands.map((one) => formatShellCommand(one, pkg)).join(' && ')}; else echo 'Expired. Run explain again.'; false; fi`,

  start: ({ isReset }, pkg) => (isReset ? formatResetAndStartCommand(pkg) : formatStartCommand(pkg)),
  reload: (_, pkg) => formatReloadCommand(pkg),
  kill: (_, pkg) => formatKillCommand(pkg),
  stop: (_, pkg) => formatStopCommand(pkg),
  resume: ({ pid }) => `sudo kill -CONT ${pid}`,
  fence: (_, pkg) => formatFenceCommand(pkg),
  'end-daemon': ({ waitS }, pkg) => formatEndDaemon(waitS, pkg),
  'await-ready': (_, pkg) => `${formatAdmin(pkg)} waitready --timeout 180`,
  'start-shutdown-unit': (_, pkg) => `sudo systemctl start ${pkg.shutdownUnit}`,
  'enable-sockets': (_, pkg) => formatEnableCommand(pkg),
  debug: ({ isOn }, pkg) => formatDebugSwitch(isOn ? 'on' : 'off', pkg),

  'apt-install': formatAptCommand,
  'install-packages': formatToolInstallation,
  'configure-packages': (_, pkg) => formatConfigureCommand(pkg),
  'release-apt': (_, pkg) => formatReleaseCommand(pkg),
  purge: (_, pkg) => formatPurgeCommand(pkg),

  'enable-snap': () => 'sudo snap enable lxd',
  // snapd does not start the services whose units were missing.
  'rewrite-units': (_, pkg) =>
    `sudo snap disable lxd && sudo snap enable lxd && ${formatEnableCommand(pkg)} && ${formatStartCommand(pkg)}`,
  // A plain restart also restarts LXD's service, whose stop script cannot run, and leaves two daemons.
  remount: ({ revision }) =>
    `sudo systemctl restart --job-mode=ignore-requirements ${quote(`snap-lxd-${revision}.mount`)}`,
  'hold-refreshes': () => 'sudo snap refresh --hold lxd',
  'hold-snaps': ({ snaps }) => `sudo snap refresh --hold ${snaps.map(quote).join(' ')}`,
  'release-hold': () => 'sudo snap refresh --unhold lxd',
  'release-system-hold': () => 'sudo snap refresh --unhold',
  'unblock-store': () => 'sudo snap unset system store.access',
  'switch-channel': ({ channel }) => `sudo snap switch lxd --channel=${quote(channel)}`,
  'restore-cohort': () => 'sudo snap switch lxd --cohort=+',
  'show-change': ({ change }) => `snap change ${quote(change)}`,
  'abort-change': ({ change }) => `sudo snap abort ${quote(change)}`,
  'stop-activation': () => 'sudo systemctl stop snap.lxd.activate.service',
  'restart-snapd': () => 'sudo systemctl restart snapd',
  refresh: ({ revision, isDevmode }) => buildRefreshCommand(quote(revision), isDevmode),
  'install-snap': ({ revision }) => `sudo snap install lxd --revision=${quote(revision)}`,
  'install-base': ({ base }) => `sudo snap install ${quote(base)}`,
  'refresh-snapd': () => 'sudo snap refresh snapd',
  'use-host-zfs': () => 'sudo snap set lxd zfs.external=true',

  sql: ({ statement }, pkg) => `${formatAdmin(pkg)} sql global "${buildUpdateStatement(statement)}"`,
  dump: (_, pkg) => formatDumpCommand(pkg),
  // A daemon that keeps restarting deletes files during the copy.
  'back-up-database': (_, { dataDir }) =>
    `sudo sh -c 'cd ${dataDir} || exit; d=database.saved-$(date +%s); for try in 1 2 3 4 5; do cp -aT database $d && exit; rm -rf $d; done; exit 1'`,
  // The rename is atomic, so the daemon may keep restarting meanwhile.
  'restore-local-database': (_, { dataDir }) =>
    `sudo sh -ec 'umask 077; cd ${dataDir}/database; test -s local.db.bak; cp local.db local.db.saved-$(date +%s); cp local.db.bak local.db.new; mv local.db.new local.db'`,
  'discard-database': (_, pkg) => formatDiscardDatabase(pkg),
  'write-patch': ({ patch, retryS }, pkg) => formatWritePatch(patch, retryS, pkg),
  'remove-patch': (_, { dataDir }) =>
    `sudo sh -c 'f=${dataDir}/database/patch.global.sql; if grep -qsxe "-- lockstep manual" $f; then rm $f; fi'`,
  'restore-backup': ({ run }, pkg) => formatRestoreBackupCommand(run, pkg),
  'defer-healing': (_, pkg) => formatDeferHealingCommand(pkg),
  'set-healing': ({ thresholdS }, pkg) => `${formatClient(pkg)} config set cluster.healing_threshold ${thresholdS}`,
  'back-up-certificate': (_, { dataDir }) =>
    `sudo sh -c 'umask 077; cd ${dataDir} && tar --ignore-failed-read -cf certificate.saved-$(date +%s).tar cluster.crt cluster.key'`,
  'new-certificate': formatNewCertificate,
  'copy-certificate': ({ from, to }, { dataDir }) =>
    `${formatSsh(from)} sudo tar -C ${dataDir} -cf - cluster.crt cluster.key | ${formatSsh(to)} sudo tar -C ${dataDir} -xf -`,

  restore: ({ member }, pkg) => `${formatClient(pkg)} cluster restore ${quote(member)} --force`,
  'mark-evacuated': ({ id }, pkg) =>
    `${formatAdmin(pkg)} sql global "UPDATE nodes SET state=2 WHERE id=${id} AND state=4"`,
  'create-token': ({ member }, pkg) => `${formatClient(pkg)} cluster add ${quote(member)}`,
  join: (_, pkg) => formatJoinCommand(pkg),
  'force-remove': ({ member }, pkg) => `${formatClient(pkg)} cluster remove ${quote(member)} --force --yes`,
  'remove-from-microcloud': ({ member }) => `sudo /snap/bin/microcloud remove ${quote(member)} --force`,
  'remove-from-ceph': ({ member }) => formatCephRemoval(member),
  'remove-from-microceph': ({ member }) => `sudo /snap/bin/microceph cluster remove ${quote(member)} --force`,
  // The chassis is named after Open vSwitch's system ID, and each OVN network has a group of gateway candidates.
  'remove-chassis': ({ member }) =>
    `sudo env OVN_NBCTL_OPTIONS=--no-leader-only OVN_SBCTL_OPTIONS=--no-leader-only sh -c 'c=$(ovn-sbctl --bare --columns=name find chassis "hostname=$1"); for g in $(ovn-nbctl --bare --columns=name list ha_chassis_group); do ovn-nbctl ha-chassis-group-remove-chassis $g $c; done; ovn-sbctl chassis-del $c' - ${quote(member)}`,
  'delete-pending-row': ({ id }, pkg) =>
    `${formatAdmin(pkg)} sql global "DELETE FROM nodes WHERE id=${id} AND state=1"`,
  'mute-ceph-check': ({ code }) => `sudo ceph health mute ${quote(code)}`,
  'unset-ceph-flag': ({ flag }) => `sudo ceph osd unset ${flag}`,
  'unset-noout': ({ osds }) => `sudo ceph osd unset-group noout ${osds.map((id) => `osd.${id}`).join(' ')}`,

  'kill-instance': formatInstanceKill,
  'link-instance': formatInstanceLink,
  'release-volumes': formatVolumeRelease,
  'start-instance': ({ name }, pkg) => formatOnInstance(pkg, 'start', name),
  'restart-instance': ({ name }, pkg) => formatOnInstance(pkg, 'restart', name),
  'record-stopped': ({ name }, pkg) => formatOnInstance(pkg, 'config set', name, 'volatile.last_state.power=STOPPED'),
  'record-running': ({ name }, pkg) => formatOnInstance(pkg, 'config set', name, 'volatile.last_state.power=RUNNING'),
  'show-instance-log': ({ name }, pkg) => formatOnInstance(pkg, 'info --show-log', name),
  'start-lxcfs': (_, pkg) => `sudo systemctl start ${pkg.lxcfsUnit}`,
  'import-instances': (_, pkg) => `${formatAdmin(pkg)} recover`,

  ...DISK_COMMAND_LINES,
  ...STORAGE_COMMAND_LINES,

  'remove-lock': (_, pkg) => `sudo rm ${formatLockPath(pkg)}`,
  'remove-transfers': ({ run }, pkg) => `sudo find ${pkg.commonDir}/lockstep/${run} -regex '.+/transfer-[^/]+' -delete`,
  'set-up-member': ({ cluster, host }) => `lockstep member-setup ${cluster} | ${formatSsh(host)} sudo sh`,
  'update-program': () => UPDATE_PROGRAM_COMMAND,
  'update-members': ({ cluster }) => `lockstep init --name ${cluster}`,
};

/** Returns a line for `sh` that has no placeholders. It asks no questions, unless its variant says so. */
export function formatShellCommand<K extends CommandKind>(command: CommandOf<K>, pkg: Packaging): string {
  return COMMAND_LINES[command.of](command, pkg);
}

/** For a text that only clusters with the snap get. */
export function formatSnapCommand(command: ShellCommand): string {
  return formatShellCommand(command, SNAP_LXD);
}

/** Writes the same statements as the step `write-patch`. LXD deletes the file before it commits, so it can be lost. */
function formatWritePatch(patch: PatchFileParams, retryS: number | null, pkg: Packaging): string {
  const healing = `UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='${patch.healingS}'`;
  const statements = [buildUpdateStatement(patch), ...(patch.healingS === undefined ? [] : [healing])].map(
    (update) => `"${update} AND CAST(strftime('%s','now') AS INTEGER) < $(($(date +%s) + 900));"`,
  );
  const write = `printf '%s\\n' '-- lockstep manual' ${statements.join(' ')} | sudo dd status=none conv=excl of=${pkg.dataDir}/database/patch.global.sql`;
  const wait = `${formatAdmin(pkg)} waitready --timeout ${retryS}`;
  return retryS === null ? write : `for try in 1 2 3 4 5; do ${write}; ${wait} && break; done`;
}

/** The packages have no common setting for this, so a drop-in that lasts until the next boot repeats the unit's command. */
function formatDebugSwitch(state: 'on' | 'off', { hasSnapd, service }: Packaging): string {
  if (hasSnapd) return `sudo snap set lxd daemon.debug=${state === 'on'}`;
  // Debian starts Incus through a script that drops its arguments.
  const unwrap = 's,/incus/startup,/incus/incusd --group incus-admin --logfile=/var/log/incus/incus.log,';
  const write = `c=$(systemctl cat ${service} | grep ^ExecStart=. | tail -n 1 | sed "${unwrap}"); mkdir -p $d; printf "[Service]\\nExecStart=\\n%s --debug\\n" "$c" >$d/debug.conf`;
  return `sudo sh -ec 'd=/run/systemd/system/${service}.d; ${state === 'on' ? write : 'rm -f $d/debug.conf'}; systemctl daemon-reload'`;
}

function formatEndDaemon(waitS: number, { hasSnapd, service, commonDir }: Packaging): string {
  const ask = hasSnapd
    ? `p=$(cat ${commonDir}/lxd.pid); grep -qsx lxd /proc/$p/comm || exit 0; systemctl -q is-active $u && systemctl reload $u;`
    : 'p=$(systemctl show --value -p MainPID $u); systemctl restart --no-block $u || exit; [ $p = 0 ] ||';
  return `sudo sh -c 'u=${service}; ${ask} timeout ${waitS} tail -s 0.1 --pid=$p -f /dev/null || kill -9 $p'`;
}

/** Like the step `reset-database`, it keeps or writes a raft term. Without one, raft ID 1 would found an empty database. */
function formatDiscardDatabase({ service, dataDir }: Packaging): string {
  const isStopped = `systemctl show --value -p ActiveState ${service} | grep -qxE "inactive|failed" || { echo "Stop the daemon first."; exit 1; }`;
  const newest = `m=$(for f in metadata1 metadata2; do echo $(od -An -v -tu8 --endian=little $f 2>/dev/null) $f; done | grep -E "^1( [1-9][0-9]{0,9}){2} [0-9]+ m" | sort -nk2 | tail -n1 | cut -d" " -f5)`;
  const orFirst = String.raw`[ "$m" ] || { m=metadata1; printf "\1\0\0\0\0\0\0\0%.0s" 1 2 3 >$m; truncate -s 32 $m; sync $m; }`;
  return `sudo sh -ec '${isStopped}; mkdir -p ${dataDir}/database/global; cd ${dataDir}/database/global; ${newest}; ${orFirst}; find . -mindepth 1 ! -name $m -delete'`;
}

/** OpenSSL gets an empty configuration, because the host's would add extensions of its own. */
function formatNewCertificate({ isSupplied, usesApi, waitS }: NewCertificate, pkg: Packaging): string {
  const create = isSupplied
    ? `cp ../lockstep/new-cluster.crt cluster.crt; cp ../lockstep/new-cluster.key cluster.key; [ "$(openssl x509 -in cluster.crt -noout -pubkey)" = "$(openssl pkey -in cluster.key -passin pass: -pubout)" ] || { echo "The key does not match."; exit 1; }`
    : `printf "[req]\\ndistinguished_name=req\\n" >config; openssl req -config config -x509 -newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -sha384 -nodes -days 3650 -subj /O=${pkg.product}/CN=cluster -addext subjectAltName=DNS:$(uname -n),IP:127.0.0.1,IP:::1 -addext extendedKeyUsage=serverAuth -addext basicConstraints=critical,CA:FALSE -keyout cluster.key -out cluster.crt; sleep ${waitS}`;
  const install = usesApi
    ? `${locate('client', pkg)} cluster update-certificate local: $d/cluster.crt $d/cluster.key`
    : `chmod 644 cluster.crt; mv cluster.key cluster.crt ${pkg.dataDir}`;
  return `sudo sh -ec 'umask 077; d=$(mktemp -dp ${pkg.commonDir}); trap "rm -r $d" EXIT; cd $d; ${create}; ${install}'`;
}

/**
 * LXD cannot stop an instance that it records elsewhere. A container ends with its init, which is the monitor's child.
 * The command may be pasted late, so it checks that the PID still belongs to the instance. Even a killed container
 * writes to its root volume as it ends, which corrupts one that another member uses, so that is unmapped first.
 */
function formatOnInstance(pkg: Packaging, verb: string, processName: string, ...rest: readonly string[]): string {
  const { project, name } = fromProcessName(processName);
  return [formatClient(pkg), verb, quote(name), ...rest, '--project', quote(project)].join(' ');
}

function formatInstanceKill({ name, pid, isVm, isShared }: CommandOf<'kill-instance'>): string {
  const check = `sudo grep -qaF ${quote(isVm ? `/${name}/qemu.pid` : `containers ${name}`)} /proc/${pid}/cmdline`;
  const unmap = `sudo sh -ec 'for d in $(grep -lsxF "container_$1" /sys/devices/rbd/*/name | cut -d/ -f5); do echo $d force >/sys/bus/rbd/remove_single_major; done' - ${quote(name)} && `;
  return `${check} && ${isShared && !isVm ? unmap : ''}sudo kill -9 ${isVm ? pid : `$(sudo cat /proc/${pid}/task/${pid}/children)`}`;
}

/** Incus creates the link on the source if it moves only the record. A start without it creates a plain directory. */
function formatInstanceLink({ name: volume, isVm }: CommandOf<'link-instance'>, pkg: Packaging): string {
  const { project, name } = fromProcessName(volume);
  const path = `${isVm ? 'virtual-machines' : 'containers'}/$1`;
  const link = `${locate('client', pkg)} list --project "$2" -f csv -c nb | while IFS=, read -r n p; do [ "$n" != "$3" ] || ln -sT "${pkg.dataDir}/storage-pools/$p/${path}" "${path}"; done`;
  return `sudo sh -ec 'cd ${pkg.dataDir}; [ -L "${path}" ] || ${link}; test -L "${path}"' - ${[volume, project, name].map(quote).join(' ')}`;
}

/**
 * The daemon unmounts and unmaps a volume when its instance ends, unless it has no database or no longer monitors that
 * QEMU. It would reuse the outdated mount later, and counts it as in use until it is restarted. Without a database, a
 * container's monitor outlives it until the stop hooks have timed out. An unmount writes to the volume, so one that
 * another member uses is first unmapped by force.
 */
function formatVolumeRelease({ names, isShared }: CommandOf<'release-volumes'>, pkg: Packaging): string {
  const { hasSnapd, dataDir } = pkg;
  const remove = (id: string): string => `echo ${id}${isShared ? ' force' : ''} >/sys/bus/rbd/remove_single_major`;
  const release = (umount: string, unmap: string): string => (isShared ? `${unmap}; ${umount}` : `${umount}; ${unmap}`);
  const check = `case $n in .*|*/*) exit 1; esac; i=0; while grep -qszE "/$n/qemu.pid$|/containers $n *$" /proc/[0-9]*/cmdline; do [ $((i+=3)) != 3 ] || echo "Waiting up to 2 minutes for $n to end."; [ $i -lt 120 ] || { echo "$n still runs here. If it was restarted, unset its boot.autorestart."; exit 1; }; sleep 3; done; sleep 10`;
  const unmount = `for m in devices/"$n"/config.mount storage-pools/*/containers/"$n" storage-pools/*/virtual-machines/"$n"; do if mountpoint -q "$m"; then umount "$m"; echo "Unmounted $m. Use the restart command of Lockstep on this member before $n returns."; fi; done`;
  const unmap = `for d in $(grep -lsxF -e "container_$n" -e "virtual-machine_$n" -e "virtual-machine_$n.block" /sys/devices/rbd/*/name | cut -d/ -f5); do ${remove('$d')}; done`;
  // A custom volume that an instance still uses has a second mount point, in a container or among the devices of a VM.
  const custom = `grep "^/dev/rbd[0-9]* ${dataDir}/storage-pools/[^/]*/custom/" /proc/mounts | while read -r d m _; do if ! grep -hs "^$d " /proc/[0-9]*/mounts | grep -qvF "$m "; then ${release('umount "$m"', remove('${d#/dev/rbd}'))}; echo "Unmounted $m. Use the restart command of Lockstep on this member before the volume returns."; fi; done`;
  return `sudo ${hasSnapd ? 'nsenter --mount=/run/snapd/ns/lxd.mnt ' : ''}sh -ec 'cd ${dataDir}; for n; do ${check}; ${release(unmount, unmap)}; done; ${custom}' - ${names.map(quote).join(' ')}`;
}

function formatSsh({ host, port }: HostAddress): string {
  return `ssh ${port === 22 ? '' : `-p ${port} `}${quote(host)}`;
}

function formatStartCommand({ socket, service, shutdownUnit }: Packaging): string {
  return `sudo systemctl start --no-block ${listUnits(socket, service, shutdownUnit)}`;
}

/** A package's unit is still activating after a failed start, so it has to be stopped first. */
export function formatResetAndStartCommand(pkg: Packaging): string {
  return `sudo systemctl ${pkg.crashLoops ? 'reset-failed' : 'stop'} ${pkg.service} && ${formatStartCommand(pkg)}`;
}

export function formatEnableCommand(pkg: Packaging): string {
  const enable = `sudo systemctl enable ${listActivators(pkg)}`;
  if (pkg.hasSnapd) return enable;
  // Each call removes only one kind of mask.
  return `sudo ${formatUnmask(pkg)} && sudo ${formatUnmask(pkg)} --runtime && ${enable}`;
}

/** A fence does not mask the service, but an operator may have. */
function formatUnmask(pkg: Packaging): string {
  return `systemctl unmask ${listActivators(pkg)} ${pkg.service}`;
}

/** The masks of a fence outlive a reinstallation. A host that still has its cluster's data stays fenced. */
function formatJoinCommand(pkg: Packaging): string {
  const init = `${formatAdmin(pkg)} init`;
  if (pkg.hasSnapd) return init;
  const unfence = `${formatUnmask(pkg)}; systemctl enable --now ${listActivators(pkg)}`;
  return `sudo sh -ec 'if [ ! -e ${pkg.dataDir}/cluster.crt ]; then ${unfence}; fi' && ${init}`;
}

/** The name of the service as `systemctl` and `journalctl` take it. */
function formatUnit({ service }: Packaging): string {
  return service.replace(/\.service$/, '');
}

function formatReloadCommand(pkg: Packaging): string {
  return `sudo systemctl ${pkg.hasSnapd ? 'reload' : 'restart --no-block'} ${formatUnit(pkg)}`;
}

/** Ends a daemon that does not react to a reload. systemd restarts it, and instances keep running. */
export function formatKillCommand(pkg: Packaging): string {
  return pkg.hasSnapd
    ? 'sudo kill -9 $(sudo cat /var/snap/lxd/common/lxd.pid)'
    : `${formatReloadCommand(pkg)} && sudo systemctl kill --kill-who=main -s KILL ${formatUnit(pkg)}`;
}

/**
 * Stops a daemon that is not ready. With `crashed` in the state file, the snap's stop script spares the instances and
 * LXCFS, and also the daemon, which runs outside its unit's cgroup. Every start empties that file, so a crash loop must
 * first be held by freezing its daemon, as in the step `stop-not-ready`.
 */
function formatStopCommand(pkg: Packaging): string {
  if (!pkg.hasSnapd) return `sudo sh -c '${formatPackageStop(pkg)}'`;
  const freeze = 'p=$(cat lxd.pid); grep -qsx lxd /proc/$p/comm && kill -STOP $p; sleep 0.1';
  const stop = 'if echo crashed >state && systemctl stop $u; then kill -9 $p; exit; fi; kill -CONT $p; break';
  const isDown = 'systemctl show --value -p ActiveState $u | grep -qxE "inactive|failed"';
  const round = `${freeze}; if grep -qs "(lxd) T" /proc/$p/stat; then ${stop}; fi; ${isDown} && exit`;
  return `sudo systemctl stop ${pkg.socket} && sudo sh -c 'u=${pkg.service}; cd ${pkg.commonDir} && for try in $(seq 300); do ${round}; done; echo "LXD was not stopped."; exit 1'`;
}

/**
 * Guards a command that configures the daemon's package. Debian's script skips a service that is still activating, but
 * restarts its socket. That shuts down every instance if the service has become active in between. Each of `exemptions`
 * is a shell condition that also ends the wait.
 */
function formatAwaitActive({ service }: Packaging, ...exemptions: readonly string[]): string {
  const isSafe = ['systemctl -q is-active $u', ...exemptions].join(' || ');
  const announce = `[ $i != 1 ] || echo "Waiting up to ${ACTIVE_TIMEOUT_S} s for $u."`;
  const refuse = 'echo "$u is not active, so dpkg could restart instances. Run status again."; exit 1';
  return `sudo sh -c 'u=${service}; for i in $(seq ${ACTIVE_TIMEOUT_S}); do ${isSafe} && exit; ${announce}; sleep 1; done; ${refuse}'`;
}

/**
 * Right after the daemon has become ready, the script's restart of the socket can still shut the instances down. So it
 * is suppressed, and the service is restarted alone.
 */
function formatConfigureCommand(pkg: Packaging): string {
  const wait = formatAwaitActive(pkg, HAS_NO_DAEMON);
  if (!pkg.restartsSocketOnUpgrade) return `${wait} && sudo dpkg --configure -a`;
  return `${wait} && sudo sh -ec 'SYSTEMD_OFFLINE=1 dpkg --configure -a; systemctl daemon-reload; systemctl try-restart ${pkg.service}'`;
}

/** Cancels the start jobs for which a package's script waits, one after the other. It stops no process. */
function formatReleaseCommand({ service, shutdownUnit }: Packaging): string {
  const cancel = 'j=$(systemctl show --value -p Job $u); [ -z "$j" ] || systemctl cancel $j';
  return `sudo sh -c 'for i in $(seq 10); do for u in ${listUnits(service, shutdownUnit)}; do ${cancel}; done; sleep 1; done'`;
}

/** apt also configures every package whose installation is unfinished. */
function formatToolInstallation({ packages }: CommandOf<'install-packages'>, pkg: Packaging): string {
  const install = `sudo apt-get install -y ${packages.map(quote).join(' ')}`;
  return pkg.hasSnapd ? install : `${formatAwaitActive(pkg, HAS_NO_DAEMON, IS_DPKG_CLEAN)} && ${install}`;
}

/**
 * Without a version, it installs the newest one. The product's packages depend on each other's exact version, and apt
 * would remove one that is not named. `--only-upgrade` skips those that only other members have. The update
 * fails if any source does, even an unrelated one, so its result is ignored.
 */
export function formatAptCommand({ version, packages = [] }: AptInstall, pkg: Packaging): string {
  const names = packages.length > 0 ? packages : [pkg.package, `${pkg.product.toLowerCase()}-client`];
  const requests = names.map((name) => (version === null ? name : `${name}=${version}`));
  const words = requests.map((request) => (request.endsWith('*') ? quote(request) : request));
  const install = `sudo apt-get install -y --no-remove --only-upgrade ${words.join(' ')}`;
  return `sudo sh -c 'apt-get update || true' && ${formatAwaitActive(pkg, HAS_NO_DAEMON)} && ${install}`;
}

function formatDumpCommand(pkg: Packaging): string {
  return `sudo sh -c 'umask 077; ${locate('admin', pkg)} sql global .dump >/root/cluster.sql'`;
}

/**
 * Erases the product with its local instances. The package that has Incus's daemon differs between distributions. The
 * daemon leaves its tmpfs mounts behind. The masks of a fence are removed last, when the data is gone.
 */
function formatPurgeCommand(pkg: Packaging): string {
  if (pkg.hasSnapd) return 'sudo snap remove --purge lxd';
  const owner = pkg.daemon.startsWith('/') ? `$(dpkg -S ${pkg.daemon} | cut -d: -f1)` : pkg.package;
  const mounts = `$d/shmounts $d/devices $d/${pkg.product === 'LXD' ? 'devlxd' : 'guestapi'}`;
  const erase = `d=${pkg.dataDir}; umount -l ${mounts} 2>/dev/null; rm -rf --one-file-system $d`;
  return `sudo apt-get purge -y ${owner} && sudo sh -c '${erase}' && sudo ${formatUnmask(pkg)}`;
}

export function formatLockPath({ commonDir }: Packaging): string {
  return `${commonDir}/lockstep/marker`;
}

/**
 * Puts a stopped member's database directory back as it was before a quorum recovery, and keeps the rewritten one in the
 * run's directory. It may be pasted long after the probe, so it checks for itself that the lockout patch is still there,
 * which LXD deletes when it first uses the rewritten log. It clears a failed start, which was about the replaced files.
 * The daemon runs outside its unit's cgroup and can outlive the stop, so the command also kills it.
 */
export function formatRestoreBackupCommand(run: string, pkg: Packaging): string {
  const refuse = `echo "Not restored: ${pkg.product} is running, or the database has changed. Run status again."; exit 1`;
  const restore = `cd $c/lockstep/${run} && tar -xzf database.tgz && mv -T $d rewritten && mv -T database $d`;
  if (!pkg.hasSnapd) {
    const isStopped = `[ "$(systemctl show --value -p MainPID ${pkg.service})" = 0 ]`;
    return `sudo sh -c 'c=${pkg.commonDir}; d=$c/database; grep -qs "lockout ${run} " $d/patch.global.sql && ${isStopped} || { ${refuse}; }; ${restore}'`;
  }
  const names = 'c=/var/snap/lxd/common; d=$c/lxd/database; u=snap.lxd.daemon.service; p=$(cat $c/lxd.pid)';
  const isUnused = `unused() { grep -qs "lockout ${run} " $d/patch.global.sql && ! systemctl -q is-active $u; }`;
  const isAlive = 'alive() { grep -qsx lxd /proc/$p/comm; }';
  const check = 'unused && alive && kill -9 $p && sleep 2; unused && ! alive';
  const clearFailure = 'systemctl reset-failed $u 2>/dev/null; echo shutdown >$c/state';
  return `sudo sh -c '${names}; ${isUnused}; ${isAlive}; ${check} || { ${refuse}; }; ${restore} && { ${clearFailure}; }'`;
}

/**
 * Writes the same statement as the step `defer-healing`, and never replaces another patch file. It succeeds if that very
 * file exists, because two steps of one repair can both begin with it.
 */
export function formatDeferHealingCommand(pkg: Packaging): string {
  const print = `printf '%s\\n' '-- lockstep manual' "UPDATE nodes SET heartbeat=datetime('now','+5 minutes') WHERE address NOT LIKE '%:1' AND EXISTS (SELECT 1 FROM config WHERE key='cluster.healing_threshold' AND CAST(value AS INTEGER)>0);"`;
  const write = `[ "$(cat $f 2>/dev/null)" = "$t" ] || printf "%s\\n" "$t" | dd status=none conv=excl of=$f`;
  return `${print} | sudo sh -c 'f=${pkg.dataDir}/database/patch.global.sql; t=$(cat); ${write}'`;
}

export function buildRefreshCommand(revision: string | null, isDevmode: boolean): string {
  return `sudo snap refresh lxd --no-wait --revision=${revision ?? 'N'}${isDevmode ? ' --devmode' : ''}`;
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
