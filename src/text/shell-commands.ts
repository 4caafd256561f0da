/** The line of every shell command that Lockstep prints for a person to run. */
import { fromProcessName } from '../domain/cluster/instances.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type {
  AptInstall,
  CountUpdateParams,
  Fence,
  HostAddress,
  Inspection,
  MemberFence,
  NewCertificate,
  PatchFileParams,
  ShellCommand,
} from '../domain/message-params/shell-command.ts';
import type { Packaging } from '../domain/observation/packaging.ts';
import { listTruncated } from './grammar.ts';

function getInspections(pkg: Packaging): Readonly<Record<Inspection, string>> {
  return {
    disk: `df -h ${pkg.commonDir}`,
    clock: 'timedatectl',
    addresses: 'ip -br address',
    firewall: 'sudo nft list ruleset',
    listeners: 'sudo ss -ltnup',
    'snap-changes': 'snap changes lxd',
    log: `sudo journalctl -u ${formatUnit(pkg)} -n 100 --no-pager`,
    processes: `ps -C ${pkg.process} -o pid,lstart,args`,
    'blocked-processes': "ps axo stat,pid,args | awk '/^(D|STAT)/'",
    memory: 'free -h',
    storage: 'df -h',
    networks: 'ip -br link',
    certificate: `sudo openssl x509 -noout -dates -fingerprint -sha256 -in ${pkg.dataDir}/cluster.crt`,
    'trust-store': `sudo ${pkg.admin} sql local "SELECT name, fingerprint FROM certificates"`,
    warnings: `sudo ${pkg.client} warning list`,
    zfs: 'sudo zpool status; zfs version',
    ceph: 'sudo ceph -s',
    lvm: 'sudo vgs',
    ovn: 'sudo ovs-vsctl show',
  };
}

/** Returns a line for `sh` that asks no questions and has no placeholders. */
export function formatShellCommand(command: ShellCommand, pkg: Packaging): string {
  switch (command.of) {
    case 'inspect':
      return getInspections(pkg)[command.what];
    case 'start':
      return command.isReset ? formatResetAndStartCommand(pkg) : formatStartCommand(pkg);
    case 'reload':
      return formatReloadCommand(pkg);
    case 'kill':
      return formatKillCommand(pkg);
    case 'stop':
      return formatStopCommand(pkg);
    case 'start-shutdown-unit':
      return `sudo systemctl start ${pkg.shutdownUnit}`;
    case 'dump':
      return formatDumpCommand(pkg);
    case 'apt-install':
      return formatAptCommand(command, pkg);
    case 'enable-sockets':
      return formatEnableCommand(pkg);
    case 'enable-snap':
      return 'sudo snap enable lxd';
    case 'rewrite-units':
      return 'sudo snap disable lxd && sudo snap enable lxd';
    case 'hold-refreshes':
      return 'sudo snap refresh --hold lxd';
    case 'unblock-store':
      return 'sudo snap unset system store.access';
    case 'stop-activation':
      return 'sudo systemctl stop snap.lxd.activate.service';
    case 'remount':
      return `sudo systemctl restart ${quote(`snap-lxd-${command.revision}.mount`)}`;
    case 'abort-change':
      return `sudo snap abort ${quote(command.change)}`;
    case 'switch-channel':
      return `sudo snap switch lxd --channel=${quote(command.channel)}`;
    case 'refresh':
      return buildRefreshCommand(quote(command.revision), command.isDevmode);
    case 'sql':
      return buildSqlCommand(command.statement, pkg);
    case 'move-database':
      return `sudo mv -T --backup=numbered ${pkg.dataDir}/database/global ${pkg.dataDir}/database/global.damaged`;
    case 'fence':
      return formatFenceCommand(command, pkg);
    case 'restore-backup':
      return formatRestoreBackupCommand(command.run, pkg);
    case 'defer-healing':
      return formatDeferHealingCommand(pkg);
    case 'resume':
      return `sudo kill -CONT ${command.pid}`;
    case 'copy-certificate':
      return `${formatSsh(command.from)} sudo tar -C ${pkg.dataDir} -cf - cluster.crt cluster.key | ${formatSsh(command.to)} sudo tar -C ${pkg.dataDir} -xf -`;
    case 'restore':
      return `sudo ${pkg.client} cluster restore ${quote(command.member)} --force`;
    case 'kill-instance':
      return formatInstanceKill(command);
    case 'start-instance': {
      const { project, name } = fromProcessName(command.name);
      return `sudo ${pkg.client} start ${quote(name)} --project ${quote(project)}`;
    }
    case 'delete-pending-row':
      return `sudo ${pkg.admin} sql global "DELETE FROM nodes WHERE id=${command.id} AND state=1"`;
    case 'remove-raft-node':
      return `echo yes | sudo ${pkg.daemon} cluster remove-raft-node ${quote(command.address)}`;
    case 'restart-snapd':
      return 'sudo systemctl restart snapd';
    case 'back-up-database':
      return `sudo cp -aT ${pkg.dataDir}/database ${pkg.dataDir}/database.saved-$(date +%s)`;
    case 'remove-lock':
      return `sudo rm ${formatLockPath(pkg)}`;
    case 'purge':
      return formatPurgeCommand(pkg);
    case 'join':
      return `${formatAdmin(pkg)} init`;
    case 'import-instances':
      return `${formatAdmin(pkg)} recover`;
    case 'configure-packages':
      return 'sudo dpkg --configure -a';
    case 'install-snap':
      return `sudo snap install lxd --revision=${quote(command.revision)}`;
    case 'show-change':
      return `snap change ${quote(command.change)}`;
    case 'create-token':
      return `sudo ${pkg.client} cluster add ${quote(command.member)}`;
    case 'force-remove':
      return `sudo ${pkg.client} cluster remove ${quote(command.member)} --force`;
    case 'set-up-member':
      return `lockstep member-setup ${command.cluster} | ${formatSsh(command.host)} sudo sh`;
    case 'update-members':
      return `lockstep init ${formatDestination(command.host)} --name ${command.cluster}`;
    case 'expiring':
      return `if [ $(date +%s) -lt ${command.deadlineS} ]; then ${command.commands.map((one) => formatShellCommand(one, pkg)).join(' && ')}; else echo 'Expired. Run explain again.'; false; fi`;
    case 'await-ready':
      return `${formatAdmin(pkg)} waitready --timeout 180`;
    case 'write-patch':
      return formatWritePatch(command.patch, command.retryS, pkg);
    case 'remove-patch':
      return `sudo sh -c 'f=${pkg.dataDir}/database/patch.global.sql; if grep -qsxe "-- lockstep manual" $f; then rm $f; fi'`;
    case 'set-healing':
      return `sudo ${pkg.hasSnapd ? '/snap/bin/' : ''}${buildHealingCommand(command.thresholdS, pkg)}`;
    case 'end-daemon':
      return formatEndDaemon(command.waitS, pkg);
    case 'discard-database':
      return formatDiscardDatabase(pkg);
    case 'back-up-certificate':
      return `sudo sh -c 'umask 077; cd ${pkg.dataDir} && tar --ignore-failed-read -cf certificate.saved-$(date +%s).tar cluster.crt cluster.key'`;
    case 'new-certificate':
      return formatNewCertificate(command, pkg);
    default:
      return assertNever(command);
  }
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
    ? `${pkg.hasSnapd ? '/snap/bin/' : ''}${pkg.client} cluster update-certificate local: $d/cluster.crt $d/cluster.key`
    : `chmod 644 cluster.crt; mv cluster.key cluster.crt ${pkg.dataDir}`;
  return `sudo sh -ec 'umask 077; d=$(mktemp -dp ${pkg.commonDir}); trap "rm -r $d" EXIT; cd $d; ${create}; ${install}'`;
}

/**
 * LXD cannot stop an instance that it records elsewhere. A container ends with its init, which is the monitor's child.
 * The command may be pasted late, so it checks that the PID still belongs to the instance.
 */
function formatInstanceKill({ name, pid, isVm }: Extract<ShellCommand, { readonly of: 'kill-instance' }>): string {
  const check = `sudo grep -qaF ${quote(isVm ? `/${name}/qemu.pid` : `containers ${name}`)} /proc/${pid}/cmdline`;
  return `${check} && sudo kill -9 ${isVm ? pid : `$(sudo cat /proc/${pid}/task/${pid}/children)`}`;
}

function formatSsh({ host, port }: HostAddress): string {
  return `ssh ${port === 22 ? '' : `-p ${port} `}${quote(host)}`;
}

/** Values can come from a member, and the operator pastes the command into a root shell. */
function quote(word: string): string {
  return /^\w[\w.:/-]*$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

function formatDestination({ host, port }: HostAddress): string {
  if (port === 22) return host;
  return host.includes(':') ? `'[${host}]:${port}'` : `${host}:${port}`;
}

function listUnits(...units: readonly (string | null)[]): string {
  return units.filter((unit) => unit !== null).join(' ');
}

export function formatStartCommand({ socket, service, shutdownUnit }: Packaging): string {
  return `sudo systemctl start --no-block ${listUnits(socket, service, shutdownUnit)}`;
}

/** A package's unit is still activating after a failed start, so it has to be stopped first. */
export function formatResetAndStartCommand(pkg: Packaging): string {
  return `sudo systemctl ${pkg.crashLoops ? 'reset-failed' : 'stop'} ${pkg.service} && ${formatStartCommand(pkg)}`;
}

export function formatEnableCommand({ socket, userSocket, bootUnit }: Packaging): string {
  return `sudo systemctl enable ${listUnits(socket, userSocket, bootUnit)}`;
}

/** The name of the service as `systemctl` and `journalctl` take it. */
export function formatUnit({ service }: Packaging): string {
  return service.replace(/\.service$/, '');
}

export function formatReloadCommand(pkg: Packaging): string {
  return `sudo systemctl ${pkg.hasSnapd ? 'reload' : 'restart --no-block'} ${formatUnit(pkg)}`;
}

/** Shows which daemon is running, and whether the product is also installed from apt. */
export function formatFindOtherCommand(pkg: Packaging): string {
  return `ps -C ${pkg.process} -o pid,lstart,args; dpkg -l ${pkg.product.toLowerCase()}`;
}

/** Ends a daemon that does not react to a reload. systemd restarts it, and instances keep running. */
export function formatKillCommand(pkg: Packaging): string {
  return pkg.hasSnapd
    ? 'sudo kill -9 $(sudo cat /var/snap/lxd/common/lxd.pid)'
    : `${formatReloadCommand(pkg)} && sudo systemctl kill --kill-who=main -s KILL ${formatUnit(pkg)}`;
}

/** Stops a package's daemon in any state. A plain stop of the socket would shut down the instances. */
function formatPackageStop({ socket, userSocket, service }: Packaging): string {
  const stopSockets = `systemctl stop --job-mode=ignore-requirements ${listUnits(socket, userSocket)}`;
  return `u=${service}; ${stopSockets} && systemctl stop --no-block $u; systemctl kill --kill-who=main -s KILL $u; systemctl stop $u`;
}

/** Stops a daemon that is not ready. With `crashed` in the state file, the snap's stop script spares the instances and LXCFS. */
export function formatStopCommand(pkg: Packaging): string {
  return pkg.hasSnapd
    ? `sudo systemctl stop ${pkg.socket} && echo crashed | sudo tee ${pkg.commonDir}/state && sudo systemctl stop ${pkg.service}`
    : `sudo sh -c '${formatPackageStop(pkg)}'`;
}

/** Keeps the daemon from starting again. It is enough for one that is ready, or for a stopped one without instances. */
export function formatDisableCommand({ hasSnapd, shutdownUnit, socket, userSocket, service }: Packaging): string {
  if (hasSnapd) return 'sudo snap stop --disable lxd';
  // The shutdown unit needs the daemon to shut down the instances, so it goes first.
  return `sudo systemctl disable --now ${shutdownUnit} && sudo systemctl disable --now ${listUnits(socket, userSocket, service)}`;
}

/** The snap's daemon is frozen at once, and killed once systemd is stopping it. After an earlier kill it would be restarted. */
function formatKillAndDisableCommand(pkg: Packaging): string {
  return pkg.hasSnapd
    ? "sudo sh -c 'p=$(cat /var/snap/lxd/common/lxd.pid); kill -STOP $p; (sleep 15; kill -9 $p) & snap stop --disable lxd'"
    : `sudo sh -c '${formatPackageStop(pkg)}; systemctl disable --now ${listUnits(pkg.shutdownUnit, pkg.socket, pkg.userSocket)}'`;
}

export function formatFenceCommand({ kills, reboots }: Fence, pkg: Packaging): string {
  return `${(kills ? formatKillAndDisableCommand : formatDisableCommand)(pkg)}${reboots ? ' && sudo systemctl reboot' : ''}`;
}

/**
 * Without a version, it installs the newest one. The product's packages depend on each other's exact version, and apt
 * would remove one that is not named. `--only-upgrade` skips those that only other members have.
 */
export function formatAptCommand({ version, packages = [] }: AptInstall, pkg: Packaging): string {
  const names = packages.length > 0 ? packages : [pkg.package, `${pkg.product.toLowerCase()}-client`];
  return `sudo apt-get install -y --no-remove --only-upgrade ${names.map((name) => (version === null ? name : `${name}=${version}`)).join(' ')}`;
}

export function formatDumpCommand({ admin }: Packaging): string {
  return `sudo sh -c 'umask 077; ${admin} sql global .dump >/root/cluster.sql'`;
}

/** Erases the product with its local instances. The package that has Incus's daemon differs between distributions. */
export function formatPurgeCommand(pkg: Packaging): string {
  const owner = pkg.daemon.startsWith('/') ? `$(dpkg -S ${pkg.daemon} | cut -d: -f1)` : pkg.package;
  return pkg.hasSnapd
    ? 'sudo snap remove --purge lxd'
    : `sudo apt-get purge -y ${owner} && sudo rm -rf --one-file-system ${pkg.dataDir}`;
}

/** sudo does not have the snaps in its PATH everywhere. */
export function formatAdmin({ hasSnapd, admin }: Packaging): string {
  return `sudo ${hasSnapd ? '/snap/bin/' : ''}${admin}`;
}

export function formatLockPath({ commonDir }: Packaging): string {
  return `${commonDir}/lockstep/marker`;
}

/** Returns one sentence for each way of fencing that the members need. */
export function formatFences(fences: readonly MemberFence[], pkg: Packaging): string {
  const groups = new Map(fences.map(({ fence }) => [JSON.stringify(fence), fence]));
  const sentences = [...groups].map(([key, fence]) => {
    const names = listTruncated(fences.filter((one) => JSON.stringify(one.fence) === key).map(({ member }) => member));
    if (fence === null) return `Power off ${names} now.`;
    return `Stop and disable ${pkg.product} on ${names} now${fence.reboots ? ' and reboot' : ''}, which shuts down the instances there: ${formatFenceCommand(fence, pkg)}.`;
  });
  return sentences.join(' ');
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

/** Writes the same statement as the step `defer-healing`, and never replaces another patch file. */
export function formatDeferHealingCommand(pkg: Packaging): string {
  return `printf '%s\\n' '-- lockstep manual' "UPDATE nodes SET heartbeat=datetime('now','+5 minutes') WHERE address NOT LIKE '%:1' AND EXISTS (SELECT 1 FROM config WHERE key='cluster.healing_threshold' AND CAST(value AS INTEGER)>0);" | sudo dd status=none conv=excl of=${pkg.dataDir}/database/patch.global.sql`;
}

export function formatFenceChoice(fence: Fence | null, pkg: Packaging): string {
  const command =
    fence === null ? '' : `, or run "${formatFenceCommand(fence, pkg)}" there, which shuts down its instances`;
  return `To give it up, power the host off${command}.`;
}

export function buildRefreshCommand(revision: string | null, isDevmode: boolean): string {
  return `sudo snap refresh lxd --no-wait --revision=${revision ?? 'N'}${isDevmode ? ' --devmode' : ''}`;
}

/** The command that sets the healing threshold. It must be run on an online member. */
export function buildHealingCommand(thresholdS: number, pkg: Packaging): string {
  return `${pkg.client} config set cluster.healing_threshold ${thresholdS}`;
}

export function buildSqlCommand(statement: CountUpdateParams, pkg: Packaging): string {
  return `sudo ${pkg.admin} sql global "${buildUpdateStatement(statement)}"`;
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
